import Trusted.Linearizable
/-!
# Tests of the definition of linearizability

It rejects small histories with the classic anomalies, and accepts correct ones. A history is
rejected by trying every order of its operations. The proof of the claim does not use this file.
-/
namespace Tla.Examples

deriving instance DecidableEq for Invocation, Response

abbrev Event := Invocation Char ⊕ Response Char

def write (id : Int) (command : Char) : Event := .inl ⟨id, some command⟩
def read (id : Int) : Event := .inl ⟨id, none⟩
def done (id : Int) (result : List Char) : Event := .inr ⟨id, some result⟩
def refuse (id : Int) : Event := .inr ⟨id, none⟩

def invocations (events : List Event) (t : Nat) := (events.take t).filterMap Sum.getLeft?
def responses (events : List Event) (t : Nat) := (events.take t).filterMap Sum.getRight?

/-- One event happens in each unit of time. -/
def history (events : List Event) : ClientHistory Char where
  invoked t x := x ∈ invocations events t
  responded t r := r ∈ responses events t

/-! ## Evaluating the definition -/

/-- Each operation of a sequential execution, with its result. -/
def execute (state : List Char) : List (Invocation Char) → List (Response Char)
  | [] => []
  | x :: rest => ⟨x.id, state ++ x.command.toList⟩ :: execute (state ++ x.command.toList) rest

theorem mem_execute {n result state order} : ⟨n, some result⟩ ∈ execute state order ↔
    ∃ before x after, order = before ++ x :: after ∧ x.id = n ∧
      result = state ++ (before ++ [x]).filterMap (·.command) := by
  have cons (x : Invocation Char) (rest) :
      (x :: rest).filterMap (·.command) = x.command.toList ++ rest.filterMap (·.command) := by
    cases h : x.command <;> simp [h]
  induction order generalizing state with
  | nil => simp [execute]
  | cons y rest shorter =>
    rw [execute, List.mem_cons]
    refine (or_congr_right shorter).trans ?_
    constructor
    · rintro (first | ⟨before, x, after, rfl, rfl, rfl⟩)
      · cases first
        exact ⟨[], y, rest, rfl, rfl, by simp [cons]⟩
      · exact ⟨y :: before, x, after, rfl, rfl, by simp [cons]⟩
    · rintro ⟨_ | ⟨_, before⟩, x, after, split, rfl, rfl⟩ <;> cases split
      · exact .inl (by simp [cons])
      · exact .inr ⟨before, x, after, rfl, rfl, by simp [cons]⟩

/-- `Linearizes`, in a form that can be evaluated. -/
def Explains (events : List Event) (now : Nat) (order : List (Invocation Char)) : Prop :=
  (∀ x ∈ order, x ∈ invocations events now) ∧
  order.Pairwise (·.id ≠ ·.id) ∧
  order.Pairwise (fun x y =>
    ∀ t ≤ now, ∀ r ∈ responses events t, r.id = y.id → x ∈ invocations events t) ∧
  ∀ r ∈ responses events now,
    if r.result = none then ∀ x ∈ order, x.id ≠ r.id else r ∈ execute [] order

set_option synthInstance.maxSize 1000 in
instance {events now order} : Decidable (Explains events now order) := by
  unfold Explains
  infer_instance

theorem explains_iff {events now order} :
    Explains events now order ↔ Linearizes (history events) now order := by
  constructor
  · intro ⟨invoked, once, realTime, legal⟩
    refine ⟨invoked, once, realTime, fun _ h => by simpa using legal _ h, fun _ _ h => ?_⟩
    exact (mem_execute (state := [])).1 (by simpa using legal _ h)
  · refine fun L => ⟨L.invoked, L.once, L.realTime, ?_⟩
    rintro ⟨n, _ | result⟩ h
    · simpa using L.refused n h
    · simpa using (mem_execute (state := [])).2 (L.results n result h)

/-- All lists of at most `n` of these operations, without repeating an id. -/
def orders : Nat → List (Invocation Char) → List (List (Invocation Char))
  | 0, _ => [[]]
  | n + 1, all => [] :: all.flatMap fun x => (orders n (all.filter (x.id ≠ ·.id))).map (x :: ·)

