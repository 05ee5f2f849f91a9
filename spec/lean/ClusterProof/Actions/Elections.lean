import ClusterProof.Actions.Tactics
/-!
# Campaigning and voting, as moves

Each theorem simulates the action of `Cluster.tla` that it is named after. `Tactics.lean` explains
the steps.
-/
namespace Tla.Cluster.Action
open Positions World
set_option linter.unusedSectionVars false
variable [Constants] [Assumed] {w : World} {σ' : State} {i j : ServerId} {m : Message} (I : Inv w)
include I

/-- The candidate wins at once if its own vote is a quorum. -/
theorem stand {released} (step : Cluster!Stand w.toState σ' i released) :
    Simulates w.toState σ' w := by
  open_action step
  have := (I.path i).last I.pos.tree
  move .endPromise i (by auto)
  move .stand i (by auto) (by auto)
  via Simulates.sendAll ‹σ'.messages = _› (by rintro _ ⟨_, -, rfl⟩; exact .ofRequest (by auto))
  branch
  · move .becomeLeader i ⟨by auto, (I.quorum ‹RaftMembership!IsQuorum ..›).mono (by auto),
      noConfig (.inr rfl)⟩
    via Simulates.advanceCommit ‹σ'.commitIndex = _› (by auto) (fun _ => .inl (by auto))
    arrive
  · arrive

/-- The server may adopt the term, then may grant its vote, and always responds. -/
theorem vote {released} (step : Cluster!Vote w.toState σ' m.to m released)
    (sent : m ∈ Cluster!Arriving w.toState "RequestVote") : Simulates w.toState σ' w := by
  open_action step sent
  have := (I.path m.to).last I.pos.tree
  have := (I.messages m given).request given
  have : termAt (w.log m.to) (Len (w.log m.to)) = _ := termAt.eq_1 ..
  move .endPromise m.to (by auto)
  branch
  move .becomeFollower m.to _ _ (.inl rfl) (I.commitKnown m.to (by auto))
  move .adoptTerm m.to m.term (by auto)
  all_goals
    by_cases grants : CoreResults!Grants w.toState m.to m <;> unfold_spec at grants
    move .vote m.to ⟨m.term, m.from, m.lastLogTerm, m.lastLogIndex⟩ (by auto) (by auto)
  all_goals
    via Simulates.send ‹σ'.messages = _› (.ofVote ⟨m.lastLogTerm, m.lastLogIndex⟩ (by auto))
    arrive

/-- The cases: a later term, a won election, a lost one, one still open, an ignored response. -/
theorem countVote (step : Cluster!CountVote w.toState σ' m.to m)
    (sent : m ∈ Cluster!Arriving w.toState "RequestVoteResponse") : Simulates w.toState σ' w := by
  open_action step sent
  -- Each counted vote is for the present request: it names that, or the server campaigned once.
  have voted (stands : w.role m.to = "Candidate") (_ : m.term = w.currentTerm m.to) (j) :
      j ∈ w.votesGranted m.to ∪ (if m.voteGranted then .of [m.from] else .of []) →
          ⟨j, w.request m.to⟩ ∈ w.votes := by
    have := I.counted m.to j stands
    by_cases yes : m.voteGranted = true
    · obtain ⟨q, vote⟩ := (I.messages m given).vote given yes
      have := I.pos.standsOnce _ vote
      have := (I.pos.rejoining m.to).1
      have := (I.path m.to).last I.pos.tree
      auto
    · auto
  branch
  · move .becomeFollower m.to _ _ (.inl rfl) (I.commitKnown m.to (by auto))
    move .adoptTerm m.to m.term (by auto)
    arrive
  · move .becomeLeader m.to ⟨given,
      (I.quorum ‹RaftMembership!IsQuorum ..›).mono (voted given given), noConfig (.inr rfl)⟩
    via Simulates.advanceCommit ‹σ'.commitIndex = _› (by auto) (fun _ => .inl (by auto))
    arrive
  · move .becomeFollower m.to _ _ (.inl rfl) (I.commitKnown m.to (by auto))
    arrive
  · move .countVotes m.to _ (voted given given)
    arrive
  · have := fun leads => (I.leaders _ _).2 (I.pos.led m.to leads)
    arrive
