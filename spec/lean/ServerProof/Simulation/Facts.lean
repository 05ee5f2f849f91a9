import ServerProof.Rules.System
/-! # What facts and answers say about a world, and why that stays true -/
namespace Tla.Cluster
open App Positions World
set_option linter.unusedSectionVars false
variable [Constants] [Setting] {w w' : World} {l l' : Log} {a b n : Int} {i : ServerId}

/-! ## The state machine -/

/-- The commands of a log up to an index. -/
def upTo (l : Log) (n : Int) : List Cmd := (commandsBelow l (n.toNat + 1)).filterMap decode

theorem upTo_zero : upTo l 0 = [] := by simp [upTo, commandsBelow, commandAt]

theorem upTo_succ (pos : 0 ≤ n) : upTo l (n + 1) = upTo l n ++ (decode (l (n + 1)).value).toList := by
  obtain ⟨n, rfl⟩ := Int.eq_ofNat_of_zero_le pos
  show (commandsBelow l (n + 1) ++ commandAt l (n + 1)).filterMap decode = _
  rw [List.filterMap_append, commandAt]
  congr 1
  split
  · cases h : decode (l (n + 1)).value <;> simp [h]
  · next h => rw [Setting.decode_none (l (n + 1)).value fun is =>
      h ⟨by omega, by rwa [Int.natCast_succ]⟩]; rfl

theorem int_induction {P : Int → Prop} (le : a ≤ b) (first : P a)
    (next : ∀ n, a ≤ n → n < b → P n → P (n + 1)) : P b := by
  have all (d : Nat) : a + d ≤ b → P (a + d) := by
    induction d with
    | zero => simpa using fun _ => first
    | succ d ih =>
      exact fun _ => by simpa [Int.add_assoc] using next _ (by omega) (by omega) (ih (by omega))
  have := all (b - a).toNat (by omega)
  rwa [show a + ((b - a).toNat : Int) = b by omega] at this

/-- The state machine has applied exactly the chosen commands up to its index. -/
def ValidState (w : World) (m : Machine Cmd) : Prop :=
  0 ≤ m.index ∧ m.index ≤ Len w.chosen ∧ m.commands = upTo w.chosen m.index

/-- The chosen entries after `a`, up to `b`, have no commands. -/
def OnlyNoOps (w : World) (a b : Int) : Prop :=
  b ≤ Len w.chosen ∧ ∀ n, 1 ≤ n → a < n → n ≤ b → decode (w.chosen n).value = none

theorem ValidState.empty : ValidState w {} := ⟨Int.le_refl _, len_nonneg _, upTo_zero.symm⟩

theorem ValidState.skip {data} (good : ValidState w ⟨a, data⟩) (le : a ≤ b) (noOps : OnlyNoOps w a b) :
    ValidState w ⟨b, data⟩ := by
  have : 0 ≤ a := good.1
  refine ⟨Int.le_trans good.1 le, noOps.1, ?_⟩
  refine int_induction (P := fun n => data = upTo w.chosen n) le good.2.2 fun n _ (_ : n < b) ih => ?_
  rw [upTo_succ (by omega), noOps.2 _ (by omega) (by omega) (by omega), ih]
  simp

/-! ## Meanings -/

/-- The answer is correct for a state machine that has reached `bound`. -/
def ValidAnswer (w : World) (bound : Int) : Answer Cmd → Prop
  | ⟨⟨id, none⟩, .done, n⟩ => id ∈ w.reads ∧ Covers w.invoked w.answers id n ∧ n ≤ bound
  | ⟨⟨id, some _⟩, .done, n⟩ =>
    n ≤ bound ∧ ∃ t v, ⟨id, t, n, v⟩ ∈ w.appended ∧ w.IsCommitted ⟨id, t, n, v⟩
  | ⟨⟨id, some _⟩, .refused, _⟩ =>
    (∃ v, ⟨id, v⟩ ∈ w.writes) ∧ id ∉ w.pending ∧ ∀ e ∈ w.appended, e.id ≠ id
  | _ => True

