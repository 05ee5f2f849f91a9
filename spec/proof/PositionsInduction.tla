------------------------- MODULE PositionsInduction -------------------------
(***************************************************************************)
(* The first half of the proof of Cluster.tla: Raft without sequences and  *)
(* messages. A position is the term and index of an entry, and a log is    *)
(* given by its last position. Nothing here has to be trusted.             *)
(*                                                                         *)
(* A server that has rejoined may break the promises of its old votes. But *)
(* each such vote is for a request that lacks the barrier. That request is *)
(* stale, and a stale request never wins (StaleIsRefused).                 *)
(***************************************************************************)
EXTENDS Integers, FiniteSets

CONSTANTS Server, Value, NoOp, Nil, Initial, Configurations

ASSUME ServersAreFinite == IsFiniteSet(Server) /\ Server # {}
ASSUME NilIsNoServer == Nil \notin Server
ASSUME VotersAreServers == Initial \subseteq SUBSET Server /\ Configurations \subseteq SUBSET SUBSET Server
ASSUME VotersExist ==
    /\ Initial # {} /\ {} \notin Initial
    /\ \A config \in Configurations : config # {} /\ {} \notin config
ASSUME ConfigurationsAreNoValues == \A config \in Configurations : config \notin Value \cup {NoOp}

VARIABLES role, currentTerm, votedFor, isRejoining, start, votes, barriers  \* as in Cluster

VARIABLES
    last,       \* for each server, the last position of its log, saved or not
    written,    \* the positions that leaders have appended
    logAt,      \* for each position, all positions of the log that ends there
    valueAt,    \* for each position, its value
    lastChange, \* for each position, the last configuration in that log, with the commit index of its leader then
    tip,        \* for each term, the last index that its leader has appended
    elected,    \* the requests that have won
    top,        \* the highest of their terms
    deposers,   \* for each term below that, the voters of the first leader that was elected in a later one
    acks,       \* [from, at]: the server has saved that position, and said so in the position's term
    committed   \* the positions that were committed by the leader that wrote them

serverVars   == <<role, currentTerm, votedFor>>
rejoinVars   == <<isRejoining, start, barriers>>
logVars      == <<written, logAt, valueAt, lastChange, tip>>
electionVars == <<elected, top, deposers>>
vars         == <<serverVars, rejoinVars, votes, last, logVars, electionVars, acks, committed>>

Position == [term : Nat, index : Nat]
At(t, k) == [term |-> t, index |-> k]
Empty    == At(0, 0)
Tip(u)   == At(u, tip[u])

AtLeast(q, p) == q.term > p.term \/ (q.term = p.term /\ q.index >= p.index)
Has(q, p)     == p \in logAt[q]
UpTo(t, k)    == {q \in written : q.term = t /\ q.index <= k}
VotersAt(q)   == lastChange[q].config

IsQuorum(config, servers) ==
    \A voters \in config : 2 * Cardinality(servers \cap voters) > Cardinality(voters)
Overlap(a, b) ==
    \A side \in SUBSET Server : ~(IsQuorum(a, side) /\ IsQuorum(b, Server \ side))

Request(i, u)      == [term |-> u, from |-> i, last |-> last[i]]
VoteOf(i, request) == [from |-> i, for |-> request]
AckOf(i, p)        == [from |-> i, at |-> p]
After(i, u)        == At(u, last[i].index + 1)
Electors(i, u)     == {j \in Server : j = i \/ VoteOf(j, Request(i, u)) \in votes}

\* The position is committed, by a leader of term u or before.
Done(u, t, k) == \E c \in committed : c.term <= u /\ Has(c, At(t, k))

\* A position is dropped if a later leader began below it.
Drops(r, t, k)  == r.term > t /\ ~AtLeast(r.last, At(t, k))
DroppedAt(t, k) == \E r \in elected : Drops(r, t, k)
IsDropped(p)    == DroppedAt(p.term, p.index)

