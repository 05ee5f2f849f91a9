------------------------------- MODULE Rejoin -------------------------------
(***************************************************************************)
(* Raft in which a server may lose its disk, and rejoin under its old      *)
(* name. Voters change as in RaftMembership.tla, and a leader may send     *)
(* entries before it has saved them. The rule:                             *)
(*                                                                         *)
(* 1. A server with an empty disk neither votes nor acknowledges. It       *)
(*    answers a leader with Rejoin, which has a number for this start.     *)
(* 2. The leader notes its next index, the barrier. It sends Admit, with   *)
(*    that number, once the barrier is committed and saved.                *)
(* 3. The server then installs a snapshot from the barrier on, and takes   *)
(*    its sender's term. That may be below the term of the lost disk.      *)
(* 4. So it may stand in one term twice. From now on, it counts only votes *)
(*    that name the last position of its present request.                  *)
(*                                                                         *)
(* This module has no leases. With leases, the rule needs a fifth step:    *)
(* the leader sends Admit only once all promises that it had asked for     *)
(* before the barrier have expired.                                        *)
(*                                                                         *)
(* A position is the term and index of an entry. As in RaftMessages.tla, a *)
(* log is given by its last position. No message is ever removed, so each  *)
(* may arrive at any later time, also one from or to a disk that is lost.  *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS Server, Nil, Initial, Configurations  \* as in RaftMembership.tla

ASSUME ServersAreFinite == IsFiniteSet(Server) /\ Server # {}
ASSUME NilIsNoServer == Nil \notin Server
ASSUME VotersAreServers == Initial \subseteq SUBSET Server /\ Configurations \subseteq SUBSET SUBSET Server
ASSUME VotersExist ==
    /\ Initial # {} /\ {} \notin Initial
    /\ \A config \in Configurations : config # {} /\ {} \notin config

\* For each server:
VARIABLES
    role,         \* "Follower", "Candidate" or "Leader"; "Rejoining" from the loss of a disk until a snapshot is installed
    currentTerm,  \* the latest term that it has seen since it last lost its disk
    votedFor,     \* the candidate that it has voted for in that term, or Nil
    last,         \* the last position of its log, saved or not
    start         \* how often it has started with an empty disk; this stands for the unique number of the latest such start
serverVars == <<role, currentTerm, votedFor, last, start>>

\* The entries that leaders have appended, and may have sent:
VARIABLES
    written,    \* their positions
    logAt,      \* for each position, all positions of the log that ends there
    lastChange  \* for each position, the last configuration in that log: [term, index, config, commit].
                \* `commit` is history: the commit index of the leader that appended it
logVars == <<written, logAt, lastChange>>

\* What servers have said or decided, for ever:
VARIABLES
    votes,      \* [from, for]: a vote for a request [term, from, last]; a candidate's own vote stands for the request, too
    elected,    \* history: the requests that have won
    acks,       \* [from, at]: the server has saved that position, and said so in the position's term
    committed,  \* the positions that were committed by the leader that wrote them
    barriers    \* [for, start, at]: the position that a leader has noted for this start of a server

vars == <<serverVars, logVars, votes, elected, acks, committed, barriers>>

----------------------------------------------------------------------------
\* Models replace these by 0..n.
Term  == Nat
Index == Nat

Position == [term : Term, index : Index]
Empty    == [term |-> 0, index |-> 0]  \* the last position of an empty log

\* A log that ends at q is at least as up to date as one that ends at p.
AtLeast(q, p) == q.term > p.term \/ (q.term = p.term /\ q.index >= p.index)

\* The log that ends at q has the entry at p.
Has(q, p) == p \in logAt[q]

\* The positions up to p in the term of p.
UpTo(p) == {q \in written : q.term = p.term /\ q.index <= p.index}

\* Committing an entry commits all entries before it.
IsCommitted(p) == \E q \in committed : Has(q, p)

\* The configuration by which a log goes: its last one, committed or not.
Config(q) == lastChange[q].config

\* As in RaftMembership.tla.
IsQuorum(config, servers) ==
    \A voters \in config : 2 * Cardinality(servers \cap voters) > Cardinality(voters)
Overlap(a, b) ==
    \A side \in SUBSET Server : ~(IsQuorum(a, side) /\ IsQuorum(b, Server \ side))

Request(i, term) == [term |-> term, from |-> i, last |-> last[i]]
VoteOf(i, request) == [from |-> i, for |-> request]
AckOf(i, p) == [from |-> i, at |-> p]
NextPosition(i) == [term |-> currentTerm[i], index |-> last[i].index + 1]

Holders(p) == {j \in Server : AckOf(j, p) \in acks}

\* The votes that a candidate counts. One that has never lost its disk looks only at their term, as in Raft.
Counted(i) ==
    {j \in Server : \E vote \in votes :
        /\ vote.from = j /\ vote.for.from = i /\ vote.for.term = currentTerm[i]
        /\ start[i] > 0 => vote.for.last = last[i]}

MayWin(i) == role[i] = "Candidate" /\ IsQuorum(Config(last[i]), Counted(i))

\* A leader counts every acknowledgement of its term, also those of disks that are lost. It counts itself only if it is
\* a voter and has saved the entry.
MayCommit(i, p) == role[i] = "Leader" /\ p.term = currentTerm[i] /\ IsQuorum(Config(last[i]), Holders(p))

----------------------------------------------------------------------------
Init ==
    /\ role        = [i \in Server |-> "Follower"]
    /\ currentTerm = [i \in Server |-> 0]
    /\ votedFor    = [i \in Server |-> Nil]
    /\ last        = [i \in Server |-> Empty]
    /\ start       = [i \in Server |-> 0]
    /\ written     = {Empty}
    /\ logAt       = [q \in Position |-> {p \in {Empty} : q = Empty}]
    /\ lastChange  = [q \in Position |-> [term |-> 0, index |-> 0, config |-> Initial, commit |-> 0]]
    /\ votes = {} /\ elected = {} /\ acks = {} /\ committed = {Empty} /\ barriers = {}

Become(i, newRole, term, vote, position) ==
    /\ role'        = [role EXCEPT ![i] = newRole]
    /\ currentTerm' = [currentTerm EXCEPT ![i] = term]
    /\ votedFor'    = [votedFor EXCEPT ![i] = vote]
    /\ last'        = [last EXCEPT ![i] = position]

\* The vote of a server once it has adopted a term.
VoteIn(i, term) == IF term > currentTerm[i] THEN Nil ELSE votedFor[i]

\* The server appends an entry as the leader. It may send it at once.
AppendEntry(i, change) ==
    /\ Become(i, "Leader", currentTerm[i], votedFor[i], NextPosition(i))
    /\ written'    = written \cup {NextPosition(i)}
    /\ logAt'      = [logAt EXCEPT ![NextPosition(i)] = logAt[last[i]] \cup {NextPosition(i)}]
    /\ lastChange' = [lastChange EXCEPT ![NextPosition(i)] = change]
    /\ UNCHANGED <<start, votes, acks, committed, barriers>>

----------------------------------------------------------------------------
\* Raft

\* Any message may tell a server of a newer term.
AdoptTerm(i, term) ==
    /\ role[i] # "Rejoining" /\ term > currentTerm[i]
    /\ Become(i, "Follower", term, Nil, last[i])
    /\ UNCHANGED <<start, logVars, votes, elected, acks, committed, barriers>>

\* Any server may stand, voter or not.
StartElection(i) ==
    /\ role[i] # "Rejoining"
    /\ Become(i, "Candidate", currentTerm[i] + 1, i, last[i])
    /\ votes' = votes \cup {VoteOf(i, Request(i, currentTerm[i] + 1))}
    /\ UNCHANGED <<start, logVars, elected, acks, committed, barriers>>

Vote(i, request) ==
    /\ role[i] # "Rejoining" /\ request.term >= currentTerm[i]
    /\ VoteIn(i, request.term) \in {Nil, request.from}
    /\ AtLeast(request.last, last[i])
    /\ Become(i, "Follower", request.term, request.from, last[i])
    /\ votes' = votes \cup {VoteOf(i, request)}
    /\ UNCHANGED <<start, logVars, elected, acks, committed, barriers>>

\* A candidate wins, and appends its no-op.
BecomeLeader(i) ==
    /\ MayWin(i)
    /\ elected' = elected \cup {Request(i, currentTerm[i])}
    /\ AppendEntry(i, lastChange[last[i]])

Propose(i) ==
    /\ role[i] = "Leader"
    /\ AppendEntry(i, lastChange[last[i]])
    /\ UNCHANGED elected

\* As in RaftMembership.tla: the leader has committed its last configuration and an entry of its own term, both by the
\* position `commit`, and the quorums overlap. The new configuration may be the same as the last.
ChangeVoters(i, config, commit) ==
    /\ role[i] = "Leader"
    /\ commit.term = currentTerm[i]
    /\ commit.index >= lastChange[last[i]].index
    /\ Overlap(Config(last[i]), config)
    /\ AppendEntry(i, [term |-> currentTerm[i], index |-> last[i].index + 1, config |-> config, commit |-> commit.index])
    /\ UNCHANGED elected

\* A server takes the log up to p from the leader that has written q, as entries or as a snapshot. It removes what conflicts.
Accept(i, q, p) ==
    /\ role[i] # "Rejoining" /\ q.term >= currentTerm[i] /\ Has(q, p)
    /\ Become(i, "Follower", q.term, VoteIn(i, q.term), IF Has(last[i], p) THEN last[i] ELSE p)
    /\ UNCHANGED <<start, logVars, votes, elected, acks, committed, barriers>>

\* A follower or the leader has saved its log up to p.
Acknowledge(i, p) ==
    /\ role[i] # "Rejoining" /\ p.term = currentTerm[i] /\ Has(last[i], p)
    /\ acks' = acks \cup {AckOf(i, q) : q \in UpTo(p)}
    /\ UNCHANGED <<serverVars, logVars, votes, elected, committed, barriers>>

Commit(i, p) ==
    /\ MayCommit(i, p)
    /\ committed' = committed \cup UpTo(p)
    /\ UNCHANGED <<serverVars, logVars, votes, elected, acks, barriers>>

\* A server restarts with its disk, or steps down. It keeps its log up to p: at least what it has acknowledged.
Restart(i, p) ==
    /\ role[i] # "Rejoining" /\ Has(last[i], p)
    /\ \A ack \in acks : ack.from = i /\ Has(last[i], ack.at) => Has(p, ack.at)
    /\ Become(i, "Follower", currentTerm[i], votedFor[i], p)
    /\ UNCHANGED <<start, logVars, votes, elected, acks, committed, barriers>>

----------------------------------------------------------------------------
\* Rejoining

\* A server starts with an empty disk. It saves nothing while it rejoins, so a restart meanwhile is this step, too.
LoseDisk(i) ==
    /\ Become(i, "Rejoining", 0, Nil, Empty)
    /\ start' = [start EXCEPT ![i] = @ + 1]
    /\ UNCHANGED <<logVars, votes, elected, acks, committed, barriers>>

\* A leader, deposed or not, hears the Rejoin of server j. It may be that of an earlier start.
HandleRejoin(i, j, number) ==
    /\ role[i] = "Leader" /\ number \in 1..start[j]
    /\ barriers' = barriers \cup {[for |-> j, start |-> number, at |-> NextPosition(i)]}
    /\ UNCHANGED <<serverVars, logVars, votes, elected, acks, committed>>

\* The leader that has noted a barrier sends Admit once it has committed it, and the server checks the number.
IsAdmitted(barrier) == barrier.at \in committed /\ barrier.start = start[barrier.for]

\* The server installs a snapshot that ends at p, from the leader of any term, and has no vote in that term. The snapshot
\* is on its disk, so it has saved the barrier.
InstallSnapshot(barrier, p, term) ==
    /\ role[barrier.for] = "Rejoining" /\ IsAdmitted(barrier)
    /\ IsCommitted(p) /\ p.index >= barrier.at.index /\ term >= p.term
    /\ Become(barrier.for, "Follower", term, Nil, p)
    /\ acks' = acks \cup {AckOf(barrier.for, barrier.at)}
    /\ UNCHANGED <<start, logVars, votes, elected, committed, barriers>>

----------------------------------------------------------------------------
Next ==
    \/ \E i \in Server, term \in Term : AdoptTerm(i, term)
    \/ \E i \in Server : StartElection(i)
    \/ \E i \in Server, vote \in votes : Vote(i, vote.for)
    \/ \E i \in Server : BecomeLeader(i)
    \/ \E i \in Server : Propose(i)
    \/ \E i \in Server, config \in Configurations, commit \in committed : ChangeVoters(i, config, commit)
    \/ \E i \in Server, q, p \in written : Accept(i, q, p)
    \/ \E i \in Server, p \in written : Acknowledge(i, p)
    \/ \E i \in Server, p \in written : Commit(i, p)
    \/ \E i \in Server, p \in written : Restart(i, p)
    \/ \E i \in Server : LoseDisk(i)
    \/ \E i, j \in Server : \E number \in 1..start[j] : HandleRejoin(i, j, number)
    \/ \E barrier \in barriers, p \in written, term \in Term : InstallSnapshot(barrier, p, term)

Spec == Init /\ [][Next]_vars

----------------------------------------------------------------------------
\* No term ever has two leaders, nor one leader twice with different logs.
ElectionSafety == \A a, b \in elected : a.term = b.term => a = b

OneLeaderPerTerm ==
    \A i, j \in Server : role[i] = "Leader" /\ role[j] = "Leader" /\ currentTerm[i] = currentTerm[j] => i = j

\* A leader has all that was committed up to its term.
LeaderCompleteness ==
    \A i \in Server, p \in committed : role[i] = "Leader" /\ p.term <= currentTerm[i] => Has(last[i], p)

\* No index has two committed entries.
StateMachineSafety == \A p, q \in written : IsCommitted(p) /\ IsCommitted(q) /\ p.index = q.index => p = q
=============================================================================
