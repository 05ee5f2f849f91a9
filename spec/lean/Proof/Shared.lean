import Proof.Tactics
/-! # The actions of `Raft.tla` that `RaftMembership.tla` uses, too -/
namespace Tla
variable [Constants] [Quorums] {σ σ' : State} {i j : ServerId} {m : Message}

theorem handleRequestVote (step : Raft!HandleRequestVote σ σ' m.to m) (sent : m ∈ σ.messages)
    (type : m.type = "RequestVote") : Steps σ σ' := by
  by_cases grants : UpToDate m.lastLogTerm m.lastLogIndex (σ.log m.to) ∧
    (σ.currentTerm m.to < m.term ∨
      σ.currentTerm m.to = m.term ∧ (σ.votedFor m.to = none ∨ σ.votedFor m.to = m.from))
  · suffices does : Does σ σ' m.to (GrantsVote m.to m) from
      ⟨_, does.imp (.grantsVote ⟨sent, rfl, type⟩)⟩
    by_paths step σ'
  · suffices does : Does σ σ' m.to Yields from ⟨_, does.imp .yields⟩
    by_paths step σ'

theorem sendAppendEntries {prev count commit}
    (step : Raft!SendAppendEntries σ σ' i j prev count commit) (prevNat : 0 ≤ prev)
    (countNat : 0 ≤ count) : Steps σ σ' := by
  suffices does : Does σ σ' i Replicates from ⟨_, does.imp .replicates⟩
  by_paths step σ'

theorem handleAppendEntries (step : Raft!HandleAppendEntries σ σ' m.to m) (sent : m ∈ σ.messages)
    (type : m.type = "AppendEntries") : Steps σ σ' := by
  by_cases accepts : σ.currentTerm m.to ≤ m.term ∧ Matches (σ.log m.to) m
  all_goals unfold Matches at accepts
  · suffices does : Does σ σ' m.to (StoresEntries m.to m) from
      ⟨_, does.imp (.storesEntries ⟨sent, rfl, type⟩)⟩
    by_paths step σ'
  · suffices does : Does σ σ' m.to Yields from ⟨_, does.imp .yields⟩
    by_paths step σ'

theorem restart (step : Raft!Restart σ σ' i) : Steps σ σ' := by
  suffices does : Does σ σ' i Restarts from ⟨_, does.imp (.restarts step)⟩
  by_paths step σ'