MayWin(i, u) ==
    /\ ~isRejoining[i] /\ (u = currentTerm[i] + 1 \/ (u = currentTerm[i] /\ role[i] = "Candidate"))
    /\ IsQuorum(VotersAt(last[i]), Electors(i, u))

MayCommit(i, k) ==
    /\ role[i] = "Leader" /\ At(currentTerm[i], k) \in written
    /\ IsQuorum(VotersAt(last[i]), {j \in Server : AckOf(j, At(currentTerm[i], k)) \in acks})

----------------------------------------------------------------------------
\* How the histories change. ClusterInduction uses these, too.

HistoryInit ==
    /\ last       = [i \in Server |-> Empty]
    /\ written    = {Empty}
    /\ logAt      = [q \in Position |-> {p \in {Empty} : q = Empty}]
    /\ valueAt    = [q \in Position |-> NoOp]
    /\ lastChange = [q \in Position |-> [term |-> 0, index |-> 0, config |-> Initial, commit |-> 0]]
    /\ tip        = [u \in Int |-> 0]
    /\ elected = {} /\ top = 0 /\ deposers = [u \in Nat |-> {}] /\ acks = {} /\ committed = {Empty}

MoveIf(does, i, p) == last' = [last EXCEPT ![i] = IF does THEN p ELSE @]

WriteIf(does, i, u, value, change) ==
    /\ MoveIf(does, i, After(i, u))
    /\ written'    = written \cup {p \in {After(i, u)} : does}
    /\ logAt'      = [q \in Position |-> IF does /\ q = After(i, u) THEN logAt[last[i]] \cup {After(i, u)} ELSE logAt[q]]
    /\ valueAt'    = [q \in Position |-> IF does /\ q = After(i, u) THEN value ELSE valueAt[q]]
    /\ lastChange' = [q \in Position |-> IF does /\ q = After(i, u) THEN change ELSE lastChange[q]]
    /\ tip'        = [t \in Int |-> IF does /\ t = u THEN last[i].index + 1 ELSE tip[t]]

ElectIf(does, i, u) ==
    /\ WriteIf(does, i, u, NoOp, lastChange[last[i]])
    /\ elected'  = elected \cup {r \in {Request(i, u)} : does}
    /\ top'      = IF does /\ u > top THEN u ELSE top
    /\ deposers' = [t \in Nat |-> IF does /\ top <= t /\ t < u THEN Electors(i, u) ELSE deposers[t]]

Change(i, config, k) == [term |-> currentTerm[i], index |-> last[i].index + 1, config |-> config, commit |-> k]

AckUpTo(i, k) ==
    acks' = acks \cup {a \in [from : Server, at : Position] : a.from = i /\ a.at \in UpTo(currentTerm[i], k) /\ k > 0}

CommitIf(does, i, k) == committed' = committed \cup {p \in UpTo(currentTerm[i], k) : does}

----------------------------------------------------------------------------
Init ==
    /\ role = [i \in Server |-> "Follower"] /\ currentTerm = [i \in Server |-> 0] /\ votedFor = [i \in Server |-> Nil]
    /\ isRejoining = [i \in Server |-> FALSE] /\ start = [i \in Server |-> 0] /\ votes = {} /\ barriers = {}
    /\ HistoryInit

Become(i, newRole, u, vote) ==
    /\ role'        = [role EXCEPT ![i] = newRole]
    /\ currentTerm' = [currentTerm EXCEPT ![i] = u]
    /\ votedFor'    = [votedFor EXCEPT ![i] = vote]

VoteIn(i, u)     == IF u > currentTerm[i] THEN Nil ELSE votedFor[i]
RoleIf(stays, i) == IF stays THEN role[i] ELSE "Follower"

Stutter == UNCHANGED vars

