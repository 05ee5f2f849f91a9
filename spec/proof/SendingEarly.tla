---------------------------- MODULE SendingEarly -----------------------------
(***************************************************************************)
(* Superseded by Cluster.tla, which models the whole server, and by the    *)
(* theorem about its Java code: raft prove --lean --module RaftServer.     *)
(* This model of one feature can still be checked and proved.              *)
(*                                                                         *)
(* A server that sends before it has saved, as one from ServerBuilder.open *)
(* does. Its core takes the steps of RaftMembership in memory, while its   *)
(* disk may lack the last entries. So the core may count and acknowledge   *)
(* entries that a crash takes away, and the server tells others less than  *)
(* its core says. Each condition that stands here is a duty of the server. *)
(*                                                                         *)
(* A step that changes more than the end of the log is a fence. Nothing    *)
(* leaves the server until the fence and all before it are saved, and a    *)
(* crash before that undoes it. So here a fence is saved at once, and one  *)
(* that a crash undoes is not taken, nor is any step after it.             *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS Server, Value, NoOp, Nil, Initial, Configurations  \* as in RaftMembership

ASSUME ServersAreFinite == IsFiniteSet(Server) /\ Server # {}
ASSUME NilIsNoServer == Nil \notin Server
ASSUME VotersAreServers == Initial \subseteq SUBSET Server /\ Configurations \subseteq SUBSET SUBSET Server

ASSUME VotersExist ==
    /\ Initial # {} /\ {} \notin Initial
    /\ \A config \in Configurations : config # {} /\ {} \notin config

ASSUME ConfigurationsAreNoValues == \A config \in Configurations : config \notin Value \cup {NoOp}

\* The state of the cores, and the messages that servers have sent: as in Raft.
VARIABLES currentTerm, votedFor, log, role, commitIndex, votesGranted, votesRefused, matchIndex, messages

VARIABLES
    stored,    \* [Server -> Seq(Entry)]: the log on disk
    held,      \* the responses that cores have made to AppendEntries since their last crash; none is sent as it is
    told,      \* [Server -> Nat]: the highest index that the server has told to be committed, also before a crash
    compacted, \* [Server -> Nat]: how much of its log a snapshot stands for
    offered    \* history: the <<term, index>> of all snapshots that leaders have sent

serverVars   == <<currentTerm, votedFor, log, role, commitIndex, votesGranted, votesRefused, matchIndex>>
snapshotVars == <<told, compacted, offered>>
vars         == <<serverVars, messages, stored, held, snapshotVars>>

Raft == INSTANCE Raft
Core == INSTANCE RaftMembership
Held == INSTANCE Raft WITH messages <- held

Sent(type)    == {m \in messages : m.type = type}
SavedIndex(i) == Len(stored[i])
IsSaved(i)    == stored[i] = log[i]

----------------------------------------------------------------------------
\* The core's steps.

\* A fence is saved, after all before it. Any other step leaves the disk as it is.
FenceIf(i, isFence) ==
    /\ isFence => IsSaved(i)
    /\ stored' = [stored EXCEPT ![i] = IF isFence THEN log'[i] ELSE @]

Fence(i) == FenceIf(i, TRUE)

IsNewTerm(m) == m.term > currentTerm[m.to]

\* After a crash, a former leader may lack entries that are acknowledged to it.
IsDropped(m) ==
    m.type = "AppendEntriesResponse" /\ m.success /\ m.term = currentTerm[m.to] /\ role[m.to] # Raft!Leader

Stand(i) == Core!StartElection(i) /\ Fence(i) /\ UNCHANGED <<held, snapshotVars>>

Vote(i, m) == Raft!HandleRequestVote(i, m) /\ Fence(i) /\ UNCHANGED <<held, snapshotVars>>

