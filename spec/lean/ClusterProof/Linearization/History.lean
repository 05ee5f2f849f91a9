import ClusterProof.Linearization.Order
/-!
# The theorem's properties imply linearizability

Each state holds the whole history so far, and its stamps reflect the order of the steps. So the
sequential execution of that state is a linearization.
-/
namespace Tla.Cluster
variable [Constants] {β : Nat → State} {t now : Nat}

/-- `σ'` has the history of `σ`, and its further operations have later ids. -/
structure Extends (σ σ' : State) : Prop where
  counter : σ.invoked ≤ σ'.invoked
  answers : ∀ a ∈ σ.answers, a ∈ σ'.answers
  kept : ∀ x, IsInvoked σ x → IsInvoked σ' x
  added : ∀ x, IsInvoked σ' x → IsInvoked σ x ∨ σ.invoked < x.id

variable (grows : ClusterProperties!HistoryOnlyGrows β) (ids : ClusterProperties!IdsIncrease β)
include grows ids

theorem extends_step (t) : Extends (β t) (β (t + 1)) := by
  have grows := grows t
  have ids := ids t
  simp only [ClusterProperties!IsNewId, IsSubset, Contains, AsRecord] at grows ids
  refine ⟨by grind, by grind, ?_, ?_⟩
  all_goals rintro ⟨n, _ | value⟩ <;> simp only [IsInvoked] <;> grind

theorem extends_of_le (le : t ≤ now) : Extends (β t) (β now) := by
  induction le with
  | refl => exact ⟨Int.le_refl _, fun _ => id, fun _ => id, fun _ => .inl⟩
  | @step u _ before =>
    cases before
    cases extends_step grows ids u
    constructor <;> grind

theorem invoked_iff {x} : (clientHistory β).invoked now x ↔ IsInvoked (β now) x :=
  ⟨fun ⟨_, le, h⟩ => (extends_of_le grows ids le).kept x h, fun h => ⟨now, Nat.le_refl _, h⟩⟩

theorem answer_of_response {r} (h : (clientHistory β).responded now r) :
    ∃ a ∈ (β now).answers, responseOf a = r :=
  let ⟨_, le, a, member, is⟩ := h
  ⟨a, (extends_of_le grows ids le).answers a member, is⟩

/-- The execution of the whole committed log explains the history. -/
theorem Execution.linearizes (C : ∀ t, Consistent (β t)) {order}
    (E : Execution (β now) ((Len (β now).chosen).toNat + 1) order) :
    Linearizes (clientHistory β) now order := by
  have invoked {x} (member : x ∈ order) : IsInvoked (β now) x :=
    let ⟨_, _, place⟩ := E.placed x member
    place.invoked (C now)
  constructor
  case invoked => exact fun x member => (invoked_iff grows ids).2 (invoked member)
  case once => exact E.sorted.imp And.left
  case realTime =>
    refine E.sorted.imp_of_mem fun {x y} member _ mayPrecede t le r responded same => ?_
    obtain ⟨a, answer, rfl⟩ := answer_of_response grows ids responded
    have later := extends_of_le grows ids le
    have : x.id ≤ a.invoked := mayPrecede.2 a (later.answers a answer) same
    have := (C t).stamp answer
    exact (invoked_iff grows ids).2 ((later.added x (invoked member)).resolve_right (by omega))
  case refused =>
    intro n responded x member same
    obtain ⟨a, answer, is⟩ := answer_of_response grows ids responded
    obtain ⟨_, _, place⟩ := E.placed x member
    have := place.isDone (C now) answer
    grind [responseOf]
  case results =>
    intro n result responded
    obtain ⟨a, answer, is⟩ := answer_of_response grows ids responded
    obtain ⟨rfl, notRefused, rfl⟩ :
        a.id = n ∧ a.outcome ≠ "REFUSED" ∧ commands a.result = result := by
      simpa [responseOf] using is
    obtain ⟨x, same, place⟩ := (C now).hasPlace answer ((C now).isDone answer notRefused)
    obtain ⟨k, index, _, returned⟩ := (C now).result answer
    obtain ⟨before, after, split, seen⟩ := E.results x k (by omega) (index ▸ place)
    exact ⟨before, x, after, split, same, returned.trans seen.symm⟩

theorem linearizable (C : ∀ t, Consistent (β t)) : Linearizable (clientHistory β) where
  uniqueIds t x y := by
    simp only [invoked_iff grows ids]
    exact (C t).uniqueIds
  invokedFirst t r responded := by
    simp only [invoked_iff grows ids]
    obtain ⟨a, answer, rfl⟩ := answer_of_response grows ids responded
    obtain isRead | ⟨w, write, same⟩ := ((C t).answersMatchInvocations.1 a answer).2
    · exact ⟨⟨a.id, none⟩, isRead, rfl⟩
    · exact ⟨⟨w.id, some w.value⟩, write, same⟩
  linearized now := by
    have := len_nonneg (β now).chosen
    obtain ⟨order, E⟩ := (C now).execution ((Len (β now).chosen).toNat + 1) (by omega)
    exact ⟨order, E.linearizes grows ids C⟩