\* A server adopts a term, gives up its role, or does neither.
Yield(i, u, stays) ==
    /\ ~isRejoining[i] /\ u >= currentTerm[i]
    /\ Become(i, RoleIf(stays /\ u = currentTerm[i], i), u, VoteIn(i, u))
    /\ UNCHANGED <<rejoinVars, votes, last, logVars, electionVars, acks, committed>>

Stand(i, u) ==
    /\ ~isRejoining[i] /\ u = currentTerm[i] + 1
    /\ Become(i, "Candidate", u, i)
    /\ votes' = votes \cup {VoteOf(i, Request(i, u))}
    /\ UNCHANGED <<rejoinVars, last, logVars, electionVars, acks, committed>>

Vote(i, request) ==
    /\ ~isRejoining[i] /\ request.term >= currentTerm[i] /\ VoteOf(request.from, request) \in votes
    /\ VoteIn(i, request.term) \in {Nil, request.from} /\ AtLeast(request.last, last[i])
    /\ Become(i, RoleIf(request.term = currentTerm[i], i), request.term, request.from)
    /\ votes' = votes \cup {VoteOf(i, request)}
    /\ UNCHANGED <<rejoinVars, last, logVars, electionVars, acks, committed>>

Win(i, u) ==
    /\ MayWin(i, u)
    /\ Become(i, "Leader", u, IF u > currentTerm[i] THEN i ELSE votedFor[i]) /\ ElectIf(TRUE, i, u)
    /\ votes' = votes \cup {VoteOf(i, Request(i, u))}
    /\ UNCHANGED <<rejoinVars, acks, committed>>

Propose(i, value) ==
    /\ role[i] = "Leader"
    /\ WriteIf(TRUE, i, currentTerm[i], value, lastChange[last[i]])
    /\ UNCHANGED <<serverVars, rejoinVars, votes, electionVars, acks, committed>>

ChangeVoters(i, config, k) ==
    /\ role[i] = "Leader" /\ At(currentTerm[i], k) \in committed /\ k >= lastChange[last[i]].index
    /\ Overlap(VotersAt(last[i]), config)
    /\ WriteIf(TRUE, i, currentTerm[i], config, Change(i, config, k))
    /\ UNCHANGED <<serverVars, rejoinVars, votes, electionVars, acks, committed>>

Accept(i, u, p) ==
    /\ ~isRejoining[i] /\ u >= currentTerm[i] /\ Has(Tip(u), p)
    /\ Become(i, "Follower", u, VoteIn(i, u)) /\ MoveIf(~Has(last[i], p), i, p)
    /\ UNCHANGED <<rejoinVars, votes, logVars, electionVars, acks, committed>>

Acknowledge(i, k) ==
    /\ ~isRejoining[i] /\ \A p \in UpTo(currentTerm[i], k) : k > 0 => Has(last[i], p)
    /\ AckUpTo(i, k)
    /\ UNCHANGED <<serverVars, rejoinVars, votes, last, logVars, electionVars, committed>>

Commit(i, k, stays) ==
    /\ MayCommit(i, k) /\ CommitIf(TRUE, i, k)
    /\ role' = [role EXCEPT ![i] = RoleIf(stays, i)]
    /\ UNCHANGED <<currentTerm, votedFor, rejoinVars, votes, last, logVars, electionVars, acks>>

\* A crash may take an entry that the server has acknowledged, removed, and been sent again.
Restart(i, p) ==
    /\ ~isRejoining[i] /\ Has(last[i], p) /\ \A a \in acks : a.from = i => AtLeast(p, a.at) \/ IsDropped(a.at)
    /\ role' = [role EXCEPT ![i] = "Follower"] /\ MoveIf(TRUE, i, p)
    /\ UNCHANGED <<currentTerm, votedFor, rejoinVars, votes, logVars, electionVars, acks, committed>>

