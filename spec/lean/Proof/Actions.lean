import Proof.Moves
/-!
# The actions, as the proof sees them

What an action does to the variables of one server (`n` before, `n'` after), and what the messages
that it sends (`new`) say. The rest of the proof uses only this file, not the text of the specs.
`OfRaft.lean` and `OfMembership.lean` show that each printed action is one of these, by a tactic
that does not depend on how the action is written.
-/
namespace Tla
set_option linter.unusedSectionVars false
variable [Constants]

/-- The variables of one server. -/
structure Node where
  term : Int
  vote : Option ServerId
  role : String
  log : Log
  commit : Int
  granted : Set ServerId
  refused : Set ServerId
  matched : ServerId → Int

@[simp] def State.node (σ : State) (i : ServerId) : Node where
  term := σ.currentTerm i
  vote := σ.votedFor i
  role := σ.role i
  log := σ.log i
  commit := σ.commitIndex i
  granted := σ.votesGranted i
  refused := σ.votesRefused i
  matched := σ.matchIndex i

/-- In this step, server `i` takes this action, and no other server changes. -/
def Does (σ σ' : State) (i : ServerId) (action : Node → Node → Set Message → Prop) : Prop :=
  (∀ j, j ≠ i → σ'.node j = σ.node j) ∧
    ∃ new, σ'.messages = σ.messages ∪ new ∧ action (σ.node i) (σ'.node i) new

theorem Does.imp {σ σ' i action other} (h : Does σ σ' i action)
    (weaker : ∀ {n n' new}, action n n' new → other n n' new) : Does σ σ' i other :=
  h.imp_right (·.imp fun _ => .imp_right weaker)

namespace Node
variable (n : Node) (m : Message)

@[simp] def follow : Node :=
  { n with role := "Follower", granted := .of [], refused := .of [], matched := fun _ => 0 }
@[simp] def adopt (t : Int) : Node := { n.follow with term := t, vote := none }
@[simp] def stand (i : ServerId) : Node :=
  { n with
    term := n.term + 1, vote := i, role := "Candidate", granted := .of [i], refused := .of [] }
@[simp] def lead : Node := { n.follow with role := "Leader" }
@[simp] def append (value : ValueId) : Node := { n with log := Append n.log ⟨n.term, value⟩ }
/-- A candidate counts a response. -/
@[simp] def count : Node :=
  { n with granted := n.granted ∪ if m.voteGranted then .of [m.from] else .of [] }
/-- A leader notes an acknowledgement. -/
@[simp] def record : Node :=
  { n with matched := EXCEPT n.matched m.from (max (n.matched m.from) m.matchIndex) }

end Node

variable [Quorums] (i : ServerId) (m : Message) (n n' : Node) (new : Set Message)

def HasQuorum (l : Log) (servers : Set ServerId) : Prop := Decides l (Len l) (· ∈ servers)

/-- A leader's commit index stays, or moves to an entry of its own term that a quorum stores. -/
def MayCommit (t : Int) (l : Log) (matched : ServerId → Int) (old commit : Int) : Prop :=
  commit = old ∨ (old < commit ∧ commit ≤ Len l ∧ (l commit).term = t ∧
    Decides l (Len l) fun j => j = i ∨ commit ≤ matched j)

@[simp] def Commits : Prop :=
  MayCommit i n.term n.log n.matched n.commit n'.commit ∧ n' = { n with commit := n'.commit }

@[simp] def Wins : Prop := HasQuorum n.log n.granted ∧ Commits i (n.lead.append NoOp) n'

@[simp] def IsRefusal : Prop :=
  (m.type = "RequestVoteResponse" ∧ ¬ m.voteGranted) ∨
  (m.type = "AppendEntriesResponse" ∧ ¬ m.success)

/-- Always safe: to do nothing, to step down, to adopt a newer term, and to refuse a request. -/
@[simp] def Yields : Prop :=
  (n' = n ∨ n' = n.follow ∨ (n.term < n'.term ∧ n' = n.adopt n'.term)) ∧ ∀ m ∈ new, IsRefusal m

@[simp] def StartsElection : Prop :=
  n.role ≠ "Leader" ∧ (n' = n.stand i ∨ Wins i (n.stand i) n') ∧
  ∀ ask ∈ new, ask.type = "RequestVote" ∧ ask.term = n.term + 1 ∧ ask.from = i ∧
    ask.lastLogIndex = Len n.log ∧ ask.lastLogTerm = lastTerm n.log

@[simp] def GrantsVote : Prop :=
  ((n.term < m.term ∧ n' = { n.adopt m.term with vote := m.from }) ∨
    (n.term = m.term ∧ (n.vote = none ∨ n.vote = m.from) ∧ n' = { n with vote := m.from })) ∧
  UpToDate m.lastLogTerm m.lastLogIndex n.log ∧
  ∀ reply ∈ new, reply.type = "RequestVoteResponse" ∧ reply.term = m.term ∧
    reply.from = i ∧ reply.to = m.from

@[simp] def CountsVote : Prop :=
  n.role = "Candidate" ∧ m.term = n.term ∧ new = .of [] ∧
  (n' = { n.count m with refused := n'.refused } ∨ Wins i (n.count m) n')

@[simp] def Appends (value : ValueId) (n n' : Node) (new : Set Message) : Prop :=
  n.role = "Leader" ∧ Commits i (n.append value) n' ∧ new = .of []

/-- The message has a slice of this log, with the term of the entry before it. -/
@[simp] def IsSlice (l : Log) (m : Message) : Prop :=
  0 ≤ m.prevLogIndex ∧ m.prevLogIndex + Len m.entries ≤ Len l ∧
  (m.prevLogIndex ≠ 0 → (l m.prevLogIndex).term = m.prevLogTerm) ∧
  ∀ k, 1 ≤ k → k ≤ Len m.entries → m.entries k = l (m.prevLogIndex + k)

@[simp] def Replicates : Prop :=
  n.role = "Leader" ∧ n' = n ∧
  ∀ m ∈ new, m.type = "AppendEntries" ∧ m.term = n.term ∧ IsSlice n.log m ∧
    m.leaderCommit ≤ n.commit

/-- The consistency check. -/
@[simp] def Matches (l : Log) (m : Message) : Prop :=
  m.prevLogIndex = 0 ∨ (m.prevLogIndex ≤ Len l ∧ (l m.prevLogIndex).term = m.prevLogTerm)

/-- The log has all entries of the message already. -/
@[simp] def Present (l : Log) (m : Message) : Prop :=
  ∀ k, 1 ≤ k → k ≤ Len m.entries →
    m.prevLogIndex + k ≤ Len l ∧ (l (m.prevLogIndex + k)).term = (m.entries k).term

@[simp] def Stored (l : Log) (m : Message) (l' : Log) : Prop :=
  (Present l m ∧ l' = l) ∨ (¬ Present l m ∧ l' = Concat (SubSeq l 1 m.prevLogIndex) m.entries)

@[simp] def StoresEntries : Prop :=
  n.term ≤ m.term ∧ Matches n.log m ∧ Stored n.log m n'.log ∧
  n' = { n.follow with
    term := m.term
    vote := if n.term < m.term then none else n.vote
    log := n'.log
    commit := max n.commit (min m.leaderCommit (m.prevLogIndex + Len m.entries)) } ∧
  ∀ reply ∈ new, reply.type = "AppendEntriesResponse" ∧ reply.term = m.term ∧ reply.from = i ∧
    reply.matchIndex = m.prevLogIndex + Len m.entries

/-- A leader that is no longer a voter steps down in the same step. -/
@[simp] def CountsAck : Prop :=
  n.role = "Leader" ∧ m.term = n.term ∧ m.success ∧ new = .of [] ∧
  MayCommit i n.term n.log (n.record m).matched n.commit n'.commit ∧
  (n' = { n.record m with commit := n'.commit } ∨ n' = { n.follow with commit := n'.commit })

@[simp] def Restarts : Prop := n' = { n.follow with commit := 0 } ∧ new = .of []

/-- Server `i` may receive this message, which has this type. -/
def Arrives (sent : Set Message) (type : String) : Prop := m ∈ sent ∧ m.to = i ∧ m.type = type

/-- All that a server may do. `restart` says that the step is the spec's `Restart`. -/
inductive Action (restart : Prop) (sent : Set Message) (i : ServerId) (n n' : Node)
    (new : Set Message) : Prop where
  | yields : Yields n n' new → Action restart sent i n n' new
  | startsElection : StartsElection i n n' new → Action restart sent i n n' new
  | grantsVote {m : Message} : Arrives i m sent "RequestVote" → GrantsVote i m n n' new →
      Action restart sent i n n' new
  | countsVote {m : Message} : Arrives i m sent "RequestVoteResponse" → CountsVote i m n n' new →
      Action restart sent i n n' new
  | appends {value} : value ∈ Value ∨ MayChange n.term n.log n.commit value →
      Appends i value n n' new → Action restart sent i n n' new
  | replicates : Replicates n n' new → Action restart sent i n n' new
  | storesEntries {m : Message} : Arrives i m sent "AppendEntries" → StoresEntries i m n n' new →
      Action restart sent i n n' new
  | countsAck {m : Message} : Arrives i m sent "AppendEntriesResponse" → CountsAck i m n n' new →
      Action restart sent i n n' new
  | restarts : restart → Restarts n n' new → Action restart sent i n n' new
