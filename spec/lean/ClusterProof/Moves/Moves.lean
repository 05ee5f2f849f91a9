import ClusterProof.Moves.World
/-!
# Elementary moves

Each action of `Cluster.tla` is a few of these moves. They do not depend on the printed actions, so
editing an action leaves the proof of the invariant untouched.

The `Keep` files refer to a move's parameters and conditions, such as `may`, by the names given
here.
-/
namespace Tla.Cluster
set_option genSizeOfSpec false
set_option genInjectivity false
variable [Constants]

inductive Move (w : World) : World → Prop
  /-- The invariant does not read these variables. -/
  | other refused compacted opened :
    Move w { w with
      votesRefused := refused
      compacted := compacted
      isOpened := opened }
  /-- A leader that removes itself may commit as it steps down. -/
  | becomeFollower i c C
      (may : Commits w.toPositions i c C)
      (knows : Knows w.tree C (w.currentTerm i) (w.last i) c) :
    Move w { w with
      role := EXCEPT w.role i "Follower"
      votesGranted := EXCEPT w.votesGranted i (.of [])
      committed := C
      matchIndex := EXCEPT w.matchIndex i fun _ => 0
      commitIndex := EXCEPT w.commitIndex i c }
  | adoptTerm i u (may : w.isRejoining i = false ∧ w.role i = "Follower" ∧ w.currentTerm i ≤ u) :
    Move w { w with
      currentTerm := EXCEPT w.currentTerm i u
      votedFor := EXCEPT w.votedFor i (if w.currentTerm i < u then none else w.votedFor i) }
  | stand i
      (may : w.isRejoining i = false)
      (more : w.promisedUntil i = 0 ∧ w.commitIndex i ≤ w.applied i ∧ w.role i ≠ "Leader") :
    Move w { w with
      role := EXCEPT w.role i "Candidate"
      currentTerm := EXCEPT w.currentTerm i (w.currentTerm i + 1)
      votedFor := EXCEPT w.votedFor i (some i)
      votes := add w.votes ⟨i, w.currentTerm i + 1, i, w.last i⟩
      votesGranted := EXCEPT w.votesGranted i (.of [i]) }
  | vote i r (may : w.MayVote i r) (more : w.promisedUntil i = 0) :
    Move w { w with
      votedFor := EXCEPT w.votedFor i (some r.from)
      votes := add w.votes ⟨i, r⟩ }
  | countVotes i (S : Set ServerId) (may : ∀ j ∈ S, ⟨j, w.request i⟩ ∈ w.votes) :
    Move w { w with votesGranted := EXCEPT w.votesGranted i S }
  | becomeLeader i (may : w.MayWin i) :
    Move w { w with
      role := EXCEPT w.role i "Leader"
      last := EXCEPT w.last i (w.after i)
      tree := w.tree.write (w.last i) (w.after i) NoOp ⟨0, 0⟩
      elected := fun r => w.elected r ∨ r = w.request i
      log := EXCEPT w.log i (Append (w.log i) ⟨w.currentTerm i, NoOp⟩)
      leaders := add w.leaders (w.currentTerm i, i)
      votesGranted := EXCEPT w.votesGranted i (.of [])
      matchIndex := EXCEPT w.matchIndex i fun _ => 0 }
  /-- A leader appends a client's write or a membership change. -/
  | write i v g A P
      (may : w.MayWrite i v g)
      (more : IsConfig v → w.commitIndex i ≤ w.applied i)
      (client : w.Appends i v A P) :
    Move w { w with
      last := EXCEPT w.last i (w.after i)
      tree := w.tree.write (w.last i) (w.after i) v g
      log := EXCEPT w.log i (Append (w.log i) ⟨w.currentTerm i, v⟩)
      appended := A
      pending := P }
  /--
  The leader's core raises its commit index, counting its own entries before they are durable.
  -/
  | advanceCommit i (M : ServerId → Int) c
      (may : w.role i = "Leader" ∧ w.commitIndex i ≤ c ∧ c ≤ (w.last i).index)
      (acked : ∀ j, 0 < M j → Acked w.tree w.acks j (w.currentTerm i) (M j))
      (backed : c = w.commitIndex i ∨ w.Backed i c) :
    Move w { w with
      matchIndex := EXCEPT w.matchIndex i M
      commitIndex := EXCEPT w.commitIndex i c }
  | send (M : Set Message) (may : ∀ m ∈ M, Truthful w.toPositions m) :
    Move w { w with messages := w.messages ∪ M }
  /-- A leader sends snapshots. -/
  | offer (O : Set (Int × Int)) (may : ∀ o ∈ O, w.InChosen o) :
    Move w { w with offered := w.offered ∪ O }
  /-- Responses begin to wait for the disk, or are lost. -/
  | hold (H : Set Message) (may : ∀ r ∈ H, r ∈ w.held ∨ w.MayHold r) :
    Move w { w with held := H }
  /-- A follower's log changes, by an AppendEntries, a snapshot or a crash. -/
  | store i p l n a c
      (may : w.isRejoining i = false ∧ w.role i = "Follower" ∧ w.tree.written p ∧
        p.term ≤ w.currentTerm i)
      (stores : w.Stores (w.currentTerm i) p l n a c)
      (acks : ∀ x, w.acks i x → w.tree.has p x ∧ x.index ≤ n ∨ Dropped w.elected x)
      (held : ∀ r ∈ w.held, r.from = i → ∀ e, InTerm w.tree (w.currentTerm i) e →
        w.tree.has (w.last i) e → w.tree.has p e) :
    Move w { w with
      last := EXCEPT w.last i p
      log := EXCEPT w.log i l
      saved := EXCEPT w.saved i n
      applied := EXCEPT w.applied i a
      commitIndex := EXCEPT w.commitIndex i c }
  /-- A server acknowledges durable entries. -/
  | ack i k
      (may : w.isRejoining i = false ∧ k ≤ w.saved i)
      (all : ∀ p, UpTo w.tree (w.currentTerm i) k p → p ≼ w.last i) :
    Move w { w with acks := fun j p => w.acks j p ∨ j = i ∧ UpTo w.tree (w.currentTerm i) k p }
  | save i k (may : w.saved i ≤ k ∧ k ≤ (w.last i).index) :
    Move w { w with saved := EXCEPT w.saved i k }
  /-- A leader's commit counts only now, when it applies the entry. -/
  | apply i k C
      (may : Commits w.toPositions i k C)
      (knows : Knows w.tree C (w.currentTerm i) (w.last i) k)
      (more : w.applied i < k ∧ k ≤ w.commitIndex i ∧ k ≤ w.saved i) :
    Move w { w with
      committed := C
      applied := EXCEPT w.applied i k
      commits := add w.commits (w.currentTerm i, k)
      chosen := if Len w.chosen < k then SubSeq (w.log i) 1 k else w.chosen }
  | loseDisk i
      (may : w.role i = "Follower" ∧ w.commitIndex i = 0)
      (held : ∀ r ∈ w.held, r.from ≠ i) :
    Move w { w with
      currentTerm := EXCEPT w.currentTerm i 0
      votedFor := EXCEPT w.votedFor i none
      last := EXCEPT w.last i ⟨0, 0⟩
      isRejoining := EXCEPT w.isRejoining i true
      start := EXCEPT w.start i (w.start i + 1)
      log := EXCEPT w.log i (SubSeq (w.log i) 1 0)
      saved := EXCEPT w.saved i 0
      applied := EXCEPT w.applied i 0 }
  | noteBarrier i (b : BarrierRec)
      (may : w.role i = "Leader" ∧ b.start ≤ w.start b.for ∧ b.at = w.after i)
      (waits : ∀ c ∈ w.confirms, c.from = i → c.term = w.currentTerm i →
        c.stamp + c.promise ≤ b.until) :
    Move w { w with barriers := add w.barriers b }
  | admitServer i b
      (may : b ∈ w.barriers ∧ w.committed b.at ∧ w.LeadsIn i b.at.term ∧ b.until ≤ w.clock i) :
    Move w { w with admits := add w.admits b }
  | rejoin i b u p l a c
      (may : w.MayRejoin i b u p)
      (more : b ∈ w.admits)
      (stores : w.Stores u p l p.index a c) :
    Move w { w with
      currentTerm := EXCEPT w.currentTerm i u
      votedFor := EXCEPT w.votedFor i none
      last := EXCEPT w.last i p
      isRejoining := EXCEPT w.isRejoining i false
      acks := fun j p => w.acks j p ∨ j = i ∧ p = b.at
      log := EXCEPT w.log i l
      saved := EXCEPT w.saved i p.index
      applied := EXCEPT w.applied i a
      commitIndex := EXCEPT w.commitIndex i c }
  /-- `Guard!Start`: the clock restarts, and the server assumes the longest possible promise. -/
  | restart i n
      (may : w.role i = "Follower" ∧ (w.isRejoining i = true ∧ 0 ≤ n ∨ n = w.longest i)) :
    Move w { w with
      promisedTerm := EXCEPT w.promisedTerm i 0
      promisedUntil := EXCEPT w.promisedUntil i n
      round := EXCEPT w.round i 0
      releasedTerm := EXCEPT w.releasedTerm i 0
      heardTerm := EXCEPT w.heardTerm i fun _ => 0
      longest := EXCEPT w.longest i n
      clock := EXCEPT w.clock i 0
      earlier := EXCEPT w.earlier i (w.earlier i + w.clock i) }
  /-- A promise has expired, or its leader has released it. -/
  | endPromise i
      (may : w.clock i < w.promisedUntil i → 0 < w.promisedTerm i ∧ w.promisedTerm i ∈ w.released) :
    Move w { w with promisedUntil := EXCEPT w.promisedUntil i 0 }
  | passTime i now n (may : w.clock i ≤ now ∧ 0 ≤ n ∧ w.promisedUntil i ≤ now + n) :
    Move w { w with
      clock := EXCEPT w.clock i now
      longest := EXCEPT w.longest i n }
  | ask (c : ConfirmRec)
      (may : w.LeadsIn c.from c.term ∧ c.round ≤ w.round c.from ∧ c.stamp ≤ w.clock c.from ∧
        0 ≤ c.promise) :
    Move w { w with confirms := add w.confirms c }
  /-- A follower answers the Confirm `c`, and promises not to vote for the time `n`. -/
  | confirm i c n
      (may : c ∈ w.confirms ∧ c.term = w.currentTerm i ∧ n ≤ c.promise ∧ n ≤ w.longest i ∧
        (0 < n → w.clock i < w.promisedUntil i → w.promisedTerm i = c.term)) :
    Move w { w with
      promisedTerm := EXCEPT w.promisedTerm i (if 0 < n then c.term else w.promisedTerm i)
      promisedUntil :=
        EXCEPT w.promisedUntil i
        (if 0 < n then max (w.promisedUntil i) (w.clock i + n) else w.promisedUntil i)
      responses := add w.responses ⟨i, c.from, c.term, c.round, c.stamp, n, w.earlier i + w.clock i,
        w.earlier c.from + w.clock c.from⟩ }
  /-- The leader notes the round `a` and the promise's end `b`. -/
  | confirmed m a b
      (may : m ∈ w.responses)
      (round : a = 0 ∨ a = m.round ∨ a = w.heardRound m.to m.from ∧
        w.heardTerm m.to m.from = m.term)
      (time : b = 0 ∨ b = m.stamp + m.promise ∨ b = w.heardUntil m.to m.from ∧
        w.heardTerm m.to m.from = m.term) :
    Move w { w with
      heardTerm := EXCEPT w.heardTerm m.to (EXCEPT (w.heardTerm m.to) m.from m.term)
      heardRound := EXCEPT w.heardRound m.to (EXCEPT (w.heardRound m.to) m.from a)
      heardUntil := EXCEPT w.heardUntil m.to (EXCEPT (w.heardUntil m.to) m.from b) }
  /-- Only a deposed leader can get a stale read index. -/
  | beginRound i k
      (may : w.role i = "Leader" ∧ (k < Len w.chosen → Deposed w.elected (w.currentTerm i))) :
    Move w { w with
      round := EXCEPT w.round i (w.round i + 1)
      rounds := add w.rounds ⟨i, w.currentTerm i, w.round i + 1, k, w.invoked, Len w.chosen⟩ }
  | release i (may : w.role i = "Leader") :
    Move w { w with
      releasedTerm := EXCEPT w.releasedTerm i (w.currentTerm i)
      released := add w.released (w.currentTerm i) }
  | invokeWrite n v (may : 0 ≤ n ∧ w.invoked < n ∧ v ∈ Value) :
    Move w { w with
      invoked := n
      writes := add w.writes ⟨n, v⟩
      pending := add w.pending n }
  | invokeRead n (may : 0 ≤ n ∧ w.invoked < n) :
    Move w { w with
      invoked := n
      reads := add w.reads n }
  | dropWrite n :
    Move w { w with pending := w.pending \ .of [n] }
  | setReadIndex n k (may : n ∈ w.reads ∧ Covers w.invoked w.answers n k) :
    Move w { w with readIndexes := add w.readIndexes ⟨n, k⟩ }
  | answer (a : AnswerRec)
      (may : a.invoked = w.invoked ∧ 0 ≤ a.index ∧ a.index ≤ Len w.chosen)
      (why : w.Justified a)
      (sees : Sees w.chosen a)
      (first : ∀ b ∈ w.answers, b.id ≠ a.id) :
    Move w { w with answers := add w.answers a }
