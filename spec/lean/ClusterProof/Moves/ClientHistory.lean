import ClusterProof.Moves.Refinement
/-!
# How moves extend the client history

Operations and answers are only added, with later ids and stamps. So an index that `Covers` an
operation keeps covering it.
-/
namespace Tla.Cluster
open Positions World
variable [Constants] {w w' : World}

/-- All answers so far lie within `chosen`. -/
theorem Inv.coversAll (I : Inv w) {n k} (le : n ≤ w.invoked) (all : Len w.chosen ≤ k) :
    Covers w.invoked w.answers n k :=
  ⟨le, fun a member _ => Int.le_trans (I.answers a member).1.2.2 all⟩

theorem Inv.chosenWritten (I : Inv w) {k} (pos : 1 ≤ k) (le : k ≤ Len w.chosen) :
    w.tree.written ⟨(w.chosen k).term, k⟩ ∧
    w.tree.value ⟨(w.chosen k).term, k⟩ = (w.chosen k).value :=
  let ⟨_, _, path, _⟩ := I.chosen
  (path.entry k pos le).imp_left (I.pos.tree.le · |>.2.1)

/-- Only invoked operations are answered. -/
theorem World.Justified.invoked {a} (why : w.Justified a) (I : Inv w) :
    a.id ∈ w.reads ∨ ∃ v, ⟨a.id, v⟩ ∈ w.writes := by
  cases why with
  | refused v _ write => exact .inr ⟨v, write⟩
  | write e _ member same => exact .inr ⟨_, same ▸ (I.appended e member).1⟩
  | read _ member => exact .inl member

/-- How the record of the client operations grows. -/
structure Later (w w' : World) : Prop where
  invoked : w.invoked ≤ w'.invoked
  writes : ∀ x, (x ∈ w.writes → x ∈ w'.writes) ∧ (x ∈ w'.writes → x ∈ w.writes ∨ w.invoked < x.id)
  reads : ∀ x, (x ∈ w.reads → x ∈ w'.reads) ∧ (x ∈ w'.reads → x ∈ w.reads ∨ w.invoked < x)
  pending : ∀ x ∈ w'.pending, x ∈ w.pending ∨ w.invoked < x
  appended : ∀ x ∈ w.appended, x ∈ w'.appended
  answers : ∀ x, (x ∈ w.answers → x ∈ w'.answers) ∧
    (x ∈ w'.answers → x ∈ w.answers ∨ w.invoked ≤ x.invoked)

theorem Later.refl : Later w w :=
  ⟨Int.le_refl _, fun _ => ⟨id, .inl⟩, fun _ => ⟨id, .inl⟩, fun _ => .inl, fun _ => id, fun _ =>
    ⟨id, .inl⟩⟩

theorem Later.trans {w''} (a : Later w w') (b : Later w' w'') : Later w w'' := by
  cases a
  cases b
  constructor <;> grind

theorem Move.later (h : Move w w') : Later w w' := by
  obtain ⟨invoked, writes, reads, pending, appended, answers⟩ := Later.refl (w := w)
  unhygienic cases h
  case write => constructor <;> dsimp only <;> first | assumption | grind [Appends]
  case invokeWrite | invokeRead | dropWrite | answer => constructor <;> dsimp only <;> grind
  all_goals exact ⟨invoked, writes, reads, pending, appended, answers⟩

/-- The answers that precede an operation are fixed once it is invoked. -/
theorem Later.covers (h : Later w w') {n k} (old : Covers w.invoked w.answers n k) :
    Covers w'.invoked w'.answers n k :=
  ⟨Int.le_trans old.1 h.invoked, fun a member lt =>
    old.2 a (((h.answers a).2 member).resolve_right (by have := old.1; omega)) lt⟩