\* The no-op of a new leader is a fence.
CountVote(i, m) ==
    /\ Core!HandleRequestVoteResponse(i, m)
    /\ FenceIf(i, IsNewTerm(m) \/ (role[i] = Raft!Candidate /\ role'[i] = Raft!Leader))
    /\ UNCHANGED <<held, snapshotVars>>

\* A leader without a vote steps down as soon as its core commits, so nothing of it may be unsaved.
AppendCommand(i, value) ==
    /\ Core!IsVoter(i, log[i])
    /\ Core!Propose(i, value)
    /\ UNCHANGED <<stored, held, snapshotVars>>

AppendVoters(i, config) == Core!ChangeVoters(i, config) /\ Fence(i) /\ UNCHANGED <<held, snapshotVars>>

CountEntries(i, m) ==
    /\ ~IsDropped(m)
    /\ Core!HandleAppendEntriesResponse(i, m)
    /\ FenceIf(i, IsNewTerm(m))
    /\ UNCHANGED <<held, snapshotVars>>

RemovesEntries(i) == Len(log'[i]) < Len(log[i]) \/ \E k \in DOMAIN log[i] : log'[i][k] # log[i][k]

\* A refusal may leave at once. It claims nothing, so here there is one whatever the core responds.
Follow(i, m) ==
    /\ Held!HandleAppendEntries(i, m)
    /\ FenceIf(i, IsNewTerm(m) \/ RemovesEntries(i))
    /\ Raft!Send({Raft!AppendEntriesResponse(currentTerm'[i], i, m.from, FALSE, m.prevLogIndex)})
    /\ UNCHANGED snapshotVars

Raised(i, index) == [told EXCEPT ![i] = Raft!Max(@, index)]

\* ServerCalls.stepDown. The core forgets its commit index, but not what it has handed out.
StepDown(i) ==
    /\ Raft!Restart(i) /\ Fence(i)
    /\ told' = Raised(i, commitIndex[i])
    /\ UNCHANGED <<held, compacted, offered>>

----------------------------------------------------------------------------
\* What the server tells others.

\* It applies commands and answers writes up to `told`, and no further.
Tell(i) ==
    /\ told' = Raised(i, Raft!Min(commitIndex[i], SavedIndex(i)))
    /\ UNCHANGED <<serverVars, messages, stored, held, compacted, offered>>

\* A leader sends any entries, saved or not.
SendEntries(i, j, prevLogIndex, count, leaderCommit) ==
    /\ leaderCommit <= told[i]
    /\ Raft!SendAppendEntries(i, j, prevLogIndex, count, leaderCommit)
    /\ UNCHANGED <<stored, held, snapshotVars>>

\* A follower acknowledges what it has saved of the entries of m, as often as it likes while it is in their term.
Acknowledge(i, m) ==
    LET lastNew       == m.prevLogIndex + Len(m.entries)
        Success(last) == Raft!AppendEntriesResponse(m.term, i, m.from, TRUE, last)
    IN /\ Success(lastNew) \in held /\ m.term = currentTerm[i]
       /\ Raft!Send({Success(Raft!Min(lastNew, SavedIndex(i)))})
       /\ UNCHANGED <<serverVars, stored, held, snapshotVars>>

----------------------------------------------------------------------------
\* Snapshots, as in RaftSnapshotsInduction, but only of what is told.

Compact(i, index) ==
    /\ index <= told[i]
    /\ compacted' = [compacted EXCEPT ![i] = index]
    /\ UNCHANGED <<serverVars, messages, stored, held, told, offered>>

\* SendEntries then sends the snapshot, as all entries up to its index.
Offer(i, index) ==
    /\ role[i] = Raft!Leader /\ index \in 1..told[i]
    /\ offered' = offered \cup {<<currentTerm[i], index>>}
    /\ UNCHANGED <<serverVars, messages, stored, held, told, compacted>>

\* Follow and then this step install a snapshot. That is a fence.
Adopt(i, m) ==
    /\ m.prevLogIndex = 0 /\ <<m.term, Len(m.entries)>> \in offered
    /\ role[i] = Raft!Follower /\ currentTerm[i] = m.term /\ log[i] = m.entries /\ IsSaved(i)
    /\ compacted' = [compacted EXCEPT ![i] = Len(log[i])]
    /\ told' = Raised(i, Len(log[i]))
    /\ UNCHANGED <<serverVars, messages, stored, held, offered>>

----------------------------------------------------------------------------
\* The disk.

Save(i, index) ==
    /\ index > SavedIndex(i)
    /\ stored' = [stored EXCEPT ![i] = SubSeq(log[i], 1, index)]
    /\ UNCHANGED <<serverVars, messages, held, snapshotVars>>

\* A crash, and the restart after it.
Crash(i) ==
    /\ log'         = [log EXCEPT ![i] = stored[i]]
    /\ commitIndex' = [commitIndex EXCEPT ![i] = 0]
    /\ held'        = {r \in held : r.from # i}
    /\ Raft!BecomeFollower(i)
    /\ UNCHANGED <<currentTerm, votedFor, messages, stored, snapshotVars>>

----------------------------------------------------------------------------
Init ==
    /\ Raft!Init
    /\ stored = [i \in Server |-> << >>] /\ held = {}
    /\ told = [i \in Server |-> 0] /\ compacted = [i \in Server |-> 0] /\ offered = {}

Next ==
    \/ \E i \in Server : Stand(i) \/ StepDown(i) \/ Tell(i) \/ Crash(i)
    \/ \E i \in Server, value \in Value : AppendCommand(i, value)
    \/ \E i \in Server, config \in Configurations : AppendVoters(i, config)
    \/ \E i \in Server : \E index \in 0..Len(log[i]) : Save(i, index) \/ Compact(i, index) \/ Offer(i, index)
    \/ \E i, j \in Server : \E prevLogIndex \in 0..Len(log[i]) :
           \E count \in 0..(Len(log[i]) - prevLogIndex), leaderCommit \in 0..commitIndex[i] :
               SendEntries(i, j, prevLogIndex, count, leaderCommit)
    \/ \E m \in Sent("RequestVote") : Vote(m.to, m)
    \/ \E m \in Sent("RequestVoteResponse") : CountVote(m.to, m)
    \/ \E m \in Sent("AppendEntries") : Follow(m.to, m) \/ Acknowledge(m.to, m) \/ Adopt(m.to, m)
    \/ \E m \in Sent("AppendEntriesResponse") : CountEntries(m.to, m)
=============================================================================
