import ClusterProof.Actions.Tactics
/-!
# The invariants of `ClusterProperties.tla`

Each theorem derives the property that it is named after from the proof's invariant.
-/
namespace Tla.Cluster.Inv
open Positions World
variable [Constants] {w : World}
variable (I : Inv w)
include I

theorem stateMachineSafety (compacts : CompactsApplied w.toState) :
    ClusterProperties!StateMachineSafety w.toState := by
  unfold_spec
  exact fun i => ⟨⟨I.hasChosen (I.applied i) (I.ordered i).2.2.1, (I.ordered i).1⟩, compacts i⟩

theorem stampsArePast : ClusterProperties!StampsArePast w.toState :=
  fun a member => ⟨Set.mem_range.2 (I.stamps a member), (I.answers a member).1.1⟩

theorem invocationsAreUnique : ClusterProperties!InvocationsAreUnique w.toState :=
  fun x hx y hy => ⟨(I.writes y hy).2.symm, I.writesOnce x y hx hy⟩

theorem answersMatchInvocations : ClusterProperties!AnswersMatchInvocations w.toState := by
  unfold_spec
  refine ⟨fun a member => ?_, fun a ha b hb => I.answeredOnce a b ha hb⟩
  have why := (I.answers a member).2
  exact ⟨by cases why <;> grind, (why.invoked I).imp_right fun ⟨_, write⟩ => ⟨_, write, rfl⟩⟩

theorem resultsAreChosen : ClusterProperties!ResultsAreChosen w.toState := by
  unfold_spec
  exact I.results

theorem onlyWritesCommit : ClusterProperties!OnlyWritesCommit w.toState := by
  unfold_spec
  intro k pos le command
  obtain ⟨written, value⟩ := I.chosenWritten pos le
  have origin := I.written _ written
  rw [value] at origin
  obtain is | is | ⟨e, member, _⟩ := origin
  · exact (command (.inl is)).elim
  · exact (command (by simp [is])).elim
  · have := I.appended e member
    exact ⟨e, member, by rw [entry_eq]; grind⟩

theorem writesCommitOnce : ClusterProperties!WritesCommitOnce w.toState := by
  unfold_spec
  exact ⟨fun e h => (I.appended e h).1, fun e a f b => by have := I.appendedOnce e f a b; grind⟩

theorem doneWritesCommit : ClusterProperties!DoneWritesCommit w.toState := by
  unfold_spec
  intro x write a answer _ _
  have := I.writes x write
  cases (I.answers a answer).2 with
  | write e _ member =>
    have := I.writesOnce _ x (I.appended e member).1 write
    exact ⟨e, member, by grind⟩
  | _ => grind

theorem refusedWritesNeverCommit : ClusterProperties!RefusedWritesNeverCommit w.toState := by
  unfold_spec
  intro a answer
  cases (I.answers a answer).2 <;> grind

theorem writesRespectRealTime : ClusterProperties!WritesRespectRealTime w.toState := by
  unfold_spec
  intro a answer e member
  obtain ⟨n, _, covers, _⟩ := I.realTime e member
  have := covers.2 a answer
  grind

theorem readsRespectRealTime : ClusterProperties!ReadsRespectRealTime w.toState := by
  unfold_spec
  refine fun a answer isRead => ⟨(I.answers a answer).1.2.2, ?_⟩
  cases (I.answers a answer).2 with
  | refused _ _ write => exact ((I.writes _ write).2.1 isRead).elim
  | write e _ member same => exact ((I.writes _ (I.appended e member).1).2.1 (same ▸ isRead)).elim
  | read _ _ covers => exact covers.2

theorem electionSafety : ClusterProperties!ElectionSafety w.toState := by
  unfold_spec
  exact ⟨fun i leads => (I.leaders _ _).2 (I.pos.led i leads),
    fun a ha b hb same =>
      I.pos.led_once ((I.leaders a.1 a.2).1 ha) (same ▸ (I.leaders b.1 b.2).1 hb)⟩

theorem logMatching : ClusterProperties!LogMatching w.toState := by
  unfold_spec
  intro i j k pos le same
  exact (I.path i).agree (I.path j) I.pos.tree ((I.path i).entry k pos (by omega)).1
    (same ▸ ((I.path j).entry k pos (by omega)).1)

theorem leaderCompleteness : ClusterProperties!LeaderCompleteness w.toState := by
  unfold_spec
  intro i c member leads le
  obtain ⟨_, within, reaches⟩ := I.inChosen c (.inr member)
  exact I.hasChosen (I.pos.leaderKnows leads reaches le (by omega)) within
