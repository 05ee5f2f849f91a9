-------------------------- MODULE ClusterInduction --------------------------
(***************************************************************************)
(* The second half of the proof of Cluster.tla. With some histories, each  *)
(* step is one of PositionsInduction. The invariants here tie logs and     *)
(* messages to positions, order the client operations, and give the proof  *)
(* of each call of the Java core what it assumes.                          *)
(***************************************************************************)
EXTENDS ClusterProperties, ClusterPremises

VARIABLES last, written, logAt, valueAt, lastChange, tip, elected, top, deposers, acks, committed  \* history, as in PositionsInduction

P == INSTANCE PositionsInduction

treeVars == <<written, logAt, valueAt, lastChange, tip, elected, top, deposers>>

Sent(type) == {m \in messages : m.type = type}

At(t, k)  == P!At(t, k)
Has(q, p) == P!Has(q, p)
Tip(u)    == P!Tip(u)
Pos(i, k) == At(Raft!TermAt(log[i], k), k)
PrevOf(m) == At(m.prevLogTerm, m.prevLogIndex)
EndOf(m)  == At(IF Len(m.entries) = 0 THEN m.prevLogTerm ELSE m.entries[Len(m.entries)].term, m.prevLogIndex + Len(m.entries))

IsQuorum(config, servers)         == Core!IsQuorum(config, servers)
IsElectionQuorum(config, servers) == Guard!IsElectionQuorum(config, servers)
Done(u, t, k)                     == P!Done(u, t, k)

Grants(i, m) == Result!Grants(i, m)
Wins(i)      == ~Leads(i) /\ role'[i] = Raft!Leader
Leaves(i, m) == Leads(i) /\ ~IsNewTerm(m) /\ role'[i] # Raft!Leader
Fits(i, m)   == m.term >= currentTerm[i] /\ Has(last[i], PrevOf(m))

