import ServerProof.Simulation.Consequences
/-! # Crashes and lost disks keep a server related to a world -/
namespace Tla.Cluster
open App Positions World
set_option linter.unusedSectionVars false
variable [Constants] [Setting] {w : World} {s a cutoff : Int} {i : ServerId} {X : Context}
  {k k' : Local}

/-- A server that has just started is tracked, since all its state is on disk. -/
theorem Related.boot {d : Image} {m past applied duration drift origin lost}
    (A : SameVars w i s a (.boot d { machine := m, past } applied duration drift origin lost))
    (I : Inv w)
    (number : 0 ≤ d.number ∧ d.number ≤ cutoff)
    (lease : X.duration i = duration ∧ ValidLease i duration drift)
    (stored : ValidSnapshot w a d.snapshot)
    (machine : m ∈ past) (good : ∀ m ∈ past, ValidState w m ∧ m.index ≤ a)
    (skips : applied = m.index ∨ d.snapshot.lastCommand ≤ m.index ∧ m.index ≤ applied ∧
      applied ≤ d.snapshot.index) :
    Related X cutoff w i (.boot d { machine := m, past } applied duration drift origin lost) := by
  have bounds := A.bounds I
  obtain ⟨state, _⟩ := good m machine
  have := state.1
  have := stored.1
  dsimp only [Local.boot] at bounds
  refine .tracked (Int.le_trans number.1 number.2) ?_ A ?_ <;> constructor <;> dsimp only [Local.boot]
  case numbers => simp [SaveOrder, Local.required, number]; omega
  case order => dsimp only [indexOr, Option.map, Option.getD]; omega
  case due => exact ⟨Int.add_zero _, nofun⟩
  case todo =>
    exact ⟨by omega, ValidState.skip state (by omega)
      ⟨by omega, fun n pos _ _ => stored.2.1.2 n pos (by omega) (by omega)⟩⟩
  case disk => simp [OnDisk, Reflects, Local.stable, number, bounds]
  case pendingRestore =>
    simp only [Option.ite_none_right_eq_some, Option.map_eq_some_iff]
    rintro _ ⟨_, data, is, rfl⟩
    exact ⟨stored.2.2 data is, by dsimp only; omega⟩
  all_goals first | assumption | omega | simp [stored, Local.Leads]

theorem ValidSnapshot.empty : ValidSnapshot w 0 {} :=
  ⟨Int.le_refl _, ⟨len_nonneg _, fun _ _ _ (_ : _ ≤ (0 : Int)) => by omega⟩, nofun⟩

/-- The clock catches up with the true time, and the server stops. -/
theorem stop {P} (rest : Can X i { w with
      role := EXCEPT w.role i "Follower", votesGranted := EXCEPT w.votesGranted i (.of [])
      matchIndex := EXCEPT w.matchIndex i fun _ => 0, commitIndex := EXCEPT w.commitIndex i 0
      held := .of [], clock := EXCEPT w.clock i (timeAt X.instant i - w.earlier i)
      longest := EXCEPT w.longest i (w.longest i) } P) : Can X i w P := by
  refine .sound fun ⟨I, time, _⟩ => ?_
  have := time i
  have := I.clocks i
  take_move .becomeFollower i 0 _ (.inl rfl) (I.zeroKnown i)
  take_move .hold (.of []) (by simp)
  exact Can.move (.passTime i (timeAt X.instant i - w.earlier i) (w.longest i) (by dsimp only; omega))
    rest (time := by simp only [except_same]; omega)

/-- The log falls back to the disk, which has all that was applied or acknowledged. -/
theorem Recovers.crash {d} (R : Recovers w i d) (pos : 0 < d.number) (app applied duration drift) :
    Can X i w (SameVars · i (w.saved i) (w.applied i)
      (.boot d app applied duration drift (timeAt X.instant i) (w.start i))) := by
  refine .sound fun ⟨I, _, _⟩ => stop ?_
  obtain ⟨-, active, term, vote, promise, saved, agree⟩ := R
  have t := I.pos.tree
  have := I.bounds i
  have := (I.pos.last i).2
  have has := (I.path i).has t (len_nonneg d.log) agree.right
  obtain ⟨-, written, le, -⟩ := t.le has
  take_move .store i _ d.log (w.saved i) _ _ ⟨active, except_same, written, Int.le_trans le ‹_›⟩
    ⟨(I.path i).prefix t has rfl agree.2.2, (I.applied i).shorter t has (by dsimp only; omega),
      (I.zeroKnown i).shorter t has (len_nonneg _), by dsimp only; omega⟩
    (fun x ack => (I.pos.ackHeld ack active).elim (fun old =>
      (I.ackSaved i x ack active).imp_left fun le =>
        ⟨t.linear has old (Int.le_trans le saved), le⟩) .inr)
    (by simp)
  refine Can.move (.restart i (w.longest i) (by simp)) (.done ?_) (time := by simp)
  repeat' constructor
  all_goals simp [Local.boot, active, term, vote, promise] <;> omega

theorem loseDisk {duration} (pos : 0 ≤ duration) (drift) : Can X i w (SameVars · i 0 0
    (.boot { number := 0, promise := duration } {} 0 duration drift (timeAt X.instant i)
      (w.start i + 1))) := by
  refine stop ?_
  take_move .loseDisk i (by simp) (by simp)
  refine Can.move (.restart i duration (by simp [pos])) (.done ?_) (time := by simp)
  repeat' constructor
  all_goals simp [Local.boot] <;> first | omega | rfl
