import Printed.Spec
import Proof.Actions
import Proof.Paths
import Proof.Unfolding
/-!
# Tactics that read the printed specs

They take a formula apart by its operators, not by the positions of its conjuncts or the names of
its LETs. So a harmless edit of an action seldom needs an edit of the proof.
-/
open Lean Elab Tactic Meta
namespace Tla

/-- Definitions that `unfold_spec` leaves alone, because lemmas say what the proof needs of them. -/
def closedDefinitions : List Name := [
  `Raft!Max, `Raft!Min, `Raft!NoMatch, `Raft!LastTerm, `Raft!IsMajority, `Raft!LeaderCommit,
  `RaftMembership!IsQuorum, `RaftMembership!Overlap, `RaftMembership!LastConfig,
  `RaftMembership!Config, `RaftMembership!IsVoter, `RaftMembership!LeaderCommit].map (`Tla ++ ·)

theorem max_eq (a b : Int) : Raft!Max a b = max a b := by grind [Raft!Max]
theorem min_eq (a b : Int) : Raft!Min a b = min a b := by grind [Raft!Min]
theorem noMatch_eq [Constants] : Raft!NoMatch = fun _ => 0 := rfl
theorem lastTerm_eq [Constants] (l : Log) : Raft!LastTerm l = lastTerm l := by
  grind [Raft!LastTerm, Raft!TermAt, lastTerm]

theorem present_eq [Constants] (l : Log) (m : Message) :
    (∀ k, 1 ≤ k → k ≤ Len m.entries →
      m.prevLogIndex + k ≤ Len l ∧ (l (m.prevLogIndex + k)).term = (m.entries k).term) ↔
    Present l m := .rfl

/-- Replaces the definitions of the specs by their bodies, and simplifies membership in sets. -/
elab "unfold_spec" place:(Parser.Tactic.location)? : tactic => do
  let lemmas ← printedDefinitions closedDefinitions
  evalTactic <| ← `(tactic| classical
    simp only [$lemmas,*, max_eq, min_eq, noMatch_eq, lastTerm_eq, present_eq, AsRecord, Nil,
      Contains, mem_server, Set.mem_range, mem_domain, true_implies, true_and, and_imp] $place ?)

/-- Reads a field that a message may lack from a message that is written out. -/
dsimproc_decl fieldOfLiteral (_) := fun e => do
  let .app (.app (.const field _) constants) message := e | return .continue
  let optional := field.appendAfter "?"
  unless message.isAppOf ``Message.mk && (← getEnv).contains optional do return .continue
  let_expr Option.some _ value := ← whnfR (mkApp2 (.const optional []) constants message)
    | return .continue
  return .visit value

/--
Proves `Does σ σ' i action` from `step`, a printed action. On each path through it, the new values
of the variables are put in, and `grind` compares them with what `Actions.lean` allows.
-/
macro "by_paths " step:ident σ':ident : tactic => `(tactic| (
  obtain ⟨⟩ := $σ'
  unfold_spec at $step:ident
  paths
  all_goals
    subst_vars
    first
    | omega
    | refine ⟨fun _ other => by simp [except_other other], ?_⟩
      first | refine ⟨_, rfl, ?_⟩ | refine ⟨_, Set.union_empty, ?_⟩
      simp [fieldOfLiteral, -Present] <;> and_intros <;> grind (splits := 20) [UpToDate, Present]))

variable [Constants] [Quorums]

/-- Some server takes some action. -/
def Steps (σ σ' : State) : Prop := ∃ i, Does σ σ' i (Action (Raft!Restart σ σ' i) σ.messages i)

/-- Without this, no arm of the CASE in `Receive` need apply, and TLA+ leaves the step open. -/
def HasKnownType (m : Message) : Prop :=
  m.type = "RequestVote" ∨ m.type = "RequestVoteResponse" ∨
  m.type = "AppendEntries" ∨ m.type = "AppendEntriesResponse"

/-- A behavior of either spec. -/
structure Run (β : Nat → State) : Prop where
  init : Raft!Init (β 0)
  step : ∀ τ, (∀ m ∈ (β τ).messages, HasKnownType m) → Steps (β τ) (β (τ + 1))

theorem Steps.stutter {σ σ' : State}
    (same : (∀ j, σ'.node j = σ.node j) ∧ σ'.messages = σ.messages) : Steps σ σ' :=
  ⟨default, fun j _ => same.1 j, _, same.2.trans Set.union_empty,
    .yields ⟨.inl (same.1 _), by simp⟩⟩
