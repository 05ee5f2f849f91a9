import ClusterProof.Moves.Refinement
/-!
# Each move preserves the invariant on logs and messages

There is one theorem for each field of `LogInv`, which `Invariant.lean` explains. `I` is the
invariant before the move `h`.
-/
namespace Tla.Cluster.Logs
open Positions World
variable [Constants] {w w' : World}
variable (I : LogInv w) (h : Move w w')
include I h

theorem path : clause% LogInv.path w' := by
  intro j
  have t := I.pos.tree
  have := (I.path j).grow t (h.grows I).tree
  moves h from I.path j <;> (simp only [except_apply]; split) <;> try assumption
  · exact (I.path i).append t (I.pos.winFits may)
  · exact (I.path i).append t (I.pos.writeFits may)
  · exact stores.1
  · exact (I.path i).sub t (Int.le_refl 0) (len_nonneg _)
  · exact stores.1

theorem ordered : clause% LogInv.ordered w' := by
  intro j
  moves h from I.ordered j
  case becomeFollower =>
    have := knows.le I.pos.tree
    grind
  case store | rejoin =>
    have := stores.2.2.1.le I.pos.tree
    grind
  all_goals grind

theorem settled : clause% LogInv.settled w' := by
  intro j
  have := I.pos.rejoining j
  moves h from I.settled j <;> grind

theorem wiped : clause% LogInv.wiped w' := by
  intro j
  moves h from I.wiped j
  case becomeLeader | write =>
    have := may.role
    have := I.pos.rejoining j
    grind
  all_goals grind

theorem applied : clause% LogInv.applied w' := by
  intro j
  have t := (h.refines I.pos).1.tree
  have old := (h.grows I).knows (I.applied j)
  moves h from I.applied j
  case becomeFollower => exact old
  all_goals
    simp only [except_apply]
    split <;> first | with_reducible exact old | subst j
  · exact old.later may.2.2
  · exact old.later (by omega)
  · exact old.longer t (.inr ⟨rfl, .inr (I.pos.tree.refl (I.pos.last i).1)⟩)
  · exact old.longer t (.inr ⟨rfl, .inr (I.pos.tree.refl (I.pos.last i).1)⟩)
  · exact stores.2.1
  · exact knows
  · exact I.pos.knowsZero t.empty (Int.le_refl _)
  · exact stores.2.1

theorem known : clause% LogInv.known w' := by
  intro j
  have old := (h.grows I).knows ∘ I.known j
  moves h from I.known j
  case apply => exact old
  all_goals
    simp only [except_apply]
    split <;> first | with_reducible exact old | (subst j; intro follows)
  · exact knows
  · exact (old follows).later may.2.2
  · exact (old more.2.2).later (by omega)
  · exact (follows rfl).elim
  · exact (follows may.role).elim
  · exact (follows may.1).elim
  · exact stores.2.2.1
  · rw [may.2]
    exact I.pos.knowsZero I.pos.tree.empty (Int.le_refl _)
  · exact stores.2.2.1

theorem messages : clause% LogInv.messages w' := by
  refine fun x => (h.grows I).truthful I.pos ∘ ?_
  moves h from I.messages x
  exact (Or.elim · (I.messages x) (may x))

theorem counted : clause% LogInv.counted w' := by
  intro j x
  have := I.pos.rejoining j
  moves h from I.counted j x
  case write =>
    have := may.role
    grind
  all_goals grind

/-- A held response stays valid, because only a crash or a new term removes its entries. -/
theorem stillHolds {x} (member : x ∈ w.held) : w'.MayHold x := by
  obtain ⟨active, le, rest⟩ := I.held x member
  have : w'.isRejoining x.from = false ∧ w.currentTerm x.from ≤ w'.currentTerm x.from := by
    clear rest
    moves h from And.intro active (Int.le_refl (w.currentTerm x.from)) <;> grind
  refine ⟨this.1, by omega, fun yes => ?_⟩
  obtain ⟨e, inTerm, index, has⟩ := rest yes
  refine ⟨e, (h.grows I).inTerm inTerm, index, fun same => ?_⟩
  have term : x.term = w.currentTerm x.from := by omega
  clear this same rest
  moves h from has term
  case store =>
    have := (held x member · e)
    clear held acks
    grind
  all_goals grind [has_write]

theorem held : clause% LogInv.held w' := by
  intro x
  have old := stillHolds I h (x := x)
  unhygienic cases h
  case hold => exact fun member => (may x member).elim old id
  all_goals exact old

theorem matched : clause% LogInv.matched w' := by
  refine fun j x a b => (h.grows I).acked ?_
  revert a b
  have := I.pos.rejoining j
  moves h from I.matched j x
  case advanceCommit =>
    have := acked x
    clear acked backed
    grind
  all_goals grind

theorem ackSaved : clause% LogInv.ackSaved w' := by
  intro j x
  have grows := (h.grows I).dropped (p := x)
  have after := (h.refines I.pos).1.ackHeld (i := j) (p := x)
  moves h from I.ackSaved j x
  case rejoin =>
    have := @I.pos.tree.le p x
    grind
  case store =>
    have := acks x
    clear acks held after
    grind
  all_goals
    clear after
    grind

/-- The voters stay while a commit index waits for the disk: a membership change is a fence. -/
theorem backed : clause% LogInv.backed w' := by
  intro j leads ahead
  let B (u k) := Quorum (w.tree.voters (w.last j)) fun x => x = j ∨ Acked w.tree w.acks x u k
  suffices w'.tree.voters (w'.last j) = w.tree.voters (w.last j) ∧
      B (w'.currentTerm j) (w'.commitIndex j) by
    unfold Backed
    rw [this.1]
    exact this.2.mono fun _ => .imp_right (h.grows I).acked
  have old : w.role j = "Leader" → w.applied j < w.commitIndex j →
    w.tree.voters (w.last j) = w.tree.voters (w.last j) ∧ B (w.currentTerm j) (w.commitIndex j) :=
      (⟨rfl, I.backed j · ·⟩)
  have is (k) : w.Backed j k → B (w.currentTerm j) k := id
  clear_value B
  have stays := (h.grows I).tree.voters (I.pos.last j).1
  have := I.pos.rejoining j
  revert leads ahead
  moves h from old
  case advanceCommit =>
    have : j = i → c = w.commitIndex j ∨ B (w.currentTerm j) c := by
      rintro rfl
      exact backed_1.imp_right (is c)
    clear is backed_1 acked
    grind
  all_goals clear is
  case becomeLeader =>
    have := I.settled i may.role
    grind
  case write =>
    dsimp only [Tree.write] at *
    grind
  all_goals grind

theorem inChosen : clause% LogInv.inChosen w' := by
  intro o
  have grow (old : w.InChosen o) : w'.InChosen o :=
    ⟨old.1, Int.le_trans old.2.1 h.longer, (h.grows I).reaches old.2.2⟩
  have old := grow ∘ I.inChosen o
  unhygienic cases h
  case offer => exact (·.elim (Or.elim · (old ∘ .inl) (may o)) (old ∘ .inr))
  case apply =>
    refine (·.elim (old ∘ .inl) fun member => (mem_add.1 member).elim (old ∘ .inr) ?_)
    rintro rfl
    have := (I.applied i).1
    exact ⟨by dsimp only; omega, by dsimp only; rw [apply_ite Len, len_subSeq]; omega,
      knows.reaches I.pos.tree (Int.le_refl _)⟩
  all_goals exact old

theorem leaderApplied : clause% LogInv.leaderApplied w' := by
  intro j x
  have := I.pos.rejoining j
  unfold LeadsIn
  moves h from I.leaderApplied j x
  case becomeFollower | apply =>
    have := may.new x
    have := (I.pos.oneLeader (i := i) · j)
    grind
  case becomeLeader =>
    have := I.pos.winnerFirst may x
    have := I.pos.committed x
    grind
  all_goals grind

theorem chosen : clause% LogInv.chosen w' := by
  have old := (h.grows I).isChosen I.pos I.chosen
  unhygienic cases h
  case apply =>
    have t := I.pos.tree
    have le : k ≤ Len (w.log i) := (I.path i).len ▸ (knows.le t).2
    dsimp only
    split
    · exact ⟨_, _, (I.path i).sub t knows.1 le,
        knows.done t ((I.path i).has t knows.1 le) (Int.le_refl _)⟩
    · exact old
  all_goals exact old

theorem leaders : clause% LogInv.leaders w' := by
  intro t j
  moves h from I.leaders t j
  simp [I.leaders, Led, exists_or, request]

/-- All clauses together. -/
theorem inv : LogInv w' where
  pos := (h.refines I.pos).1
  path := path I h
  ordered := ordered I h
  settled := settled I h
  wiped := wiped I h
  applied := applied I h
  known := known I h
  messages := messages I h
  counted := counted I h
  held := held I h
  matched := matched I h
  ackSaved := ackSaved I h
  backed := backed I h
  inChosen := inChosen I h
  leaderApplied := leaderApplied I h
  chosen := chosen I h
  leaders := leaders I h

/-- The old and the new `chosen` are both committed, so they agree. -/
theorem chosenStays : ∀ k, 1 ≤ k → k ≤ Len w.chosen → w.chosen k = w'.chosen k := by
  have J := (h.refines I.pos).1
  obtain ⟨q, u, path, done⟩ := (h.grows I).isChosen I.pos I.chosen
  exact J.hasChosen path ⟨len_nonneg _, q, J.tree.refl path.written, Int.le_of_eq path.len, done⟩
    (chosen I h) h.longer
