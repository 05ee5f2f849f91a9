import ClusterProof.Actions.StepFacts
import ClusterProof.Moves.KeepReads
import ClusterProof.Moves.KeepClients
import ClusterProof.Moves.Replication
/-!
# Simulating a step by moves

The goal of each action's lemma is `Simulates σ σ' w`. Each move advances `w`, until it has reached
`σ'`.
-/
namespace Tla.Cluster
open Positions World
variable [Constants] {w w' : World} {σ σ' : State}

theorem Move.inv (h : Move w w') (I : Inv w) : Inv w' :=
  ⟨Logs.inv I.toLogInv h, Reads.inv I h, Clients.inv I h⟩

/-- What any number of moves guarantee. -/
structure Reach (w w' : World) : Prop where
  inv : Inv w'
  later : Later w w'
  longer : Len w.chosen ≤ Len w'.chosen
  chosen : ∀ k, 1 ≤ k → k ≤ Len w.chosen → w.chosen k = w'.chosen k
  path : ∀ {q l}, Path w.tree q l → Path w'.tree q l

theorem Reach.refl (I : Inv w) : Reach w w := ⟨I, .refl, Int.le_refl _, fun _ _ _ => rfl, id⟩

theorem Reach.trans {w''} (a : Reach w w') (b : Reach w' w'') : Reach w w'' :=
  ⟨b.inv, a.later.trans b.later, Int.le_trans a.longer b.longer,
    fun k pos le => (a.chosen k pos le).trans (b.chosen k pos (Int.le_trans le a.longer)),
    b.path ∘ a.path⟩

theorem Move.reach (h : Move w w') (I : Inv w) : Reach w w' :=
  ⟨h.inv I, h.later, h.longer, Logs.chosenStays I.toLogInv h,
    (·.grow I.pos.tree (h.grows I.toLogInv).tree)⟩

/-- Moves from `w` complete the step from `σ` to `σ'`. -/
structure Simulates (σ σ' : State) (w : World) : Prop where
  run : Inv w → StepFacts σ σ' ∧ ∃ w', Reach w w' ∧ w'.toState = σ'

/-- The invariant may be assumed at any point. -/
theorem Simulates.inv (h : Inv w → Simulates σ σ' w) : Simulates σ σ' w := ⟨fun I => (h I).run I⟩

/-- Takes one move. -/
theorem Simulates.step (h : Move w w') (rest : Simulates σ σ' w') : Simulates σ σ' w :=
  ⟨fun I => (rest.run (h.inv I)).imp_right (.imp fun _ => .imp_left (h.reach I).trans)⟩

/-- The moves have reached the next state, up to variables that the invariant does not read. -/
theorem Simulates.done (facts : StepFacts σ σ')
    (same : σ' = { w.toState with
      votesRefused := σ'.votesRefused, compacted := σ'.compacted, isOpened := σ'.isOpened }) :
    Simulates σ σ' w :=
  .step (.other σ'.votesRefused σ'.compacted σ'.isOpened)
    ⟨fun I => ⟨facts, _, .refl I, same.symm⟩⟩

attribute [ext (iff := false)] State

/-- A leader acknowledges a durable entry to itself, which completes the quorum. -/
theorem Simulates.commit (i k) (I : Inv w) (backed : w.Backed i k)
    (may : w.role i = "Leader" ∧ 1 ≤ k ∧ k ≤ w.saved i ∧ (w.log i k).term = w.currentTerm i)
    (rest : ∀ A C, Commits { w.toPositions with acks := A } i k C →
      Knows w.tree C (w.currentTerm i) (w.last i) k → Simulates σ σ' { w with acks := A }) :
    Simulates σ σ' w := by
  obtain ⟨leads, pos, saved, term⟩ := may
  have has := ((I.path i).entry k pos (by have := I.bounds i; omega)).1
  rw [term] at has
  have upTo : UpTo w.tree (w.currentTerm i) k ⟨w.currentTerm i, k⟩ :=
    ⟨(I.pos.tree.le has).2.1, rfl, Int.le_refl _⟩
  refine .step (.ack i k ⟨I.pos.active (.inl leads), saved⟩ fun p h =>
    I.pos.leaderLatest leads h.1 (Int.le_of_eq h.2.1)) ?_
  exact rest _ _
    (.inr ⟨⟨leads, upTo.1, backed.mono fun j h => h.symm.imp (·.2 _ upTo) (⟨·, upTo⟩)⟩, rfl⟩)
    ⟨by omega, _, has, Int.le_refl _, _, .inr upTo, Int.le_refl _, I.pos.tree.refl upTo.1⟩