Writes(i, value, change) == P!WriteIf(TRUE, i, currentTerm[i], value, change) /\ UNCHANGED <<elected, top, deposers, acks, committed>>
Elects(i)                == P!ElectIf(Wins(i), i, currentTerm'[i]) /\ UNCHANGED <<acks, committed>>
Moves(does, i, p)        == P!MoveIf(does, i, p) /\ UNCHANGED <<treeVars, acks, committed>>
Acks(i, k)               == P!AckUpTo(i, k) /\ UNCHANGED <<last, treeVars, committed>>
Commits(does, i, k)      == P!CommitIf(does, i, k) /\ UNCHANGED <<last, treeVars, acks>>

\* The prover adds XHistory to each action X, and checks that this excludes no step.
StandHistory(i, isReleased)    == Elects(i)
CountVoteHistory(i, m)         == Elects(i)
AppendWriteHistory(i, w)       == Writes(i, w.value, lastChange[last[i]])
AppendVotersHistory(i, config) == Writes(i, config, P!Change(i, config, commitIndex[i]))
CountEntriesHistory(i, m)      == Commits(Leaves(i, m), i, commitIndex'[i])
FollowHistory(i, m, installs)  == Moves(Fits(i, m) /\ ~Has(last[i], EndOf(m)), i, EndOf(m))
RespondHistory(i, r, index)    == Acks(i, IF r.success THEN index ELSE 0)
SaveHistory(i, index)          == Acks(i, IF Leads(i) THEN index ELSE 0)
ApplyHistory(i, index)         == Commits(Leads(i), i, index)
CrashHistory(i, opens)         == Moves(TRUE, i, Pos(i, saved[i]))
LoseDiskHistory(i, length)     == Moves(TRUE, i, P!Empty)
RejoinHistory(i, m, b)         == P!MoveIf(TRUE, i, EndOf(m)) /\ acks' = acks \cup {P!AckOf(i, b.at)} /\ UNCHANGED <<treeVars, committed>>
OtherHistory                   == UNCHANGED <<last, treeVars, acks, committed>>

ProofInit == Init /\ P!HistoryInit
ProofNext == Next

----------------------------------------------------------------------------
Typed == INSTANCE Raft WITH Value <- Value \cup Configurations
Each  == [Server -> Nat]

CoreOK     == Typed!TypeOK /\ log \in [Server -> Seq(Typed!Entry)]
MessagesOK == messages \subseteq (Typed!RequestVotes \cup Typed!RequestVoteResponses
                                  \cup Typed!AppendEntriesMessages \cup Typed!AppendEntriesResponses)
ServerOK ==
    /\ saved \in Each /\ applied \in Each /\ compacted \in Each /\ chosen \in Seq(Typed!Entry)
    /\ held \subseteq Raft!AppendEntriesResponses /\ offered \subseteq (Nat \X (Nat \ {0})) /\ admits \subseteq P!Barriers
    /\ isOpened \in [Server -> BOOLEAN] /\ leaders \subseteq (Nat \X Server) /\ commits \subseteq (Nat \X Nat)
GuardOK ==
    /\ promisedTerm \in Each /\ promisedUntil \in Each /\ round \in Each /\ releasedTerm \in Each
    /\ heardTerm \in [Server -> Each] /\ heardRound \in [Server -> Each] /\ heardUntil \in [Server -> Each]
    /\ longest \in Each /\ clock \in Each /\ earlier \in Each /\ released \subseteq Nat
    /\ confirms \subseteq [term : Nat, from : Server, to : Server, round : Nat, stamp : Nat, promise : Nat]
    /\ responses \subseteq [term : Nat, from : Server, to : Server, round : Nat, stamp : Nat, promise : Nat, began : Nat, seen : Nat]
    /\ rounds \subseteq [term : Nat, number : Nat, index : Nat, leader : Server, invoked : Nat, chosen : Nat]
ClientsOK ==
    /\ invoked \in Nat /\ writes \subseteq [id : Nat, value : Value] /\ reads \subseteq Nat /\ pending \subseteq Nat
    /\ appended \subseteq [id : Nat, value : Value, term : Nat, index : Nat \ {0}]
    /\ readIndexes \subseteq [id : Nat, index : Nat]
    /\ answers \subseteq [id : Nat, outcome : {"DONE", "REFUSED"}, index : Nat, result : Seq(Typed!Entry),
                          server : Server \cup {Nil}, invoked : Nat]

Ordered == \A i \in Server : compacted[i] <= applied[i] /\ applied[i] <= saved[i] /\ saved[i] <= Len(log[i])

\* Logs.
IsIn(q, e, k) == Has(q, At(e.term, k)) /\ valueAt[At(e.term, k)] = e.value

LastIsEnd == \A i \in Server : last[i] = Pos(i, Len(log[i]))
LogIsPath == \A i \in Server : \A k \in DOMAIN log[i] : IsIn(last[i], log[i][k], k)
PathIsLog == \A i \in Server, p \in P!Position : Has(last[i], p) => p.index <= Len(log[i]) /\ p = Pos(i, p.index)

SameChange == \A i \in Server : Core!LastConfig(log[i]) = lastChange[last[i]].index
SameVoters == \A i \in Server : Core!Config(log[i]) = P!VotersAt(last[i])
SameGuard  == \A i \in Server : Guard!ConfigAt(log[i], Guard!LastConfig(log[i], Len(log[i]))) = P!VotersAt(last[i])
SameQuorum == \A config \in P!Configs : \A s \in SUBSET Server : IsElectionQuorum(config, s) => IsQuorum(config, s)

\* Votes.
RequestMsg == \A m \in Sent("RequestVote") : VoteOf(m.from, m.term, m.from, m.lastLogTerm, m.lastLogIndex) \in votes
VoteMsg    == \A m \in Sent("RequestVoteResponse") :
                  m.voteGranted => \E v \in votes : v.from = m.from /\ v.for.from = m.to /\ v.for.term = m.term
CountedVoted == \A i, j \in Server : j \in votesGranted[i] => P!VoteOf(j, P!Request(i, currentTerm[i])) \in votes
CandidateSettled == \A i \in Server : role[i] = Raft!Candidate => commitIndex[i] <= applied[i]

\* Entries. A term that has had a leader gets no other.
LeadsIn(i, u) == Leads(i) /\ currentTerm[i] = u
WasLed(u)     == u >= 1 /\ Tip(u).index > 0
Reaches(u, k) == \E c \in committed : c.term <= u /\ k <= c.index

AppendFrom == \A m \in Sent("AppendEntries") : WasLed(m.term) /\ ~LeadsIn(m.to, m.term)
AppendMsg  == \A m \in Sent("AppendEntries") :
                  /\ Has(Tip(m.term), PrevOf(m))
                  /\ \A k \in DOMAIN m.entries : IsIn(Tip(m.term), m.entries[k], m.prevLogIndex + k)
EndInTerm  == \A m \in Sent("AppendEntries") : Has(Tip(m.term), EndOf(m))
EndHasAll  == \A m \in Sent("AppendEntries") :
                  Has(EndOf(m), PrevOf(m)) /\ \A k \in DOMAIN m.entries : IsIn(EndOf(m), m.entries[k], m.prevLogIndex + k)

\* The tests of HandleAppendEntries, by positions.
HasTerm(i, k, t) == k <= Len(log[i]) /\ log[i][k].term = t
MatchIsHas   == \A m \in Sent("AppendEntries") :
                    Has(last[m.to], PrevOf(m)) <=> (m.prevLogIndex = 0 \/ HasTerm(m.to, m.prevLogIndex, m.prevLogTerm))
HasIsPresent == \A m \in Sent("AppendEntries") : \A k \in DOMAIN m.entries :
                    Has(last[m.to], EndOf(m)) => HasTerm(m.to, m.prevLogIndex + k, m.entries[k].term)
PresentIsHas == \A m \in Sent("AppendEntries") :
                    Len(m.entries) > 0 /\ HasTerm(m.to, EndOf(m).index, EndOf(m).term) => Has(last[m.to], EndOf(m))
EndHasPrefix == \A m \in Sent("AppendEntries") : \A k \in DOMAIN log[m.to] :
                    Has(last[m.to], PrevOf(m)) /\ k <= m.prevLogIndex => Has(EndOf(m), At(log[m.to][k].term, k))

\* Acknowledgements.
Acked(j, u, k) == k <= Tip(u).index /\ \A p \in P!UpTo(u, k) : k > 0 => P!AckOf(j, p) \in acks
AckedStays == \A j \in Server, u, k \in Nat : Acked(j, u, k) => Acked(j, u, k)'

HeldTerm == \A r \in held : /\ ~isRejoining[r.from] /\ r.term <= currentTerm[r.from]
                            /\ r.success => r.matchIndex <= Tip(r.term).index
HeldKept == \A r \in held, p \in written :
                r.success /\ r.term = currentTerm[r.from] /\ p.term = r.term /\ p.index <= r.matchIndex => Has(last[r.from], p)
AckMsg      == \A m \in Sent("AppendEntriesResponse") : m.success => Acked(m.from, m.term, m.matchIndex)
MatchAcked  == \A i, j \in Server : matchIndex[i][j] > 0 => Acked(j, currentTerm[i], matchIndex[i][j])
LeaderAcked == \A i \in Server, p \in written : LeadsIn(i, p.term) /\ p.index <= saved[i] => P!AckOf(i, p) \in acks
AckSaved    == \A a \in acks : isRejoining[a.from] \/ P!IsDropped(a.at) \/ a.at.index <= saved[a.from]
DiskHasAcks == \A a \in acks : isRejoining[a.from] \/ P!IsDropped(a.at) \/ P!AtLeast(Pos(a.from, saved[a.from]), a.at)

\* Commits. What a leader has counted beyond what it has applied, the rest of a quorum has acknowledged.
Backers(i) == {j \in Server : j = i \/ matchIndex[i][j] >= commitIndex[i]}
IsBacked   == \A i \in Server : Leads(i) /\ commitIndex[i] > applied[i] => IsQuorum(P!VotersAt(last[i]), Backers(i))

Knows(i, k)  == k <= applied[i] \/ (k <= commitIndex[i] /\ (~Leads(i) \/ IsSettled(i)))
KnownIsDone  == \A i \in Server : \A k \in DOMAIN log[i] : Knows(i, k) => Done(currentTerm[i], log[i][k].term, k)
AppliedReaches  == \A i \in Server : Reaches(currentTerm[i], applied[i])
AppliedInTerm   == \A i \in Server : \A k \in DOMAIN log[i] :
                    k <= applied[i] /\ log[i][k].term = currentTerm[i] => At(currentTerm[i], k) \in committed
CommitMsg    == \A m \in Sent("AppendEntries") : Reaches(m.term, m.leaderCommit)
OfferedOK    == \A o \in offered : Reaches(o[1], o[2]) /\ o[2] <= Len(chosen)
ReachedIsDone == \A u, k \in Nat, p \in P!Position : Reaches(u, k) /\ Has(Tip(u), p) /\ p.index <= k => Done(u, p.term, p.index)
LeadersKnow  == \A m \in Sent("AppendEntries") : \A k \in DOMAIN log[m.to] :
                    m.term >= currentTerm[m.to] /\ Knows(m.to, k) => Has(Tip(m.term), At(log[m.to][k].term, k))
KnownStays   == \A m \in Sent("AppendEntries") : \A k \in DOMAIN log[m.to] :
                    m.term >= currentTerm[m.to] /\ Knows(m.to, k) /\ ~Has(last[m.to], EndOf(m)) =>
                        k < EndOf(m).index /\ Has(EndOf(m), At(log[m.to][k].term, k))
LeaderApplied   == \A i \in Server, c \in committed : LeadsIn(i, c.term) => c.index <= applied[i]
AppliedEarlier  == \A i \in Server : \A k \in DOMAIN log[i] :
                    role[i] # Raft!Follower /\ commitIndex[i] < k /\ k <= applied[i] => log[i][k].term < currentTerm[i]

ChosenIsDone == \A k \in DOMAIN chosen : \E c \in committed : IsIn(c, chosen[k], k)
AppliedInChosen == \A i \in Server : applied[i] <= Len(chosen)
DoneIsChosen == \A i \in Server : \A k \in DOMAIN log[i] :
                    k <= Len(chosen) /\ Done(currentTerm[i], log[i][k].term, k) => log[i][k] = chosen[k]

CommitsOK == \A c \in commits : Reaches(c[1], c[2]) /\ c[2] <= Len(chosen)

\* Leaders.
LeadersRecorded == \A i \in Server : Leads(i) => <<currentTerm[i], i>> \in leaders
LeadersOnce     == \A a \in leaders : WasLed(a[1]) /\ \A b \in leaders : a[1] = b[1] => a[2] = b[2]
SenderLed       == \A m \in Sent("AppendEntries") : <<m.term, m.from>> \in leaders /\ m.from # m.to
LeaderReaches   == \A i \in Server, u, k \in Nat : Leads(i) /\ u <= currentTerm[i] /\ Reaches(u, k) =>
                       k <= Len(log[i]) /\ Reaches(currentTerm[i], k)

\* A server that is not opened keeps all that it has sent as a leader, until its term ends.
Keeps(i, u, k) == <<u, i>> \in leaders /\ (~isOpened[i] => u <= currentTerm[i] /\ (u = currentTerm[i] => k <= saved[i]))
SenderKeeps ==
    /\ \A m \in Sent("AppendEntries") : Keeps(m.from, m.term, m.prevLogIndex + Len(m.entries))
    /\ \A r \in held : r.success => Keeps(r.to, r.term, r.matchIndex)
    /\ \A m \in Sent("AppendEntriesResponse") : m.success => Keeps(m.to, m.term, m.matchIndex)

\* Rejoining.
BarrierOK  == \A b \in barriers : WasLed(b.at.term) /\ At(b.at.term, b.at.index - 1) \in written
AdmitOK    == \A b \in admits : b \in barriers /\ b.at \in committed
AdmitWaits == \A b \in admits, i \in Server : LeadsIn(i, b.at.term) => b.until <= clock[i]
SnapshotHasBarrier == \A m \in Sent("AppendEntries"), b \in admits :
                          IsSnapshot(m) /\ Len(m.entries) >= b.at.index => P!AtLeast(EndOf(m), b.at)

----------------------------------------------------------------------------
\* Reads. A leader that nobody has deposed has applied all. Otherwise each of its quorums has one of its deposers.

LatestHasAll == \A i \in Server : Leads(i) /\ top <= currentTerm[i] /\ HasAppliedInTerm(i) => applied[i] >= Len(chosen)

IsPast(i, m, time) ==
    /\ WasLed(m.term) /\ \A j \in Server : LeadsIn(j, m.term) => j = i
    /\ LeadsIn(i, m.term) => m.round <= round[i] /\ earlier[i] + m.stamp <= time

LeadersRemember ==
    /\ \A m \in confirms : IsPast(m.from, m, Time(m.from))
    /\ \A m \in responses : IsPast(m.to, m, m.seen)
    /\ \A t \in released : WasLed(t) /\ \A i \in Server : LeadsIn(i, t) => releasedTerm[i] = t

WasSent(m, i, j) == m.from = j /\ m.to = i /\ m.term = heardTerm[i][j]
HeardWasSent ==
    \A i, j \in Server : heardTerm[i][j] > 0 =>
        /\ heardRound[i][j] > 0 => \E m \in responses : WasSent(m, i, j) /\ m.round = heardRound[i][j]
        /\ heardUntil[i][j] > 0 => \E m \in responses : WasSent(m, i, j) /\ m.stamp + m.promise = heardUntil[i][j]

RoundsInv == \A r \in rounds : r.index < r.chosen =>
                 /\ r.number > 0 /\ r.term < top
                 /\ \A m \in responses : m.to = r.leader /\ m.term = r.term /\ m.round >= r.number => m.from \notin deposers[r.term]

\* A promise on which a leader may still rely. A lost disk forgets it, but its server is not admitted before it ends.
IsLive(m) == LeadsIn(m.to, m.term) /\ m.term \notin released /\ IsRunning(m) /\ clock[m.to] < m.stamp + m.promise

PromiseSaved == \A i \in Server : promisedUntil[i] <= clock[i] + longest[i]
WasAsked     == \A m \in responses : \E c \in confirms : c.term = m.term /\ m.stamp + m.promise <= c.stamp + c.promise
BarrierCovers == \A b \in barriers, m \in responses : P!IsAwaited(b) /\ m.from = b.for =>
                     /\ m.term = b.at.term => m.stamp + m.promise <= b.until
                     /\ m.term > b.at.term => P!IsDropped(b.at)
PromiseKept == \A m \in responses : IsLive(m) /\ top <= m.term /\ ~isRejoining[m.from] =>
                   m.began + m.promise <= earlier[m.from] + promisedUntil[m.from] /\ promisedTerm[m.from] \in {0, m.term}
NoLaterVote == \A m \in responses, v \in votes :
                   IsLive(m) /\ top <= m.term /\ v.from = m.from => v.for.term <= m.term \/ P!IsStale(v.for)
NoDeposer   == \A m \in responses : IsLive(m) => m.from \notin deposers[m.term]

RoundsAreFresh == \A r \in rounds : IsConfirmed(r.leader, r.term, r.number) => r.index >= r.chosen
LeasesAreFresh == \A i \in Server, drift \in Nat : HasLease(i, drift) => applied[i] >= Len(chosen)

----------------------------------------------------------------------------
\* Client operations. The answers that precede an operation are fixed once it is invoked, and all lie within `chosen`.

IdsOK ==
    /\ \A w \in writes : w.id <= invoked /\ w.id \notin reads /\ \A v \in writes : v.id = w.id => v.value = w.value
    /\ \A id \in reads : id <= invoked
    /\ \A id \in pending : id <= invoked /\ id \notin reads
    /\ \A e \in appended : [id |-> e.id, value |-> e.value] \in writes /\ e.id \notin pending
    /\ \A r \in readIndexes : r.id \in reads
    /\ \A r \in rounds : r.invoked <= invoked
    /\ \A a \in answers : a.id <= invoked

PendingWasInvoked == \A id \in pending : \E w \in writes : w.id = id

\* A write has its own position, which no leader has written before.
PosOf(e) == At(e.term, e.index)

NextIsNew       == \A i \in Server : Leads(i) => At(currentTerm[i], Len(log[i]) + 1) \notin written
ChosenIsWritten == \A k \in DOMAIN chosen : At(chosen[k].term, k) \in written /\ valueAt[At(chosen[k].term, k)] = chosen[k].value
AppendedIsWritten == \A e \in appended : PosOf(e) \in written /\ valueAt[PosOf(e)] = e.value
WrittenIsAppended == \A p \in written : valueAt[p] \notin Configurations \cup {NoOp} => \E e \in appended : PosOf(e) = p
AppendedOnce      == \A e, f \in appended : e.id = f.id <=> PosOf(e) = PosOf(f)

RefusedIsDropped == \A a \in answers : a.outcome = "REFUSED" => a.id \notin pending /\ \A e \in appended : e.id # a.id
AnswersInChosen  == \A a \in answers : a.index <= Len(chosen)
RoundsCover      == \A r \in rounds, a \in answers : Precedes(a, r.invoked) => a.index <= r.chosen
ReadIndexesCover == \A r \in readIndexes, a \in answers : Precedes(a, r.id) => a.index <= r.index
=============================================================================