LoseDisk(i) ==
    /\ Become(i, "Follower", 0, Nil) /\ MoveIf(TRUE, i, Empty)
    /\ isRejoining' = [isRejoining EXCEPT ![i] = TRUE] /\ start' = [start EXCEPT ![i] = @ + 1]
    /\ UNCHANGED <<barriers, votes, logVars, electionVars, acks, committed>>

NoteBarrier(i, j, number, until) ==
    /\ role[i] = "Leader" /\ number <= start[j]
    /\ barriers' = barriers \cup {[for |-> j, start |-> number, at |-> After(i, currentTerm[i]), until |-> until]}
    /\ UNCHANGED <<serverVars, isRejoining, start, votes, last, logVars, electionVars, acks, committed>>

IsAwaited(b) == isRejoining[b.for] /\ b.start = start[b.for]

Rejoin(i, b, u, p) ==
    /\ b.for = i /\ IsAwaited(b) /\ b.at \in committed /\ p \in written /\ AtLeast(p, b.at) /\ u >= p.term
    /\ Become(i, "Follower", u, Nil) /\ MoveIf(TRUE, i, p)
    /\ isRejoining' = [isRejoining EXCEPT ![i] = FALSE] /\ acks' = acks \cup {AckOf(i, b.at)}
    /\ UNCHANGED <<start, barriers, votes, logVars, electionVars, committed>>

\* A call of the core has one of several outcomes.
Call(i, outcome, u, stays, j, t, k) ==
    IF outcome = 1 THEN Win(i, u) ELSE IF outcome = 2 THEN Stand(i, u)
    ELSE IF outcome = 3 THEN Vote(i, [term |-> u, from |-> j, last |-> At(t, k)])
    ELSE IF outcome = 4 THEN Accept(i, u, At(t, k)) ELSE IF outcome = 5 THEN Commit(i, k, stays) ELSE Yield(i, u, stays)

Next ==
    \/ Stutter
    \/ \E i, j \in Server, outcome, u, t, k \in Nat, stays \in BOOLEAN : Call(i, outcome, u, stays, j, t, k)
    \/ \E i \in Server, value \in Value : Propose(i, value)
    \/ \E i \in Server, config \in Configurations, k \in Nat : ChangeVoters(i, config, k)
    \/ \E i \in Server, k \in Nat : Acknowledge(i, k)
    \/ \E i \in Server, p \in Position : Restart(i, p)
    \/ \E i \in Server : LoseDisk(i)
    \/ \E i, j \in Server, number, until \in Nat : NoteBarrier(i, j, number, until)
    \/ \E i \in Server, b \in barriers, u \in Nat, p \in Position : Rejoin(i, b, u, p)

ProofNext == Next

----------------------------------------------------------------------------
Configs  == {Initial} \cup Configurations
Requests == [term : Nat, from : Server, last : Position]
Barriers == [for : Server, start : Nat, at : Position, until : Nat]

TypeOK ==
    /\ role \in [Server -> {"Follower", "Candidate", "Leader"}]
    /\ currentTerm \in [Server -> Nat] /\ votedFor \in [Server -> Server \cup {Nil}]
    /\ isRejoining \in [Server -> BOOLEAN] /\ start \in [Server -> Nat] /\ barriers \subseteq Barriers
    /\ last \in [Server -> Position] /\ written \subseteq Position /\ logAt \in [Position -> SUBSET Position]
    /\ valueAt \in [Position -> Value \cup {NoOp} \cup Configurations] /\ tip \in [Int -> Nat]
    /\ lastChange \in [Position -> [term : Nat, index : Nat, config : Configs, commit : Nat]]
    /\ votes \subseteq [from : Server, for : Requests] /\ elected \subseteq Requests
    /\ top \in Nat /\ deposers \in [Nat -> SUBSET Server]
    /\ acks \subseteq [from : Server, at : Position] /\ committed \subseteq Position

\* The configurations are the same, or a change from one to the other is allowed.
Close(a, b) == a = b \/ Overlap(a, b) \/ Overlap(b, a)

