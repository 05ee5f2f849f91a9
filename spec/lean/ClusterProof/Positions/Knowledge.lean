import ClusterProof.Positions.Steps
import ClusterProof.Positions.Paths
/-!
# What servers and messages can know

Defines facts that stay true once they hold: what is committed, what is acknowledged, and what a
message says. `C` is the set of committed positions.
-/
namespace Tla.Cluster
set_option linter.unusedSectionVars false
variable [Constants]

/-- The position is committed, by a leader of term `u` or before. -/
def Done (T : Tree) (C : Pos → Prop) (u : Int) (p : Pos) : Prop := ∃ c, C c ∧ c.term ≤ u ∧ T.has c p

/-- So are the first `k` entries of the log `q`. -/
def Knows (T : Tree) (C : Pos → Prop) (u : Int) (q : Pos) (k : Int) : Prop :=
  0 ≤ k ∧ ∃ p, T.has q p ∧ k ≤ p.index ∧ Done T C u p

/-- A leader of term `u` or before has committed index `k` or beyond. -/
def Reaches (C : Pos → Prop) (u k : Int) : Prop := ∃ c, C c ∧ c.term ≤ u ∧ k ≤ c.index

/-- The leader of term `u` has had this position. -/
def InTerm (T : Tree) (u : Int) (p : Pos) : Prop := ∃ q, q.term = u ∧ T.has q p

/-- Server `j` has acknowledged the entries of term `u` up to index `k`. -/
def Acked (T : Tree) (acks : ServerId → Pos → Prop) (j : ServerId) (u k : Int) : Prop :=
  (∃ q, T.written q ∧ q.term = u ∧ k ≤ q.index) ∧ ∀ p, UpTo T u k p → acks j p

/-- The sequence is a committed log. -/
def IsChosen (T : Tree) (C : Pos → Prop) (l : Log) : Prop := ∃ q u, Path T q l ∧ Done T C u q

/-- An AppendEntries carries the end of the log `l`, which ends at `e`. -/
structure Carries (T : Tree) (m : Message) (e : Pos) (l : Log) : Prop where
  path : Path T e l
  inTerm : InTerm T m.term e
  prev : 0 ≤ m.prevLogIndex ∧ m.prevLogIndex + Len m.entries = Len l ∧
    m.prevLogTerm = termAt l m.prevLogIndex
  entries : ∀ k, 1 ≤ k → k ≤ Len m.entries → m.entries k = l (m.prevLogIndex + k)

/-- What each type of message says is true. -/
structure Truthful (s : Positions) (m : Message) : Prop where
  request : m.type = "RequestVote" →
    ⟨m.from, m.term, m.from, m.lastLogTerm, m.lastLogIndex⟩ ∈ s.votes
  vote : m.type = "RequestVoteResponse" → m.voteGranted = true →
    ∃ q, ⟨m.from, m.term, m.to, q⟩ ∈ s.votes
  append : m.type = "AppendEntries" →
    1 ≤ m.term ∧ 0 ≤ m.leaderCommit ∧ Reaches s.committed m.term m.leaderCommit ∧
    ∃ e l, Carries s.tree m e l
  ack : m.type = "AppendEntriesResponse" → m.success = true →
    Acked s.tree s.acks m.from m.term m.matchIndex

/-- These servers have elected a direct successor of the leader of term `u`. -/
def Deposers (s : Positions) (u : Int) (S : ServerId → Prop) : Prop :=
  ∃ r, s.elected r ∧ u < r.term ∧ r.last.term ≤ u ∧ Quorum (s.tree.voters r.last) S ∧ ∀ j, S j →
    ⟨j, r⟩ ∈ s.votes

/-- A term after `u` has a leader. -/
def Deposed (elected : RequestRec → Prop) (u : Int) : Prop := ∃ r, elected r ∧ u < r.term

variable {s s' : Positions} {T : Tree} {C : Pos → Prop} {u u' k k' : Int} {p q e : Pos}
  {i j : ServerId} {l l' : Log}

theorem Done.mono (h : Done T C u p) (t : T.OK) (later : u ≤ u') (has : T.has p q) :
    Done T C u' q :=
  h.imp fun _ h => ⟨h.1, by omega, t.trans h.2.2 has⟩

theorem Knows.mono (h : Knows T C u q k) (later : u ≤ u') (less : 0 ≤ k' ∧ k' ≤ k) :
    Knows T C u' q k' :=
  ⟨less.1, h.2.imp fun _ h => ⟨h.1, by omega, h.2.2.imp fun _ h => ⟨h.1, by omega, h.2.2⟩⟩⟩

theorem Knows.later (h : Knows T C u q k) (later : u ≤ u') : Knows T C u' q k :=
  h.mono later ⟨h.1, Int.le_refl _⟩

theorem Knows.longer (h : Knows T C u q k) (t : T.OK) (has : T.has e q) : Knows T C u e k :=
  ⟨h.1, h.2.imp fun _ => .imp_left (t.trans has)⟩

theorem Knows.le (h : Knows T C u q k) (t : T.OK) : 0 ≤ k ∧ k ≤ q.index :=
  let ⟨pos, _, has, le, _⟩ := h
  ⟨pos, Int.le_trans le (t.le has).2.2.2⟩

theorem Knows.done (h : Knows T C u q k) (t : T.OK) (has : T.has q p) (le : p.index ≤ k) :
    Done T C u p :=
  let ⟨_, _, a, _, done⟩ := h
  done.mono t (Int.le_refl _) (t.linear a has (by omega))

theorem Knows.shorter (h : Knows T C u q k) (t : T.OK) (has : T.has q e) (le : k ≤ e.index) :
    Knows T C u e k :=
  let ⟨pos, p, a, b, done⟩ := h
  (t.total a has).elim (fun h => ⟨pos, e, t.refl (t.le has).2.1, le, done.mono t (Int.le_refl _) h⟩)
    (⟨pos, p, ·, b, done⟩)

theorem Knows.reaches (h : Knows T C u q k) (t : T.OK) (le : k' ≤ k) : Reaches C u k' :=
  let ⟨_, _, _, _, c, a, b, has⟩ := h
  ⟨c, a, b, by have := t.le has; omega⟩

theorem Knows.max (a : Knows T C u q k) (b : Knows T C u q k') : Knows T C u q (max k k') := by
  rw [Int.max_def]
  split <;> assumption

theorem Acked.mono {acks} (h : Acked T acks j u k) (le : k' ≤ k) : Acked T acks j u k' :=
  ⟨h.1.imp fun _ h => ⟨h.1, h.2.1, by omega⟩, fun p ⟨a, b, _⟩ => h.2 p ⟨a, b, by omega⟩⟩

theorem InTerm.total (a : InTerm T u p) (b : InTerm T u q) (t : T.OK) : T.has p q ∨ T.has q p :=
  let ⟨_, _, a⟩ := a
  let ⟨_, _, b⟩ := b
  t.across (t.totalTerm (t.le a).1 (t.le b).1 (by omega)) a b

theorem InTerm.le (a : InTerm T u p) (t : T.OK) : p.term ≤ u :=
  let ⟨_, is, a⟩ := a
  is ▸ (t.le a).2.2.1
