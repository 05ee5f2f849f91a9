import ClusterProof.Actions.Quorums
import ClusterProof.Actions.Messages
import Proof.Paths
import Proof.Unfolding
/-!
# Tactics that read the printed actions

An action's lemma begins with `open_action`, splits into cases with `branch`, takes each `move`, and
ends with `arrive`. These tactics depend on neither the order of conjuncts nor the names of helper
operators.
-/
open Lean Elab Tactic Meta
namespace Tla.Cluster

theorem mem_naturals {n : Int} : n ∈ Set.naturals ↔ 0 ≤ n := .rfl

theorem termAt_eq [Constants] {l : Log} (k) : Raft!TermAt l k = termAt l k := by
  grind [Raft!TermAt, termAt]

theorem present_eq [Constants] {l : Log} (m : Message) : (∀ k, 1 ≤ k → k ≤ Len m.entries →
    m.prevLogIndex + k ≤ Len l ∧ (l (m.prevLogIndex + k)).term = (m.entries k).term) ↔
    Present l m :=
  Iff.intro id id

/-- Definitions that `unfold_spec` leaves alone, because lemmas say what the proof needs of them. -/
def closedDefinitions : List Name := [
  `Raft!TermAt, `Raft!RequestVote, `Raft!RequestVoteResponse, `Raft!AppendEntries,
  `Raft!AppendEntriesResponse, `Held!AppendEntriesResponse, `Guard!IsQuorumFor,
  `RaftMembership!IsQuorum, `RaftMembership!Overlap, `RaftMembership!LastConfig,
  `RaftMembership!Config, `RaftMembership!IsVoter, `RaftMembership!LeaderCommit].map (`Tla ++ ·)

/-- Replaces the definitions of the specs by their bodies, and simplifies membership in sets. -/
elab "unfold_spec" place:(Parser.Tactic.location)? : tactic => do
  let lemmas ← printedDefinitions closedDefinitions
  evalTactic <| ← `(tactic| classical
    simp +unfoldPartialApp only [$lemmas,*, termAt_eq, present_eq, AsRecord, Nil, Contains,
      mem_server, mem_naturals, Set.mem_range, Set.mem_filter, mem_domain,
      true_implies, true_and, and_imp, decide_true, decide_false] $place ?)

theorem entry_eq [Constants] {x : LogEntry} {t v} : x = ⟨t, v⟩ ↔ x.term = t ∧ x.value = v := by
  cases x
  simp

/-- The conjuncts of a proof. Membership in `{x \in S : p}` counts as two. -/
partial def conjuncts (type value : Expr) : Array Hypothesis :=
  let both a b := conjuncts a (.proj ``And 0 value) ++ conjuncts b (.proj ``And 1 value)
  match type.cleanupAnnotations with
  | mkApp2 (.const ``And _) a b => both a b
  | mkApp2 mem@(mkApp3 (.const ``Membership.mem _) _ _ _)
      (mkApp4 (.const ``Set.filter _) _ a p _) x =>
    both (mkApp2 mem a x) (p.beta #[x])
  | _ => #[{ userName := `fact, type, value }]

/-- Makes a hypothesis of each conjunct of a hypothesis. -/
elab "flatten" : tactic => withMainContext do
  for h in ← getLCtx do
    let type ← instantiateMVars h.type
    if !h.isImplementationDetail && type.cleanupAnnotations.isAppOf ``And then
      liftMetaTactic fun goal =>
        return [← (← goal.assertHypotheses (conjuncts type h.toExpr)).2.tryClear h.fvarId]

/--
Makes a goal for each path through the IFs and CASEs of an action, but not through its guards.
-/
elab "branch" : tactic => liftMetaTactic fun goal => do
  let guards ← (← getLCtx).getFVarIds.filterM fun h =>
    return (← instantiateMVars (← h.getType)).cleanupAnnotations.isAppOf ``Or
  let (hidden, goal) ← goal.revert guards
  (← splitPaths goal).mapM fun goal => return (← goal.introNP hidden.size).2

/--
Puts the new values of the variables into the goal, and clears the hypotheses that `grind` has no
use for.
-/
elab "primed" : tactic => withMainContext do
  let mut lemmas := #[]
  let mut useless := #[]
  for h in ← getLCtx do
    let type := (← instantiateMVars h.type).cleanupAnnotations
    if h.isImplementationDetail then continue
    if let some (_, left, _) := type.eq? then
      if left.getAppFn.constName.getPrefix == ``State && left.getAppNumArgs == 2 then
        lemmas := lemmas.push (← `(Parser.Tactic.simpLemma| $(← Term.exprToSyntax h.toExpr):term))
        useless := useless.push h.fvarId
    if type.getAppFn.constName ∈ [``Inv, ``ite, ``CASE, ``Commits, ``Quorum, ``NoArm] then
      useless := useless.push h.fvarId
  evalTactic <| ← `(tactic| classical
    try simp only [$lemmas,*, except_same, World.LeadsIn, Positions.MayVote, Positions.MayRejoin,
      Positions.request, Positions.after, Set.mem_filter, Set.mem_union, add])
  unless (← getUnsolvedGoals).isEmpty do
    liftMetaTactic fun goal => return [← goal.tryClearMany useless]

/-- Proves a side condition from the guards of the action. -/
macro "auto" : tactic => `(tactic| (primed <;> grind (splits := 20)))

/-- Turns a printed action into one hypothesis for each guard and assignment. -/
macro "open_action " h:(colGt ident)+ : tactic => `(tactic| (unfold_spec at $h*; flatten))

/-- The hypothesis that fits. -/
macro "given" : term => `(by with_reducible assumption)

/-- Applies a lemma about `Simulates` that takes some moves. -/
macro "via " rule:ident args:(colGt term:max)* : tactic =>
  `(tactic| (refine $rule $args* ?_; try dsimp only))

/-- Takes one move. -/
macro "move " step:term : tactic => `(tactic| via Simulates.step ($step))

/-- Proves a field of `StepFacts`. Most actions leave its variables unchanged. -/
macro "step_fact" : tactic => `(tactic| first
  | (refine .unchanged ?_ ?_ ?_ <;> with_reducible assumption)
  | (refine .unchanged ?_ ?_ <;> with_reducible assumption)
  | (constructor <;> auto))

/-- Shows, variable by variable, that the moves have led to the next state. -/
macro "arrive" : tactic => `(tactic| (
  refine Simulates.done ⟨fun _ => by auto, by step_fact, by step_fact, by step_fact⟩ ?_
  apply State.ext <;> dsimp only <;> try with_reducible assumption
  all_goals
    first | funext _ | refine Set.ext fun _ => ?_ | skip
    auto))
