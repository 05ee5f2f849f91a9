/-!
# The operators of TLA+

What each operator that the printer knows means in Lean. Nothing here is about Raft.

The definitions are part of what is claimed, so read them. The proofs within them are checked.
-/
namespace Tla
variable {α β : Type}

/-- A value that TLA+ leaves open. No proof can find out which it is. -/
opaque unspecified [Inhabited α] (key : β) : α

/-! ## Sets -/

/-- The result of a search for a member with property `p`. -/
inductive Found (has : α → Prop) (p : α → Bool) where
  | some (x : α) (member : has x) (holds : p x = true)
  | none (fails : ∀ x, has x → p x = false)

/--
A set is the predicate `has`, which may be any (`Set.all`, `Set.ext`). The field `find` says nothing
more. It lets the tests and the witness evaluate the very definitions that the proof is about.
-/
structure Set (α : Type) where
  has : α → Prop
  find : ∀ p, Squash (Found has p)

instance : Membership α (Set α) := ⟨Set.has⟩

theorem Set.ext {a b : Set α} (h : ∀ x, x ∈ a ↔ x ∈ b) : a = b := by
  obtain ⟨a, _⟩ := a
  obtain ⟨b, _⟩ := b
  obtain rfl : a = b := funext fun x => propext (h x)
  exact congrArg _ (funext fun _ => Subsingleton.elim _ _)

open Classical in
/-- All that have a property. -/
noncomputable def Set.all (has : α → Prop) : Set α where
  has := has
  find p := .mk <|
    if h : ∃ x, has x ∧ p x then .some _ h.choose_spec.1 h.choose_spec.2 else .none (by grind)

/-- `{a, b, c}` -/
def Set.of (list : List α) : Set α where
  has x := x ∈ list
  find p := .mk <| match h : list.find? p with
    | some x => .some x (List.mem_of_find?_eq_some h) (List.find?_some h)
    | none => .none (by simpa using h)

def Set.union (a b : Set α) : Set α where
  has x := a.has x ∨ b.has x
  find p := (b.find p).lift fun
    | .some x h holds => .mk (.some x (.inr h) holds)
    | .none _ => (a.find p).lift fun
      | .some x h holds => .mk (.some x (.inl h) holds)
      | .none _ => .mk (.none (by grind))

/-- `{x \in a : q(x)}` -/
def Set.filter (a : Set α) (q : α → Prop) [DecidablePred q] : Set α where
  has x := a.has x ∧ q x
  find p := (a.find fun x => p x && q x).lift fun
    | .some x _ _ => .mk (.some x (by grind) (by grind))
    | .none _ => .mk (.none (by grind))

/-- `{f(x) : x \in a}` -/
def Set.image (a : Set α) (f : α → β) : Set β where
  has y := ∃ x, a.has x ∧ f x = y
  find p := (a.find fun x => p (f x)).lift fun
    | .some x h holds => .mk (.some (f x) ⟨x, h, rfl⟩ holds)
    | .none _ => .mk (.none (by grind))

/-- `a..b` -/
def Set.range (a b : Int) : Set Int :=
  .of ((List.range (b + 1 - a).toNat).map fun (k : Nat) => a + k)

noncomputable def Set.naturals : Set Int := .all (0 ≤ ·)

instance (a : Set α) (p : α → Prop) [DecidablePred p] : Decidable (∃ x, x ∈ a ∧ p x) :=
  (a.find (p ·)).lift fun
    | .some x h holds => isTrue ⟨x, h, by simpa using holds⟩
    | .none fails => isFalse fun ⟨x, h, holds⟩ => by simpa [holds] using fails x h
instance (a : Set α) (p : α → Prop) [DecidablePred p] : Decidable (∀ x, x ∈ a → p x) :=
  decidable_of_iff (¬ ∃ x, x ∈ a ∧ ¬ p x) (by simp)
instance [DecidableEq α] (a : Set α) (x : α) : Decidable (x ∈ a) :=
  decidable_of_iff (∃ y, y ∈ a ∧ y = x) (by simp)
instance [DecidableEq α] : DecidableEq (Set α) := fun a b =>
  decidable_of_iff ((∀ x ∈ b, x ∈ a) ∧ ∀ x ∈ a, x ∈ b) ⟨fun _ => Set.ext (by grind), by grind⟩
instance : Inhabited (Set α) := ⟨.of []⟩

instance : Union (Set α) := ⟨Set.union⟩
instance [DecidableEq α] : Inter (Set α) := ⟨fun a b => a.filter (· ∈ b)⟩
instance [DecidableEq α] : SDiff (Set α) := ⟨fun a b => a.filter (· ∉ b)⟩
abbrev Contains (a : Set α) (x : α) : Prop := x ∈ a
abbrev IsSubset (a b : Set α) : Prop := ∀ x ∈ a, x ∈ b

/-! ## CHOOSE and CASE -/

