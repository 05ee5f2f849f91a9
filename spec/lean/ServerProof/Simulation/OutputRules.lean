import ServerProof.Simulation.Tactics
/-! # Each `OutputRule` of a tracked server is a few moves, or none -/
namespace Tla.Cluster
open App Positions World
set_option linter.unusedSectionVars false
variable [Constants] [Setting] {w w' : World} {l l' : Log} {s s' a a' b n cutoff : Int} {i : ServerId}
  {X : Context} {k k' : Local}

theorem Local.NoCommands.noOps {x y} (h : k.NoCommands x y) (I : Inv w) (B : OutputInv X w i a k)
    (A : SameVars w i s a k) (L : Tracked w i s a k) : OnlyNoOps w x y := by
  obtain ⟨_, _, none⟩ := h
  have := B.order
  refine ⟨by omega, fun n pos low high => ?_⟩
  by_cases late : k.snapshot.index < n
  · exact A.chosen I n pos (by omega) ▸ none n low late high
  · exact L.snapshots.1.2.1.2 n pos (by omega) (by omega)

theorem Local.Evident.holds {f} (h : k.Evident i f) (I : Inv w) (B : OutputInv X w i a k)
    (A : SameVars w i s a k) (L : Tracked w i s a k) : Holds w f := by
  have := B.order
  have t := I.pos.tree
  cases h with
  | entries c leads =>
    refine ⟨⟨_, A.path I, ?_⟩, (A.knows I).reaches t (by omega)⟩
    rw [← A.last I, ← A.term]
    exact I.pos.leaderTerm i (A.role.trans leads)
  | snapshot n pos => exact ⟨pos, show n ≤ _ by omega, (A.knows I).reaches t (show n ≤ _ by omega)⟩
  | rejoins => exact Int.le_of_eq A.start.symm
  | past m mem => exact (B.past m mem).1
  | stored data is => exact L.snapshots.1.2.2 data is
  | later _ _ _ known le none => exact ValidState.skip (L.known _ known) le (none.noOps I B A L)

theorem OutputRule.takesMoves (rule : OutputRule i (timeAt X.instant i) k k') :
    TakesMoves X i k k' := by
  begin_rule
  case notice => no_move { L with known := L.learn (evident.holds I B A L) }
  case handOut =>
    no_move { L with
      handedOut := by dsimp only; omega
      pendingRestore := fun m h => (L.pendingRestore m h).imp_right (by dsimp only; omega) }
  case restore =>
    have := (L.pendingRestore m may.2).2
    no_move { L with
      pendingRestore := nofun
      rounds := fun u number n id h => (L.rounds u number n id h).imp fun _ => by dsimp only; grind }
  case advance =>
    have := span.1
    no_move { L with
      pendingRestore := by simp [may.2]
      rounds := fun u number n id h => (L.rounds u number n id h).imp fun _ => by dsimp only; grind }
  case complete | work | take => no_move { L with disk := L.disk }
  case compact =>
    no_move { L with
      snapshots := ⟨⟨Int.le_trans noOps.2.1 released.2.1, noOps.noOps I B A L,
        fun data is => L.known _ (state data is)⟩, L.snapshots.2⟩ }
