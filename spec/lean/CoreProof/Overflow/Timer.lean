import CoreProof.Overflow.Log
import CoreProof.Overflow.Voters
/-! # The election timeout does not overflow -/
namespace Java
open Jdk
variable {h : Heap} {self : Unit}

/-- The hash function is meant to wrap around, and is translated so. -/
theorem SplitMix64_mix.bounded {Q x} (post : ∀ hash, Q hash h) :
    Bounded (SplitMix64_mix x) Q h := by
  execute_bounded
  exact post _

theorem xor_range (a b) : -2 ^ 63 ≤ Jdk.xor a b ∧ Jdk.xor a b < 2 ^ 63 := by
  simp only [Jdk.xor, wrapLong, Int.bmod_def]
  omega

theorem _root_.Jdk.remainderUnsigned.bounded {Q a b} (_ : 0 < b ∧ b < 2 ^ 31)
    (post : ∀ rest, 0 ≤ wrapInt rest ∧ wrapInt rest < b → Q rest h) :
    Bounded (remainderUnsigned a b) Q h := by
  have : (unsigned b : Int) = b := by unfold unsigned; omega
  have := Nat.mod_lt (unsigned a) (y := unsigned b) (by omega)
  unfold remainderUnsigned
  generalize unsigned a % unsigned b = rest at *
  refine wp_check _ _ _ fun _ => post _ ?_
  rw [show wrapLong rest = rest by simp only [wrapLong, Int.bmod_def]; omega]
  simp only [wrapInt, Int.bmod_def]
  omega

theorem Config_electionTimeout.bounded {Q term} {config : Config} (inRange : config.InRange)
    (post : ∀ ticks : Int, Within% ticks (2 ^ 31) → Q ticks h) :
    Bounded (Config_electionTimeout config term) Q h := by
  unfold Config.InRange Short at inRange
  check_bounds
  skip_loop
  check_bounds <;> exact xor_range _ _

theorem RaftNode_electionDue.bounded {Q} (inRange : h.RaftNode.config.InRange)
    (_ : LogWithin% h (2 ^ 32) ∧ Within% h.RaftNode.elapsed (2 ^ 31) ∧
      Within% h.Log.configuration.index (2 ^ 60))
    (post : ∀ result, Q result h) : Bounded (RaftNode_electionDue self) Q h := by
  have timeouts := inRange.2.2
  check_bounds
