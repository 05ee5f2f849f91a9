import ClusterProof.Positions.Quorums
/-!
# The tree of all logs

A position is the term and index of an entry, and a log is given by its last position. This file
shows that leaders, by appending, keep these positions a tree.
-/
namespace Tla.Cluster
set_option linter.unusedSectionVars false

/-- The term and index of an entry. `⟨0, 0⟩` is the end of the empty log. -/
abbrev Pos := PositionRec

/-- A log that ends at `q` is at least as up-to-date as one that ends at `p`. -/
abbrev Le (p q : Pos) : Prop := p.term < q.term ∨ p.term = q.term ∧ p.index ≤ q.index
infix:50 " ≼ " => Le

theorem Pos.ext {p q : Pos} (term : p.term = q.term) (index : p.index = q.index) : p = q := by
  cases p
  cases q
  simp_all

variable [Constants]

/-- Every log that any leader has ever had. -/
structure Tree where
  written : Pos → Prop
  /-- `has q p`: the log that ends at `q` has position `p`. -/
  has : Pos → Pos → Prop
  value : Pos → ValueId
  /-- The last configuration in a log. -/
  voters : Pos → Configuration
  /-- Its position. -/
  change : Pos → Pos
  /-- The entry that its leader had committed before it appended that configuration. -/
  guard : Pos → Pos

def Tree.init : Tree where
  written q := q = ⟨0, 0⟩
  has q p := q = ⟨0, 0⟩ ∧ p = ⟨0, 0⟩
  value _ := NoOp
  voters _ := Initial
  change _ := ⟨0, 0⟩
  guard _ := ⟨0, 0⟩

/-- Appends `v` at position `n` to the log `a`, of which `g` is committed. -/
def Tree.write (T : Tree) (a n : Pos) (v : ValueId) (g : Pos) : Tree where
  written q := T.written q ∨ q = n
  has q p := T.has q p ∨ q = n ∧ (p = n ∨ T.has a p)
  value q := if q = n then v else T.value q
  voters q := if q = n then (if IsConfig v then AsConfiguration v else T.voters a) else T.voters q
  change q := if q = n then (if IsConfig v then n else T.change a) else T.change q
  guard q := if q = n then (if IsConfig v then g else T.guard a) else T.guard q

