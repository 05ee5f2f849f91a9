import Printed.Core
import CoreProof.Logic.Collections
/-! # The quorums of a `Voters` value -/
namespace Java
open Jdk

/-- What the constructor guarantees. -/
def Voters.Valid (voters : Voters) : Prop := voters.sets ≠ [] ∧ ∀ set ∈ voters.sets, set.Nodup

/-- The servers with property `p` are a quorum: a majority of each set. -/
def Voters.Majority (voters : Voters) (p : Str → Bool) : Prop :=
  ∀ set ∈ voters.sets, set.length < 2 * set.countP p

/-- Each quorum of `a` shares a server with each quorum of `b`. -/
def Voters.Overlap (a b : Voters) : Prop := ∀ p q, a.Majority p → b.Majority q → ∃ x, p x ∧ q x

theorem Voters.Majority.mono {voters : Voters} {p q : Str → Bool} (majority : voters.Majority p)
    (more : ∀ x, p x → q x) : voters.Majority q := fun set mem =>
  Nat.lt_of_lt_of_le (majority set mem)
    (Nat.mul_le_mul_left 2 (List.countP_mono_left fun x _ => more x))

theorem Voters.Valid.overlap {voters : Voters} (valid : voters.Valid) : voters.Overlap voters := by
  intro p q inP inQ
  obtain ⟨set, mem⟩ := List.exists_mem_of_ne_nil _ valid.1
  have := inP set mem
  have := inQ set mem
  exact count_meet (l := set) (by omega)
