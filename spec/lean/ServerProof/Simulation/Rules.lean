import ServerProof.Simulation.DiskRules
import ServerProof.Simulation.ElectionRules
import ServerProof.Simulation.LeaderRules
import ServerProof.Simulation.FollowerRules
import ServerProof.Simulation.ReadRules
import ServerProof.Simulation.OutputRules
import ServerProof.Simulation.Outputs
/-! # Any sequence of rules keeps a server related to a world -/
namespace Tla.Cluster
open App Positions World
set_option linter.unusedSectionVars false
variable [Constants] [Setting] {w : World} {s a cutoff : Int} {i : ServerId} {X : Context}
  {k k' : Local}

theorem Rule.takesMoves (rule : Rule i (timeAt X.instant i) k k') : TakesMoves X i k k' := by
  cases rule <;> rename_i rule <;> exact rule.takesMoves

/--
The world follows a rule as long as the fence stays within the cutoff. From then on it stands still,
which is sound because the closed gate lets nothing out.
-/
theorem Rule.related (rule : Rule i (timeAt X.instant i) k k') (C : Related X cutoff w i k)
    (possible : k.disk.number ≤ cutoff) : Can X i w (Related X cutoff · i k') := by
  have N := C.base.1.numbers
  have := (rule.numbers N).2.1
  rcases C with ⟨tracked, B, A, L⟩ | ⟨volatile, B, M, F⟩
  case volatile =>
    have := N.durable_le_disk
    have ⟨M, F⟩ := rule.recoverable N M F (by omega)
    exact .sound fun S => .done (.volatile (by omega) (rule.base S B fun _ => by omega) M F)
  refine (catchUp A L).bind fun w S e ⟨a, le, caught, A⟩ => ?_
  have B := B.ext e le
  have L : Tracked w i k.stable a k := { L.raise e le with disk := ⟨Int.le_refl _, L.disk.2⟩ }
  have B' := rule.base S B fun _ => ⟨A, L, caught⟩
  by_cases volatile : cutoff < k'.fence
  · have ⟨M, F⟩ := rule.recoverable N A.toSharedVars
      (Related.tracked tracked B A L).recoverable volatile
    exact .done (.volatile volatile B' M F)
  · refine (rule.takesMoves S B A L caught).bind fun w _ e ends => ?_
    obtain ⟨_, _, le, A, L⟩ := ends e
    exact .done (.tracked (by omega) (B'.ext e le) A L)

theorem Rules.numbers {time} (run : Rules i time k k') (N : SaveOrder k) :
    SaveOrder k' ∧ k.disk.number ≤ k'.disk.number := by
  induction run with
  | refl => exact ⟨N, Int.le_refl _⟩
  | rule _ rule ih => exact (rule.numbers ih.1).imp_right (Int.le_trans ih.2 ·.2)
  | refuse _ _ _ _ _ ih => exact ih

/-- Changes to what a server knows of its requests. -/
theorem Related.requests (C : Related X cutoff w i k) (known undecided answers)
    (facts : ∀ f, known f → k.known f ∨ Holds w f)
    (writes : ∀ n c, undecided n c →
      k.undecided n c ∨ (X.owner n = i ∧ ⟨n, encode c⟩ ∈ w.writes) ∧ n ∈ w.pending)
    (right : ∀ x, answers x → k.answers x ∨ ValidAnswer w k.durableCommit x) :
    Related X cutoff w i { k with known, undecided, answers } := by
  have base {a} (B : OutputInv X w i a k) : OutputInv X w i a { k with known, undecided, answers } :=
    { B with
      answers := fun x h => (right x h).elim (B.answers x) id
      undecided := fun n c h => (writes n c h).elim (B.undecided n c) (·.1) }
  have pending n c h := (writes n c h).elim (C.base.2.pending n c) (·.2)
  rcases C with ⟨tracked, B, A, L⟩ | ⟨volatile, B, M, F⟩
  · exact .tracked tracked (base B) { A with pending }
      { L with known := fun f h => (facts f h).elim (L.known f) id }
  · exact .volatile volatile (base B) { M with pending } F

theorem Rules.related (run : Rules i (timeAt X.instant i) k k') (C : Related X cutoff w i k)
    (possible : k'.disk.number ≤ cutoff) : Can X i w (Related X cutoff · i k') := by
  induction run with
  | refl => exact .done C
  | rule run rule ih =>
    have possible := Int.le_trans (rule.numbers (run.numbers C.base.1.numbers).1).2.2 possible
    exact (ih possible).bind fun _ _ _ C => rule.related C possible
  | @refuse k id c n _ fresh ih =>
    refine (ih possible).bind fun w S _ C => ?_
    obtain ⟨owner, write⟩ := C.base.1.undecided id c fresh
    have pending := C.base.2.pending id c fresh
    have C := C.requests k.known (fun x c => k.undecided x c ∧ x ≠ id) k.answers (fun _ => .inl)
      (fun _ _ h => .inl h.1) fun _ => .inl
    have C := C.other (X' := X) ((Move.dropWrite id).ext S.inv) rfl rfl
      fun n c h owner pending => ⟨owner, pending, by simpa using h.2⟩
    refine Can.move (.dropWrite id) (.done <| C.requests _ _ _ (fun _ => .inl) (fun _ _ => .inl)
      fun x => .imp_right ?_) (pending := by dsimp only; grind)
    rintro rfl
    exact ⟨⟨_, write⟩, by simp, fun e member same => (S.inv.appended e member).2.1 (same ▸ pending)⟩
