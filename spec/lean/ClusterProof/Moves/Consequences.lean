import ClusterProof.Moves.Refinement
/-!
# Consequences of the cluster's invariant

What a server's indexes say about the committed log. Reads rest on `latestHasAll`.
-/
namespace Tla.Cluster
open Positions World
variable [Constants] {w : World} {i : ServerId} {k u : Int} {p q e : Pos} {l : Log} {m : Message}

theorem Inv.commitKnown (I : Inv w) (i)
    (settled : w.role i = "Leader" → w.commitIndex i ≤ w.applied i) :
    Knows w.tree w.committed (w.currentTerm i) (w.last i) (w.commitIndex i) :=
  if leads : w.role i = "Leader" then (I.applied i).mono (Int.le_refl _)
    ⟨(I.ordered i).2.2.2.1, settled leads⟩
  else I.known i leads

theorem Inv.zeroKnown (I : Inv w) (i) : Knows w.tree w.committed (w.currentTerm i) (w.last i) 0 :=
  I.pos.knowsZero (I.pos.last i).1 (I.pos.last i).2

/-- The order of a server's indexes. -/
theorem Inv.bounds (I : Inv w) (i) :
    Len (w.log i) = (w.last i).index ∧
    0 ≤ w.applied i ∧ w.applied i ≤ w.saved i ∧ w.saved i ≤ (w.last i).index ∧
    w.applied i ≤ Len w.chosen ∧
    0 ≤ w.commitIndex i ∧ w.commitIndex i ≤ (w.last i).index :=
  ⟨(I.path i).len, (I.applied i).1, I.ordered i⟩

/-- From an entry of the server's own term on, each applied entry is of that term. -/
theorem Inv.appliedInTerm (I : Inv w) (has : w.tree.has (w.last i) p)
    (own : p.term = w.currentTerm i ∧ p.index ≤ k ∧ k ≤ w.applied i) :
    w.committed ⟨w.currentTerm i, k⟩ := by
  have t := I.pos.tree
  have := I.bounds i
  have := (I.path i).pos t has
  have := I.pos.last i
  have at_k := (I.path i).has t (k := k) (by omega) (by omega)
  have term : termAt (w.log i) k = w.currentTerm i := by
    have := t.le at_k
    have := t.le (t.linear at_k has own.2.1)
    order
  rw [term] at at_k
  exact I.pos.doneInTerm ((I.applied i).done t at_k own.2.2)

/-- A leader that nobody has deposed has applied all. -/
theorem Inv.latestHasAll (I : Inv w) (leads : w.role i = "Leader")
    (own : termAt (w.log i) (w.applied i) = w.currentTerm i)
    (top : ¬ Deposed w.elected (w.currentTerm i)) :
    Len w.chosen ≤ w.applied i ∧ Len w.chosen ≤ w.commitIndex i := by
  have t := I.pos.tree
  have := I.bounds i
  have := I.pos.led_pos (I.pos.led i leads)
  have a := I.appliedInTerm (k := w.applied i) ((I.path i).has t (I.applied i).1 (by omega))
    (by order)
  obtain ⟨q, _, path, c, cc, -, has⟩ := I.chosen
  have := I.pos.belowTop top (by omega) (I.pos.committed c cc)
  have := t.le has
  have := path.len
  by_cases same : w.currentTerm i = c.term
  · have := I.leaderApplied i c cc ⟨leads, same⟩
    omega
  · have := I.leaderApplied i _ a ⟨leads, rfl⟩
    have := t.le (I.pos.held cc (I.pos.committed _ a) (by order))
    order

/-- A server's committed entries are those of `chosen`. -/
theorem Inv.hasChosen (I : Inv w) (known : Knows w.tree w.committed u (w.last i) k)
    (le : k ≤ Len w.chosen) :
    (k ≤ Len (w.log i) ∧ k ≤ Len w.chosen) ∧ ∀ n, 1 ≤ n → n ≤ k → w.log i n = w.chosen n :=
  ⟨⟨(I.path i).len ▸ (known.le I.pos.tree).2, le⟩, I.pos.hasChosen (I.path i) known I.chosen le⟩
