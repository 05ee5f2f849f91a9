import Lean.Meta.Tactic.Rename
import ServerProof.Invariant.Updates
/-!
# Notation and tactics for the kernel's methods

The tactics call the invariant `S`, and the rules that have been taken so far `run`. Most proofs of a
public method have the same steps:

1. `begin_method` executes it, and leaves a goal for each path that changes something.
2. `expose` names what the lemmas of its callees have guaranteed. `rename` and `‹_›` find the path's
   conditions by their type. Neither depends on the order of the Java statements.
3. `⟨_, run.leader rule, { S with field := proof }⟩` takes a rule, and proves the changed fields of
   the invariant again. `heap` derives the rule's premises from the path's conditions.
-/
namespace Java
open Jdk Tla Tla.Cluster

/-- Any exception is a crash, so nothing has to hold after one. -/
scoped notation "Runs " m:max Q:max h:max => wp Pass.safety m (fun _ => True) Q h

/-- Makes `execute` stop at a call. It also marks a hypothesis, so that `rename` finds it. -/
structure Pause (p : Prop) : Prop where resume : p

open Lean Elab Tactic in
/-- Makes hypotheses from `execute` accessible, under the names that they have in a callee's lemma. -/
elab "expose" names:(ppSpace colGt ident)+ : tactic => do
  for name in names do
    let goal ← getMainGoal
    let isNamed (decl : LocalDecl) : Bool :=
      decl.userName.hasMacroScopes && decl.userName.eraseMacroScopes == name.getId
    let some found := (← goal.getDecl).lctx.findDeclRev? (Option.guard isNamed)
      | throwError "no call on this path guarantees `{name}`"
    replaceMainGoal [← goal.rename found.fvarId name.getId]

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
