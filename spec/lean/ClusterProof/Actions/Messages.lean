import Printed.Spec
import ClusterProof.Actions.Simulation
/-!
# The printed messages

When each type of message is `Truthful`, and the moves that send or hold one.
-/
namespace Tla.Cluster
open Positions World
variable [Constants] {w : World} {σ σ' : State} {i j : ServerId} {l : Log} {s : Positions}
  {a b : Configuration}

/-- Here and below, the equation only tells Lean which messages the action sends. -/
theorem Simulates.sendAll {old M} (_ : σ'.messages = old ∪ M)
    (may : ∀ m ∈ M, Truthful w.toPositions m)
    (rest : Simulates σ σ' { w with messages := w.messages ∪ M }) : Simulates σ σ' w :=
  .step (.send M may) rest

theorem Simulates.send {old m} (is : σ'.messages = old ∪ .of [m]) (may : Truthful w.toPositions m)
    (rest : Simulates σ σ' { w with messages := w.messages ∪ .of [m] }) : Simulates σ σ' w :=
  .sendAll is (by simpa using may) rest

theorem Simulates.hold {old t yes k}
    (_ : σ'.held = old ∪ .of [Held!AppendEntriesResponse t i j yes k]) (e)
    (may : w.isRejoining i = false ∧ t ≤ w.currentTerm i ∧
      (yes = true → InTerm w.tree t e ∧ e.index = k ∧ w.tree.has (w.last i) e))
    (rest : Simulates σ σ' { w with
      held := w.held ∪ .of [Held!AppendEntriesResponse t i j yes k] }) : Simulates σ σ' w := by
  refine .step (.hold _ fun r member => (mem_add.1 member).imp_right ?_) rest
  rintro rfl
  exact ⟨may.1, may.2.1, fun yes => have h := may.2.2 yes; ⟨e, h.1, h.2.1, fun _ => h.2.2⟩⟩

theorem Truthful.ofRequest {u k t} (h : ⟨i, u, i, t, k⟩ ∈ s.votes) :
    Truthful s (Raft!RequestVote u i j k t) := by
  refine ⟨fun _ => h, ?_, ?_, ?_⟩ <;> simp [Raft!RequestVote]

theorem Truthful.ofVote {u yes} (q) (h : yes = true → ⟨i, u, j, q⟩ ∈ s.votes) :
    Truthful s (Raft!RequestVoteResponse u i j yes) := by
  refine ⟨?_, fun _ is => ⟨q, h is⟩, ?_, ?_⟩ <;> simp [Raft!RequestVoteResponse]

theorem Truthful.ofAck {u yes k} (h : yes = true → Acked s.tree s.acks i u k) :
    Truthful s (Raft!AppendEntriesResponse u i j yes k) := by
  refine ⟨?_, ?_, ?_, fun _ => h⟩ <;> simp [Raft!AppendEntriesResponse]

/-- Any part of a leader's log makes a truthful AppendEntries. -/
theorem Inv.slice (I : Inv w) {prev count c}
    (may : w.role i = "Leader" ∧ 0 ≤ prev ∧ 0 ≤ count ∧ prev + count ≤ Len (w.log i) ∧
      0 ≤ c ∧ c ≤ w.applied i) :
    Truthful w.toPositions (Raft!AppendEntries (w.currentTerm i) i j prev (termAt (w.log i) prev)
      (SubSeq (w.log i) (prev + 1) (prev + count)) c) := by
  obtain ⟨leads, _, _, le, pos, applied⟩ := may
  have t := I.pos.tree
  refine ⟨?_, ?_, fun _ =>
    ⟨I.pos.led_pos (I.pos.led i leads), pos, (I.applied i).reaches t applied, _, _,
      (I.path i).sub t (by omega) le,
      ⟨_, I.pos.leaderTerm i leads, (I.path i).has t (by omega) le⟩, ?_, ?_⟩, ?_⟩
  all_goals
    simp [Raft!AppendEntries, Message.entries, Message.prevLogIndex, Message.prevLogTerm] <;>
      grind [termAt]