/-- The meaning of each fact. -/
def Holds (w : World) : Fact → Prop
  | .vote j r => ⟨j, r⟩ ∈ w.votes
  | .released t => t ∈ w.released
  | .entries u l c => (∃ q, Path w.tree q l ∧ q.term = u) ∧ Reaches w.committed u c
  | .snapshot u n => w.InChosen (u, n)
  | .ack j u n => 0 < n → Acked w.tree w.acks j u n
  | .asked c => c ∈ w.confirms
  | .confirmed j c n => c ∈ w.confirms ∧ n ≤ c.promise ∧ ∃ began seen,
    ⟨j, c.from, c.term, c.round, c.stamp, n, began, seen⟩ ∈ w.responses ∧
    (0 < n → ∃ s, began = timeAt s j ∧ seen ≤ timeAt s c.from)
  | .rejoins j n => n ≤ w.start j
  | .barrier b => b ∈ w.barriers
  | .admitted b => b ∈ w.admits
  | .state m => ValidState w m
  | .wrote id t n => ∃ v, ⟨id, t, n, v⟩ ∈ w.appended
  | .read id => id ∈ w.reads
  | .answer x => ValidAnswer w x.index x

theorem ValidAnswer.atIndex {x} (h : ValidAnswer w a x) : ValidAnswer w x.index x := by
  obtain ⟨⟨_, _ | _⟩, _ | _ | _, _⟩ := x
  case none.done => exact ⟨h.1, h.2.1, Int.le_refl _⟩
  case some.done => exact ⟨Int.le_refl _, h.2⟩
  all_goals exact h

theorem ValidAnswer.mono {x} (h : ValidAnswer w a x) (le : a ≤ b) : ValidAnswer w b x := by
  obtain ⟨⟨_, _ | _⟩, _ | _ | _, _⟩ := x
  case none.done => exact ⟨h.1, h.2.1, Int.le_trans h.2.2 le⟩
  case some.done => exact ⟨Int.le_trans h.1 le, h.2⟩
  all_goals exact h

theorem ValidAnswer.nothing {x : Answer Cmd} (h : x.SaysNothing) : ValidAnswer w a x := by
  obtain ⟨⟨_, _ | _⟩, _ | _ | _, _⟩ := x <;> first | trivial | simp [Answer.SaysNothing] at h

