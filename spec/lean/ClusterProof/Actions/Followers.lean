import ClusterProof.Actions.Tactics
/-!
# Accepting and acknowledging entries, as moves

Each theorem simulates the action of `Cluster.tla` that it is named after. `Tactics.lean` explains
the steps.
-/
namespace Tla.Cluster.Action
open Positions World
set_option linter.unusedSectionVars false
variable [Constants] [Assumed] {w : World} {σ' : State} {i j : ServerId} {m : Message} (I : Inv w)
include I

/-- After the two rejections (an old term, a log mismatch), the follower takes a log with `e`. -/
theorem follow {installs} (step : Cluster!Follow w.toState σ' m.to m installs)
    (sent : m ∈ Cluster!Arriving w.toState "AppendEntries") : Simulates w.toState σ' w := by
  open_action step sent
  obtain ⟨_, _, reaches, e, whole, carries⟩ := (I.messages m given).append given
  branch
  rotate_left
  · via Simulates.hold ‹σ'.held = _› e (by auto)
    arrive
  -- The term is current, so the server follows the sender.
  have : w.currentTerm m.to ≤ m.term := by omega
  move .becomeFollower m.to _ _ (.inl rfl) (I.commitKnown m.to (by auto))
  move .adoptTerm m.to m.term (by auto)
  by_cases fits : Matches (w.log m.to) m
  rotate_left
  · via Simulates.hold ‹σ'.held = _› e (by auto)
    arrive
  have t := I.pos.tree
  have index : 0 ≤ m.prevLogIndex ∧ e.index = m.prevLogIndex + Len m.entries := by
    have := carries.prev
    have := carries.path.len
    omega
  have inTerm := carries.inTerm
  -- The new log ends at `p`. It is the old one if that has `e`, the end of the message.
  obtain ⟨p, path, has, is⟩ : ∃ p, Path w.tree p (σ'.log m.to) ∧ w.tree.has p e ∧
      (p = w.last m.to ∨ p = e ∧ ¬ w.tree.has (w.last m.to) e) := by
    have := carries.accept t (I.path m.to) fits
    by_cases has : w.tree.has (w.last m.to) e
    · exact ⟨_, by have := I.path m.to; auto, has, .inl rfl⟩
    · exact ⟨e, by auto, t.refl carries.path.written, .inr ⟨rfl, has⟩⟩
  -- The new indexes are valid for that log.
  refine .inv fun J => ?_
  move J.follow m.to p _ (σ'.saved m.to) (σ'.applied m.to) (σ'.commitIndex m.to) inTerm path has
    (by auto) is
    (saved := by
      have := path.len
      have := (I.path m.to).len
      rw [‹σ'.saved = _›, ‹σ'.applied = _›]
      clear J
      grind)
    (applied := by
      have := I.inChosen (m.term, Len m.entries)
      have := (I.pos.reached (k := Len m.entries) (k' := Len m.entries) · inTerm)
      auto)
    (commit := by
      have := I.pos.reached (k' := min m.leaderCommit e.index) reaches inTerm
      auto)
  via Simulates.hold ‹σ'.held = _› e (by auto)
  arrive

/-- An acknowledgement counts from the moment it is sent. -/
theorem respond {k} (step : Cluster!Respond w.toState σ' m.from m k) (held : m ∈ w.held)
    (le : k ≤ m.matchIndex) : Simulates w.toState σ' w := by
  open_action step
  by_cases yes : m.success = true
  · have t := I.pos.tree
    obtain ⟨e, inTerm, _, has⟩ := (I.held m held).2.2 yes
    have term : m.term = w.currentTerm m.from := by auto
    move .ack m.from k ⟨(I.held m held).1, by auto⟩ fun p ⟨written, _, _⟩ =>
      t.ordered (t.trans (has term)
        (t.longerHas (inTerm.total ⟨p, by omega, t.refl written⟩ t) (by omega)))
    obtain ⟨q, own, reaches⟩ := inTerm
    have := t.le reaches
    via Simulates.send ‹σ'.messages = _›
      (.ofAck fun _ => ⟨⟨q, this.1, own, by omega⟩, fun _ h => .inr ⟨rfl, term ▸ h⟩⟩)
    arrive
  · via Simulates.send ‹σ'.messages = _› (.ofAck (yes · |>.elim))
    arrive

/-- The snapshot and the barrier are both committed, so the snapshot contains the barrier. -/
theorem rejoin {b} (step : Cluster!Rejoin w.toState σ' m.to m b) (admitted : b ∈ w.admits)
    (sent : m ∈ Cluster!Arriving w.toState "AppendEntries") : Simulates w.toState σ' w := by
  open_action step sent
  have t := I.pos.tree
  obtain ⟨_, _, reaches, e, whole, carries⟩ := (I.messages m given).append given
  obtain ⟨noted, committed, -⟩ := I.admits b admitted
  have := (I.pos.rejoining m.to).2 given
  have := I.wiped m.to given
  have := I.bounds m.to
  obtain ⟨_, _, snapshot⟩ := I.inChosen (m.term, Len m.entries) (.inl given)
  have index : e.index = Len m.entries := by
    have := carries.prev
    have := carries.path.len
    omega
  have inTerm := carries.inTerm
  have written := carries.path.written
  have own := t.refl written
  -- The snapshot ends at `e`, which is committed and at or after the barrier.
  have applied := I.pos.reached (k' := e.index) snapshot inTerm (by auto)
  have after := t.ordered <| t.longerHas (I.pos.doneTotal (applied.done t own (Int.le_refl _))
    ⟨_, committed, Int.le_refl _, t.refl (I.pos.committed _ committed)⟩) (by omega)
  -- The log is empty, so the snapshot replaces it.
  obtain ⟨present, path⟩ := carries.accept t (I.path m.to) (.inl given)
  have : ¬ Present (w.log m.to) m := fun h => by
    have := t.le (present.1 h)
    auto
  have := path.len
  have := inTerm.le t
  branch
  rotate_left
  · omega
  move .becomeFollower m.to 0 _ (.inl rfl) (I.zeroKnown m.to)
  move .rejoin m.to b m.term e _ _ (min m.leaderCommit e.index) (by auto) admitted
    ⟨path, applied, I.pos.reached reaches inTerm (by auto), by auto⟩
  via Simulates.hold ‹σ'.held = _› e (by auto)
  arrive
