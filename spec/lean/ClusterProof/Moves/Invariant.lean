import ClusterProof.Moves.World
import ClusterProof.Positions.Invariant
/-!
# The invariant of the cluster

It follows `ClusterInduction.tla`, and has three parts: logs, reads and clients.
-/
namespace Tla.Cluster
variable [Constants]

/-- Ties logs, messages and indexes to positions. -/
structure LogInv (w : World) : Prop where
  pos : w.toPositions.Inv
  /-- Each log is the path to its server's last position. -/
  path : ∀ j, Path w.tree (w.last j) (w.log j)
  ordered : ∀ j, w.applied j ≤ w.saved j ∧ w.saved j ≤ (w.last j).index ∧
    w.applied j ≤ Len w.chosen ∧ 0 ≤ w.commitIndex j ∧ w.commitIndex j ≤ (w.last j).index
  /-- A candidate has applied all that it knows to be committed. -/
  settled : ∀ j, w.role j = "Candidate" → w.commitIndex j ≤ w.applied j
  /-- A rejoining server has an empty log. -/
  wiped : ∀ j, w.isRejoining j = true → (w.last j).index = 0
  /-- Applied entries are committed. -/
  applied : ∀ j, Knows w.tree w.committed (w.currentTerm j) (w.last j) (w.applied j)
  /-- So are those up to the commit index, except at a leader, whose disk may lag. -/
  known : ∀ j, w.role j ≠ "Leader" →
    Knows w.tree w.committed (w.currentTerm j) (w.last j) (w.commitIndex j)
  messages : ∀ m ∈ w.messages, Truthful w.toPositions m
  /-- A candidate counts only votes for its present request. -/
  counted : ∀ j x, w.role j = "Candidate" → x ∈ w.votesGranted j →
    ⟨x, w.currentTerm j, j, w.last j⟩ ∈ w.votes
  held : ∀ r ∈ w.held, w.MayHold r
  /-- A leader's `matchIndex` was acknowledged. -/
  matched : ∀ j x, w.role j = "Leader" → 0 < w.matchIndex j x →
    Acked w.tree w.acks x (w.currentTerm j) (w.matchIndex j x)
  /-- An acknowledged entry is on disk, unless it is dropped. -/
  ackSaved : ∀ j x, w.acks j x → w.isRejoining j = false → x.index ≤ w.saved j ∨ Dropped w.elected x
  /-- A leader's commit index lacks at most the leader's own acknowledgement. -/
  backed : ∀ j, w.role j = "Leader" → w.applied j < w.commitIndex j → w.Backed j (w.commitIndex j)
  /-- Snapshots and recorded commits lie within `chosen`. -/
  inChosen : ∀ o, o ∈ w.offered ∨ o ∈ w.commits → w.InChosen o
  /-- A leader has applied all that was committed in its term. -/
  leaderApplied : ∀ j x, w.committed x → w.LeadsIn j x.term →
    x.index ≤ w.applied j ∧ x.index ≤ w.commitIndex j
  chosen : IsChosen w.tree w.committed w.chosen
  leaders : ∀ t j, (t, j) ∈ w.leaders ↔ Led w.elected t j

