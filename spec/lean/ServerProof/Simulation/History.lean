import ServerProof.Simulation.Moves
import ClusterProof.StateProperties
/-! # A trace is linearizable if a world records each of its prefixes -/
namespace Tla.Cluster
open App
set_option linter.unusedSectionVars false
variable [Constants] [Setting] {w w' : World} {trace : Trace Cmd}

def encoded (x : Invocation Cmd) : Operation := ⟨x.id, x.command.map encode⟩
def decoded (x : Operation) : Invocation Cmd := ⟨x.id, x.command.bind decode⟩
def seen (a : AnswerRec) : Response Cmd := ⟨a.id, (responseOf a).result.map (·.filterMap decode)⟩

theorem decoded_encoded (x) : decoded (encoded x) = x := by
  obtain ⟨_, _ | _⟩ := x <;> simp [decoded, encoded, Setting.decode_encode]

/-- The world has the trace's invocations and responses, in the same order. -/
structure Records (w : World) (trace : Trace Cmd) : Prop where
  count : w.invoked ≤ trace.length
  known : ∀ x, .inl x ∈ trace → IsInvoked w.toState (encoded x)
  invoked : ∀ x, IsInvoked w.toState x → ∀ t : Nat, x.id ≤ t → .inl (decoded x) ∈ trace.take t
  responded : ∀ t r, .inr r ∈ trace.take t → ∃ a ∈ w.answers, a.invoked ≤ t ∧ seen a = r
  answered : ∀ a ∈ w.answers, trace.hasResponse a.id

theorem Records.same (R : Records w trace) (same : clients w' = clients w) : Records w' trace := by
  simp only [Prod.mk.injEq] at same
  have invoked (x) : IsInvoked w'.toState x ↔ IsInvoked w.toState x := by
    obtain ⟨_, _ | _⟩ := x
    · exact iff_of_eq (congrArg (_ ∈ ·) same.2.2.1)
    · exact iff_of_eq (congrArg (_ ∈ ·) same.2.1)
  cases R
  constructor <;> simp only [same, invoked] <;> assumption

theorem mem_take_snoc {α} {l : List α} {x y t} :
    y ∈ (l ++ [x]).take t ↔ y ∈ l.take t ∨ l.length < t ∧ y = x := by
  rw [List.take_append, List.mem_append]
  cases h : t - l.length <;> simp <;> grind

theorem Records.invoke (R : Records w trace) (c) (count : w'.invoked = trace.length + 1)
    (answers : w'.answers = w.answers)
    (is : ∀ x, IsInvoked w'.toState x ↔ IsInvoked w.toState x ∨ x = encoded (trace.next c)) :
    Records w' (trace ++ [.inl (trace.next c)]) where
  count := by simp [count]
  known x h := (is _).2 <| (List.mem_append.1 h).imp (R.known x) (by simp +contextual)
  invoked x h t le := mem_take_snoc.2 <| ((is x).1 h).imp (R.invoked x · t le) <| by
    rintro rfl
    exact ⟨by have : (trace.length : Int) + 1 ≤ t := le; omega, by rw [decoded_encoded]⟩
  responded t r h := answers ▸ R.responded t r (by simpa [mem_take_snoc] using h)
  answered a h := by
    rw [Trace.hasResponse, List.any_append, Bool.or_eq_true]
    exact .inl (R.answered a (answers ▸ h))

theorem Records.respond (R : Records w trace) (a : AnswerRec) (stamp : a.invoked = w.invoked) :
    Records { w with answers := add w.answers a } (trace ++ [.inr (seen a)]) where
  count := by have := R.count; simp; omega
  known x h := R.known x (by simpa using h)
  invoked x h t le := mem_take_snoc.2 (.inl (R.invoked x h t le))
  responded t r h := by
    obtain old | ⟨_, ⟨⟩⟩ := mem_take_snoc.1 h
    · exact (R.responded t r old).imp fun _ => .imp_left .inl
    · exact ⟨a, mem_add.2 (.inr rfl), by have := R.count; omega, rfl⟩
  answered b h := by
    rw [Trace.hasResponse, List.any_append, Bool.or_eq_true]
    exact (mem_add.1 h).imp (R.answered b) (by simp +contextual [seen])

theorem Inv.consistent (I : Inv w) : Consistent w.toState :=
  ⟨fun _ member is => is.elim (noConfig (.inl member)) fun is => Setting.noOp (is ▸ member),
    I.invocationsAreUnique, I.answersMatchInvocations, I.stampsArePast, I.onlyWritesCommit,
    I.writesCommitOnce, I.doneWritesCommit, I.refusedWritesNeverCommit, I.writesRespectRealTime,
    I.readsRespectRealTime, I.resultsAreChosen⟩

theorem Records.isInvoked (R : Records w trace) {x} (h : IsInvoked w.toState x) :
    .inl (decoded x) ∈ trace := by
  refine List.mem_of_mem_take (R.invoked x h x.id.toNat (by omega))

theorem Records.isAnswered (R : Records w trace) {r} (h : .inr r ∈ trace) :
    ∃ a ∈ w.answers, seen a = r :=
  (R.responded trace.length r (by simpa using h)).imp fun _ => .imp_right (·.2)

theorem linearizable_trace (all : ∀ now, ∃ w, Inv w ∧ Records w (trace.take now)) :
    Linearizable trace.history where
  uniqueIds t x y hx hy same := by
    obtain ⟨w, I, R⟩ := all t
    rw [← decoded_encoded x, I.consistent.uniqueIds (R.known x hx) (R.known y hy) same,
      decoded_encoded]
  invokedFirst t r h := by
    obtain ⟨w, I, R⟩ := all t
    obtain ⟨a, member, rfl⟩ := R.isAnswered h
    obtain read | ⟨v, write⟩ := (I.answers a member).2.invoked I
    · exact ⟨_, R.isInvoked (x := ⟨a.id, none⟩) read, rfl⟩
    · exact ⟨_, R.isInvoked (x := ⟨a.id, some v⟩) write, rfl⟩
  linearized now := by
    obtain ⟨w, I, R⟩ := all now
    have C := I.consistent
    have := len_nonneg w.toState.chosen
    obtain ⟨order, E⟩ := C.execution ((Len w.toState.chosen).toNat + 1) (by omega)
    have invoked {x} (member : x ∈ order) : IsInvoked w.toState x :=
      let ⟨_, _, place⟩ := E.placed x member
      place.invoked C
    refine ⟨order.map decoded, List.forall_mem_map.2 fun x h => R.isInvoked (invoked h),
      List.pairwise_map.2 (E.sorted.imp And.left), List.pairwise_map.2 ?_, ?_, ?_⟩
    · refine E.sorted.imp_of_mem fun {x y} member _ mayPrecede t le r responded same => ?_
      have earlier : (trace.take now).take t = trace.take t := by
        rw [List.take_take, Nat.min_eq_left le]
      obtain ⟨a, answer, stamp, rfl⟩ := R.responded t r (earlier ▸ responded)
      have := R.invoked x (invoked member) t (Int.le_trans (mayPrecede.2 a answer same) stamp)
      rwa [earlier] at this
    · refine fun n responded => List.forall_mem_map.2 fun x member (same : x.id = n) => ?_
      obtain ⟨a, answer, is⟩ := R.isAnswered responded
      obtain ⟨_, _, place⟩ := E.placed x member
      have := place.isDone C answer ((congrArg (·.id) is).trans same.symm)
      simp [seen, responseOf, this] at is
    · intro n result responded
      obtain ⟨a, answer, is⟩ := R.isAnswered responded
      have notRefused : a.outcome ≠ "REFUSED" := fun h => by simp [seen, responseOf, h] at is
      rw [seen, responseOf, if_neg notRefused] at is
      cases is
      obtain ⟨x, same, place⟩ := C.hasPlace answer (C.isDone answer notRefused)
      obtain ⟨k, index, _, returned⟩ := C.result answer
      obtain ⟨before, after, rfl, sees⟩ := E.results x k (by omega) (index ▸ place)
      refine ⟨before.map decoded, decoded x, after.map decoded, by simp, same, ?_⟩
      rw [returned, ← sees, ← List.map_singleton (f := decoded), ← List.map_append, List.filterMap_map]
      exact List.filterMap_filterMap
