import Trusted.Constants
/-! # Facts about the operators of TLA+: sets, CHOOSE, functions, sequences and majorities -/
namespace Tla
variable {α β : Type} {x : α}

/-! ## Sets -/

@[simp, grind =] theorem Set.mem_all {p : α → Prop} : x ∈ Set.all p ↔ p x := .rfl
@[simp, grind =] theorem Set.mem_of {l : List α} : x ∈ Set.of l ↔ x ∈ l := .rfl
@[simp, grind =] theorem Set.mem_union {a b : Set α} : x ∈ a ∪ b ↔ x ∈ a ∨ x ∈ b := .rfl
@[simp, grind =] theorem Set.mem_inter [DecidableEq α] {a b : Set α} :
    x ∈ a ∩ b ↔ x ∈ a ∧ x ∈ b := .rfl
@[simp, grind =] theorem Set.mem_diff [DecidableEq α] {a b : Set α} :
    x ∈ a \ b ↔ x ∈ a ∧ x ∉ b := .rfl
@[simp] theorem Set.mem_filter {a : Set α} {p} [DecidablePred p] :
    x ∈ a.filter p ↔ x ∈ a ∧ p x := .rfl
@[simp] theorem Set.mem_image {a : Set β} {f : β → α} :
    x ∈ a.image f ↔ ∃ y, y ∈ a ∧ f y = x := .rfl

@[simp, grind =] theorem Set.mem_range {a b k : Int} : k ∈ Set.range a b ↔ a ≤ k ∧ k ≤ b := by
  simp only [Set.range, Set.mem_of, List.mem_map, List.mem_range]
  exact ⟨by rintro ⟨n, _, _⟩; omega, fun _ => ⟨(k - a).toNat, by omega, by omega⟩⟩

@[simp, grind ←] theorem mem_server [Constants] {i : ServerId} : i ∈ Server := Finite.complete i

theorem Set.union_empty {a : Set α} : a = a ∪ .of [] := Set.ext (by simp)

theorem Set.exists_mem {a : Set α} (nonempty : ¬ a = .of []) : ∃ x, x ∈ a :=
  Classical.byContradiction fun empty => nonempty (Set.ext (by simpa using empty))

/-! ## CHOOSE -/

/-- What is chosen has the property, if anything has. -/
theorem choose_spec [Inhabited α] [DecidableEq α] {a : Set α} {p} [DecidablePred p]
    (h : ∃ x, x ∈ a ∧ p x) : CHOOSE a p ∈ a ∧ p (CHOOSE a p) := by
  unfold CHOOSE
  split
  · exact Subtype.property (p := fun x => a.has x ∧ p x) _
  · exact Classical.epsilon_spec h

/-- A nonempty set has a member with the greatest measure, if measures are bounded. -/
theorem exists_greatest {a : Set α} (f : α → Int) (bound : Int) (bounded : ∀ y ∈ a, f y ≤ bound)
    (member : x ∈ a) : ∃ x, x ∈ a ∧ ∀ y ∈ a, f y ≤ f x := by
  induction distance : (bound - f x).toNat using Nat.strongRecOn generalizing x with
  | _ _ closer =>
    by_cases more : ∃ y, y ∈ a ∧ f x < f y
    · obtain ⟨y, other, _⟩ := more
      have := bounded y other
      exact closer _ (by omega) other rfl
    · exact ⟨x, member, by grind⟩

/-- How the specs choose the greatest of some indexes. -/
theorem choose_greatest {a : Set Int} {p} [DecidablePred p] {k chosen : Int} (bound : Int)
    (is : CHOOSE a p = chosen) (member : k ∈ a) (bounded : ∀ y ∈ a, y ≤ bound)
    (greatest : ∀ x, p x ↔ ∀ y ∈ a, y ≤ x) : chosen ∈ a ∧ ∀ y ∈ a, y ≤ chosen := by
  rw [← greatest, ← is]
  exact choose_spec (by simpa only [greatest] using exists_greatest (fun y => y) _ bounded member)

theorem exists_bound [Finite α] (f : α → Int) : ∃ bound, ∀ x, f x ≤ bound := by
  have ofList (l : List α) : ∃ bound, ∀ x ∈ l, f x ≤ bound := by
    induction l with
    | nil => exact ⟨0, by simp⟩
    | cons y _ rest => exact rest.elim fun bound _ => ⟨max bound (f y), by grind⟩
  exact (ofList Finite.list).imp fun _ bounded x => bounded x (Finite.complete x)

/-! ## Functions -/

@[grind =] theorem except_apply [Finite α] [DecidableEq α] {f : α → β} {value y} :
    EXCEPT f x value y = if y = x then value else f y := rfl
