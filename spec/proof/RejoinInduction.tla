-------------------------- MODULE RejoinInduction ---------------------------
(***************************************************************************)
(* Why Rejoin.tla is safe, for any number of servers, terms, entries,      *)
(* changes of voters and lost disks.                                       *)
(*                                                                         *)
(* A server that has rejoined may break the promises of its old votes. But *)
(* each such vote is for a request that lacks the barrier. That request is *)
(* stale, and a stale request never wins (StaleIsRefused). For all other   *)
(* requests, the invariant is that of Raft.                                *)
(***************************************************************************)
EXTENDS Rejoin

ProofNext == Next

Configs  == {Initial} \cup Configurations
Requests == [term : Nat, from : Server, last : Position]

TypeOK ==
    /\ role \in [Server -> {"Follower", "Candidate", "Leader", "Rejoining"}]
    /\ currentTerm \in [Server -> Nat]
    /\ votedFor \in [Server -> Server \cup {Nil}]
    /\ last \in [Server -> Position]
    /\ start \in [Server -> Nat]
    /\ written \subseteq Position
    /\ logAt \in [Position -> SUBSET Position]
    /\ lastChange \in [Position -> [term : Nat, index : Nat, config : Configs, commit : Nat]]
    /\ votes \subseteq [from : Server, for : Requests]
    /\ elected \subseteq Requests
    /\ acks \subseteq [from : Server, at : Position]
    /\ committed \subseteq Position
    /\ barriers \subseteq [for : Server, start : Nat, at : Position]

----------------------------------------------------------------------------
\* The notions of the proof. Some take a position or a request by its fields, so that the prover can give them a symbol.

At(t, k) == [term |-> t, index |-> k]

\* The configurations are the same, or a change from one to the other is allowed.
Close(a, b) == a = b \/ Overlap(a, b) \/ Overlap(b, a)

\* The guard of a log: the entry that was committed before the last change in it.
Guard(q) == At(lastChange[q].term, lastChange[q].commit)

\* The log q lacks the end of the log `ahead`, but not its guard.
IsJustBehind(q, ahead) == AtLeast(q, Guard(ahead)) /\ ~AtLeast(q, ahead)

\* A quorum has voted for this very request.
Voted(j, u, i, t, k) == VoteOf(j, [term |-> u, from |-> i, last |-> At(t, k)]) \in votes
WonAt(u, i, t, k) == At(t, k) \in written /\ IsQuorum(Config(At(t, k)), {j \in Server : Voted(j, u, i, t, k)})
HasWon(r) == WonAt(r.term, r.from, r.last.term, r.last.index)

\* A request is stale if it lacks an entry that was committed in an earlier term.
StaleAt(u, t, k) == \E p \in committed : p.term < u /\ ~AtLeast(At(t, k), p)
IsStale(r) == StaleAt(r.term, r.last.term, r.last.index)

\* The server has not voted for a request, and never will, since it has acknowledged a committed entry that this lacks.
Refuses(j, u, i, t, k) ==
    /\ ~Voted(j, u, i, t, k)
    /\ \E p \in committed : AckOf(j, p) \in acks /\ ~AtLeast(At(t, k), p)
RefusedAt(u, i, t, k) ==
    \E q \in written : IsJustBehind(At(t, k), q) /\ IsQuorum(Config(q), {j \in Server : Refuses(j, u, i, t, k)})
IsRefused(r) == RefusedAt(r.term, r.from, r.last.term, r.last.index)

\* A position is dropped if a later leader began below it.
Drops(r, t, k) == r.term > t /\ ~AtLeast(r.last, At(t, k))
DroppedAt(t, k) == \E r \in elected : Drops(r, t, k)
IsDropped(p) == DroppedAt(p.term, p.index)

\* The server has not acknowledged a position, and never will, since it has voted for a later leader.
HasLeft(j, t, k) == AckOf(j, At(t, k)) \notin acks /\ \E r \in elected : r.term > t /\ VoteOf(j, r) \in votes
BlockedAt(t, k) == \E r \in elected : Drops(r, t, k) /\ IsQuorum(Config(r.last), {j \in Server : HasLeft(j, t, k)})

\* A later leader began with a log that ends in term t or before.
Follows(t) == \E r \in elected : r.term > t /\ r.last.term <= t

\* The barrier is for the present start of a server that still rejoins.
IsAwaited(b) == role[b.for] = "Rejoining" /\ b.start = start[b.for]

----------------------------------------------------------------------------
\* The invariant

\* Each position that is mentioned was written, by a leader.
LastOK      == \A i \in Server : last[i] \in written /\ last[i].term <= currentTerm[i]
EmptyOK     == Empty \in written
RequestsOK  == \A v \in votes : v.for.last \in written /\ v.for.last.term < v.for.term /\ VoteOf(v.for.from, v.for) \in votes
AcksOK      == \A a \in acks : a.at \in written
CommittedOK == committed \subseteq written
WrittenOK   == \A p \in written : p.term = 0 \/ \E r \in elected : r.term = p.term

\* Elections.
ElectedWon == \A r \in elected : VoteOf(r.from, r) \in votes /\ HasWon(r)
CandidateOK == \A i \in Server : role[i] = "Candidate" =>
                   VoteOf(i, Request(i, currentTerm[i])) \in votes /\ Request(i, currentTerm[i]) \notin elected
LeaderElected == \A i \in Server : role[i] = "Leader" => \E r \in elected : r.term = currentTerm[i] /\ r.from = i
LeaderHasTerm == \A i \in Server : role[i] = "Leader" =>
                     /\ last[i].term = currentTerm[i]
                     /\ \A p \in written : p.term = currentTerm[i] => p.index <= last[i].index
FirstFollows == \A t \in Nat, r \in elected : r.term > t => Follows(t)