/-- For the tests only, which take the first, as TLC does. The kernel does not know this. -/
unsafe def chooseFirst [Inhabited α] [DecidableEq α] (a : Set α) (p : α → Prop) [DecidablePred p] :=
  match (unsafeCast (a.find (p ·)) : Found a.has (p ·)) with
  | .some x .. => x
  | .none _ => default

/-- Hilbert's choice, as in TLA+. The first case says the same in a way that can be evaluated. -/
@[implemented_by chooseFirst]
def CHOOSE [Inhabited α] [DecidableEq α] (a : Set α) (p : α → Prop) [DecidablePred p] : α :=
  if unique : ∃ x ∈ a, p x ∧ ∀ y ∈ a, p y → y = x then
    have : Subsingleton {x // a.has x ∧ p x} := ⟨fun x y => Subtype.ext <|
      let ⟨_, _, _, only⟩ := unique; (only x x.2.1 x.2.2).trans (only y y.2.1 y.2.2).symm⟩
    Subtype.val (p := fun x => a.has x ∧ p x) <| (a.find (p ·)).lift fun
      | .some x h holds => ⟨x, h, by simpa using holds⟩
      | .none fails => absurd unique fun ⟨x, h, holds, _⟩ => by simpa [holds] using fails x h
  else Classical.epsilon fun x => x ∈ a ∧ p x

/-- An arm of a CASE of formulas has a value if its guard is true. -/
@[macro_inline] def Arm (guard value : Prop) [Decidable guard] [Decidable value] : Option Bool :=
  if guard then some (decide value) else none

/-- The value of the arms whose guards are true, if they agree; that of OTHER if there are none. -/
def CASE (arms : List (Option Bool)) (other : Option Bool) : Prop :=
  if some true ∈ arms
  then some false ∈ arms → unspecified arms = true
  else some false ∉ arms ∧ other.getD (unspecified arms) = true
instance (arms other) : Decidable (CASE arms other) := by unfold CASE; infer_instance

/-! ## Finite types, and functions on all of such a type -/

class Finite (α : Type) where
  list : List α
  complete : ∀ x, x ∈ list
  nodup : list.Nodup

def IsFiniteSet [Finite α] (_ : Set α) : Prop := True

def Cardinality [Finite α] [DecidableEq α] (a : Set α) : Int := Finite.list.countP (· ∈ a)

def subsets : List α → List (Set α)
  | [] => [.of []]
  | x :: rest => (subsets rest).flatMap fun a => [a, a ∪ .of [x]]

def SUBSET [Finite α] [DecidableEq α] (a : Set α) : Set (Set α) :=
  (Set.of (subsets Finite.list)).filter (IsSubset · a)

/-- `[f EXCEPT ![x] = value]` -/
def EXCEPT [Finite α] [DecidableEq α] (f : α → β) (x : α) (value : β) : α → β :=
  fun y => if y = x then value else f y

/-- `[all of α -> a]` -/
noncomputable def Set.functions [Finite α] (a : Set β) : Set (α → β) := .all fun f => ∀ x, f x ∈ a

instance [Finite α] [DecidableEq β] : DecidableEq (α → β) := fun f g =>
  decidable_of_iff (∀ x ∈ Finite.list, f x = g x)
    ⟨fun h => funext fun x => h x (Finite.complete x), by grind⟩

/-! ## Sequences, defined as in the module Sequences -/

structure Seq (α : Type) where
  list : List α
  deriving DecidableEq, Inhabited

def Len (a : Seq α) : Int := a.list.length

def Seq.at [Inhabited α] (a : Seq α) (k : Int) : α :=
  if 1 ≤ k ∧ k ≤ Len a then a.list.getD (k - 1).toNat default else unspecified (a, k)
instance [Inhabited α] : CoeFun (Seq α) fun _ => Int → α := ⟨Seq.at⟩

/-- `[k \in 1..n |-> f(k)]` -/
def Seq.of (n : Int) (f : Int → α) : Seq α := ⟨(List.range n.toNat).map fun (k : Nat) => f (k + 1)⟩
def Seq.empty : Seq α := ⟨[]⟩

/-- `a \o b` -/
def Concat [Inhabited α] (a b : Seq α) : Seq α :=
  .of (Len a + Len b) fun k => if k ≤ Len a then a k else b (k - Len a)
def Append [Inhabited α] (a : Seq α) (x : α) : Seq α :=
  .of (Len a + 1) fun k => if k ≤ Len a then a k else x
def SubSeq [Inhabited α] (a : Seq α) (m n : Int) : Seq α := .of (1 + n - m) fun k => a (k + m - 1)

class Domain (φ : Type) (α : outParam Type) where
  DOMAIN : φ → Set α
export Domain (DOMAIN)
instance : Domain (Seq α) Int := ⟨fun a => .range 1 (Len a)⟩
instance [Finite α] : Domain (α → β) α := ⟨fun _ => .of Finite.list⟩

/-! ## Records -/

class IsRecord (α : Type) : Prop

/-- Only a record has fields. In Lean, `x.name` could be any function of `x`. -/
abbrev AsRecord [IsRecord α] (record : α) : α := record
