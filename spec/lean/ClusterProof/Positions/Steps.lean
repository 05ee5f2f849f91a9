import ClusterProof.Positions.Tree
/-!
# Raft with disk loss, without sequences and messages

The state and the steps of the abstract protocol, as in `PositionsInduction.tla`. A vote is written
`⟨voter, request⟩`, and a request `⟨term, candidate, last position⟩`.
-/
namespace Tla.Cluster
set_option linter.unusedSectionVars false
variable [Constants]

/-- The first seven fields are variables of `Cluster.tla`, and the others are history variables. -/
structure Positions where
  role : ServerId → String
  currentTerm : ServerId → Int
  votedFor : ServerId → Option ServerId
  isRejoining : ServerId → Bool
  start : ServerId → Int
  votes : Set VoteRec
  barriers : Set BarrierRec
  /-- The end of each server's log. -/
  last : ServerId → Pos
  tree : Tree
  /-- The vote requests that have won an election. -/
  elected : RequestRec → Prop
  /-- The positions that each server has ever acknowledged. -/
  acks : ServerId → Pos → Prop
  /-- The positions that were committed by the leader of their own term. -/
  committed : Pos → Prop

/-- A later leader was elected with a log that ends below this position. -/
def Dropped (elected : RequestRec → Prop) (p : Pos) : Prop :=
  ∃ r, elected r ∧ p.term < r.term ∧ ¬ p ≼ r.last

/-- The request lacks an entry that was committed in an earlier term. -/
def Stale (committed : Pos → Prop) (r : RequestRec) : Prop :=
  ∃ p, committed p ∧ p.term < r.term ∧ ¬ p ≼ r.last

/-- Server `i` has won the election of term `u`. -/
def Led (elected : RequestRec → Prop) (u : Int) (i : ServerId) : Prop := ∃ q, elected ⟨u, i, q⟩

/-- `p` was written in term `u`, at index `k` or before. -/
abbrev UpTo (T : Tree) (u k : Int) (p : Pos) : Prop := T.written p ∧ p.term = u ∧ p.index ≤ k

/-- `a \cup {x}` -/
def add {α : Type} (a : Set α) (x : α) : Set α := a ∪ .of [x]

@[simp, grind =] theorem mem_add {α : Type} {a : Set α} {x y : α} :
    y ∈ add a x ↔ y ∈ a ∨ y = x := by
  simp [add]

namespace Positions

/-- The vote request of candidate `i`. -/
abbrev request (s : Positions) (i : ServerId) : RequestRec := ⟨s.currentTerm i, i, s.last i⟩

/-- The position that leader `i` writes next. -/
abbrev after (s : Positions) (i : ServerId) : Pos := ⟨s.currentTerm i, (s.last i).index + 1⟩

/-- A quorum has voted for the candidate's present request. -/
structure MayWin (s : Positions) (i : ServerId) : Prop where
  role : s.role i = "Candidate"
  quorum : Quorum (s.tree.voters (s.last i)) (⟨·, s.request i⟩ ∈ s.votes)
  noOp : ¬ IsConfig NoOp

/-- A membership change needs a commit `g` in this term that covers the previous change. -/
structure MayWrite (s : Positions) (i : ServerId) (v : ValueId) (g : Pos) : Prop where
  role : s.role i = "Leader"
  config : IsConfig v →
    s.committed g ∧ g.term = s.currentTerm i ∧ (s.tree.change (s.last i)).index ≤ g.index ∧
    Close (s.tree.voters (s.last i)) (AsConfiguration v) ∧
    Close (AsConfiguration v) (AsConfiguration v)

/-- A quorum has acknowledged the leader's own entry at index `k`. -/
structure MayCommit (s : Positions) (i : ServerId) (k : Int) : Prop where
  role : s.role i = "Leader"
  written : s.tree.written ⟨s.currentTerm i, k⟩
  quorum : Quorum (s.tree.voters (s.last i)) (s.acks · ⟨s.currentTerm i, k⟩)

