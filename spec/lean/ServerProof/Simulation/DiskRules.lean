import ServerProof.Simulation.Tactics
/-! # Each `DiskRule` of a tracked server is a few moves, or none -/
namespace Tla.Cluster
open App Positions World
set_option linter.unusedSectionVars false
variable [Constants] [Setting] {w w' : World} {l l' : Log} {s s' a a' b n cutoff : Int} {i : ServerId}
  {X : Context} {k k' : Local}

/-- The world catches up with the disk: a leader's commit counts only now. -/
theorem catchUp (A : SameVars w i s a k) (L : Tracked w i s a k) : Can X i w fun w' =>
    ∃ a', a ≤ a' ∧ min k.commit k.stable ≤ a' ∧ SameVars w' i k.stable a' k := by
  refine .sound fun ⟨I, _, _⟩ => ?_
  have := A.bounds I
  have ⟨_, _, _⟩ := L.disk
  take_move .save i k.stable (by side)
  by_cases done : min k.commit k.stable ≤ a
  · exact .done ⟨a, Int.le_refl _, done, { A with saved := except_same, applied := A.applied }⟩
  generalize is : min k.commit k.stable = n at *
  by_cases leads : k.Leads
  · have own : termAt k.log n = k.term := by
      by_cases k.commit ≤ k.stable
      · exact (show k.commit = n by omega) ▸ (L.commit leads).resolve_left (by omega)
      · exact (L.own leads).1 n (by omega) (by omega)
    have has := (A.path I).has I.pos.tree (k := n) (by omega) (by omega)
    rw [own, ← A.term, ← A.last I] at has
    have leads := A.role.trans leads
    have upTo : UpTo w.tree (w.currentTerm i) n ⟨w.currentTerm i, n⟩ :=
      ⟨(I.pos.tree.le has).2.1, rfl, Int.le_refl _⟩
    have backed : w.Backed i n :=
      (I.backed i leads (by side)).mono fun _ => .imp_right (·.mono (by side))
    take_move .ack i n ⟨I.pos.active (.inl leads), by side⟩ fun p h =>
      I.pos.leaderLatest leads h.1 (Int.le_of_eq h.2.1)
    take_move .apply i n _
      (.inr ⟨⟨leads, upTo.1, backed.mono fun j h => h.symm.imp (·.2 _ upTo) (⟨·, upTo⟩)⟩, rfl⟩)
      ⟨by omega, _, has, Int.le_refl _, _, .inr upTo, Int.le_refl _, I.pos.tree.refl upTo.1⟩ (by side)
    exact .done ⟨n, by omega, Int.le_refl _, { A with saved := except_same, applied := except_same }⟩
  · take_move .apply i n _ (.inl rfl) ((I.known i (by side)).mono (Int.le_refl _) (by side)) (by side)
    exact .done ⟨n, by omega, Int.le_refl _, { A with saved := except_same, applied := except_same }⟩

/-- The rules of the disk only raise `stable`. -/
theorem Tracked.own_mono (L : Tracked w i s a k) (le : k.stable ≤ n ∧ n ≤ Len k.log)
    (leads : k.Leads) :
    (∀ x, n ≤ x → x ≤ Len k.log → termAt k.log x = k.term) ∧ (¬ IsVoter i k.log → n = Len k.log) :=
  (L.own leads).imp (fun h x _ => h x (by omega)) fun h no => by have := h no; omega

theorem OnDisk.steps (D : OnDisk k.stable k) (N : SaveOrder k) :
    OnDisk k.stable { k with fence := k.required } ∧
    (k.latest.number ≤ k.durable → OnDisk k.stable { k with latest := k.image, dirty := false }) ∧
    (k.disk.number = k.latest.number →
      OnDisk k.stable { k with durable := k.latest.number, durableIndex := Len k.latest.log }) := by
  simp only [OnDisk, Reflects, Local.stable, SaveOrder] at *
  refine ⟨?_, fun _ => ?_, fun _ => ?_⟩ <;> refine ⟨?_, ?_, ?_, ?_, ?_⟩ <;> grind

theorem DiskRule.takesMoves (rule : DiskRule i (timeAt X.instant i) k k') :
    TakesMoves X i k k' := by
  begin_rule
  case dirty => no_move { L with disk := ⟨L.disk.1, L.disk.2.1, nofun, L.disk.2.2.2⟩ }
  case fence =>
    have disk := (L.disk.steps N).1
    no_move { L with disk, own := L.own_mono ⟨disk.1, disk.2.1⟩ }
  case issue =>
    have disk := (L.disk.steps N).2.1 may.2.1
    no_move { L with
      disk, own := L.own_mono ⟨disk.1, disk.2.1⟩, empty := by simp [may]
      snapshots := ⟨L.snapshots.1, L.snapshots.1, L.snapshots.2.2⟩ }
  case flush =>
    obtain ⟨x, y, z, -, latest⟩ := L.disk
    no_move { L with
      disk := ⟨x, y, z, latest, latest⟩
      snapshots := ⟨L.snapshots.1, L.snapshots.2.1, L.snapshots.2.1⟩ }
  case saved =>
    have disk := (L.disk.steps N).2.2 may
    no_move { L with disk, own := L.own_mono ⟨disk.1, disk.2.1⟩ }
