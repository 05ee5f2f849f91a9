import Trusted.Core.Claim
import CoreProof.Logic.Collections
import CoreProof.Logic.Execute
/-!
# Notation and tactics for the overflow proof

A call begins within the bounds of `Trusted/Core/Bounds.lean`, and may exceed them a little before
it returns. Inner methods therefore have wider bounds. All are macros, so that `omega` sees them.
-/
namespace Java
open Jdk

/-- The absolute value of `n` is at most `limit`. -/
macro "Within% " n:term:max limit:term:max : term => `(-($limit : Int) ≤ $n ∧ $n ≤ ($limit : Int))

/-- The snapshot's index is in range, and at most `limit` entries follow it. -/
macro "LogWithin% " h:term:max limit:term:max : term =>
  `(0 ≤ ($h).Log.snapshot.index ∧ ($h).Log.snapshot.index < 2 ^ 60 ∧
    ($h).Log.entries.length ≤ $limit)

/-- The bounds that a handler preserves, so that its `Ready` can be built. -/
macro "NodeWithin% " h:term:max : term =>
  `(LogWithin% $h (2 ^ 32) ∧ Within% ($h).Raft.logChangedFrom (2 ^ 61) ∧
    ($h).Raft.commitIndex ≤ 2 ^ 61 ∧ ($h).RaftNode.handedOut ≤ 2 ^ 60)

/-- Proves a bound on numbers and lengths. In a loop, it also shows that the heap is unchanged. -/
macro "arithmetic" : tactic => `(tactic| first
  | with_reducible assumption
  | with_reducible rfl
  | fail_if_success show wp ..
    try with_reducible refine ⟨rfl, ?_⟩
    first
      | exact True.intro
      | try simp only [part, List.length_append, List.length_take, List.length_drop,
          List.length_cons, List.length_nil, List.length_set, List.length_replicate]
        omega)

set_option hygiene false in
/-- Executes up to the next loop, ends each path with `post`, and proves the bounds that it can. -/
macro "check_bounds" : tactic => `(tactic|
  execute_bounded <;> (try with_reducible apply post) <;> try arithmetic)