/-- The voting rule: one vote per term, for a log that is at least as up-to-date. -/
abbrev MayVote (s : Positions) (i : ServerId) (r : RequestRec) : Prop :=
  s.isRejoining i = false ∧ r.term = s.currentTerm i ∧ ⟨r.from, r⟩ ∈ s.votes ∧
  (s.votedFor i = none ∨ s.votedFor i = some r.from) ∧ s.last i ≼ r.last

/-- The server's barrier is committed, and the snapshot `p`, sent in term `u`, reaches it. -/
abbrev MayRejoin (s : Positions) (i : ServerId) (b : BarrierRec) (u : Int) (p : Pos) : Prop :=
  b ∈ s.barriers ∧ b.for = i ∧ s.isRejoining i = true ∧ b.start = s.start i ∧ s.committed b.at ∧
  s.tree.written p ∧ b.at ≼ p ∧ p.term ≤ u

/-- The next-state relation. Each step is taken by one server, `i`. -/
inductive Step (s : Positions) : Positions → Prop
  | becomeFollower i : Step s { s with role := EXCEPT s.role i "Follower" }
  | adoptTerm i u : s.isRejoining i = false ∧ s.role i = "Follower" ∧ s.currentTerm i ≤ u →
    Step s { s with
      currentTerm := EXCEPT s.currentTerm i u
      votedFor := EXCEPT s.votedFor i (if s.currentTerm i < u then none else s.votedFor i) }
  | stand i : s.isRejoining i = false →
    Step s { s with
      role := EXCEPT s.role i "Candidate"
      currentTerm := EXCEPT s.currentTerm i (s.currentTerm i + 1)
      votedFor := EXCEPT s.votedFor i (some i)
      votes := add s.votes ⟨i, s.currentTerm i + 1, i, s.last i⟩ }
  | vote i r : s.MayVote i r →
    Step s { s with
      votedFor := EXCEPT s.votedFor i (some r.from)
      votes := add s.votes ⟨i, r⟩ }
  | becomeLeader i : s.MayWin i →
    Step s { s with
      role := EXCEPT s.role i "Leader"
      last := EXCEPT s.last i (s.after i)
      tree := s.tree.write (s.last i) (s.after i) NoOp ⟨0, 0⟩
      elected := fun r => s.elected r ∨ r = s.request i }
  | write i v g : s.MayWrite i v g →
    Step s { s with
      last := EXCEPT s.last i (s.after i)
      tree := s.tree.write (s.last i) (s.after i) v g }
  /-- A follower takes any log that keeps what it has acknowledged, unless that is dropped. -/
  | replaceLog i p :
    s.isRejoining i = false ∧ s.role i = "Follower" ∧ s.tree.written p ∧ p.term ≤ s.currentTerm i →
    (∀ a, s.acks i a → a ≼ p ∨ Dropped s.elected a) →
    Step s { s with last := EXCEPT s.last i p }
  | ack i k : s.isRejoining i = false → (∀ p, UpTo s.tree (s.currentTerm i) k p → p ≼ s.last i) →
    Step s { s with acks := fun j p => s.acks j p ∨ j = i ∧ UpTo s.tree (s.currentTerm i) k p }
  | commit i k : s.MayCommit i k →
    Step s { s with committed := fun p => s.committed p ∨ UpTo s.tree (s.currentTerm i) k p }
  | loseDisk i : s.role i = "Follower" →
    Step s { s with
      currentTerm := EXCEPT s.currentTerm i 0
      votedFor := EXCEPT s.votedFor i none
      last := EXCEPT s.last i ⟨0, 0⟩
      isRejoining := EXCEPT s.isRejoining i true
      start := EXCEPT s.start i (s.start i + 1) }
  | noteBarrier i (b : BarrierRec) :
    s.role i = "Leader" ∧ b.start ≤ s.start b.for ∧ b.at = s.after i →
    Step s { s with barriers := add s.barriers b }
  | rejoin i b u p : s.MayRejoin i b u p →
    Step s { s with
      currentTerm := EXCEPT s.currentTerm i u
      votedFor := EXCEPT s.votedFor i none
      last := EXCEPT s.last i p
      isRejoining := EXCEPT s.isRejoining i false
      acks := fun j p => s.acks j p ∨ j = i ∧ p = b.at }
