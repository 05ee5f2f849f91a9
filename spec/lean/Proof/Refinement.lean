import Proof.History
/-! # Raft refines `ReplicatedLog.tla` -/
namespace Tla
set_option linter.unusedSectionVars false
variable [Constants] [Quorums] {w w' : World} {σ σ' : State} {i : ServerId} {β : Nat → State}

theorem len_sequence : Len (Abstract!sequence σ) = Len σ.committed := by grind [Abstract!sequence]

/-- Each server knows a prefix of the sequence, as long as its commit index. -/
theorem Recorded.prefix (r : Recorded w σ) (i) :
    Len (Abstract!known σ i) = σ.commitIndex i ∧
    Agree (Abstract!sequence σ) (Abstract!known σ i) (σ.commitIndex i) := by
  have : 0 ≤ σ.commitIndex i := (r.knows i).commitNat
  have := r.committedLen i
  have safe := r.stateMachineSafety i mem_server
  unfold_spec at safe ⊢
  grind [Agree]

/-- The server that acts commits, learns or forgets entries, or the abstract log does not change. -/
theorem RecordedStep.refines (step : RecordedStep w w' σ σ' i) :
    Abstract!Commit σ σ' i ∨ Abstract!Learn σ σ' i ∨ Abstract!Forget σ σ' i ∨
    (Abstract!sequence σ' = Abstract!sequence σ ∧ Abstract!known σ' = Abstract!known σ) := by
  have longer := step.records.longer
  have grows : Agree (Abstract!sequence σ') (Abstract!sequence σ) (Len σ.committed) := by
    have := step.records.kept
    simp only [Abstract!sequence, Agree]
    grind
  have others : Abstract!known σ' = EXCEPT (Abstract!known σ) i (Abstract!known σ' i) := by
    funext j
    have := step.others j
    simp only [Abstract!known, State.node, Node.mk.injEq, EXCEPT] at this ⊢
    grind
  obtain ⟨size, agree⟩ := step.before.prefix i
  obtain ⟨size', agree'⟩ := step.after.prefix i
  have := step.after.committedLen i
  have := step.before.committedLen i
  have := len_sequence (σ := σ)
  have := len_sequence (σ := σ')
  by_cases more : Len σ.committed < Len σ'.committed
  · -- Some server knows the new entries, and only `i` has changed.
    obtain ⟨j, _, -⟩ := step.records.added _ more (Int.le_refl _)
    obtain rfl : i = j := Classical.byContradiction fun who => by
      have : σ'.commitIndex j = σ.commitIndex j :=
        congrArg Node.commit (step.others j (Ne.symm who))
      have := step.before.committedLen j
      omega
    have all : Abstract!sequence σ' = Abstract!known σ' i :=
      Seq.ext (by omega) fun k pos _ => agree'.same k pos
    exact .inl ⟨by omega, ⟨by omega, len_sequence ▸ grows.subSeq (by omega)⟩, all ▸ others⟩
  have same : Abstract!sequence σ' = Abstract!sequence σ :=
    Seq.ext (by omega) fun k pos _ => grows.same k pos
  rw [same] at agree'
  obtain (le : σ.commitIndex i ≤ σ'.commitIndex i) | ⟨-, (restarted : σ'.commitIndex i = 0)⟩ :=
    step.orderly.2.2.2
  · by_cases learns : σ.commitIndex i < σ'.commitIndex i
    · rw [← size'] at agree'
      exact .inr <| .inl ⟨by omega, ⟨agree'.left, agree'.subSeq rfl⟩, others, same⟩
    · have known : Abstract!known σ' i = Abstract!known σ i :=
        Seq.ext (by omega) fun k pos _ => (agree'.same k pos).symm.trans (agree.same k pos)
      refine .inr <| .inr <| .inr ⟨same, others.trans (funext fun j => ?_)⟩
      simp +contextual [EXCEPT, known]
  · have forgets : Abstract!known σ' i = .empty := Seq.ext (by simp; omega) (by omega)
    exact .inr <| .inr <| .inl ⟨forgets ▸ others, same⟩

theorem RecordedRun.refinesReplicatedLog (run : RecordedRun β) :
    RaftProperties!RefinesReplicatedLog β := by
  refine ⟨?_, fun τ => ?_⟩
  · have init := run.init
    have empty := run.empty
    unfold_spec at init empty ⊢
    refine ⟨Seq.ext (by grind) (by grind), funext fun i => ?_⟩
    have : Len (Abstract!known (β 0) i) = 0 := by simp [Abstract!known, init, len_subSeq]
    exact Seq.ext this (by omega)
  · obtain ⟨_, _, i, step⟩ := run.steps τ
    grind [Abstract!Next, step.refines, mem_server (i := i)]