\* The guard of a log: the entry that was committed before the last change in it.
Guard(q) == At(lastChange[q].term, lastChange[q].commit)

\* The log q lacks the end of the log `ahead`, but not its guard.
IsJustBehind(q, ahead) == AtLeast(q, Guard(ahead)) /\ ~AtLeast(q, ahead)

\* A quorum has voted for this very request.
Voted(j, u, i, t, k) == VoteOf(j, [term |-> u, from |-> i, last |-> At(t, k)]) \in votes
WonAt(u, i, t, k) == At(t, k) \in written /\ IsQuorum(VotersAt(At(t, k)), {j \in Server : Voted(j, u, i, t, k)})
HasWon(r) == WonAt(r.term, r.from, r.last.term, r.last.index)

\* A request is stale if it lacks an entry that was committed in an earlier term.
StaleAt(u, t, k) == \E p \in committed : p.term < u /\ ~AtLeast(At(t, k), p)
IsStale(r) == StaleAt(r.term, r.last.term, r.last.index)

\* The server has not voted for a request, and never will, since it has acknowledged a committed entry that this lacks.
Refuses(j, u, i, t, k) ==
    /\ ~Voted(j, u, i, t, k)
    /\ \E p \in committed : AckOf(j, p) \in acks /\ ~AtLeast(At(t, k), p)
RefusedAt(u, i, t, k) ==
    \E q \in written : IsJustBehind(At(t, k), q) /\ IsQuorum(VotersAt(q), {j \in Server : Refuses(j, u, i, t, k)})
IsRefused(r) == RefusedAt(r.term, r.from, r.last.term, r.last.index)

\* The server has not acknowledged a position, and never will, since it has voted for a later leader.
HasLeft(j, t, k) == AckOf(j, At(t, k)) \notin acks /\ \E r \in elected : r.term > t /\ VoteOf(j, r) \in votes
BlockedAt(t, k) == \E r \in elected : Drops(r, t, k) /\ IsQuorum(VotersAt(r.last), {j \in Server : HasLeft(j, t, k)})

\* A later leader began with a log that ends in term t or before.
Follows(t) == \E r \in elected : r.term > t /\ r.last.term <= t

----------------------------------------------------------------------------
\* The invariant

\* Each position that is mentioned was written, by a leader.
LastOK      == \A i \in Server : last[i] \in written /\ last[i].term <= currentTerm[i]
EmptyOK     == Empty \in written
RequestsOK  == \A v \in votes : v.for.last \in written /\ v.for.last.term < v.for.term /\ VoteOf(v.for.from, v.for) \in votes
AcksOK      == \A a \in acks : a.at \in written
CommittedOK == committed \subseteq written
WrittenOK   == \A p \in written : p = Empty \/ \E r \in elected : r.term = p.term

\* Elections.
ElectionSafety == \A a, b \in elected : a.term = b.term => a = b
ElectedWon == \A r \in elected : VoteOf(r.from, r) \in votes /\ HasWon(r)
CandidateOK == \A i \in Server : role[i] = "Candidate" =>
                   VoteOf(i, Request(i, currentTerm[i])) \in votes /\ Request(i, currentTerm[i]) \notin elected
LeaderElected == \A i \in Server : role[i] = "Leader" => \E r \in elected : r.term = currentTerm[i] /\ r.from = i
LeaderHasTerm == \A i \in Server : role[i] = "Leader" =>
                     /\ last[i].term = currentTerm[i]
                     /\ \A p \in written : p.term = currentTerm[i] => p.index <= last[i].index
FirstFollows == \A t \in Nat, r \in elected : r.term > t => Follows(t)

\* A server that has never lost its disk stands once in a term, so a vote need not name its request.
RejoiningStarted == \A i \in Server : isRejoining[i] => start[i] > 0 /\ role[i] = "Follower" /\ currentTerm[i] = 0 /\ last[i] = Empty
StandsOnce == \A v \in votes : LET i == v.for.from IN start[i] = 0 =>
                  /\ v.for.term <= currentTerm[i]
                  /\ v.for.term = currentTerm[i] /\ role[i] = "Candidate" => v.for.last = last[i]

