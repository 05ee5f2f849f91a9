import Proof.Safety
/-! # The properties of `RaftProperties.tla`, which speak of the history variables -/
namespace Tla
open World
set_option linter.unusedSectionVars false
variable [Constants] [Quorums] {w w' : World} {σ σ' : State} {i : ServerId} {k : Int}
  {β : Nat → State}

/-! ## The history variables tell the truth -/

structure Recorded (w : World) (σ : State) : Prop extends Describes w σ where
  wasElected : ∀ pair ∈ σ.elected, w.elected pair.1 pair.2
  committedLen : ∀ i, σ.commitIndex i ≤ Len σ.committed
  committedCert : ∀ p, 1 ≤ p → p ≤ Len σ.committed →
    ∃ l, w.Committed (σ.committed p).term l p ∧ l p = (σ.committed p).entry

/-- What a step does to the history variables. -/
structure Records (σ σ' : State) : Prop where
  elected : ∀ pair ∈ σ'.elected,
    pair ∈ σ.elected ∨ (σ'.role pair.2 = "Leader" ∧ pair.1 = σ'.currentTerm pair.2)
  longer : Len σ.committed ≤ Len σ'.committed
  committedLen : ∀ i, σ'.commitIndex i ≤ Len σ'.committed
  kept : ∀ p, 1 ≤ p → p ≤ Len σ.committed → σ'.committed p = σ.committed p
  added : ∀ p, Len σ.committed < p → p ≤ Len σ'.committed →
    ∃ i, p ≤ σ'.commitIndex i ∧ σ'.committed p = ⟨σ'.log i p, σ'.currentTerm i⟩

theorem Records.of (step : RaftProperties!HistoryNext σ σ') : Records σ σ' := by
  unfold RaftProperties!HistoryNext at step
  dsimp only [AsRecord, Raft!Leader] at step
  generalize is : @CHOOSE ServerId _ _ Server _ (_) = longest at step
  have most (j) : σ'.commitIndex j ≤ σ'.commitIndex longest := by
    obtain ⟨bound, bounded⟩ := exists_bound σ'.commitIndex
    have some := exists_greatest σ'.commitIndex bound (fun j _ => bounded j) (mem_server (i := j))
    exact is ▸ (choose_spec some).2 j mem_server
  clear is
  paths
  have elected := ‹σ'.elected = _›
  have committed := ‹σ'.committed = _›
  exact {
    elected := by
      rw [elected]
      rintro _ (old | ⟨j, ⟨-, role⟩, rfl⟩)
      · exact .inl old
      · exact .inr ⟨role, rfl⟩
    longer := by grind
    committedLen := fun j => by grind [most j]
    kept := by grind
    added := fun p _ _ => ⟨longest, by grind⟩ }

/-- A run with its history. -/
structure RecordedRun (β : Nat → State) : Prop extends Run β where
  empty : RaftProperties!HistoryInit (β 0)
  history : ∀ τ, RaftProperties!HistoryNext (β τ) (β (τ + 1)) ∨
    ((β (τ + 1)).commitIndex = (β τ).commitIndex ∧ (β (τ + 1)).elected = (β τ).elected ∧
      (β (τ + 1)).committed = (β τ).committed)

/-- All that is known of the step from `σ` to `σ'`. -/
structure RecordedStep (w w' : World) (σ σ' : State) (i : ServerId) : Prop
    extends Advance w w' σ σ' i where
  before : Recorded w σ
  after : Recorded w' σ'
  records : Records σ σ'

theorem RecordedRun.advance {τ} (run : RecordedRun β) (r : Recorded w (β τ)) :
    ∃ w' i, RecordedStep w w' (β τ) (β (τ + 1)) i := by
  have records : Records (β τ) (β (τ + 1)) := (run.history τ).elim .of fun same => by
    constructor <;> simp +contextual [same, r.committedLen] <;> omega
  obtain ⟨w', i, advance, d⟩ := r.step (run.step τ r.known)
  refine ⟨w', i, advance, r, ⟨d, fun pair member => ?_, records.committedLen, fun p pos le => ?_⟩,
    records⟩
  · rcases records.elected pair member with old | ⟨role, term⟩
    · exact advance.grows.elected (r.wasElected pair old)
    · exact term ▸ d.elected role
  · by_cases old : p ≤ Len (β τ).committed
    · rw [records.kept p pos old]
      exact (r.committedCert p pos old).imp fun _ => .imp_left (advance.grows.committed r.inv)
    · obtain ⟨j, known, is⟩ := records.added p (by omega) le
      rw [is]
      exact ⟨_, (d.commitCert j).shorter known, rfl⟩

theorem RecordedRun.steps (run : RecordedRun β) :
    ∀ τ, ∃ w w' i, RecordedStep w w' (β τ) (β (τ + 1)) i
  | 0 => by
    have init := run.init
    have empty := run.empty
    unfold_spec at init empty
    exact ⟨_, run.advance
      ⟨.initially run.init, by simp [empty], by simp [empty, init], by simp [empty]; omega⟩⟩
  | τ + 1 =>
    let ⟨_, w, _, step⟩ := run.steps τ
    ⟨w, run.advance step.after⟩

/-! ## Invariants -/

theorem holds {l : Log} {n} (agree : Agree (σ.log i) l n) (pos : 1 ≤ k) (le : k ≤ n := by omega) :
    RaftProperties!Holds σ i k (l k) := by grind [RaftProperties!Holds, Agree]

namespace Recorded
variable (r : Recorded w σ)
include r

theorem electionSafety : RaftProperties!ElectionSafety σ := fun a inA b inB same =>
  r.inv.electionSafety (same ▸ r.wasElected a inA) (r.wasElected b inB)

theorem leaderHasAllAckedValues : RaftProperties!LeaderHasAllAckedValues σ := by
  intro i _ role k member le
  obtain ⟨pos, short⟩ := mem_domain.1 member
  obtain ⟨l, committed, is⟩ := r.committedCert k pos short
  have agree := r.inv.leaderHas committed ⟨i, r.elected role⟩ le
  exact is ▸ holds (r.termLog role ▸ agree.symm) pos (Int.le_refl _)

theorem leaderCompleteness : RaftProperties!LeaderCompleteness σ :=
  fun i server role k member lt =>
    r.leaderHasAllAckedValues i server role k member (Int.le_of_lt lt)

theorem stateMachineSafety : RaftProperties!StateMachineSafety σ := by
  intro i _ k member
  obtain ⟨pos, le⟩ := Set.mem_range.1 member
  obtain ⟨l, committed, is⟩ := r.committedCert k pos (Int.le_trans le (r.committedLen i))
  exact is ▸ holds (r.inv.committedAgree (r.commitCert i) committed le) pos (Int.le_refl _)

/-- `CommittedEntriesSurvive`, for any quorums. -/
theorem survives (member : k ∈ DOMAIN σ.committed) :
    ∃ config, Quorum config (RaftProperties!Holds σ · k (σ.committed k).entry) := by
  obtain ⟨pos, short⟩ := mem_domain.1 member
  obtain ⟨l, committed, is⟩ := r.committedCert k pos short
  obtain ⟨config, quorum⟩ := r.inv.survives committed pos
  refine ⟨config, Quorums.mono quorum fun j agree => ?_⟩
  rw [(r.knows j).log] at agree
  exact is ▸ holds agree pos (Int.le_refl _)

theorem matchIndexIsTrue : RaftProperties!MatchIndexIsTrue σ := by
  intro i _ j _ given k member
  paths
  have role : σ.role i = "Leader" := ‹_›
  obtain ⟨pos, le⟩ := Set.mem_range.1 member
  have now := r.inv.ackNow (j := j) (k := σ.matchIndex i j)
  simp only [(r.knows j).term, (r.knows j).log, State.node, ‹σ.currentTerm j = _›, r.termLog role]
    at now
  exact holds (now ((r.knows i).matchAcked role j (Int.le_trans pos le))) pos le

end Recorded

/-! ## Properties of steps -/

namespace RecordedRun
variable (run : RecordedRun β)
include run

theorem leaderAppendOnly : RaftProperties!LeaderAppendOnly β := fun τ => .inl fun j _ given => by
  obtain ⟨_, _, _, step⟩ := run.steps τ
  paths
  have role : (β τ).role j = "Leader" := ‹_›
  have agree := step.grows.termLog ⟨j, step.before.elected role⟩ .whole
  have same : (β (τ + 1)).currentTerm j = (β τ).currentTerm j := by omega
  rw [step.before.termLog role, ← same, step.after.termLog ‹_›] at agree
  exact ⟨agree.right, agree.symm.subSeq rfl⟩

theorem termNeverGoesBack : RaftProperties!TermNeverGoesBack β := fun τ => .inl fun j _ => by
  obtain ⟨_, _, _, step⟩ := run.steps τ
  simpa [(step.before.knows j).term, (step.after.knows j).term] using step.grows.term j

/-- Each server is the one that acts, or keeps its variables. -/
theorem orderly (τ j) :
    Orderly (Raft!Restart (β τ) (β (τ + 1)) j) ((β τ).node j) ((β (τ + 1)).node j) := by
  obtain ⟨_, _, i, step⟩ := run.steps τ
  by_cases who : j = i
  · exact who ▸ step.orderly
  · simp +contextual [-State.node, step.others j who, Orderly]

theorem oneVoteATerm : RaftProperties!OneVoteATerm β := fun τ => .inl fun j _ => by
  grind [Orderly, State.node, run.orderly τ j]

theorem commitIndexNeverGoesBack : RaftProperties!CommitIndexNeverGoesBack β :=
  fun τ => .inl fun j _ => by grind [Orderly, State.node, run.orderly τ j]

theorem matchIndexNeverGoesBack : RaftProperties!MatchIndexNeverGoesBack β :=
  fun τ => .inl fun j _ => by
    have := (run.orderly τ j).2.2.1
    simp only [State.node, Raft!Leader] at this ⊢
    grind

theorem committedIsAppendOnly : RaftProperties!CommittedIsAppendOnly β := fun τ => .inl <| by
  obtain ⟨_, _, _, step⟩ := run.steps τ
  have longer := step.records.longer
  have kept := step.records.kept
  exact ⟨longer, Seq.ext (by grind) (by grind)⟩

end RecordedRun