theorem mem_orders {n all} {order : List (Invocation Char)} (short : all.length ≤ n)
    (sub : ∀ x ∈ order, x ∈ all) (once : order.Pairwise (·.id ≠ ·.id)) : order ∈ orders n all := by
  induction once generalizing n all with
  | nil => cases n <;> simp [orders]
  | @cons x rest differs _ shorter =>
    have member := sub x (by simp)
    have : (all.filter (x.id ≠ ·.id)).length < all.length :=
      List.length_filter_lt_length_iff_exists.2 ⟨x, member, by simp⟩
    obtain ⟨n, rfl⟩ : ∃ m, n = m + 1 := ⟨n - 1, by omega⟩
    refine .tail _ (List.mem_flatMap.2 ⟨x, member, List.mem_map_of_mem (shorter (by omega) ?_)⟩)
    grind

abbrev HasOrder (events : List Event) (now : Nat) : Prop :=
  ∃ order ∈ orders (invocations events now).length (invocations events now),
    Explains events now order

theorem rejected {events} (none : ¬ HasOrder events events.length := by decide +kernel) :
    ¬ Linearizable (history events) := fun h =>
  let ⟨order, L⟩ := h.linearized events.length
  none ⟨order, mem_orders (Nat.le_refl _) L.invoked L.once, explains_iff.2 L⟩

abbrev IsWellFormed (events : List Event) (t : Nat) : Prop :=
  (∀ x ∈ invocations events t, ∀ y ∈ invocations events t, x.id = y.id → x = y) ∧
  ∀ r ∈ responses events t, ∃ x ∈ invocations events t, x.id = r.id

/-- Nothing happens after the last event, so it is enough to check each time until then. -/
theorem accepted {events}
    (wellFormed : ∀ t ≤ events.length, IsWellFormed events t := by decide +kernel)
    (ordered : ∀ t ≤ events.length, HasOrder events t := by decide +kernel) :
    Linearizable (history events) := by
  have sameInvocations (t) : invocations events (min t events.length) = invocations events t := by
    rw [invocations, ← List.take_eq_take_min, invocations]
  have sameResponses (t) : responses events (min t events.length) = responses events t := by
    rw [responses, ← List.take_eq_take_min, responses]
  have always (t) : IsWellFormed events t := by
    simpa only [IsWellFormed, sameInvocations, sameResponses]
      using wellFormed _ (Nat.min_le_right t _)
  refine ⟨fun t x y hx hy => (always t).1 x hx y hy, fun t => (always t).2, fun now => ?_⟩
  obtain ⟨order, -, invoked, once, realTime, legal⟩ := ordered _ (Nat.min_le_right now _)
  rw [sameInvocations] at invoked
  rw [sameResponses] at legal
  refine ⟨order, explains_iff.1 ⟨invoked, once, realTime.imp fun h t le => ?_, legal⟩⟩
  simpa only [sameInvocations, sameResponses] using h (min t events.length) (by omega)

/-! ## Histories that are rejected -/

theorem staleRead : ¬ Linearizable (history
  [write 1 'a', done 1 ['a'], read 2, done 2 []]) := rejected

theorem lostWrite : ¬ Linearizable (history
  [write 1 'a', write 2 'b', done 1 ['a'], done 2 ['b']]) := rejected

theorem duplicatedWrite : ¬ Linearizable (history
  [write 1 'a', read 2, done 2 ['a', 'a']]) := rejected

theorem reorderedWrite : ¬ Linearizable (history
  [write 1 'a', done 1 ['b', 'a'], write 2 'b', done 2 ['b']]) := rejected

theorem readsDisagreeOnTheOrder : ¬ Linearizable (history
  [write 1 'a', write 2 'b', read 3, read 4, done 3 ['a', 'b'], done 4 ['b', 'a']]) := rejected

theorem readGoesBack : ¬ Linearizable (history
  [write 1 'a', read 2, done 2 ['a'], read 3, done 3 []]) := rejected

theorem refusedWriteTakesEffect : ¬ Linearizable (history
  [write 1 'a', refuse 1, read 2, done 2 ['a']]) := rejected

theorem inventedWrite : ¬ Linearizable (history
  [read 1, done 1 ['a']]) := rejected

theorem twoResults : ¬ Linearizable (history
  [write 1 'a', read 2, done 2 [], done 2 ['a']]) := rejected

/-! ## Histories that are accepted -/

/-- The writes take effect against the order of their invocations, with the read between them. -/
theorem concurrent : Linearizable (history
  [write 1 'a', write 2 'b', read 3, done 1 ['b', 'a'], done 3 ['b'], done 2 ['b']]) := accepted

theorem pendingWriteTakesEffect : Linearizable (history
  [write 1 'a', write 2 'b', refuse 2, read 3, done 3 ['a']]) := accepted
