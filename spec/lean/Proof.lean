import Proof.OfRaft
import Proof.OfMembership
import Proof.Refinement
import Proof.Witness
/-!
# The THEOREMs of the specs

`Claim` is printed from the TLA+ modules at each run. It has a field for each THEOREM.

The proof follows `spec/ARGUMENT.md`, and uses the same names. One proof serves `Raft.tla` and
`RaftMembership.tla`, because all it needs from quorums is that they intersect. Read `Proof` in this order:

1. `Logs`, `Invariant`: definitions, and the invariant on votes, logs and acknowledgements.
2. `Chosen`: the key step. A chosen entry is never lost, and no term has two leaders.
3. `Growth`, `Moves`: six elementary changes of one server's state, each of which preserves the invariant.
4. `Actions`, `Simulation`, `Orderly`: each action's effect on one server, decomposed into moves.
5. `Shared`, `OfRaft`, `OfMembership`: the mapping from the translated actions to these actions.
6. `Safety`, `History`, `Refinement`: the safety properties.
7. `Witness`: runs that commit and take every action.
-/
namespace Tla

/-- Proves that a behavior is a run, from `Init ∧ □[Next]_vars` and a lemma on `Next`. -/
macro "is_run " next:term : tactic => `(tactic| (
  paths
  refine ⟨‹Raft!Init _›, fun τ known => ?_⟩
  rcases ‹∀ τ : Nat, _ ∨ _› τ with step | same
  · paths
    exact $next (by with_reducible assumption) known
  · exact .stutter (by simp [same])))

/-- The same with the history variables, given that the behavior is a run. -/
macro "is_recorded" : tactic => `(tactic| (
  paths
  refine ⟨‹Run _›, ‹RaftProperties!HistoryInit _›, fun τ => ?_⟩
  rcases ‹∀ τ : Nat, _ ∨ _› τ with step | same
  · exact .inl (by simp only [step])
  · exact .inr (by simp [same])))

section
variable [Constants] {β : Nat → State}

/-- What holds of every run, whatever its quorums are. -/
theorem Run.invariants [Quorums] (run : Run β) (τ) :
    Raft!OneLeaderPerTerm (β τ) ∧ Raft!LogMatching (β τ) ∧ Raft!CommittedLogsAgree (β τ) :=
  let ⟨_, d⟩ := run.described τ
  ⟨d.oneLeaderPerTerm, d.logMatching, d.committedLogsAgree⟩

theorem RecordedRun.invariants [Quorums] (run : RecordedRun β) (τ) :
    RaftProperties!ElectionSafety (β τ) ∧ RaftProperties!LeaderCompleteness (β τ) ∧
    RaftProperties!StateMachineSafety (β τ) ∧ RaftProperties!LeaderHasAllAckedValues (β τ) ∧
    RaftProperties!MatchIndexIsTrue (β τ) :=
  let ⟨_, _, _, step⟩ := run.steps τ
  have r := step.before
  ⟨r.electionSafety, r.leaderCompleteness, r.stateMachineSafety, r.leaderHasAllAckedValues,
    r.matchIndexIsTrue⟩

theorem RecordedRun.properties [Quorums] (run : RecordedRun β) :
    RaftProperties!LeaderAppendOnly β ∧ RaftProperties!TermNeverGoesBack β ∧
    RaftProperties!OneVoteATerm β ∧ RaftProperties!CommitIndexNeverGoesBack β ∧
    RaftProperties!MatchIndexNeverGoesBack β ∧ RaftProperties!CommittedIsAppendOnly β ∧
    RaftProperties!RefinesReplicatedLog β :=
  ⟨run.leaderAppendOnly, run.termNeverGoesBack, run.oneVoteATerm, run.commitIndexNeverGoesBack,
    run.matchIndexNeverGoesBack, run.committedIsAppendOnly, run.refinesReplicatedLog⟩

/-! ## What holds only with fixed members -/
open OfRaft

theorem Run.typeOK (run : Run β) (τ) : Raft!TypeOK (β τ) :=
  (run.described τ).elim fun _ d => d.typeOK fun _ => id