\* The logs form a tree.
HasOK == \A p, q \in Position : Has(q, p) =>
             p \in written /\ q \in written /\ p.term <= q.term /\ (p = q \/ p.index < q.index)
HasTransitive == \A p, q, r \in Position : Has(q, p) /\ Has(p, r) => Has(q, r)
HasLinear == \A p, q, r \in Position : Has(q, p) /\ Has(q, r) /\ r.index <= p.index => Has(p, r)
HasOrDropped == \A p, q \in written : AtLeast(q, p) => Has(q, p) \/ IsDropped(p)

HasEnds == \A q \in written : Has(q, q) /\ Has(q, Empty) /\ (q.term = 0 <=> q.index = 0)
TipHasTerm == \A p \in written : Has(Tip(p.term), p)
TipWritten == \A u \in Nat : tip[u] > 0 => Tip(u) \in written
CommittedDown == \A c \in committed, p \in written : p.term = c.term /\ p.index <= c.index => p \in committed

\* The last change is the last value that is a configuration.
ChangeIsValue == \A q \in written : LET c == lastChange[q] IN
                     /\ Has(q, At(c.term, c.index))
                     /\ IF c.index = 0 THEN c.config = Initial
                        ELSE c.config \in Configurations /\ valueAt[At(c.term, c.index)] = c.config
NoLaterChange == \A p, q \in Position : Has(q, p) /\ p.index > lastChange[q].index => valueAt[p] \notin Configurations

\* Who has ended a term.
TopOK == (\A r \in elected : r.term <= top) /\ \A t \in Nat, j \in Server : j \in deposers[t] => t < top
DeposedAt(t) == \E r \in elected : /\ r.term > t /\ r.last.term <= t /\ IsQuorum(VotersAt(r.last), deposers[t])
                                   /\ \A j \in deposers[t] : VoteOf(j, r) \in votes
DeposersOK == \A t \in Nat : t < top => DeposedAt(t)

\* A change follows a committed entry of its term.
ChangeOK == \A q \in written : LET c == lastChange[q] IN c.commit <= c.index /\ c.term <= q.term /\ c.index <= q.index
GuardCommitted == \A q \in written : Guard(q) \in committed

\* A beginning of a log that reaches its last change has the same last change. A leader has all changes of its term.
ChangeIsLast == \A p, q \in written : Has(q, p) /\ AtLeast(p, lastChange[q]) => lastChange[p] = lastChange[q]
LeaderHasChanges == \A i \in Server, q \in written :
                        role[i] = "Leader" /\ lastChange[q].term = currentTerm[i] => AtLeast(lastChange[last[i]], lastChange[q])

\* A log that reaches the guard of a later change has that change or the one before.
LaterChangeIsClose == \A p, q \in written :
                          AtLeast(p, Guard(q)) /\ AtLeast(lastChange[q], lastChange[p]) => Close(VotersAt(p), VotersAt(q))

\* As in Raft, also of the acknowledgements of lost disks.
AckKept == \A a \in acks : isRejoining[a.from] \/ AtLeast(last[a.from], a.at) \/ IsDropped(a.at)
DroppedIsBlocked == \A t, k \in Nat : DroppedAt(t, k) => BlockedAt(t, k)
CommittedIsKept == \A p \in committed : ~IsDropped(p)

\* As in Raft, except for stale requests. A server that has rejoined in the term of an old vote has forgotten that vote,
\* but its log then ends in that term, so it grants no other.
VoteTerm == \A v \in votes : isRejoining[v.from] \/ IsStale(v.for) \/ v.for.term <= currentTerm[v.from]
VoteNow  == \A v \in votes : v.for.term = currentTerm[v.from] =>
                \/ IsStale(v.for) \/ votedFor[v.from] = v.for.from
                \/ \E p \in committed : p.term = v.for.term /\ AckOf(v.from, p) \in acks
