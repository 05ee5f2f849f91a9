import ClusterProof.Positions.Knowledge
/-!
# The cluster with its history variables

Defines the state of the proof, and the conditions that moves and invariants share.
-/
namespace Tla.Cluster
set_option genSizeOfSpec false
set_option genInjectivity false
variable [Constants]

/-- A state of `Cluster.tla`, with the history variables of `Positions`. -/
structure World extends Positions, State

/-- The committed positions become `C`: they stay, or leader `i` commits index `k`. -/
def Commits (s : Positions) (i : ServerId) (k : Int) (C : Pos → Prop) : Prop :=
  C = s.committed ∨ s.MayCommit i k ∧ C = fun p => s.committed p ∨ UpTo s.tree (s.currentTerm i) k p

/-- The result in an answer is the log `l` up to its index. -/
def Sees (l : Log) (a : AnswerRec) : Prop :=
  (Len a.result = a.index ∧ a.index ≤ Len l) ∧ ∀ k, 1 ≤ k → k ≤ a.index → a.result k = l k

/-- Each operation that was answered before `id` was invoked is at index `k` or before. -/
def Covers (invoked : Int) (answers : Set AnswerRec) (id k : Int) : Prop :=
  id ≤ invoked ∧ ∀ a ∈ answers, a.invoked < id → a.index ≤ k

namespace World
variable (w : World) (i : ServerId)

abbrev LeadsIn (u : Int) : Prop := w.role i = "Leader" ∧ w.currentTerm i = u

/-- The followers that have acknowledged index `k` form a quorum with leader `i`. -/
abbrev Backed (k : Int) : Prop :=
  Quorum (w.tree.voters (w.last i)) fun j => j = i ∨ Acked w.tree w.acks j (w.currentTerm i) k

/-- The log `l` ends at `p`, and these indexes are valid for it in term `u`. -/
abbrev Stores (u : Int) (p : Pos) (l : Log) (saved applied commit : Int) : Prop :=
  Path w.tree p l ∧ Knows w.tree w.committed u p applied ∧ Knows w.tree w.committed u p commit ∧
  applied ≤ saved ∧ saved ≤ p.index ∧ applied ≤ Len w.chosen

/-- A held acknowledgement is for a position that its sender keeps until its term ends. -/
abbrev MayHold (r : Message) : Prop :=
  w.isRejoining r.from = false ∧ r.term ≤ w.currentTerm r.from ∧
  (r.success = true → ∃ e, InTerm w.tree r.term e ∧ e.index = r.matchIndex ∧
    (r.term = w.currentTerm r.from → w.tree.has (w.last r.from) e))

/-- The index `o.2` is in `chosen`, and was committed by term `o.1`. -/
abbrev InChosen (o : Int × Int) : Prop := 1 ≤ o.2 ∧ o.2 ≤ Len w.chosen ∧ Reaches w.committed o.1 o.2

/-- A promise on which a leader may still rely. -/
abbrev Live (m : ResponseRec) : Prop := w.LeadsIn m.to m.term ∧ m.term ∉ w.released ∧
  w.earlier m.from + w.clock m.from < m.began + m.promise ∧ w.clock m.to < m.stamp + m.promise

/-- The new `appended` and `pending`, after a membership change or a pending write. -/
def Appends (v : ValueId) (A : Set AppendedRec) (P : Set Int) : Prop :=
  IsConfig v ∧ A = w.appended ∧ P = w.pending ∨ ∃ id, ⟨id, v⟩ ∈ w.writes ∧ id ∈ w.pending ∧
    A = add w.appended ⟨id, w.currentTerm i, (w.last i).index + 1, v⟩ ∧ P = w.pending \ .of [id]

abbrev IsCommitted (e : AppendedRec) : Prop :=
  (1 ≤ e.index ∧ e.index ≤ Len w.chosen) ∧ w.chosen e.index = ⟨e.term, e.value⟩

/-- Why a client may get an answer. -/
inductive Justified (a : AnswerRec) : Prop
  | refused v : a.outcome = "REFUSED" → ⟨a.id, v⟩ ∈ w.writes → a.id ∉ w.pending →
    (∀ e ∈ w.appended, e.id ≠ a.id) → Justified a
  | write e : a.outcome = "DONE" → e ∈ w.appended → e.id = a.id → e.index = a.index →
    w.IsCommitted e → Justified a
  | read : a.outcome = "DONE" → a.id ∈ w.reads → Covers w.invoked w.answers a.id a.index →
    Justified a
end World