theorem RecordedRun.committedEntriesSurvive (run : RecordedRun β) (τ) :
    RaftProperties!CommittedEntriesSurvive (β τ) := fun _ member =>
  let ⟨_, _, _, step⟩ := run.steps τ
  let ⟨_, _, majority, hold⟩ := step.before.survives member
  majority_mono majority fun j member => ⟨mem_server, hold j member⟩

end

/-- Gives `Claim` a witness for a THEOREM: the constants meet its ASSUMEs, and the run its spec. -/
macro "by_witness " spec:term : tactic => `(tactic|
  exact ⟨Witness.constants, _, by decide +kernel, $spec, Witness.commits _⟩)

/-- Shows that this witness takes each action of the spec. -/
macro "takes_each " spec:term : tactic => `(tactic| (
  refine ⟨Witness.constants, _, by decide +kernel, $spec, ?_⟩
  and_intros <;> is_taken))

theorem _root_.proof : Claim where
  «Raft!Safety holds» β _ spec := by
    let := OfRaft.quorums
    unfold Raft!Spec at spec
    have run : Run β := by is_run OfRaft.next
    simp only [run.typeOK, run.invariants, and_self, implies_true]
  «RaftProperties!THEOREM1 holds» β _ spec := by
    let := OfRaft.quorums
    unfold RaftProperties!HistorySpec at spec
    have : Run β := by is_run OfRaft.next
    have run : RecordedRun β := by is_recorded
    simp only [run.invariants, run.properties, run.committedEntriesSurvive, and_self, implies_true]
  «RaftMembership!Safety holds» β assumed spec := by
    have : OfMembership.Proper := by clear spec; constructor <;> simp_all
    let := OfMembership.quorums
    unfold RaftMembership!Spec at spec
    have run : Run β := by is_run OfMembership.next
    simp only [run.invariants, and_self, implies_true]
  «RaftMembershipProperties!HistoryMissesNoRun holds» β _ := fun ⟨spec, empty, records⟩ => by
    refine ⟨⟨spec.1, empty⟩, fun τ => (records τ).imp_left fun ⟨recorded, changes⟩ => ?_⟩
    exact ⟨(spec.2 τ).resolve_right changes, recorded⟩
  «RaftMembershipProperties!MembersSafety holds» β assumed spec := by
    have : OfMembership.Proper := by clear spec; constructor <;> simp_all
    let := OfMembership.quorums
    have : Run β := by
      replace spec := spec.1
      unfold RaftMembership!Spec at spec
      is_run OfMembership.next
    have run : RecordedRun β := by
      replace spec := spec.2
      unfold RaftMembershipProperties!Recorded RaftMembershipProperties!RecordStep at spec
      is_recorded
    simp only [run.invariants, run.properties, and_self, implies_true]
  «RaftMembership!Config is a configuration» l := by
    have last := (OfMembership.lastConfig_spec l).1
    dsimp only
    split
    · exact ⟨_, rfl⟩
    · obtain ⟨-, -, config, -, is⟩ := last.resolve_left ‹_›
      exact ⟨config, is.symm⟩
  «Raft!Safety has a witness» := by
    by_witness Witness.spec
  «Raft!Safety takes each action» := by
    takes_each Witness.spec
  «RaftProperties!THEOREM1 has a witness» := by
    by_witness Witness.historySpec
  «RaftProperties!THEOREM1 takes each action» := by
    takes_each Witness.historySpec
  «RaftMembership!Safety has a witness» := by
    by_witness Witness.membersSpec
  «RaftMembership!Safety takes each action» := by
    takes_each Witness.membersSpec
  «RaftMembershipProperties!HistoryMissesNoRun has a witness» := by
    by_witness ⟨Witness.spec, Witness.recorded⟩
  «RaftMembershipProperties!HistoryMissesNoRun takes each action» := by
    takes_each ⟨Witness.spec, Witness.recorded⟩
  «RaftMembershipProperties!MembersSafety has a witness» := by
    by_witness ⟨Witness.membersSpec, Witness.membersRecorded⟩
  «RaftMembershipProperties!MembersSafety takes each action» := by
    takes_each ⟨Witness.membersSpec, Witness.membersRecorded⟩