OneVote  == \A v, w \in votes : v.from = w.from /\ v.for.term = w.for.term =>
                v.for = w.for \/ IsStale(v.for) \/ IsStale(w.for)
VoteUpToDate == \A v \in votes, a \in acks : v.from = a.from /\ a.at.term < v.for.term =>
                    AtLeast(v.for.last, a.at) \/ IsDropped(a.at) \/ IsStale(v.for)

\* The commit that first makes a request stale is by a quorum that has not voted for it, and that overlaps its quorums.
StaleIsRefused == \A u, t, k \in Nat, i \in Server : StaleAt(u, t, k) => RefusedAt(u, i, t, k)

\* A barrier that can be committed lies after all that its server has acknowledged or voted for.
BarrierStarted == \A b \in barriers : b.start <= start[b.for]
BarrierAfterAcks == \A b \in barriers, a \in acks :
                        IsAwaited(b) /\ a.from = b.for => IsDropped(b.at) \/ ~AtLeast(a.at, b.at)
BarrierAfterVotes == \A b \in barriers, v \in votes :
                         IsAwaited(b) /\ v.from = b.for => IsDropped(b.at) \/ ~AtLeast(v.for.last, b.at)

----------------------------------------------------------------------------
\* Consequences in one state

\* All else treats quorums as a whole, and rests on these.
QuorumsGrow == \A a \in Configs : \A s, t \in SUBSET Server : s \subseteq t /\ IsQuorum(a, s) => IsQuorum(a, t)
OwnQuorumsMeet == \A a \in Configs : \A s, t \in SUBSET Server : IsQuorum(a, s) /\ IsQuorum(a, t) => \E j \in s : j \in t
QuorumsMeet == \A a, b \in Configs : \A s, t \in SUBSET Server :
                   Close(a, b) /\ IsQuorum(a, s) /\ IsQuorum(b, t) => \E j \in s : j \in t

\* Two logs are at most one change apart if each reaches the guard of the other.
ConfigsAreClose == \A p, q \in written : AtLeast(p, Guard(q)) /\ AtLeast(q, Guard(p)) => Close(VotersAt(p), VotersAt(q))
BehindIsClose == \A p, q \in written : IsJustBehind(p, q) => Close(VotersAt(p), VotersAt(q))

\* A quorum that refuses a stale request overlaps each quorum of its voters. The rest is as in Raft.
WinnerIsFresh == \A v \in votes : HasWon(v.for) => ~IsStale(v.for)
MayWinIsFresh == \A i \in Server, u \in Nat : MayWin(i, u) => ~IsStale(Request(i, u)) /\ last[i].term < u
RivalIsClose == \A i \in Server, r \in elected : MayWin(i, r.term) => Close(VotersAt(last[i]), VotersAt(r.last))
NoRival == \A i \in Server, r \in elected : ~MayWin(i, r.term)
WinnerIsFirst == \A i \in Server, u \in Nat : MayWin(i, u) => tip[u] = 0 /\ \A p \in written : p.term # u
OneLeaderPerTerm ==
    \A i, j \in Server : role[i] = "Leader" /\ role[j] = "Leader" /\ currentTerm[i] = currentTerm[j] => i = j
LeaderAtTip == \A i \in Server : role[i] = "Leader" => last[i] = Tip(currentTerm[i]) /\ currentTerm[i] \in 1..top

\* A new entry reaches no guard that the entry before it does not reach.
GuardIsOld == \A i \in Server, u \in Nat, q \in written : MayWin(i, u) =>
                  lastChange[q].term # u /\ (lastChange[q].term < u => AtLeast(last[i], Guard(q)))
GuardIsOwn == \A i \in Server, q \in written :
                  role[i] = "Leader" /\ lastChange[q].term <= currentTerm[i] => AtLeast(last[i], Guard(q))

