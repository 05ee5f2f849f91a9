import ClusterProof.Moves.Moves
import ClusterProof.Moves.Invariant
import ClusterProof.Positions.Preservation
import ClusterProof.Positions.Committed
/-!
# Moves refine the steps on positions

So each move preserves the invariant on positions, and histories only grow.
-/
namespace Tla.Cluster
open Positions World
variable [Constants] {w w' : World}

@[grind =] theorem except_apply₂ {f : ServerId → ServerId → Int} {i g j x} :
    EXCEPT f i g j x = if j = i then g x else f j x := by
  unfold EXCEPT
  split <;> rfl

theorem Commits.new {s i k C} (h : Commits s i k C) (p) (c : C p) :
    s.committed p ∨ s.role i = "Leader" ∧ p.term = s.currentTerm i ∧ p.index ≤ k := by
  obtain rfl | ⟨may, rfl⟩ := h
  · exact .inl c
  · exact c.imp_right (⟨may.role, ·.2⟩)

theorem Commits.keeps {s : Positions} {i k C} (h : Commits s i k C) (I : s.Inv) :
    Positions.Inv { s with committed := C } ∧ Grows s { s with committed := C } := by
  obtain rfl | ⟨may, rfl⟩ := h
  · exact ⟨I, .refl⟩
  · exact ⟨Keeps.inv I (.commit i k may), Step.grows I (.commit i k may)⟩

/-- Each move is at most two steps of `Positions`. -/
theorem Move.refines (I : w.toPositions.Inv) (h : Move w w') :
    w'.toPositions.Inv ∧ Grows w.toPositions w'.toPositions := by
  have by_step {s} (h : Step w.toPositions s) := And.intro (Keeps.inv I h) (h.grows I)
  unhygienic cases h
  case becomeFollower =>
    have ⟨I, g⟩ := may.keeps I
    exact ⟨Keeps.inv I (.becomeFollower i), g.1, g.2, g.3, g.4, g.5⟩
  case adoptTerm => exact by_step (.adoptTerm i u may)
  case stand => exact by_step (.stand i may)
  case vote => exact by_step (.vote i r may)
  case becomeLeader => exact by_step (.becomeLeader i may)
  case write => exact by_step (.write i v g may)
  case store =>
    exact by_step (.replaceLog i p may fun x h => (acks x h).imp_left (I.tree.ordered ·.1))
  case ack => exact by_step (.ack i k may.1 all)
  case apply => exact may.keeps I
  case loseDisk => exact by_step (.loseDisk i may.1)
  case noteBarrier => exact by_step (.noteBarrier i b may)
  case rejoin => exact by_step (.rejoin i b u p may)
  all_goals exact ⟨I, .refl⟩

theorem Move.grows (h : Move w w') (I : LogInv w) : Grows w.toPositions w'.toPositions :=
  (h.refines I.pos).2

theorem Move.longer (h : Move w w') : Len w.chosen ≤ Len w'.chosen := by
  moves h from Int.le_refl (Len w.chosen)
  grind
