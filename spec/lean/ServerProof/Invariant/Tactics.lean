import ServerProof.Invariant.Updates
/-!
# Notation and tactics for the kernel's methods

The tactics call the invariant `S`, and the rules that have been taken so far `run`.
-/
namespace Java
open Jdk Tla Tla.Cluster

/-- Any exception is a crash, so nothing has to hold after one. -/
scoped notation "Runs " m:max Q:max h:max => wp Pass.safety m (fun _ => True) Q h

/-- Makes `execute` stop at a call. It also marks a hypothesis, so that `rename` finds it. -/
structure Pause (p : Prop) : Prop where resume : p

/-- Method `m` keeps the invariant, and changes the server only by rules. -/
scoped notation "Keeps% " e:max time:max first:max m:max h:max =>
  Runs m (fun _ => FollowsRules e time first) h

set_option hygiene false in
/-- Continues a method, names the latest invariant, and closes the paths that change nothing more. -/
macro "proceed" : tactic => `(tactic| (execute <;> (
  rename KernelInv .. => S
  rename Rules .. => run
  try (refine ⟨_, run, ?_⟩; with_reducible exact S))))

set_option hygiene false in
/-- Starts the proof of a `Keeps%` goal. -/
macro "begin_method" : tactic => `(tactic| (have rep := S.rep; proceed))

set_option hygiene false in
/-- Restates a goal about `k` in terms of the heap. -/
macro "on_heap" : tactic => `(tactic|
  simp only [Local.Leads, Local.learn, S.term, S.role, S.commit, S.round, S.now, S.lease,
    S.durableCommit, S.applied, S.gate, S.promisedUntil, S.promisedTerm, S.releasedTerm, S.nodeId,
    termAt_eq, true_and, and_true, or_true])

/-- Proves a goal about `k` from what this path knows about the heap. -/
macro "heap" : tactic =>
  `(tactic| (on_heap <;> first | assumption | omega | exact ⟨‹_›, by omega⟩))

set_option hygiene false in
/-- Starts a method that is one `while` loop, each iteration of which keeps the invariant. -/
macro "begin_loop" : tactic => `(tactic| (
  execute
  refine wp_while (fun _ => FollowsRules e time first) ⟨_, run, S⟩ ?_
  clear S run
  rintro _ h ⟨k, run, S⟩
  begin_method))
