import ClusterProof.Positions.Steps
/-!
# The invariant on positions

Raft's usual invariant, with exceptions for what a lost disk forgets. Each exception is harmless: a
`Stale` request never wins, and a `Dropped` position is never committed.
-/
namespace Tla.Cluster.Positions
variable [Constants]

/-- The server has not voted for the request, and never will. -/
def Refuses (s : Positions) (r : RequestRec) (j : ServerId) : Prop :=
  ⟨j, r⟩ ∉ s.votes ∧ ∃ p, s.committed p ∧ s.acks j p ∧ ¬ p ≼ r.last

/-- The inductive invariant. Its goals are `electionSafety` and `kept`. -/
structure Inv (s : Positions) : Prop where
  tree : s.tree.OK
  /-- No log is ahead of its server's term. -/
  last : ∀ i, s.tree.written (s.last i) ∧ (s.last i).term ≤ s.currentTerm i
  /-- A vote request names a log from an earlier term. -/
  requests : ∀ v ∈ s.votes, s.tree.written v.for.last ∧ v.for.last.term < v.for.term
  /-- The candidate has voted for each request that has a vote. -/
  ownVote : ∀ v ∈ s.votes, ⟨v.for.from, v.for⟩ ∈ s.votes
  acks : ∀ j a, s.acks j a → s.tree.written a
  committed : ∀ p, s.committed p → s.tree.written p
  /-- Each term with an entry has a leader. -/
  written : ∀ p, s.tree.written p → 0 < p.term → ∃ r, s.elected r ∧ r.term = p.term
  /-- Each term has at most one winning request. -/
  electionSafety : ∀ a b, s.elected a → s.elected b → a.term = b.term → a = b
  /-- A winner has the votes of a quorum of its own last configuration. -/
  won : ∀ r, s.elected r → ⟨r.from, r⟩ ∈ s.votes ∧ Quorum (s.tree.voters r.last) (⟨·, r⟩ ∈ s.votes)
  /-- A candidate has voted for itself, and has not won yet. -/
  candidate : ∀ i, s.role i = "Candidate" → ⟨i, s.request i⟩ ∈ s.votes ∧ ¬ s.elected (s.request i)
  led : ∀ i, s.role i = "Leader" → Led s.elected (s.currentTerm i) i
  leaderTerm : ∀ i, s.role i = "Leader" → (s.last i).term = s.currentTerm i
  /-- A leader has all entries of its term. -/
  leaderTip : ∀ i p, s.role i = "Leader" → s.tree.written p → p.term = s.currentTerm i →
    p.index ≤ (s.last i).index
  /-- A rejoining server is a follower in term 0. -/
  rejoining : ∀ i, 0 ≤ s.start i ∧ (s.isRejoining i = true →
    0 < s.start i ∧ s.role i = "Follower" ∧ s.currentTerm i = 0)
  /-- A server that never lost a disk campaigns at most once per term. -/
  standsOnce : ∀ v ∈ s.votes, s.start v.for.from = 0 → v.for.term ≤ s.currentTerm v.for.from ∧
    (v.for.term = s.currentTerm v.for.from → s.role v.for.from = "Candidate" →
      v.for.last = s.last v.for.from)
  /-- The entries of a term extend the log with which its leader was elected. -/
  begins : ∀ r q, s.elected r → s.tree.written q → q.term = r.term → s.tree.has q r.last
  /-- A commit covers the earlier entries of its term. -/
  committedDown : ∀ c p, s.committed c → UpTo s.tree c.term c.index p → s.committed p
  /-- Each membership change has waited for a commit. -/
  guardCommitted : ∀ q, s.tree.written q → s.committed (s.tree.guard q)
  /-- A server keeps what it has acknowledged, unless it is rejoining or the entry is dropped. -/
  ackKept : ∀ j a, s.acks j a → s.isRejoining j = true ∨ a ≼ s.last j ∨ Dropped s.elected a
  /-- A quorum has left the term of a dropped position without acknowledging it. -/
  blocked : ∀ p, Dropped s.elected p → ∃ r, s.elected r ∧ p.term < r.term ∧ ¬ p ≼ r.last ∧
    Quorum (s.tree.voters r.last) fun j => ⟨j, r⟩ ∈ s.votes ∧ ¬ s.acks j p
  /-- Leader completeness: no leader drops a committed position. -/
  kept : ∀ p, s.committed p → ¬ Dropped s.elected p
  /-- A voter has reached the term of its vote, unless it is rejoining or the vote is stale. -/
  voteTerm : ∀ v ∈ s.votes, s.isRejoining v.from = true ∨ Stale s.committed v.for ∨
    v.for.term ≤ s.currentTerm v.from
  /-- It remembers its vote in this term, unless that is stale or the term has a commit. -/
  voteNow : ∀ v ∈ s.votes, v.for.term = s.currentTerm v.from → Stale s.committed v.for ∨
    s.votedFor v.from = some v.for.from ∨ ∃ p, s.committed p ∧ p.term = v.for.term ∧ s.acks v.from p
  /-- Of two different votes by one server in one term, one is stale. -/
  oneVote : ∀ v ∈ s.votes, ∀ w ∈ s.votes, v.from = w.from → v.for.term = w.for.term →
    v.for = w.for ∨ Stale s.committed v.for ∨ Stale s.committed w.for
  /-- A vote that can still count respects what the voter acknowledged in earlier terms. -/
  upToDate : ∀ v ∈ s.votes, ∀ a, s.acks v.from a → a.term < v.for.term →
    a ≼ v.for.last ∨ Dropped s.elected a ∨ Stale s.committed v.for
  /-- A stale request is refused by a quorum that meets each of its own quorums. -/
  refused : ∀ r, Stale s.committed r → ∃ q, s.tree.written q ∧ ¬ q ≼ r.last ∧
    (s.tree.guard q ≼ r.last ∧ Quorum (s.tree.voters q) (s.Refuses r) ∨ q = ⟨0, 0⟩)
  /-- A barrier is for a disk loss that has happened, and follows a written position. -/
  barrierStarted : ∀ b ∈ s.barriers, b.start ≤ s.start b.for ∧
    s.tree.written ⟨b.at.term, b.at.index - 1⟩
  /-- A barrier that can still commit is beyond all acknowledgements of the lost disk. -/
  barrierAcks : ∀ b ∈ s.barriers, s.isRejoining b.for = true → b.start = s.start b.for →
    ∀ a, s.acks b.for a → Dropped s.elected b.at ∨ ¬ b.at ≼ a
  /-- It is also beyond each log that the lost disk voted for. -/
  barrierVotes : ∀ b ∈ s.barriers, s.isRejoining b.for = true → b.start = s.start b.for →
    ∀ v ∈ s.votes, v.from = b.for → Dropped s.elected b.at ∨ ¬ b.at ≼ v.for.last

/-- Linear arithmetic on positions. -/
macro "order" : tactic => `(tactic| ((try dsimp only [Le, UpTo, request, after] at *); omega))