variable {T T' : Tree} {a n g p q r : Pos} {v : ValueId}

@[grind =] theorem written_write : (T.write a n v g).written q ↔ T.written q ∨ q = n := .rfl

theorem has_write : (T.write a n v g).has q p ↔ T.has q p ∨ q = n ∧ (p = n ∨ T.has a p) := .rfl

theorem value_write : (T.write a n v g).value n = v := if_pos rfl

/-- `has` is a tree order, each term is one branch, and the voters follow from the entries. -/
structure Tree.OK (T : Tree) : Prop where
  empty : T.written ⟨0, 0⟩
  /-- Only the empty log has term 0 or index 0. -/
  sign : ∀ {q}, T.written q → 0 ≤ q.term ∧ 0 ≤ q.index ∧ (q.term = 0 ↔ q.index = 0)
  refl : ∀ {q}, T.written q → T.has q q
  root : ∀ {q}, T.written q → T.has q ⟨0, 0⟩
  le : ∀ {q p}, T.has q p → T.written q ∧ T.written p ∧ p.term ≤ q.term ∧ p.index ≤ q.index
  trans : ∀ {q p r}, T.has q p → T.has p r → T.has q r
  /-- The positions of a log lie on one path. -/
  linear : ∀ {q p r}, T.has q p → T.has q r → r.index ≤ p.index → T.has p r
  /-- So do all positions of one term. -/
  sameTerm : ∀ {q p}, T.written q → T.written p → p.term = q.term → p.index ≤ q.index → T.has q p
  /-- A membership change comes after its guard, in the same term. -/
  changed : ∀ {q}, T.written q →
    T.has q (T.change q) ∧ T.has (T.change q) (T.guard q) ∧ (T.guard q).term = (T.change q).term
  sameVoters : ∀ {q p}, T.has q p → (T.change q).index ≤ p.index → T.voters p = T.voters q
  /-- From the guard on, a log's configurations are at most one change apart. -/
  close : ∀ {q p}, T.has q p → (T.guard q).index ≤ p.index → Close (T.voters p) (T.voters q)
  changeIsValue : ∀ {q}, T.written q → if (T.change q).index = 0 then T.voters q = Initial
    else IsConfig (T.value (T.change q)) ∧ T.voters q = AsConfiguration (T.value (T.change q))
  noLaterChange : ∀ {q p}, T.has q p → (T.change q).index < p.index → ¬ IsConfig (T.value p)

theorem Tree.init_ok (close : Close Initial Initial) : Tree.init.OK := by
  constructor <;> simp +contextual [Tree.init, close]

/-- A log has one position at each index. -/
theorem Tree.OK.unique (t : T.OK) (hp : T.has q p) (hr : T.has q r) (same : p.index = r.index) :
    p = r := by
  have := t.le (t.linear hp hr (by omega))
  have := t.le (t.linear hr hp (by omega))
  exact Pos.ext (by omega) same

theorem Tree.OK.total (t : T.OK) (hp : T.has q p) (hr : T.has q r) : T.has p r ∨ T.has r p :=
  (Int.le_total r.index p.index).imp (t.linear hp hr) (t.linear hr hp)

theorem Tree.OK.totalTerm (t : T.OK) (hp : T.written p) (hr : T.written r)
    (same : r.term = p.term) : T.has p r ∨ T.has r p :=
  (Int.le_total r.index p.index).imp (t.sameTerm hp hr same) (t.sameTerm hr hp same.symm)

/-- Prefixes of two logs on one path are on one path. -/
theorem Tree.OK.across (t : T.OK) {a b} (h : T.has a b ∨ T.has b a) (hp : T.has a p)
    (hq : T.has b q) : T.has p q ∨ T.has q p :=
  h.elim (fun h => t.total hp (t.trans h hq)) (fun h => t.total (t.trans h hp) hq)

/-- Of two positions on one path, the longer log has the other. -/
theorem Tree.OK.longerHas (t : T.OK) (h : T.has p q ∨ T.has q p) (le : q.index ≤ p.index) :
    T.has p q :=
  h.elim id fun h => t.linear h (t.refl (t.le h).1) le

theorem Tree.OK.ordered (t : T.OK) (h : T.has q p) : p ≼ q := by
  have := t.le h
  unfold Le
  omega

theorem Tree.OK.hasGuard (t : T.OK) (h : T.written q) : T.has q (T.guard q) :=
  t.trans (t.changed h).1 (t.changed h).2.1

/-- Two logs are at most one change apart if each has the guard of the other. -/
theorem Tree.OK.configsAreClose (t : T.OK) (hp : T.has p (T.guard q)) (hq : T.has q (T.guard p)) :
    Close (T.voters p) (T.voters q) := by
  have half {p q} (hp : T.has p (T.guard q)) (wq : T.written q) (le : T.change p ≼ T.change q) :
      Close (T.voters p) (T.voters q) := by
    have cp := (t.changed (t.le hp).1).1
    obtain ⟨cq, -, term⟩ := t.changed wq
    rcases t.total hp cp with h | h
    · exact t.sameVoters hp (t.le h).2.2.2 ▸ t.close (t.hasGuard wq) (Int.le_refl _)
    · obtain ⟨w, -, _, index⟩ := t.le h
      unfold Le at le
      exact t.sameVoters cp (Int.le_refl _) ▸
        t.close (t.trans cq (t.sameTerm (t.le cq).2.1 w (by omega) (by omega))) index
  by_cases le : T.change p ≼ T.change q
  · exact half hp (t.le hq).1 le
  · exact (half hq (t.le hp).1 (by unfold Le at *; omega)).symm

/-- The conditions of `write`. -/
structure Tree.Fits (T : Tree) (a n : Pos) (v : ValueId) (g : Pos) : Prop where
  parent : T.written a
  next : n.index = a.index + 1 ∧ a.term ≤ n.term ∧ 1 ≤ n.term
  tip : ∀ p, T.written p → p.term = n.term → T.has a p
  config : IsConfig v → T.has a g ∧ g.term = n.term ∧ (T.change a).index ≤ g.index ∧
    Close (T.voters a) (AsConfiguration v) ∧ Close (AsConfiguration v) (AsConfiguration v)

theorem Tree.Fits.fresh (f : T.Fits a n v g) (t : T.OK) : ¬ T.written n := fun h => by
  have := t.le (f.tip n h rfl)
  have := f.next
  omega

/-- Appending an entry keeps the tree well-formed. -/
theorem Tree.OK.write (t : T.OK) (f : T.Fits a n v g) : (T.write a n v g).OK := by
  have fresh := f.fresh t
  have le := @t.le
  have parent := f.parent
  have next := f.next
  constructor <;> dsimp only [Tree.write]
  case empty => exact .inl t.empty
  case sign =>
    intro q
    have := @t.sign q
    have := t.sign parent
    grind
  case refl =>
    intro q
    have := @t.refl q
    grind
  case root =>
    intro q
    have := @t.root q
    have := t.root parent
    grind
  case le => grind
  case trans =>
    intro q p r
    have := @t.trans q p r
    have := @t.trans a p r
    grind
  case linear =>
    intro q p r
    have := @t.linear q p r
    have := @t.linear a p r
    grind
  case sameTerm =>
    intro q p
    have := @t.sameTerm q p
    have := f.tip p
    have := f.tip q
    grind
  case changed =>
    intro q
    have := @t.changed q
    have := t.changed parent
    have := f.config
    grind
  case sameVoters =>
    intro q p
    have := @t.sameVoters q p
    have := @t.sameVoters a p
    grind
  case close =>
    intro q p
    have := @t.close q p
    have := @t.close a p
    have := @t.sameVoters a p
    have := f.config
    have := t.close (t.refl parent) (t.le (t.hasGuard parent)).2.2.2
    grind
  case changeIsValue =>
    rintro q (h | rfl)
    · have := t.changeIsValue h
      have := (t.changed h).1
      grind
    · have := t.changeIsValue parent
      have := (t.changed parent).1
      have := t.sign parent
      grind
  case noLaterChange =>
    intro q p
    have := @t.noLaterChange q p
    have := @t.noLaterChange a p
    grind

/-- `T'` extends `T` and changes none of its positions. -/
structure Tree.Grows (T T' : Tree) : Prop where
  written : ∀ {q}, T.written q → T'.written q
  has : ∀ {q p}, T.has q p → T'.has q p
  value : ∀ {q}, T.written q → T'.value q = T.value q
  voters : ∀ {q}, T.written q → T'.voters q = T.voters q
  guard : ∀ {q}, T.written q → T'.guard q = T.guard q
  /-- New positions are at the end of their terms. -/
  old : ∀ {q p}, T.written q → T'.written p → p.term = q.term → p.index ≤ q.index → T.written p

theorem Tree.Grows.refl : T.Grows T :=
  ⟨id, id, fun _ => rfl, fun _ => rfl, fun _ => rfl, fun _ h _ _ => h⟩

theorem Tree.Fits.grows (f : T.Fits a n v g) (t : T.OK) : T.Grows (T.write a n v g) := by
  have other {q} (h : T.written q) : q ≠ n := fun same => f.fresh t (same ▸ h)
  refine ⟨.inl, .inl, (if_neg <| other ·), (if_neg <| other ·), (if_neg <| other ·), ?_⟩
  rintro q p hq (h | rfl) term index
  · exact h
  · have := t.le (f.tip q hq term.symm)
    have := f.next
    omega
