import ClusterProof.Actions.Tactics
/-!
# Invocations and answers, as moves

Each theorem simulates the action of `Cluster.tla` that it is named after. `Tactics.lean` explains
the steps.
-/
namespace Tla.Cluster.Action
open Positions World
set_option linter.unusedSectionVars false
variable [Constants] [Assumed] {w : World} {σ' : State} {i j : ServerId} {m : Message} (I : Inv w)
include I

/-- What a server has applied is a prefix of `chosen`. -/
theorem sees {n k stamp outcome server} (pos : 0 ≤ k) (le : k ≤ w.applied i) :
    Sees w.chosen ⟨n, k, stamp, outcome, SubSeq (w.log i) 1 k, server⟩ := by
  have := I.hasChosen (I.applied i) (I.ordered i).2.2.1
  unfold Sees
  grind

theorem invokeWrite {n v} (step : Cluster!InvokeWrite w.toState σ' n v) (_ : v ∈ Value)
    (_ : 0 ≤ n) : Simulates w.toState σ' w := by
  open_action step
  move .invokeWrite n v (by auto)
  arrive

theorem invokeRead {n} (step : Cluster!InvokeRead w.toState σ' n) (_ : 0 ≤ n) :
    Simulates w.toState σ' w := by
  open_action step
  move .invokeRead n (by auto)
  arrive

theorem refuseWrite {n} (step : Cluster!RefuseWrite w.toState σ' n) (pending : n ∈ w.pending) :
    Simulates w.toState σ' w := by
  open_action step
  obtain ⟨v, write⟩ := I.pending n pending
  move .dropWrite n
  move .answer ⟨n, 0, w.invoked, "REFUSED", .empty, none⟩ (by auto)
    (.refused v rfl write (by auto) fun e member (same : e.id = n) =>
      (I.appended e member).2.1 (same ▸ pending))
    ⟨⟨rfl, len_nonneg _⟩, fun _ _ _ => by dsimp only at *; omega⟩ (by auto)
  arrive

/-- The term and index determine the entry, so it is the client's own. -/
theorem answerWrite {e} (step : Cluster!AnswerWrite w.toState σ' i e) (member : e ∈ w.appended) :
    Simulates w.toState σ' w := by
  open_action step
  have := I.bounds i
  have := I.appended e member
  have := (I.hasChosen (I.applied i) (by omega)).2 e.index (by omega) (by omega)
  have := I.chosenWritten (k := e.index) (by omega) (by omega)
  move .answer ⟨e.id, e.index, w.invoked, "DONE", SubSeq (w.log i) 1 e.index, some i⟩ (by auto)
    (.write e rfl member rfl rfl ⟨by omega, entry_eq.2 (by auto)⟩) (sees I (by omega) (by omega))
      (by auto)
  arrive

theorem answerRead {r k} (step : Cluster!AnswerRead w.toState σ' i r k) (member : r ∈ w.readIndexes)
    (_ : 0 ≤ k) : Simulates w.toState σ' w := by
  open_action step
  have := I.bounds i
  obtain ⟨known, le, _⟩ := I.readIndexes r member
  move .answer ⟨r.id, k, w.invoked, "DONE", SubSeq (w.log i) 1 k, some i⟩ (by auto)
    (.read rfl known ⟨le, by auto⟩)
    (sees I (by omega) (by omega)) (by auto)
  arrive
