import ClusterProof.Moves.ClientHistory
import ClusterProof.Moves.KeepLogs
/-!
# Each move preserves the invariant on client operations

There is one theorem for each field of `ClientInv`, which `Invariant.lean` explains. `I` is the
invariant before the move `h`.
-/
namespace Tla.Cluster.Clients
open Positions World
set_option linter.unusedSectionVars false
variable [Constants] {w w' : World}
variable (I : Inv w) (h : Move w w')
include I h

theorem writes : clause% ClientInv.writes w' := by
  intro x
  have := I.reads x.id
  moves h from I.writes x <;> grind

theorem writesOnce : clause% ClientInv.writesOnce w' := by
  intro x y
  have := I.writes x
  have := I.writes y
  moves h from I.writesOnce x y
  grind

theorem reads : clause% ClientInv.reads w' := by
  intro x
  moves h from I.reads x <;> grind

theorem pending : clause% ClientInv.pending w' := by
  intro x
  moves h from I.pending x
  case invokeWrite =>
    exact fun member => (mem_add.1 member).elim (I.pending x · |>.imp fun _ => .inl) fun is =>
      ⟨v, by simp [is]⟩
  all_goals grind [Appends]

/-- A move accepts at most one write, which was pending and gets an unwritten position. -/
theorem newEntry {e} : e ∈ w'.appended → e ∈ w.appended ∨
    (∀ f ∈ w'.appended, f ∈ w.appended ∨ f = e) ∧
    e.id ∈ w.pending ∧ ¬ w.tree.written ⟨e.term, e.index⟩ ∧ ⟨e.id, e.value⟩ ∈ w.writes ∧
    e.id ∉ w'.pending ∧ 1 ≤ e.index ∧
    w'.tree.written ⟨e.term, e.index⟩ ∧ w'.tree.value ⟨e.term, e.index⟩ = e.value := by
  unhygienic cases h
  case write =>
    obtain ⟨-, rfl, rfl⟩ | ⟨n, a, b, rfl, rfl⟩ := client
    · exact .inl
    refine fun member => (mem_add.1 member).imp_right ?_
    rintro rfl
    have := I.ordered i
    exact ⟨fun _ => mem_add.1, b, (I.pos.writeFits may).fresh I.pos.tree, a, by simp,
      by dsimp only; omega, .inr rfl, value_write⟩
  all_goals exact .inl

theorem appended : clause% ClientInv.appended w' := by
  intro e member
  obtain old | new := newEntry I h member
  · have g := (h.grows I.toLogInv).tree
    obtain ⟨a, b, c, d, value⟩ := I.appended e old
    exact ⟨(h.later.writes _).1 a, fun is =>
      (h.later.pending _ is).elim b (Int.not_lt.2 (I.writes _ a).1), c,
      g.written d, (g.value d).trans value⟩
  · exact new.2.2.2.imp_left (h.later.writes _).1

theorem appendedOnce : clause% ClientInv.appendedOnce w' := by
  intro e f a b
  have := newEntry I h a
  have := newEntry I h b
  have := I.appendedOnce e f
  have := I.appended e
  have := I.appended f
  grind

theorem written : clause% ClientInv.written w' := by
  intro x
  by_cases old : w.tree.written x
  · rw [(h.grows I.toLogInv).tree.value old]
    exact fun _ =>
      (I.written x old).imp_right (.imp_right (.imp fun _ => .imp_left (h.later.appended _)))
  moves h from I.written x <;> (intro new; obtain rfl := Or.resolve_left new old; rw [value_write])
  · exact .inr (.inl rfl)
  · obtain ⟨is, -⟩ | ⟨n, -, -, rfl, -⟩ := client
    · exact .inl is
    · exact .inr (.inr ⟨_, mem_add.2 (.inr rfl), rfl⟩)

theorem realTime : clause% ClientInv.realTime w' := by
  intro e member
  have pos := (appended I h e member).2.2.1
  obtain ⟨n, le, covers, other⟩ : ∃ n, n ≤ Len w.chosen ∧ Covers w.invoked w.answers e.id n ∧
      (e.index ≤ n → (w.chosen e.index).term ≠ e.term) := by
    obtain old | ⟨-, -, fresh, write, -⟩ := newEntry I h member
    · exact I.realTime e old
    · exact ⟨_, Int.le_refl _, I.coversAll (I.writes _ write).1 (Int.le_refl _),
        fun le same => fresh (same ▸ (I.chosenWritten pos le).1)⟩
  exact ⟨n, Int.le_trans le h.longer, h.later.covers covers,
    fun within => Logs.chosenStays I.toLogInv h _ pos (by omega) ▸ other within⟩

theorem roundsCover : clause% ClientInv.roundsCover w' := by
  refine fun x => h.later.covers ∘ ?_
  moves h from I.roundsCover x
  have := I.coversAll (Int.le_refl _) (Int.le_refl _)
  grind

theorem readIndexes : clause% ClientInv.readIndexes w' := by
  refine fun x => And.imp (h.later.reads _).1 h.later.covers ∘ ?_
  moves h from I.readIndexes x
  grind

theorem answers : clause% ClientInv.answers w' := by
  intro x member
  obtain ⟨_, why⟩ : (x.invoked ≤ w.invoked ∧ 0 ≤ x.index ∧ x.index ≤ Len w.chosen) ∧
      w.Justified x := by
    revert member
    moves h from I.answers x
    grind
  have := h.longer
  have := h.later.invoked
  refine ⟨by omega, ?_⟩
  cases why with
  | refused v is write gone none =>
    exact .refused v is ((h.later.writes _).1 write)
      (fun is => (h.later.pending _ is).elim gone (Int.not_lt.2 (I.writes _ write).1))
      fun e member => (newEntry I h member).elim (none e) fun new same => gone (same ▸ new.2.1)
  | write e is member a b c =>
    exact .write e is (h.later.appended e member) a b
      ⟨⟨c.1.1, Int.le_trans c.1.2 h.longer⟩, Logs.chosenStays I.toLogInv h _ c.1.1 c.1.2 ▸ c.2⟩
  | read is member covers => exact .read is ((h.later.reads _).1 member) (h.later.covers covers)

theorem results : clause% ClientInv.results w' := by
  intro x member
  obtain ⟨⟨len, le⟩, same⟩ : Sees w.chosen x := by
    revert member
    moves h from I.results x
    grind
  exact ⟨⟨len, Int.le_trans le h.longer⟩,
    fun k pos within => (same k pos within).trans (Logs.chosenStays I.toLogInv h k pos (by omega))⟩

theorem answeredOnce : clause% ClientInv.answeredOnce w' := by
  intro x y
  moves h from I.answeredOnce x y
  grind

theorem stamps : clause% ClientInv.stamps w' := by
  intro x
  moves h from I.stamps x
  obtain isRead | ⟨v, write⟩ := why.invoked I
  · have := I.reads _ isRead
    have := I.idsAreNatural _ (.inl isRead)
    grind
  · have := I.writes _ write
    have := I.idsAreNatural _ (.inr ⟨v, write⟩)
    grind

theorem idsAreNatural : clause% ClientInv.idsAreNatural w' := by
  intro x
  moves h from I.idsAreNatural x <;> grind

/-- All clauses together. -/
theorem inv : ClientInv w' where
  writes := writes I h
  writesOnce := writesOnce I h
  reads := reads I h
  pending := pending I h
  appended := appended I h
  appendedOnce := appendedOnce I h
  written := written I h
  realTime := realTime I h
  roundsCover := roundsCover I h
  readIndexes := readIndexes I h
  answers := answers I h
  results := results I h
  answeredOnce := answeredOnce I h
  stamps := stamps I h
  idsAreNatural := idsAreNatural I h
