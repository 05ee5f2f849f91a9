import Printed.Spec
import Proof.Operators
/-!
# Where each operation takes effect

A committed write takes effect at its log index, and an answered read at the index of its result.
Ordering operations by these places respects real time. Like the rest of this folder, this uses only
the properties in `THEOREM Linearizability`, and nothing of `Next`.
-/
namespace Tla.Cluster
variable [Constants]

abbrev Operation := Invocation ValueId

abbrev IsCommand (value : ValueId) : Prop := ¬ (InConfigurations value ∨ value = NoOp)

/-- The invariants of the theorem that the linearization needs, and what the ASSUMEs give. -/
structure Consistent (σ : State) : Prop where
  valuesAreCommands : ∀ value ∈ Value, IsCommand value
  invocationsAreUnique : ClusterProperties!InvocationsAreUnique σ
  answersMatchInvocations : ClusterProperties!AnswersMatchInvocations σ
  stampsArePast : ClusterProperties!StampsArePast σ
  onlyWritesCommit : ClusterProperties!OnlyWritesCommit σ
  writesCommitOnce : ClusterProperties!WritesCommitOnce σ
  doneWritesCommit : ClusterProperties!DoneWritesCommit σ
  refusedWritesNeverCommit : ClusterProperties!RefusedWritesNeverCommit σ
  writesRespectRealTime : ClusterProperties!WritesRespectRealTime σ
  readsRespectRealTime : ClusterProperties!ReadsRespectRealTime σ
  resultsAreChosen : ClusterProperties!ResultsAreChosen σ

/-- The index at which an operation takes effect. -/
inductive Place (σ : State) : Operation → Int → Prop
  | write e : e ∈ σ.appended → ClusterProperties!IsCommitted σ e →
    Place σ ⟨e.id, some e.value⟩ e.index
  | read a : a ∈ σ.answers → a.outcome = "DONE" → a.id ∈ σ.reads → Place σ ⟨a.id, none⟩ a.index

/-- The order at one index: the write first, and then the reads by their ids. -/
abbrev TieBreak (x y : Operation) : Prop := y.command = none ∧ (x.command = none → x.id < y.id)

/-- `x` and `y` differ, and no answer to `y` `Precedes` the invocation of `x`. -/
def MayPrecede (σ : State) (x y : Operation) : Prop :=
  x.id ≠ y.id ∧ ∀ a ∈ σ.answers, a.id = y.id → x.id ≤ a.invoked

variable {σ : State} {x y : Operation} {a : AnswerRec} {k k' : Int} (C : Consistent σ)
include C

theorem Consistent.writeIsNoRead {w} (member : w ∈ σ.writes) : w.id ∉ σ.reads :=
  (C.invocationsAreUnique w member w member).1.2

theorem Consistent.writeIsCommand {w} (member : w ∈ σ.writes) : IsCommand w.value :=
  C.valuesAreCommands _ (C.invocationsAreUnique w member w member).1.1

theorem Consistent.stamp (member : a ∈ σ.answers) :
    (0 ≤ a.id ∧ a.id ≤ a.invoked) ∧ a.invoked ≤ σ.invoked :=
  (C.stampsArePast a member).imp_left Set.mem_range.1

theorem Consistent.isDone (member : a ∈ σ.answers) (other : a.outcome ≠ "REFUSED") :
    a.outcome = "DONE" := by
  have known : a.outcome ∈ ["DONE", "REFUSED"] := (C.answersMatchInvocations.1 a member).1
  simpa [other] using known

theorem Consistent.uniqueIds (hx : IsInvoked σ x) (hy : IsInvoked σ y) (same : x.id = y.id) :
    x = y := by
  obtain ⟨n, one⟩ := x
  obtain ⟨_, other⟩ := y
  obtain rfl : n = _ := same
  match one, other with
  | none, none => rfl
  | none, some _ => exact (C.writeIsNoRead hy hx).elim
  | some _, none => exact (C.writeIsNoRead hx hy).elim
  | some u, some v => rw [show u = v from (C.invocationsAreUnique _ hx _ hy).2 rfl]

theorem Place.invoked : Place σ x k → IsInvoked σ x
  | .write e appended _ => C.writesCommitOnce.1 e appended
  | .read _ _ _ isRead => isRead

/-- Each operation that is answered DONE has its place at the answer's index. -/
theorem Consistent.hasPlace (member : a ∈ σ.answers) (done : a.outcome = "DONE") :
    ∃ x, x.id = a.id ∧ Place σ x a.index := by
  obtain isRead | ⟨w, write, own⟩ := (C.answersMatchInvocations.1 a member).2
  · exact ⟨_, rfl, .read a member done isRead⟩
  · obtain ⟨e, appended, ⟨⟨same, -⟩, (index : e.index = a.index)⟩, committed⟩ :=
      C.doneWritesCommit w write a member ⟨own.symm, done⟩
    exact index ▸ ⟨⟨e.id, _⟩, same.trans own, .write e appended committed⟩

/-- No operation has two places. -/
theorem Place.unique (px : Place σ x k) (py : Place σ y k') (same : x.id = y.id) : k = k' := by
  have equal := C.uniqueIds (px.invoked C) (py.invoked C) same
  cases px <;> cases py
  case write.write e he ce f hf cf => exact (C.writesCommitOnce.2 e he f hf ⟨ce, cf⟩).1 same
  case read.read a ha _ _ b hb _ _ => rw [C.answersMatchInvocations.2 a ha b hb same]
  all_goals simp at equal

/-- A refused operation has no place. -/
theorem Place.isDone (place : Place σ x k) (member : a ∈ σ.answers) (same : a.id = x.id) :
    a.outcome = "DONE" := by
  cases place with
  | write e appended committed =>
    exact C.isDone member fun refused =>
      C.refusedWritesNeverCommit a member e appended ⟨same, refused⟩ committed
  | read b other done => rwa [C.answersMatchInvocations.2 a member b other same]

/-- The order of the places respects real time. -/
theorem Place.mayPrecede (px : Place σ x k) (py : Place σ y k')
    (before : k < k' ∨ k = k' ∧ TieBreak x y) : MayPrecede σ x y := by
  refine ⟨fun same => ?_, fun a member same => Int.not_lt.1 fun precedes => ?_⟩
  · have := px.unique C py same
    have := C.uniqueIds (px.invoked C) (py.invoked C) same
    grind
  obtain ⟨z, own, place⟩ := C.hasPlace member (py.isDone C member same)
  have index : a.index = k' := place.unique C py (own.trans same)
  cases px with
  | write e appended committed =>
    have : a.index < e.index := C.writesRespectRealTime a member e appended ⟨precedes, committed⟩
    omega
  | read b other _ isRead =>
    have : a.index ≤ b.index := (C.readsRespectRealTime b other isRead).2 a member precedes
    have := C.stamp member
    grind
