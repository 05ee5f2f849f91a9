import Trusted.Core.Jdk
/-! # Lemmas about the lists, sets and stores of the JDK model -/
namespace Jdk
variable {α β : Type} {l l' : List α} {a b k : Int} {x : α}

/-! ## Lists -/

theorem size_nonneg (l : List α) : 0 ≤ size l := by simp [size]
grind_pattern size_nonneg => size l

@[simp, grind =] theorem size_nil : size ([] : List α) = 0 := rfl
@[simp, grind =] theorem size_one : size [x] = 1 := rfl
@[simp, grind =] theorem size_append : size (l ++ l') = size l + size l' := by simp [size]

@[grind =] theorem size_part (_ : 0 ≤ a) (_ : a ≤ b) (inside : b ≤ size l) :
    size (part l a b) = b - a := by
  simp only [size, part, List.length_drop, List.length_take] at *
  omega

theorem forall_mem_snoc {p : α → Prop} (old : ∀ y ∈ l, p y) (new : p x) : ∀ y ∈ l ++ [x], p y :=
  List.forall_mem_append.2 ⟨old, List.forall_mem_singleton.2 new⟩

theorem contains_iff {l : List Str} {x} : contains l x = true ↔ x ∈ l :=
  @decide_eq_true_iff _ (_)

theorem mem_of_mem_parts {c d} (mem : x ∈ part l a b ++ part l c d) : x ∈ l := by
  rcases List.mem_append.1 mem with h | h <;> exact List.mem_of_mem_take (List.mem_of_mem_drop h)

section
variable [Inhabited α]

theorem eq_singleton (one : size l = 1) : [nth l 0] = l := by
  obtain ⟨_, rfl⟩ := List.length_eq_one_iff.1 (Int.ofNat_inj.1 one)
  rfl

theorem nth_eq {n : Nat} (inside : n < l.length) : nth l n = l[n] := by simp [nth, inside]

theorem nth_mem (inside : 0 ≤ k ∧ k < size l) : nth l k ∈ l := by
  obtain ⟨n, rfl⟩ := Int.eq_ofNat_of_zero_le inside.1
  rw [nth_eq (Int.ofNat_lt.1 inside.2)]
  exact List.getElem_mem _

theorem nth_append (nonneg : 0 ≤ k) :
    nth (l ++ l') k = if k < size l then nth l k else nth l' (k - size l) := by
  obtain ⟨n, rfl⟩ := Int.eq_ofNat_of_zero_le nonneg
  by_cases left : n < l.length <;> simp [nth, size, List.getElem?_append, left]

theorem nth_part (_ : 0 ≤ a) (_ : 0 ≤ k) (_ : a + k < b) : nth (part l a b) k = nth l (a + k) := by
  simp only [nth, part, List.getD_eq_getElem?_getD, List.getElem?_drop, List.getElem?_take]
  rw [if_pos (by omega), Int.toNat_add ‹_› ‹_›]
end

/-! ## Sorting -/

section
variable [LE β] [DecidableLE β] (key : α → β)

theorem place_perm (x l) : (place key x l).Perm (x :: l) := by
  induction l with
  | nil => exact .refl _
  | cons y l rest =>
    unfold place
    split
    · exact .refl _
    · exact (rest.cons y).trans (.swap ..)

theorem sort_perm (l) : (sortBy key l).Perm l := by
  induction l with
  | nil => exact .refl _
  | cons y l rest => exact (place_perm ..).trans (rest.cons y)

variable (total : ∀ a b : β, a ≤ b ∨ b ≤ a) (trans : ∀ {a b c : β}, a ≤ b → b ≤ c → a ≤ c)
include total trans

theorem place_sorted {x} {l : List β} (sorted : l.Pairwise (· ≤ ·)) :
    (place id x l).Pairwise (· ≤ ·) := by
  induction sorted with
  | nil => simp [place]
  | cons least sorted rest =>
    unfold place
    split
    · refine .cons ?_ (.cons least sorted)
      exact List.forall_mem_cons.2 ⟨‹_›, fun z mem => trans ‹_› (least z mem)⟩
    · have least := List.forall_mem_cons.2 ⟨(total _ _).resolve_left ‹_›, least⟩
      exact .cons (fun z mem => least z ((place_perm ..).subset mem)) rest

theorem sort_sorted (l : List β) : (sortBy id l).Pairwise (· ≤ ·) := by
  induction l with
  | nil => exact .nil
  | cons y l rest => exact place_sorted total trans rest
end

/-! ## Counting -/

/-- The pigeonhole principle. -/
theorem count_meet {p q : α → Bool} (many : l.length < l.countP p + l.countP q) :
    ∃ x, p x ∧ q x := by
  refine Classical.byContradiction fun apart => ?_
  have := List.length_eq_countP_add_countP p (l := l)
  have : l.countP q ≤ l.countP fun x => ¬ p x :=
    List.countP_mono_left fun x _ inQ => decide_eq_true fun inP => apart ⟨x, inP, inQ⟩
  omega

theorem count_subset {some all : List Str} (p) (nodup : some.Nodup) (subset : ∀ x ∈ some, x ∈ all) :
    some.countP p ≤ all.countP p := by
  induction nodup generalizing all with
  | nil => simp
  | @cons x _ fresh _ rest =>
    rw [(List.perm_cons_erase (subset x (.head _))).countP_eq, List.countP_cons, List.countP_cons]
    refine Nat.add_le_add_right (rest fun y mem => ?_) _
    exact (List.mem_erase_of_ne (fresh y mem).symm).2 (subset y (.tail _ mem))

/-- In a sorted list, all items from position `k` on are at least the item there. -/
theorem count_sorted {l : List Int} (sorted : l.Pairwise (· ≤ ·)) (inside : 0 ≤ k ∧ k < size l) :
    size l - k ≤ l.countP (nth l k ≤ ·) := by
  obtain ⟨n, rfl⟩ := Int.eq_ofNat_of_zero_le inside.1
  have inside : n < l.length := Int.ofNat_lt.1 inside.2
  have suffix := (List.drop_sublist n l).countP_le (p := (nth l n ≤ ·))
  rw [List.countP_eq_length.2, List.length_drop] at suffix
  · unfold size
    omega
  have sorted := sorted.drop (i := n)
  rw [List.drop_eq_getElem_cons inside] at sorted ⊢
  rw [nth_eq inside]
  exact List.forall_mem_cons.2
    ⟨by simp, fun x mem => decide_eq_true (List.rel_of_pairwise_cons sorted mem)⟩

/-! ## Sets and stores -/

@[simp] theorem mem_insert {set x y} : y ∈ Jdk.insert set x ↔ y ∈ set ∨ y = x := by
  unfold Jdk.insert
  split
  · exact ⟨.inl, (·.elim id (· ▸ ‹_›))⟩
  · simp [(place_perm ..).mem_iff, or_comm]

@[simp] theorem mem_insertAll {set more y} : y ∈ insertAll set more ↔ y ∈ set ∨ y ∈ more := by
  induction more generalizing set <;> simp_all [insertAll, or_assoc]

variable {s : Store α} {r r' : Ref}

@[simp] theorem cells_set : (s.set r x).cells r' = if r' = r then x else s.cells r' := rfl
@[simp] theorem cells_push : (s.push x).cells r = if r = s.next then x else s.cells r := rfl
@[simp] theorem next_push : (s.push x).next = s.next + 1 := rfl

theorem forall_put {map : Str → Option α} {key v} {P : Str → α → Prop} {store : Store _} {ref}
    (old : ∀ x a, map x = some a → P x a) (new : P key v) :
    ∀ x a, (store.set ref (put map key v)).cells ref x = some a → P x a := by
  simp only [cells_set, if_true, put]
  grind