/-- What moves never take back. -/
structure Extended (w w' : World) : Prop where
  holds : ∀ {f}, Holds w f → Holds w' f
  right : ∀ {b x}, ValidAnswer w b x → ValidAnswer w' b x
  longer : Len w.chosen ≤ Len w'.chosen
  chosen : ∀ k, 1 ≤ k → k ≤ Len w.chosen → w.chosen k = w'.chosen k
  rounds : ∀ {r}, r ∈ w.rounds → r ∈ w'.rounds
  has : ∀ {p q}, w.tree.has p q → w'.tree.has p q
  writes : ∀ {x}, x ∈ w.writes → x ∈ w'.writes

theorem Extended.refl : Extended w w := ⟨id, id, Int.le_refl _, fun _ _ _ => rfl, id, id, id⟩

theorem Extended.trans {w''} (a : Extended w w') (b : Extended w' w'') : Extended w w'' :=
  ⟨b.holds ∘ a.holds, b.right ∘ a.right, Int.le_trans a.longer b.longer,
    fun k pos le => (a.chosen k pos le).trans (b.chosen k pos (Int.le_trans le a.longer)),
    b.rounds ∘ a.rounds, b.has ∘ a.has, b.writes ∘ a.writes⟩

theorem Extended.good (e : Extended w w') {m} (h : ValidState w m) :
    ValidState w' m := e.holds (f := .state m) h

theorem Extended.noOps (e : Extended w w') (h : OnlyNoOps w a b) : OnlyNoOps w' a b :=
  ⟨Int.le_trans h.1 e.longer, fun n pos low high =>
    e.chosen n pos (Int.le_trans high h.1) ▸ h.2 n pos low high⟩

theorem Move.sets (h : Move w w') :
    (∀ x ∈ w.released, x ∈ w'.released) ∧ (∀ x ∈ w.confirms, x ∈ w'.confirms) ∧
    (∀ x ∈ w.responses, x ∈ w'.responses) ∧ (∀ x ∈ w.barriers, x ∈ w'.barriers) ∧
    (∀ x ∈ w.admits, x ∈ w'.admits) ∧ (∀ x ∈ w.rounds, x ∈ w'.rounds) ∧
    (∀ j, w.start j ≤ w'.start j) ∧ ∀ e ∈ w'.appended, e ∈ w.appended ∨ e.id ∈ w.pending := by
  unhygienic cases h
  all_goals refine ⟨?_, ?_, ?_, ?_, ?_, ?_, ?_, ?_⟩ <;> first
    | with_reducible exact fun _ h => h
    | with_reducible exact fun _ => Int.le_refl _
    | exact fun _ => Or.inl
    | (dsimp only; grind [Appends])

theorem Move.ext (h : Move w w') (I : Inv w) : Extended w w' := by
  have g := h.grows I.toLogInv
  have r := h.reach I
  obtain ⟨released, confirms, responses, barriers, admits, rounds, start, appended⟩ := h.sets
  have right {b x} (old : ValidAnswer w b x) : ValidAnswer w' b x := by
    obtain ⟨⟨id, _ | _⟩, _ | _ | _, n⟩ := x
    case none.done => exact ⟨(r.later.reads _).1 old.1, r.later.covers old.2.1, old.2.2⟩
    case some.done =>
      obtain ⟨bound, t, v, member, ⟨pos, le⟩, is⟩ := old
      exact ⟨bound, t, v, r.later.appended _ member, ⟨pos, Int.le_trans le r.longer⟩,
        (r.chosen _ pos le).symm.trans is⟩
    case some.refused =>
      obtain ⟨⟨v, write⟩, dropped, none⟩ := old
      exact ⟨⟨v, (r.later.writes _).1 write⟩,
        fun h => (r.later.pending _ h).elim dropped (Int.not_lt.2 (I.writes _ write).1),
        fun e h same => (appended e h).elim (none e · same) (dropped <| same ▸ ·)⟩
    all_goals trivial
  refine ⟨fun {f} old => ?_, right, r.longer, r.chosen, rounds _, g.tree.has,
    (r.later.writes _).1⟩
  cases f with
  | vote => exact g.votes old
  | released => exact released _ old
  | entries => exact ⟨old.1.imp fun _ => .imp_left r.path, g.reaches old.2⟩
  | snapshot => exact ⟨old.1, Int.le_trans old.2.1 r.longer, g.reaches old.2.2⟩
  | ack => exact g.acked ∘ old
  | asked => exact confirms _ old
  | confirmed =>
    exact ⟨confirms _ old.1, old.2.1, old.2.2.imp fun _ => .imp fun _ => .imp_left (responses _)⟩
  | rejoins => exact Int.le_trans old (start _)
  | barrier => exact barriers _ old
  | admitted => exact admits _ old
  | wrote => exact old.imp fun _ => r.later.appended _
  | read => exact (r.later.reads _).1 old
  | state m =>
    obtain ⟨pos, le, is⟩ := old
    refine ⟨pos, Int.le_trans le r.longer, is.trans ?_⟩
    refine int_induction (P := fun n => upTo w.chosen n = upTo w'.chosen n) pos
      (by simp [upTo_zero]) fun n pos _ ih => ?_
    rw [upTo_succ pos, upTo_succ pos, ih, r.chosen _ (by omega) (by omega)]
  | answer => exact right old
