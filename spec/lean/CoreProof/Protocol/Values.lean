import Trusted.Core.Claim
import Proof.Simulation
import CoreProof.Logic.Collections
/-!
# Java's servers, entries and voters as values of the Raft proof

The Raft proof holds for any `Constants` and `Quorums`. This file supplies both.
-/
namespace Java
open Jdk Tla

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

/-- The servers that take part in a run, and the initial voters. -/
class Setup where
  names : List Str
  initial : Voters
  valid : initial.Valid

variable [Setup]

/-- A server is its position in `names`. One more ID stands for all servers that never run. -/
noncomputable instance : Constants where
  ServerId := Fin (Setup.names.length + 1)
  Other := Str × Option Voters
  value := .all fun v => ∃ text, v = .inr (text, none)
  noOp := .inr ([], none)
  Initial := .of []
  Configurations := .of []
  finite := ⟨List.finRange _, List.mem_finRange, List.nodup_finRange _⟩

def idOf (name : Str) : ServerId :=
  (⟨Setup.names.idxOf name, Nat.lt_succ_of_le List.idxOf_le_length⟩ : Fin _)

theorem idOf_inj {a b} (knownA : a ∈ Setup.names) (knownB : b ∈ Setup.names)
    (same : idOf a = idOf b) : a = b := by
  have same : Setup.names.idxOf a = Setup.names.idxOf b := congrArg Fin.val same
  rw [← List.getElem_idxOf (List.idxOf_lt_length_of_mem knownA),
    ← List.getElem_idxOf (List.idxOf_lt_length_of_mem knownB)]
  simp only [same]

/-- The voters of a membership entry. -/
def votersOf : ValueId → Option Voters
  | .inr (_, voters) => voters
  | .inl _ => none

theorem votersOf_plain {v : ValueId} (plain : v ∈ Value ∨ v = NoOp) : votersOf v = none := by
  rcases plain with ⟨_, rfl⟩ | rfl <;> rfl

noncomputable def toSpec (e : Entry) : LogEntry := ⟨e.term, .inr (e.value, e.voters)⟩

@[simp] theorem toSpec_term {e} : (toSpec e).term = e.term := rfl
@[simp] theorem toSpec_voters {e} : votersOf (toSpec e).value = e.voters := rfl

theorem toSpec_inj : ∀ {a b}, toSpec a = toSpec b → a = b := by
  rintro ⟨⟩ ⟨⟩ ⟨⟩
  rfl

noncomputable instance : Quorums where
  IsConfig v := ∃ voters, votersOf v = some voters ∧ voters.Valid
  initial := .inr ([], some Setup.initial)
  Quorum v servers :=
    ∃ voters p, votersOf v = some voters ∧ voters.Majority p ∧ ∀ x, p x → servers (idOf x)
  mono := fun ⟨voters, p, is, majority, all⟩ more =>
    ⟨voters, p, is, majority, fun x inP => more _ (all x inP)⟩
  meet := by
    rintro config known _ _ ⟨voters, p, is, majorityP, allP⟩ ⟨_, q, is', majorityQ, allQ⟩
    cases is.symm.trans is'
    have valid : voters.Valid := by
      rcases known with rfl | ⟨_, is', valid⟩
      · cases is
        exact Setup.valid
      · cases is.symm.trans is'
        exact valid
    obtain ⟨x, inP, inQ⟩ := valid.overlap p q majorityP majorityQ
    exact ⟨_, allP x inP, allQ x inQ⟩
  noValue := fun ⟨_, is, _⟩ plain => by cases is.symm.trans (votersOf_plain plain)