\* What a leader appends next lies after all that is written, unless a later leader has dropped it.
NextIsLatest == \A i \in Server, p \in written : role[i] = "Leader" => IsDropped(After(i, currentTerm[i])) \/ AtLeast(last[i], p)

\* No later leader has dropped what a leader may commit. So all that is committed lies in one log.
QuorumIsKept == \A i \in Server, k \in Nat : MayCommit(i, k) => ~DroppedAt(currentTerm[i], k)
CommittedIsHeld == \A p \in committed, q \in written : AtLeast(q, p) => Has(q, p)
CommittedIsLinear == \A p, q \in committed : Has(q, p) \/ Has(p, q)
HasUnique == \A p, q, r \in Position : Has(q, p) /\ Has(q, r) /\ p.index <= r.index => p.term <= r.term
DoneIsUnique == \A u, v, s, t, k \in Nat : Done(u, s, k) /\ Done(v, t, k) => s = t
LeadersHaveDone == \A u, v, t, k \in Nat : Done(u, t, k) /\ u <= v /\ Tip(v) \in written => Has(Tip(v), At(t, k))
AckIsHeld == \A a \in acks : isRejoining[a.from] \/ IsDropped(a.at) \/ (Has(last[a.from], a.at) /\ a.at.index <= last[a.from].index)
WrittenBelowTop == \A p \in written : p.term <= top /\ p.index <= tip[p.term]

\* Each quorum of a deposed leader has a server that has left its term for good, even if it loses its disk.
DeposersLeft == \A t \in Nat, j \in Server : j \in deposers[t] => isRejoining[j] \/ currentTerm[j] > t
DeposersMeet == \A i \in Server : \A s \in SUBSET Server :
                    role[i] = "Leader" /\ currentTerm[i] < top /\ IsQuorum(VotersAt(last[i]), s) =>
                        \E j \in s : j \in deposers[currentTerm[i]]

----------------------------------------------------------------------------
\* Of every step

WrittenStays == \A q \in written : q \in written' /\ lastChange'[q] = lastChange[q] /\ valueAt'[q] = valueAt[q]
HasStays     == \A p, q \in Position : Has(q, p) => Has(q, p)'
DoneStays    == \A u, t, k \in Nat : Done(u, t, k) => Done(u, t, k)'
TipsGrow     == \A u \in Nat : tip'[u] >= tip[u] /\ \A p \in Position : Has(Tip(u), p) => Has(Tip(u), p)'
NewIsAboveTip == \A p \in written' : p \in written \/ p.index > tip[p.term]
LeadersAreNew == \A j \in Server : role'[j] = "Leader" =>
                     (role[j] = "Leader" /\ currentTerm'[j] = currentTerm[j]) \/ tip[currentTerm'[j]] = 0
DroppedStays == \A t, k \in Nat : DroppedAt(t, k) => DroppedAt(t, k)'
DeposersVoted == \A t \in Nat, j \in Server : j \in deposers'[t] =>
                     j \in deposers[t] \/ (top <= t /\ \E v \in votes' : v.from = j /\ v.for.term > t /\ ~IsStale(v.for))
RefusesStays == \A i, j \in Server, u, t, k \in Nat : Refuses(j, u, i, t, k) => Refuses(j, u, i, t, k)'
RefusedStays == \A i \in Server, u, t, k \in Nat : RefusedAt(u, i, t, k) => RefusedAt(u, i, t, k)'
LeftStays    == \A j \in Server, t, k \in Nat : DroppedAt(t, k) /\ HasLeft(j, t, k) => HasLeft(j, t, k)'
BlockedStays == \A t, k \in Nat : BlockedAt(t, k) => BlockedAt(t, k)'

THEOREM Init /\ [][Next]_vars => [](ElectionSafety /\ DoneIsUnique)
=============================================================================
