import ClusterProof.Actions.Tactics
/-!
# Disks, crashes and admissions, as moves

Each theorem simulates the action of `Cluster.tla` that it is named after. `Tactics.lean` explains
the steps.
-/
namespace Tla.Cluster.Action
open Positions World
set_option linter.unusedSectionVars false
variable [Constants] [Assumed] {w : World} {σ' : State} {i j : ServerId} {m : Message} (I : Inv w)
include I

theorem save {k} (step : Cluster!Save w.toState σ' i k) (_ : k ≤ Len (w.log i)) :
    Simulates w.toState σ' w := by
  open_action step
  have := I.bounds i
  move .save i k (by auto)
  arrive

theorem compact {k} (step : Cluster!Compact w.toState σ' i k) : Simulates w.toState σ' w := by
  open_action step
  arrive

/-- The log falls back to the disk, which has all that was applied or acknowledged. -/
theorem crash {opens} (step : Cluster!Crash w.toState σ' i opens) : Simulates w.toState σ' w := by
  open_action step
  have t := I.pos.tree
  have := I.bounds i
  have := I.pos.last i
  have active : w.isRejoining i = false := by auto
  have has := (I.path i).has t (k := w.saved i) (by omega) (by omega)
  have := t.le has
  move .becomeFollower i 0 _ (.inl rfl) (I.zeroKnown i)
  move .hold (w.held.filter (·.from ≠ i)) fun _ h => .inl h.1
  move .store i ⟨termAt (w.log i) (w.saved i), w.saved i⟩ _ (w.saved i) _ _ (by auto)
    ⟨(I.path i).sub t (by omega) (by omega), (I.applied i).shorter t has (by auto),
      (I.zeroKnown i).shorter t has (by auto), by auto⟩
    (fun x ack => (I.pos.ackHeld ack active).elim
      (fun old => (I.ackSaved i x ack active).imp_left fun le => ⟨t.linear has old le, le⟩) .inr)
    fun _ h own => (h.2 own).elim
  move .restart i (w.longest i) (by auto)
  arrive

theorem loseDisk {n} (step : Cluster!LoseDisk w.toState σ' i n) (_ : 0 ≤ n) :
    Simulates w.toState σ' w := by
  open_action step
  move .becomeFollower i 0 _ (.inl rfl) (I.zeroKnown i)
  move .hold (w.held.filter (·.from ≠ i)) fun _ h => .inl h.1
  move .loseDisk i (by auto) fun _ h => h.2
  move .restart i n (by auto)
  arrive

theorem noteBarrier {n time} (step : Cluster!NoteBarrier w.toState σ' i j n time) :
    Simulates w.toState σ' w := by
  open_action step
  have := (I.path i).len
  move .noteBarrier i ⟨j, n, time, w.after i⟩ (by auto) (by auto)
  arrive

theorem admitServer {b} (step : Cluster!Admit w.toState σ' i b) (noted : b ∈ w.barriers) :
    Simulates w.toState σ' w := by
  open_action step
  have term : b.at.term = w.currentTerm i := by omega
  have := I.appliedInTerm (k := b.at.index)
    (I.pos.leaderHas given (I.pos.barrierStarted b noted).2 term) (by auto)
  rw [← term] at this
  move .admitServer i b ⟨noted, this, by auto⟩
  arrive