/-- A deposed leader neither confirms a round nor holds a lease. -/
structure ReadInv (w : World) : Prop where
  /-- The promise length on disk covers the running promise. -/
  clocks : ∀ j, 0 ≤ w.clock j ∧ 0 ≤ w.longest j ∧ 0 ≤ w.round j ∧
    w.promisedUntil j ≤ w.clock j + w.longest j
  /-- A Confirm is from the leader of its term, with a round and a time that it has reached. -/
  confirms : ∀ m ∈ w.confirms, Led w.elected m.term m.from ∧ 0 ≤ m.promise ∧
    (w.LeadsIn m.from m.term → m.round ≤ w.round m.from ∧ m.stamp ≤ w.clock m.from)
  /-- A response echoes such a round and time. -/
  responses : ∀ m ∈ w.responses, Led w.elected m.term m.to ∧
    (w.LeadsIn m.to m.term → m.round ≤ w.round m.to ∧ w.earlier m.to + m.stamp ≤ m.seen)
  /-- A leader remembers that it has released its lease. -/
  released : ∀ t ∈ w.released, ∃ j, Led w.elected t j ∧ (w.LeadsIn j t → w.releasedTerm j = t)
  /-- An admission has waited for its barrier to commit, and for the promises to expire. -/
  admits : ∀ b ∈ w.admits, b ∈ w.barriers ∧ w.committed b.at ∧
    ∃ j, Led w.elected b.at.term j ∧ (w.LeadsIn j b.at.term → b.until ≤ w.clock j)
  /-- Each round that a leader has noted comes from a response. -/
  heardRound : ∀ x y, 0 < w.heardTerm x y → 0 < w.heardRound x y →
    ∃ m ∈ w.responses, m.to = x ∧ m.from = y ∧ m.term = w.heardTerm x y ∧ m.round = w.heardRound x y
  /-- So does each promise. -/
  heardUntil : ∀ x y, 0 < w.heardTerm x y → 0 < w.heardUntil x y →
    ∃ m ∈ w.responses, m.to = x ∧ m.from = y ∧ m.term = w.heardTerm x y ∧
      m.stamp + m.promise = w.heardUntil x y
  /-- A round with a stale index has deposers, none of which responds to it. -/
  rounds : ∀ r ∈ w.rounds, r.index < r.chosen →
    0 < r.number ∧ ∃ S, Deposers w.toPositions r.term S ∧
      ∀ m ∈ w.responses, m.to = r.leader → m.term = r.term → r.number ≤ m.round → ¬ S m.from
  /-- No promise is longer than a leader asked for. -/
  asked : ∀ m ∈ w.responses, ∃ c ∈ w.confirms, c.term = m.term ∧
    m.stamp + m.promise ≤ c.stamp + c.promise
  /-- A barrier outlasts the lost disk's promises, or is dropped if they went to a later leader. -/
  covers : ∀ x m, x ∈ w.barriers → m ∈ w.responses →
    w.isRejoining x.for = true → x.start = w.start x.for → m.from = x.for →
      (m.term = x.at.term → m.stamp + m.promise ≤ x.until) ∧
      (x.at.term < m.term → Dropped w.elected x.at)
  /-- A server remembers its live promise to the latest leader, even after a crash. -/
  promiseKept : ∀ m ∈ w.responses,
    w.Live m → ¬ Deposed w.elected m.term → w.isRejoining m.from = false →
      m.began + m.promise ≤ w.earlier m.from + w.promisedUntil m.from ∧
      (w.promisedTerm m.from = 0 ∨ w.promisedTerm m.from = m.term)
  /-- So it has cast no vote that can elect a later leader. -/
  noLaterVote : ∀ m ∈ w.responses, w.Live m → ¬ Deposed w.elected m.term →
    ∀ r, ⟨m.from, r⟩ ∈ w.votes → r.term ≤ m.term ∨ Stale w.committed r
  /-- No deposer has a live promise to the deposed leader. -/
  noDeposer : ∀ t, 1 ≤ t → Deposed w.elected t →
    ∃ S, Deposers w.toPositions t S ∧ ∀ m ∈ w.responses, m.term = t → w.Live m → ¬ S m.from

/-- Orders the client operations along `chosen`. -/
structure ClientInv (w : World) : Prop where
  writes : ∀ x ∈ w.writes, x.id ≤ w.invoked ∧ x.id ∉ w.reads ∧ x.value ∈ Value
  writesOnce : ∀ x y, x ∈ w.writes → y ∈ w.writes → x.id = y.id → x.value = y.value
  reads : ∀ x ∈ w.reads, x ≤ w.invoked
  pending : ∀ x ∈ w.pending, ∃ v, ⟨x, v⟩ ∈ w.writes
  /-- An accepted write is no longer pending, and its position holds its value. -/
  appended : ∀ e ∈ w.appended, ⟨e.id, e.value⟩ ∈ w.writes ∧ e.id ∉ w.pending ∧ 1 ≤ e.index ∧
    w.tree.written ⟨e.term, e.index⟩ ∧ w.tree.value ⟨e.term, e.index⟩ = e.value
  /-- Each accepted write has its own position. -/
  appendedOnce : ∀ e f, e ∈ w.appended → f ∈ w.appended →
    (e.id = f.id ↔ e.term = f.term ∧ e.index = f.index)
  /-- Each command in any log comes from a write. -/
  written : ∀ x, w.tree.written x → IsConfig (w.tree.value x) ∨ w.tree.value x = NoOp ∨
    ∃ e ∈ w.appended, ⟨e.term, e.index⟩ = x
  /-- No write is committed within the log that was chosen when it was appended. -/
  realTime : ∀ e ∈ w.appended, ∃ n, n ≤ Len w.chosen ∧ Covers w.invoked w.answers e.id n ∧
    (e.index ≤ n → (w.chosen e.index).term ≠ e.term)
  /-- The log that was chosen when a round began covers the answers before it. -/
  roundsCover : ∀ r ∈ w.rounds, Covers w.invoked w.answers r.invoked r.chosen
  /-- A read index covers the answers that precede its read. -/
  readIndexes : ∀ r ∈ w.readIndexes, r.id ∈ w.reads ∧ Covers w.invoked w.answers r.id r.index
  answers : ∀ a ∈ w.answers, (a.invoked ≤ w.invoked ∧ 0 ≤ a.index ∧ a.index ≤ Len w.chosen) ∧
    w.Justified a
  results : ∀ a ∈ w.answers, Sees w.chosen a
  answeredOnce : ∀ a b, a ∈ w.answers → b ∈ w.answers → a.id = b.id → a = b
  stamps : ∀ a ∈ w.answers, 0 ≤ a.id ∧ a.id ≤ a.invoked
  idsAreNatural : ∀ n, n ∈ w.reads ∨ (∃ v, ⟨n, v⟩ ∈ w.writes) → 0 ≤ n

structure Inv (w : World) : Prop extends LogInv w, ReadInv w, ClientInv w