\* A server that has never lost its disk stands once in a term, so a vote need not name its request.
RejoiningStarted == \A i \in Server : role[i] = "Rejoining" => start[i] > 0
StandsOnce == \A v \in votes : LET i == v.for.from IN start[i] = 0 =>
                  /\ v.for.term <= currentTerm[i]
                  /\ v.for.term = currentTerm[i] /\ role[i] = "Candidate" => v.for.last = last[i]

\* The logs form a tree.
HasOK == \A p, q \in Position : Has(q, p) =>
             p \in written /\ q \in written /\ p.term <= q.term /\ (p = q \/ p.index < q.index)
HasTransitive == \A p, q, r \in Position : Has(q, p) /\ Has(p, r) => Has(q, r)
HasLinear == \A p, q, r \in Position : Has(q, p) /\ Has(q, r) /\ r.index <= p.index => Has(p, r)
HasOrDropped == \A p, q \in written : AtLeast(q, p) => Has(q, p) \/ IsDropped(p)

\* A change follows a committed entry of its term.
ChangeOK == \A q \in written : LET c == lastChange[q] IN c.commit <= c.index /\ c.term <= q.term /\ c.index <= q.index
GuardCommitted == \A q \in written : Guard(q) \in committed

\* A beginning of a log that reaches its last change has the same last change. A leader has all changes of its term.
ChangeIsLast == \A p, q \in written : Has(q, p) /\ AtLeast(p, lastChange[q]) => lastChange[p] = lastChange[q]
LeaderHasChanges == \A i \in Server, q \in written :
                        role[i] = "Leader" /\ lastChange[q].term = currentTerm[i] => AtLeast(lastChange[last[i]], lastChange[q])

\* A log that reaches the guard of a later change has that change or the one before.
LaterChangeIsClose == \A p, q \in written :
                          AtLeast(p, Guard(q)) /\ AtLeast(lastChange[q], lastChange[p]) => Close(Config(p), Config(q))

\* As in Raft, also of the acknowledgements of lost disks.
AckKept == \A a \in acks : role[a.from] = "Rejoining" \/ AtLeast(last[a.from], a.at) \/ IsDropped(a.at)
DroppedIsBlocked == \A t, k \in Nat : DroppedAt(t, k) => BlockedAt(t, k)
CommittedIsKept == \A p \in committed : ~IsDropped(p)

\* As in Raft, except for stale requests. A server that has rejoined in the term of an old vote has forgotten that vote,
\* but its log then ends in that term, so it grants no other.
VoteTerm == \A v \in votes : role[v.from] = "Rejoining" \/ IsStale(v.for) \/ v.for.term <= currentTerm[v.from]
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
ConfigsAreClose == \A p, q \in written : AtLeast(p, Guard(q)) /\ AtLeast(q, Guard(p)) => Close(Config(p), Config(q))
BehindIsClose == \A p, q \in written : IsJustBehind(p, q) => Close(Config(p), Config(q))

\* A quorum that refuses a stale request overlaps each quorum of its voters. The rest is as in Raft.
WinnerIsFresh == \A v \in votes : HasWon(v.for) => ~IsStale(v.for)
OneWinner == \A v, w \in votes : HasWon(v.for) /\ HasWon(w.for) /\ v.for.term = w.for.term => v.for = w.for

\* The votes that a candidate counts are for its present request, so its term has had no leader.
CountedHasWon == \A i \in Server : MayWin(i) => HasWon(Request(i, currentTerm[i]))
WinnerIsFirst == \A i \in Server : MayWin(i) => \A p \in written : p.term # currentTerm[i]
NextIsNew == \A i \in Server : role[i] = "Leader" \/ MayWin(i) => NextPosition(i) \notin written

\* So a new entry reaches no guard that the entry before it does not reach.
GuardIsOld == \A i \in Server, q \in written : role[i] = "Leader" \/ MayWin(i) =>
                  /\ AtLeast(NextPosition(i), Guard(q)) => AtLeast(last[i], Guard(q))
                  /\ lastChange[q].term = currentTerm[i] => role[i] = "Leader"

\* What a leader appends next lies after all that is written, unless a later leader has dropped it.
NextIsLatest == \A i \in Server, p \in written : role[i] = "Leader" => IsDropped(NextPosition(i)) \/ AtLeast(last[i], p)

\* No later leader has dropped what a leader may commit. So all that is committed lies in one log.
QuorumIsKept == \A i \in Server, p \in written : MayCommit(i, p) => ~IsDropped(p)
CommittedIsHeld == \A p \in committed, q \in written : AtLeast(q, p) => Has(q, p)
CommittedIsLinear == \A p, q \in committed : Has(q, p) \/ Has(p, q)
SnapshotHasBarrier == \A p \in written, q \in committed : IsCommitted(p) /\ p.index >= q.index => AtLeast(p, q)

----------------------------------------------------------------------------
\* Of every step

WrittenStays == \A q \in written : q \in written' /\ lastChange'[q] = lastChange[q]
RefusesStays == \A i, j \in Server, u, t, k \in Nat : Refuses(j, u, i, t, k) => Refuses(j, u, i, t, k)'
RefusedStays == \A i \in Server, u, t, k \in Nat : RefusedAt(u, i, t, k) => RefusedAt(u, i, t, k)'
LeftStays    == \A j \in Server, t, k \in Nat : DroppedAt(t, k) /\ HasLeft(j, t, k) => HasLeft(j, t, k)'
BlockedStays == \A t, k \in Nat : BlockedAt(t, k) => BlockedAt(t, k)'

THEOREM Safety == Spec => [](ElectionSafety /\ OneLeaderPerTerm /\ LeaderCompleteness /\ StateMachineSafety)
=============================================================================