@[simp] theorem except_same [Finite α] [DecidableEq α] {f : α → β} {value} :
    EXCEPT f x value x = value := if_pos rfl
theorem except_other [Finite α] [DecidableEq α] {f : α → β} {value y} (other : y ≠ x) :
    EXCEPT f x value y = f y := if_neg other

/-! ## Sequences -/

theorem len_nonneg (a : Seq α) : 0 ≤ Len a := by simp [Len]
grind_pattern len_nonneg => Len a
@[simp, grind =] theorem len_empty : Len (Seq.empty : Seq α) = 0 := rfl
@[grind =] theorem len_of {n} {f : Int → α} : Len (Seq.of n f) = max n 0 := by simp [Len, Seq.of]
@[simp, grind =] theorem mem_domain {a : Seq α} {k} : k ∈ DOMAIN a ↔ 1 ≤ k ∧ k ≤ Len a :=
  Set.mem_range

section
variable [Inhabited α] {a b : Seq α} {k m n : Int}

@[grind =] theorem at_of {f : Int → α} (pos : 1 ≤ k) (le : k ≤ n) : Seq.of n f k = f k := by
  have inRange : (k - 1).toNat < n.toNat := by omega
  rw [Seq.at, if_pos (by grind)]
  simp only [Seq.of, List.getD_eq_getElem?_getD, List.getElem?_map, List.getElem?_range inRange,
    Option.map_some, Option.getD_some]
  exact congrArg f (by omega)

theorem Seq.ext (len : Len a = Len b) (same : ∀ k, 1 ≤ k → k ≤ Len a → a k = b k) : a = b := by
  obtain ⟨a⟩ := a
  obtain ⟨b⟩ := b
  congr 1
  refine List.ext_getElem (by grind [Len]) fun k inA inB => ?_
  have := same (k + 1) (by omega) (by grind [Len])
  rw [Seq.at, Seq.at, if_pos (by grind [Len]), if_pos (by grind [Len])] at this
  simpa [inA, inB] using this

@[grind =] theorem len_append : Len (Append a x) = Len a + 1 := by grind [Append]
@[grind =] theorem len_subSeq : Len (SubSeq a m n) = max (1 + n - m) 0 := len_of
@[grind =] theorem len_concat : Len (Concat a b) = Len a + Len b := len_of.trans (by grind)

@[grind =] theorem at_append (pos : 1 ≤ k) (le : k ≤ Len a + 1) :
    Append a x k = if k ≤ Len a then a k else x := at_of pos le
@[grind =] theorem at_subSeq (pos : 1 ≤ k) (le : k ≤ 1 + n - m) :
    SubSeq a m n k = a (k + m - 1) := at_of pos le
@[grind =] theorem at_concat (pos : 1 ≤ k) (le : k ≤ Len a + Len b) :
    Concat a b k = if k ≤ Len a then a k else b (k - Len a) := at_of pos le
end

/-! ## Subsets and majorities -/

variable [Finite α] [DecidableEq α] {a b c : Set α}

@[simp] theorem mem_subset : b ∈ SUBSET a ↔ ∀ x ∈ b, x ∈ a := by
  have restricted (l : List α) : ∃ c ∈ subsets l, ∀ x, x ∈ c ↔ x ∈ b ∧ x ∈ l := by
    induction l with
    | nil => simp [subsets]
    | cons y _ rest =>
      obtain ⟨c, listed, _⟩ := rest
      refine ⟨if y ∈ b then c ∪ .of [y] else c, List.mem_flatMap.2 ⟨c, listed, ?_⟩, ?_⟩
      · split <;> simp
      · split <;> grind
  obtain ⟨c, listed, same⟩ := restricted Finite.list
  obtain rfl : c = b := Set.ext (by simpa [Finite.complete] using same)
  simp [SUBSET, listed]

theorem cardinality_mono (more : ∀ x ∈ a, x ∈ b) : Cardinality a ≤ Cardinality b :=
  Int.ofNat_le.2 (List.countP_mono_left (by simpa using fun x _ => more x))

/-- Two subsets that together are larger than the whole have a member in common. -/
theorem majorities_meet (inA : ∀ x ∈ a, x ∈ c) (inB : ∀ x ∈ b, x ∈ c)
    (large : Cardinality c < Cardinality a + Cardinality b) : ∃ x, x ∈ a ∧ x ∈ b := by
  refine Classical.byContradiction fun apart => ?_
  have count (l : List α) : l.countP (· ∈ a) + l.countP (· ∈ b) ≤ l.countP (· ∈ c) := by
    induction l with
    | nil => simp
    | cons y l rest =>
      simp only [List.countP_cons, decide_eq_true_eq]
      grind
  have := count Finite.list
  simp only [Cardinality] at large
  omega
