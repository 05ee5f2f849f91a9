import ServerProof.Simulation.Consequences
/-! # Whatever its cutoff, a server gives its application only correct commands and answers -/
namespace Tla.Cluster
open App Positions World
set_option linter.unusedSectionVars false
variable [Constants] [Setting] {w : World} {s a b n : Int} {i : ServerId} {X : Context}
  {k k' : Local} {m : Machine Cmd}

theorem Local.IsDone.right {x} (h : k.IsDone i (timeAt X.instant i) x) (S : Sound X w)
    (B : OutputInv X w i a k) (A : SameVars w i s a k) (L : Tracked w i s a k) :
    ValidAnswer w k.durableCommit x := by
  have I := S.inv
  have released := B.order.2.2.2.2
  cases h with
  | write id c t n known le term =>
    obtain ⟨v, member⟩ := L.known _ known
    obtain ⟨-, -, (pos : 1 ≤ n), -, value⟩ := I.appended _ member
    rw [termAt, if_neg (by omega), A.chosen I n pos (by omega)] at term
    subst term
    obtain rfl := (I.chosenWritten pos (by omega)).2.symm.trans value
    exact ⟨le, _, _, member, ⟨pos, show n ≤ _ by omega⟩, rfl⟩
  -- A stale round would need a response from a deposer.
  | round id number n leads round quorum =>
    obtain ⟨r, begun, read, leader, term, rfl, _, _⟩ := L.rounds _ _ _ _ round
    have fresh : ¬ r.index < r.chosen := fun behind => by
      obtain ⟨_, S, deposers, none⟩ := I.rounds r begun behind
      rw [term, ← A.term] at deposers
      obtain ⟨j, member, _ | ⟨c, p, known, same, le⟩⟩ :=
        I.pos.deposersMeet (A.role.trans leads) deposers (A.quorum I quorum)
      · omega
      obtain ⟨asked, -, _, _, sent, -⟩ := L.known _ known
      have := I.pos.led_once (same ▸ (I.confirms c asked).1) (A.led I leads)
      exact none _ sent (this.trans leader.symm) (same.trans term.symm) le member
    have ⟨_, covers⟩ := I.roundsCover r begun
    exact ⟨read, ⟨by omega, fun x h _ => by have := covers x h; omega⟩, by omega⟩
  -- A deposed leader would need a promise from a deposer, which the bound on drift makes live.
  | lease id current read now kept quorum =>
    have read : id ∈ w.reads := L.known _ read
    have leads : w.LeadsIn i k.term := ⟨A.role.trans current.2.1, A.term⟩
    have led := A.led I current.2.1
    have top : ¬ Deposed w.elected k.term := fun deposed => by
      obtain ⟨D, deposers, none⟩ := I.noDeposer _ (I.pos.led_pos led) deposed
      obtain ⟨_, _, _, drifts⟩ := B.lease
      have := (I.clocks i).1
      have := A.clock
      have := A.earlier
      obtain ⟨j, member, _ | ⟨c, p, known, same, le⟩⟩ :=
        I.pos.deposersMeet leads.1 (A.term ▸ deposers) (A.quorum I quorum)
      · omega
      obtain ⟨asked, _, began, seen, sent, timed⟩ := L.known _ known
      obtain rfl := I.pos.led_once (same ▸ (I.confirms c asked).1) led
      rw [← same] at leads led kept
      have := (I.confirms c asked).2.2 leads
      have := S.asks c asked leads
      have := (I.responses _ sent).2 leads
      obtain ⟨t, _, _⟩ := timed (by omega)
      refine none _ sent same ⟨leads, fun released => ?_, ?_⟩ member
      · obtain ⟨j, other, is⟩ := I.released _ released
        obtain rfl := I.pos.led_once other led
        exact kept (A.releasedTerm ▸ is leads)
      · have := S.time j
        have := drifts t X.instant j
        have := Setting.clocks.monotone X.instant t j
        dsimp only [timeAt] at *
        omega
    have := A.latest I L released.1 current top
    exact ⟨read, I.coversAll (I.reads id read) (by omega), Int.le_refl _⟩

theorem ValidTasks.le {todo} (h : ValidTasks w n m todo) : m.index ≤ n := by
  induction todo generalizing m with
  | nil => exact h.1
  | cons _ _ ih => exact Int.le_trans h.2.1 (ih h.2.2.2)

theorem ValidTasks.append {todo more} (h : ValidTasks w n m todo)
    (next : ∀ m, ValidTasks w n m [] → ValidTasks w b m more) : ValidTasks w b m (todo ++ more) := by
  induction todo generalizing m with
  | nil => exact next m h
  | cons _ _ ih => exact ⟨h.1, h.2.1, h.2.2.1, ih h.2.2.2⟩

theorem Span.append {l x y} (first : Span l a n x) (second : Span l n b y) : Span l a b (x ++ y) := by
  obtain ⟨rfl, first⟩ := first
  obtain ⟨rfl, second⟩ := second
  refine ⟨by simp; omega, fun n _ => ?_⟩
  rw [List.getElem_append]
  split
  · exact first ..
  · rw [second]
    congr 3
    omega

theorem ValidTasks.entries {list} {answers : List (Answer Cmd)} (h : ValidTasks w a m [])
    (le : b ≤ Len w.chosen)
    (span : Span w.chosen a b list) (right : ∀ x ∈ answers, ValidAnswer w b x) :
    ValidTasks w b m (applying b list ++ answers.map .answer) := by
  induction list generalizing m a with
  | nil =>
    obtain rfl : a = b := by simpa using span.1
    have good : ValidState w ⟨a, m.commands ++ []⟩ := by simpa using h.2
    refine ⟨good, h.1, nofun, ?_⟩
    induction answers with
    | nil => exact ⟨Int.le_refl _, good⟩
    | cons x list ih =>
      exact ⟨good, Int.le_refl _, List.forall_mem_singleton.2 (right x (.head _)),
        ih fun x h => right x (.tail _ h)⟩
  | cons c list ih =>
    have index : b - list.length = a + 1 := by have := span.1; simp at this; omega
    have first : c = decode (w.chosen (a + 1)).value := (span.2 0 (by simp)).trans (by simp)
    have pos : 0 ≤ a := h.2.1
    have good : ValidState w ⟨a + 1, m.commands ++ c.toList⟩ :=
      ⟨by dsimp only; omega, by dsimp only; omega, by rw [upTo_succ pos, ← first, ← h.2.2.2]⟩
    rw [applying, index]
    refine ⟨good, Int.le_add_one h.1, nofun,
      ih (a := a + 1) ⟨Int.le_refl _, good⟩ ⟨by omega, fun n lt => ?_⟩⟩
    rw [show a + 1 + n = a + (n + 1 : Nat) by omega]
    exact span.2 (n + 1) (Nat.succ_lt_succ lt)

theorem Rule.numbers {time} (rule : Rule i time k k') (N : SaveOrder k) :
    SaveOrder k' ∧ k.fence ≤ k'.fence ∧ k.disk.number ≤ k'.disk.number := by
  cases rule <;> rename_i rule <;> unhygienic cases rule
  case dirty | fence | issue | flush | saved => simp only [SaveOrder, Local.required] at *; grind
  all_goals exact ⟨N, Int.le_refl _, Int.le_refl _⟩

theorem Rule.base (rule : Rule i (timeAt X.instant i) k k') (S : Sound X w) (B : OutputInv X w i a k)
    (tracked : k.Open → SameVars w i k.stable a k ∧ Tracked w i k.stable a k ∧
      min k.commit k.stable ≤ a) :
    OutputInv X w i a k' := by
  have numbers := (rule.numbers B.numbers).1
  have order := B.order
  cases rule <;> rename_i rule <;> unhygienic cases rule
  case write => exact { B with undecided := fun n c h => B.undecided n c h.1 }
  case install | handOut => exact { B with order := by dsimp only; omega }
  case restore =>
    obtain ⟨good, _⟩ := (tracked may.1).2.1.pendingRestore m may.2
    have := good.2.1
    exact { B with
      order := by dsimp only [indexOr, Option.map, Option.getD]; omega
      restore := by rintro _ ⟨⟩; exact good
      due := ⟨Int.add_zero _, nofun⟩
      answers := fun x h => (B.answers x h).mono (by dsimp only; omega) }
  case advance =>
    obtain ⟨A, L, _⟩ := tracked may.1
    have stable : k.stable = k.durableIndex := if_pos may.1
    have := A.bounds S.inv
    have := L.handedOut
    have := span.1
    exact { B with
      order := by dsimp only; omega
      due := B.due.append (span.congr fun n _ _ => A.chosen S.inv n (by omega) (by omega))
      answers := fun x h => (B.answers x h).mono (by dsimp only; omega) }
  case complete =>
    exact { B with
      answers := fun x h => h.elim (B.answers x) (·.right S B (tracked may).1 (tracked may).2.1) }
  case take =>
    refine { B with
      order := by dsimp only [indexOr, Option.map, Option.getD]; omega
      restore := nofun
      due := ⟨Int.add_zero _, nofun⟩
      todo := B.todo.append fun m h =>
        ValidTasks.append (n := indexOr k.restore k.applied) ?_ fun m h =>
        h.entries order.2.2.2.2.2 B.due fun x h => (may x h).elim (B.answers x) .nothing }
    cases is : k.restore with
    | none => exact h
    | some r =>
      rw [is] at order
      exact ⟨B.restore r is, Int.le_trans h.1 order.2.1, nofun, Int.le_refl _, B.restore r is⟩
  case work =>
    have todo := B.todo
    unfold Application.work
    split
    · exact B
    next task rest is =>
    rw [is] at todo
    obtain ⟨good, le, right, todo⟩ := todo
    exact { B with
      todo, machine := .head _
      past := List.forall_mem_cons.2 ⟨⟨good, by have := todo.le; omega⟩, B.past⟩
      delivered := fun x h => ((List.mem_append.1 h).elim (B.delivered x) (right x)).mono le }
  all_goals exact { B with numbers }

/-- A Save that is issued behind a volatile fence is volatile as well. -/
theorem Rule.recoverable {time cutoff} (rule : Rule i time k k') (N : SaveOrder k)
    (M : SharedVars w i a k)
    (F : Recoverable cutoff w i k) (volatile : cutoff < k'.fence) :
    SharedVars w i a k' ∧ Recoverable cutoff w i k' := by
  cases rule <;> rename_i rule <;> unhygienic cases rule
  case write => exact ⟨⟨M.1, M.2, fun n c h => M.3 n c h.1⟩, F⟩
  case flush => exact ⟨⟨M.1, M.2, M.3⟩, fun d is => F d (.inr (is.elim id id))⟩
  case issue =>
    refine ⟨⟨M.1, M.2, M.3⟩, fun d is number => F d (.inl (is.resolve_right ?_)) number⟩
    dsimp only at *
    grind [SaveOrder]
  all_goals exact ⟨⟨M.1, M.2, M.3⟩, F⟩
