------------------------------- MODULE RaftCode -------------------------------
(***************************************************************************)
(* What is proved of the Java core. Take any server, `self`, in any        *)
(* reachable state of RaftSnapshotsInduction, and the Java objects that    *)
(* Node describes. proof/RaftCode.json says which method each call X is.   *)
(* If Assumed and XGiven hold, the constructors of XArguments keep what    *)
(* they get. They throw if XWellFormed is false, and otherwise only if     *)
(* XOrdered is. No argument is null. The call ends, and:                   *)
(*                                                                         *)
(* - Either it throws an InvalidInputException, IllegalArgumentException   *)
(*   or IndexOutOfBoundsException by a statement of its own, and has       *)
(*   changed nothing. Then XAccepted is false.                             *)
(* - Or it returns what XResult describes, and of which XReturns holds. If *)
(*   there is an XStep, the spec has a next state of which XStep holds,    *)
(*   and, if XGenuine, Node, Kept and OthersStay. Otherwise it has changed *)
(*   nothing.                                                              *)
(*                                                                         *)
(* A condition that is not defined, such as XGiven, is TRUE. A variable    *)
(* that gets no value from After or from an equation of XStep keeps its    *)
(* value. So only a call that says so changes the Config or the Guard.     *)
(*                                                                         *)
(* An object is written as a record, and null as Nil or with the field     *)
(* isNull. A field that is not written may hold anything. A list that      *)
(* cannot be modified is a sequence. What comes back from Java has the     *)
(* fields isNull and class too, and a list is [size, at].                  *)
(***************************************************************************)
EXTENDS RaftPace

VARIABLES
    \* The server's Config, and what follows from it.
    servers, minTimeout, maxTimeout, maxEntries, place, peers,
    \* Part of the policy: whether the leader's guess of nextIndex is always an index of its log.
    guessesInLog,
    \* For each configuration, the lists in its Voters. If it is not joint, the second is the first again.
    \* For each list, the position of each server in it.
    isJoint, firstVoters, secondVoters, rank,
    \* The server's state beyond that of the spec.
    nextIndex, leader, elapsed, aheadSince, handedOut,
    \* That of its Guard, as in Guard.tla.
    promisedTerm, promisedUntil, round, releasedTerm, heardTerm, heardRound, heardUntil,
    \* History: its durable state at the last Journal.take or restart, and the index after which that has the entries.
    savedTerm, savedVote, savedLog, savedPrefix,
    \* What its Journal knows of the calls since then.
    unchanged, isDue, hasFence,
    \* The arguments of a call. A note is a Confirm or a ConfirmResponse.
    msg, proposed, upTo, peer, note, now, length, isReleased, wantsWhole, hasHeader, sumHasPrefix, sumAfter

\* Its operators use no variable of Reads.tla.
Guard == INSTANCE Guard WITH stored <- log, OnAppend <- TRUE, reads <- {}, forwarded <- {}, promised <- {}, lease <- {}

Result == INSTANCE CoreResults

\* Not assumed: it only tells the prover of which sort each variable is. A number may be negative.
Sorts ==
    /\ self \in Server /\ servers \in Seq(Server) /\ place \in [Server -> Nat] /\ peers \in Seq(Server)
    /\ minTimeout \in Nat /\ maxTimeout \in Nat /\ heartbeatInterval \in Nat /\ maxEntries \in Nat
    /\ isJoint \in [Configs -> BOOLEAN] /\ rank \in [Seq(Server) -> [Server -> Nat]]
    /\ firstVoters \in [Configs -> Seq(Server)] /\ secondVoters \in [Configs -> Seq(Server)]
    /\ nextIndex \in [Server -> Nat] /\ leader \in Server \cup {Nil} /\ elapsed \in Nat /\ aheadSince \in Nat
    /\ handedOut \in Nat
    /\ savedTerm \in Nat /\ savedVote \in Server \cup {Nil} /\ savedLog \in Seq(Any!Raft!Entry) /\ savedPrefix \in Nat
    /\ unchanged \in Nat /\ isDue \in BOOLEAN /\ hasFence \in BOOLEAN
    /\ wantsWhole \in BOOLEAN /\ hasHeader \in BOOLEAN /\ sumHasPrefix \in BOOLEAN /\ sumAfter \in Nat
    /\ promisedTerm \in [Server -> Nat] /\ promisedUntil \in [Server -> Nat]
    /\ round \in [Server -> Nat] /\ releasedTerm \in [Server -> Nat] /\ heardTerm \in [Server -> [Server -> Nat]]
    /\ heardRound \in [Server -> [Server -> Nat]] /\ heardUntil \in [Server -> [Server -> Nat]]
    /\ note \in [term : Nat, from : Server, to : Server, round : Nat, stamp : Nat, promise : Nat]
    /\ now \in Nat /\ length \in Nat /\ isReleased \in BOOLEAN
    /\ pipelines \in BOOLEAN /\ guessesInLog \in BOOLEAN
    /\ msg \in AnyMessage /\ proposed \in Value /\ upTo \in Nat /\ peer \in Server

----------------------------------------------------------------------------
\* What is assumed.

MaxInt == 2147483647
Half   == 1073741823
Large  == Half * Half

\* The servers of the Config. The spec may have more, and they stand for the names that the server does not know.
Cluster == {j \in Server : place[j] > 0}
Peers   == Cluster \ {self}
Anyone  == {j \in Server : TRUE}

PeerPlace(j) == IF place[j] < place[self] THEN place[j] ELSE place[j] - 1

\* What the constructor of Config ensures. The servers may have any order.
IsConfigured ==
    /\ self \in Cluster
    /\ \A j \in Cluster : place[j] \in DOMAIN servers /\ servers[place[j]] = j
    /\ \A k \in DOMAIN servers : place[servers[k]] = k
    /\ Len(peers) = Len(servers) - 1
    /\ \A k \in DOMAIN peers : peers[k] = servers[IF k < place[self] THEN k ELSE k + 1]
    /\ \A j \in Peers : peers[PeerPlace(j)] = j
    /\ 1 <= heartbeatInterval /\ heartbeatInterval < minTimeout /\ minTimeout <= maxTimeout /\ maxTimeout <= MaxInt
    /\ maxEntries \in 1..MaxInt

Lists(list, set) ==
    /\ Len(list) = Cardinality(set) /\ Len(list) \in 1..Half
    /\ \A k \in DOMAIN list : list[k] \in set /\ rank[list][list[k]] = k
    /\ \A j \in set : rank[list][j] \in DOMAIN list /\ list[rank[list][j]] = j

\* What the constructor of Voters ensures.
IsVoters(config) ==
    /\ ~isJoint[config] => secondVoters[config] = firstVoters[config]
    /\ \E first, second \in config :
           /\ Lists(firstVoters[config], first) /\ Lists(secondVoters[config], second)
           /\ ~isJoint[config] => second = first
           /\ \A set \in config : set = first \/ set = second

IsInCluster(config) ==
    /\ \A k \in DOMAIN firstVoters[config] : firstVoters[config][k] \in Cluster
    /\ \A k \in DOMAIN secondVoters[config] : secondVoters[config][k] \in Cluster

\* The configurations of the spec are Voters. Every server has the same Config.voters. Its Config.servers may lack some
\* voters, which it then treats as down.
ConfigsAreVoters == \A config \in Configs : IsVoters(config)

\* There are fewer than 2^30 servers. Before a call, there are fewer than 2^30 entries in memory, terms and indexes are
\* below about 2^60, and the timer was reset within 2^31 ticks.
FewServers == Cardinality(Server) < Half

Bounds ==
    /\ Len(servers) < Half /\ Len(log[self]) - compacted[self] < Half
    /\ Len(log[self]) < Large /\ currentTerm[self] < Large /\ elapsed < MaxInt

\* The invariant of the server's objects. The call Restart establishes it: that call's proof does not assume it.
Kept ==
    /\ elapsed >= 0 /\ aheadSince \in (0 - 1)..MaxInt
    /\ handedOut \in SurelyCommitted(self)..everHandedOut[self]
    \* Log.termAt knows no term before the snapshot's last. None of these entries could be committed by counting.
    /\ role[self] # Raft!Follower /\ compacted[self] > commitIndex[self] =>
           log[self][compacted[self]].term < currentTerm[self]
    \* So only one arm of the CASE in HandleRequestVoteResponse applies.
    /\ role[self] = Raft!Candidate =>
           ~IsQuorum(Config(log[self]), votesGranted[self]) /\ ~IsQuorum(Config(log[self]), votesRefused[self])
    /\ role[self] # Raft!Follower => votedFor[self] = self
    /\ \A j \in Server \ Peers : matchIndex[self][j] = 0
    /\ role[self] = Raft!Leader =>
           \A j \in Peers : matchIndex[self][j] < nextIndex[j] /\ nextIndex[j] <= Len(log[self]) + 1
    /\ role[self] = Raft!Leader /\ guessesInLog =>
           \A j \in Peers : nextIndex[j] <= Len(log[self]) \/ nextIndex[j] = matchIndex[self][j] + 1
    /\ role[self] = Raft!Leader => elapsed < heartbeatInterval
    /\ savedPrefix \in 0..Len(savedLog) /\ unchanged >= 0 /\ Agree(savedLog, log[self], unchanged)
    /\ ~isDue => /\ savedTerm = currentTerm[self] /\ savedVote = votedFor[self]
                 /\ Len(savedLog) = unchanged /\ Len(log[self]) = unchanged

\* Of the spec, Kept reads only these variables. So no call affects the Kept of another server.
OthersStay ==
    \A j \in Server \ {self} :
        /\ currentTerm'[j] = currentTerm[j] /\ votedFor'[j] = votedFor[j] /\ log'[j] = log[j] /\ role'[j] = role[j]
        /\ commitIndex'[j] = commitIndex[j] /\ matchIndex'[j] = matchIndex[j]
        /\ votesGranted'[j] = votesGranted[j] /\ votesRefused'[j] = votesRefused[j]
        /\ compacted'[j] = compacted[j] /\ everHandedOut'[j] = everHandedOut[j]

Assumed == IsConfigured /\ ConfigsAreVoters /\ FewServers /\ Bounds /\ Kept

\* The policies for nextIndex. All calls are proved under one of them, and RaftProgressInduction holds for each.
\* The first lets the back-off rely on the distance from the log's last entry.
WaitsInLog == ~pipelines /\ guessesInLog
Waits      == ~pipelines /\ ~guessesInLog
Pipelines  == pipelines /\ ~guessesInLog

\* The plan may name only these, since a policy is assumed.
Policies == {WaitsInLog, Waits, Pipelines}

----------------------------------------------------------------------------
\* The Java objects of the server, between two calls.

Mutable(collection) == [mutable |-> collection]
List(sequence)      == [k \in DOMAIN sequence |-> sequence[k]]

\* A Voters is known by its configuration, and has these fields.
JavaVoters(config)   == [key |-> config]
VotersFields(config) == [when |-> isJoint[config],
                         then |-> [sets |-> <<List(firstVoters[config]), List(secondVoters[config])>>],
                         else |-> [sets |-> <<List(firstVoters[config])>>]]

JavaEntry(e) == [term   |-> e.term,
                 value  |-> IF e.value \in Configurations THEN NoOp ELSE e.value,
                 voters |-> [isNull |-> e.value \notin Configurations, key |-> e.value]]

JavaEntries(entries, after) == [k \in 1..(Len(entries) - after) |-> JavaEntry(entries[after + k])]

\* LastConfig and Config of a log up to an index.
LastConfigAt(entries, index) ==
    LET indexes == {0} \cup {k \in DOMAIN entries : k <= index /\ entries[k].value \in Configurations}
    IN CHOOSE k \in indexes : \A other \in indexes : k >= other

ConfigUpTo(entries, index) ==
    LET last == LastConfigAt(entries, index) IN IF last = 0 THEN Initial ELSE entries[last].value

JavaSnapshot(entries, index) ==
    [index |-> index, term |-> Raft!TermAt(entries, index), voters |-> JavaVoters(ConfigUpTo(entries, index))]

ConfigWith(list) == [id |-> self, servers |-> list, voters |-> JavaVoters(Initial), maxEntries |-> maxEntries,
                     minElectionTimeout |-> minTimeout, maxElectionTimeout |-> maxTimeout,
                     heartbeatInterval |-> heartbeatInterval]

JavaConfig == ConfigWith(List(servers))

JavaGuard ==
    [promisedTerm |-> promisedTerm[self], promisedUntil |-> promisedUntil[self],
     round |-> round[self], releasedTerm |-> releasedTerm[self],
     heard |-> Mutable([j \in {k \in Server : heardTerm[self][k] > 0} |->
                           [term |-> heardTerm[self][j], round |-> heardRound[self][j], until |-> heardUntil[self][j]]])]

VotersIndex == Raft!Max(LastConfig(log[self]), compacted[self])

Node ==
    [config     |-> JavaConfig,
     elapsed    |-> elapsed,
     aheadSince |-> aheadSince,
     handedOut  |-> handedOut,
     guard      |-> JavaGuard,
     journal    |-> [prefix |-> JavaSnapshot(savedLog, savedPrefix), unchanged |-> unchanged,
                     isDue |-> isDue, hasFence |-> hasFence],
     raft       |->
        [config         |-> JavaConfig,
         peers          |-> List(peers),
         currentTerm    |-> currentTerm[self],
         votedFor       |-> votedFor[self],
         commitIndex    |-> commitIndex[self],
         heardInTime    |-> FALSE,
         outbox         |-> Mutable(<< >>),
         logChangedFrom |-> 0,
         log  |-> [entries       |-> Mutable(JavaEntries(log[self], compacted[self])),
                   snapshot      |-> JavaSnapshot(log[self], compacted[self]),
                   configuration |-> [index |-> VotersIndex, voters |-> JavaVoters(Config(log[self]))]],
         role |-> [class        |-> role[self],
                   leader       |-> leader,
                   votesGranted |-> Mutable(votesGranted[self]),
                   votesRefused |-> Mutable(votesRefused[self]),
                   progress     |-> Mutable([j \in Peers |-> [matchIndex |-> matchIndex[self][j],
                                                              nextIndex  |-> nextIndex[j]]])]]]

\* What the server has saved, with a snapshot up to an index.
DiskAt(index) ==
    [hardState |-> [currentTerm |-> currentTerm[self], votedFor |-> votedFor[self]],
     snapshot  |-> [when |-> index = 0, then |-> Nil, else |-> JavaSnapshot(log[self], index)],
     log       |-> JavaEntries(log[self], index)]

Disk == DiskAt(compacted[self])

\* The next state, as far as it is read from the objects after a call. The step's equations give the log and the
\* messages. All is then compared with the step and with Node, so a wrong reading proves nothing.
After(node) ==
    LET raft == node.raft
        r    == raft.role
        Put(variable, value) == [variable EXCEPT ![self] = value]
    IN [currentTerm  |-> Put(currentTerm, raft.currentTerm),
        votedFor     |-> Put(votedFor, raft.votedFor),
        role         |-> Put(role, r.class),
        commitIndex  |-> Put(commitIndex, raft.commitIndex),
        votesGranted |-> Put(votesGranted, {j \in r.votesGranted : r.class = Raft!Candidate}),
        votesRefused |-> Put(votesRefused, {j \in r.votesRefused : r.class = Raft!Candidate}),
        matchIndex   |-> Put(matchIndex, [j \in Server |-> IF r.class = Raft!Leader /\ j \in Peers
                                                           THEN r.progress.at[j].matchIndex ELSE 0]),
        compacted    |-> Put(compacted, raft.log.snapshot.index),
        nextIndex    |-> [j \in Server |-> r.progress.at[j].nextIndex],
        leader       |-> r.leader,
        elapsed      |-> node.elapsed,
        handedOut    |-> node.handedOut,
        hasFence     |-> node.journal.hasFence,
        aheadSince   |-> node.aheadSince]

----------------------------------------------------------------------------
\* What a Ready says. This is all that the world sees of a server.

IsEntry(java, e) ==
    /\ java.term = e.term
    /\ IF e.value \in Configurations
       THEN java.value = NoOp /\ ~java.voters.isNull /\ java.voters.key = e.value
       ELSE java.value = e.value /\ java.voters.isNull

Holds(list, entries, after) == list.size >= 0 /\ \A k \in 1..list.size : IsEntry(list.at[k], entries[after + k])

IsSnapshotAt(java, entries, index) ==
    java.index = index /\ java.term = Raft!TermAt(entries, index) /\ java.voters.key = ConfigUpTo(entries, index)

\* If the caller saves what it is told to, the disk is Disk again.
Saves(ready) ==
    /\ ready.mustPersist = ~(ready.hardState.isNull /\ ready.snapshot.isNull /\ ready.log.isNull)
    /\ currentTerm'[self] = IF ready.hardState.isNull THEN currentTerm[self] ELSE ready.hardState.currentTerm
    /\ votedFor'[self] = IF ready.hardState.isNull THEN votedFor[self] ELSE ready.hardState.votedFor
    /\ IF ready.snapshot.isNull
       THEN LET kept == IF ready.log.isNull THEN Len(log[self]) ELSE ready.log.from - 1
            IN /\ compacted'[self] = compacted[self] /\ kept \in compacted[self]..Len(log[self])
               /\ Len(log'[self]) = kept + (IF ready.log.isNull THEN 0 ELSE ready.log.entries.size)
               /\ \A k \in 1..kept : log'[self][k] = log[self][k]
               /\ ~ready.log.isNull => Holds(ready.log.entries, log'[self], kept)
       ELSE /\ ready.log.isNull /\ compacted'[self] = Len(log'[self])
            /\ IsSnapshotAt(ready.snapshot, log'[self], compacted'[self])

\* It saves nothing that the disk has already.
SavesNoMore(ready) ==
    /\ ~ready.hardState.isNull => currentTerm'[self] # currentTerm[self] \/ votedFor'[self] # votedFor[self]
    /\ ~ready.log.isNull =>
           /\ ready.log.entries.size >= 1
           /\ ready.log.from <= Len(log[self]) => ready.log.entries.at[1].term # log[self][ready.log.from].term
    /\ ~ready.snapshot.isNull /\ ready.snapshot.index <= Len(log[self]) =>
           ready.snapshot.term # Raft!TermAt(log[self], ready.snapshot.index)

\* Each committed entry is handed out once, in order. This is the step HandOut, after the others of the call.
Applies(ready) ==
    /\ everHandedOut' = Raised(self, ready.committedFrom + ready.committed.size - 1)
    /\ handedOut' = Raft!Max(handedOut, SurelyCommitted(self)')
    /\ ready.committedFrom = Raft!Max(handedOut, compacted'[self]) + 1
    /\ ready.committedFrom + ready.committed.size = handedOut' + 1
    /\ Holds(ready.committed, log'[self], ready.committedFrom - 1)

\* The guard and the message of SendAppendEntries.
IsSlice(j) ==
    /\ role[self] = Raft!Leader /\ j.term = currentTerm[self]
    /\ j.prevLogIndex >= 0 /\ j.prevLogIndex + j.entries.size <= Len(log[self])
    /\ j.prevLogTerm = Raft!TermAt(log[self], j.prevLogIndex) /\ Holds(j.entries, log[self], j.prevLogIndex)
    /\ j.leaderCommit \in 0..commitIndex[self]

MaySend(j) == IsSlice(j) /\ j.entries.size <= maxEntries

\* A follower that accepts it learns what is committed, as far as the message covers that.
TellsCommit(j) == j.leaderCommit >= Raft!Min(commitIndex[self], j.prevLogIndex + j.entries.size)

\* Each message is one that the action sends, or that a step of SendAppendEntries can send after it.
IsSent(j) ==
    /\ j.from = self /\ j.to \in Peers
    /\ CASE j.class = "AppendEntries" -> MaySend(j)' /\ TellsCommit(j)'
         [] j.class = "RequestVote" ->
                [type |-> j.class, term |-> j.term, from |-> j.from, to |-> j.to,
                 lastLogIndex |-> j.lastLogIndex, lastLogTerm |-> j.lastLogTerm] \in messages'
         [] j.class = "RequestVoteResponse" ->
                [type |-> j.class, term |-> j.term, from |-> j.from, to |-> j.to,
                 voteGranted |-> j.voteGranted] \in messages'
         [] j.class = "AppendEntriesResponse" ->
                [type |-> j.class, term |-> j.term, from |-> j.from, to |-> j.to,
                 success |-> j.success, matchIndex |-> j.matchIndex] \in messages'
         [] OTHER -> FALSE

\* A follower names the server from which it had an AppendEntries of its term, or none.
KeepsLeader ==
    role'[self] = Raft!Follower =>
        leader' = IF role[self] = Raft!Follower /\ currentTerm'[self] = currentTerm[self] THEN leader ELSE Nil

----------------------------------------------------------------------------
\* Timers, and the pace of a leader. With the statements of the calls below, these give the liveness guarantees:
\*
\* - Election timer. It is reset exactly when the server hears from the current term's leader, grants a vote,
\*   campaigns, or gains or loses leadership.
\* - Campaigning. A voter campaigns no earlier than the minimum timeout and no later than the maximum. A non-voter
\*   follows the rule without PreVote in MEMBERSHIP.md, including the learner delay.
\* - Heartbeats. A new leader sends to every peer immediately, and then at least every heartbeatInterval ticks. Ticks
\*   cause at most one heartbeat per interval.
\* - Commit index. Each AppendEntries advertises the commit index, at least for the entries that the message covers.
\* - Messages. A request gets one response. A proposal, a heartbeat or a new commit index causes at most as many
\*   messages as there are peers. A response causes another message only if it raises matchIndex or makes the leader
\*   backtrack, so every exchange terminates.
\* - Membership changes. A change is accepted once the previous one and an entry of the leader's term are committed.
\*   This is proved for adding or removing one voter and for entering or leaving joint consensus, if Config.servers
\*   lists all voters in the change. Changes that retain an unlisted voter are only tested.
\* - Snapshots. A snapshot is offered if and only if the entry at nextIndex is compacted. Only a rejection moves
\*   nextIndex back into the compacted range. A peer added by addServer may start there.
\* - Disk writes. A Ready never persists a term, vote, entry or snapshot that is already on disk.

Leads      == role'[self] = Raft!Leader
StillLeads == role[self] = Raft!Leader /\ Leads

ViewOf(j) == [matchIndex |-> matchIndex[self][j], nextIndex |-> nextIndex[j], elapsed |-> elapsed]
NewViewOf(j) == [matchIndex |-> matchIndex'[self][j], nextIndex |-> nextIndex'[j], elapsed |-> elapsed']

\* The AppendEntries for a peer: the first message of the Ready, or its own among the last, which go to each peer in turn.
SentTo(ready, j) ==
    LET IsAt(k) == k \in 1..ready.messages.size /\ ready.messages.at[k].class = "AppendEntries" /\ ready.messages.at[k].to = j
        At(k)   == LET m == ready.messages.at[k]
                   IN [exists |-> IsAt(k), prevLogIndex |-> m.prevLogIndex, lastIndex |-> m.prevLogIndex + m.entries.size]
    IN At(IF IsAt(1) THEN 1 ELSE ready.messages.size - Len(peers) + PeerPlace(j))

\* A call as RaftPace describes it.
CallFor(j, isTick, refused, sent) ==
    [old |-> ViewOf(j), new |-> NewViewOf(j), lastIndex |-> Len(log'[self]), compacted |-> compacted'[self],
     isTick |-> isTick, refused |-> refused, sent |-> sent]

\* A timer that does not count on starts again at 0, so that ticks cause heartbeats only once in an interval.
\* Only a refusal lets the leader think that a follower needs a snapshot.
KeepsPace(call) ==
    /\ Paces(call)
    /\ call.new.elapsed = 0 \/ call.new.elapsed = call.old.elapsed + (IF call.isTick THEN 1 ELSE 0)
    /\ NeedsSnapshot(call.new, call.compacted) => NeedsSnapshot(call.old, call.compacted) \/ call.refused > 0

RefusedBy(j, action) ==
    IF action = "Action.HANDLE_APPEND_ENTRIES_RESPONSE" /\ msg.from = j /\ msg.term = currentTerm[self] /\ ~msg.success
    THEN msg.matchIndex ELSE 0

\* The election timer is reset exactly if the server hears from the leader of its term, grants a vote, stands for
\* election, or begins or ceases to lead.
IsReset(ready, action) ==
    \/ action = "Action.HANDLE_APPEND_ENTRIES" /\ msg.term >= currentTerm[self]
    \/ action = "Action.HANDLE_REQUEST_VOTE" /\ ready.messages.at[1].voteGranted
    \/ action = "Action.START_ELECTION"
    \/ Leads # (role[self] = Raft!Leader)

\* aheadSince is what the timer showed when the server was first ahead of a candidate, or -1.
Times(isReset, isTick, isAhead) ==
    ~StillLeads => IF isReset
                   THEN elapsed' = 0 /\ aheadSince' = 0 - 1
                   ELSE /\ elapsed' = elapsed + (IF isTick THEN 1 ELSE 0)
                        /\ aheadSince' = IF isAhead /\ aheadSince < 0 THEN elapsed ELSE aheadSince

\* The last configuration removes the server, and is not known to be committed.
IsLeaving ==
    /\ LastConfig(log[self]) > SurelyCommitted(self)
    /\ \E set \in ConfigUpTo(log[self], LastConfig(log[self]) - 1) : self \in set

HasVoteResult == IsVoter(self, log[self]) \/ IsLeaving

\* Which timeout between the shortest and the longest a voter takes is left open. A server without a vote leaves the first
\* elections to the voters: it waits for four to five of the longest timeouts, from the reset if it is leaving, and
\* otherwise from when it was first ahead.
ElectionDueReturns(due) ==
    /\ due => /\ role[self] # Raft!Leader /\ elapsed + 1 >= minTimeout
              /\ ~IsVoter(self, log[self]) => /\ IsLeaving \/ aheadSince >= 0
                                              /\ elapsed >= (IF IsLeaving THEN 0 ELSE aheadSince) + 4 * maxTimeout
    /\ role[self] # Raft!Leader /\ WillStand(self, aheadSince >= 0) /\ ~due =>
           IF IsVoter(self, log[self]) THEN elapsed + 1 < maxTimeout ELSE elapsed + 1 < aheadSince + 5 * maxTimeout

----------------------------------------------------------------------------
\* All that is demanded of each Ready.

\* A fence of Cluster.tla that changes what is durable.
IsFence(ready, action) ==
    \/ currentTerm'[self] # currentTerm[self] \/ votedFor'[self] # votedFor[self] \/ ~ready.snapshot.isNull
    \/ ~ready.log.isNull /\ ready.log.from <= Len(log[self])
    \/ action = "Action.CHANGE_VOTERS" \/ (Leads /\ ~StillLeads)

Journals(ready, action) ==
    /\ isDue' = (isDue \/ ready.mustPersist) /\ hasFence' = (hasFence \/ IsFence(ready, action))
    /\ unchanged' = IF ~ready.snapshot.isNull THEN 0
                    ELSE IF ready.log.isNull THEN unchanged ELSE Raft!Min(unchanged, ready.log.from - 1)

\* A new leader sends to each peer at once, and takes none to need a snapshot.
ReportsOf(ready, action, isTick) ==
    /\ ready.action = action
    /\ action \notin {"Action.HANDLE_REQUEST_VOTE", "Action.START_ELECTION"} => ~Guard!Votes(self)
    /\ IF action = "Action.HANDLE_APPEND_ENTRIES" /\ msg.term >= currentTerm[self] THEN leader' = msg.from ELSE KeepsLeader
    /\ Saves(ready) /\ SavesNoMore(ready) /\ Journals(ready, action)
    /\ \A k \in 1..ready.messages.size : IsSent(ready.messages.at[k])
    /\ Applies(ready)
    /\ Times(IsReset(ready, action), isTick,
             action = "Action.HANDLE_REQUEST_VOTE" /\ IsAhead(self, msg.lastLogIndex, msg.lastLogTerm))
    /\ \A j \in Peers :
           Leads => IF role[self] = Raft!Leader
                    THEN KeepsPace(CallFor(j, isTick, RefusedBy(j, action), SentTo(ready, j)))
                    ELSE SentTo(ready, j).exists /\ ~NeedsSnapshot(NewViewOf(j), compacted'[self])

Reports(ready, action) == ReportsOf(ready, action, FALSE)
Tells(ready, action)   == Reports(ready, action) /\ ready.snapshot.isNull

SendsAtMost(ready, count) == ready.messages.size <= count

\* The Ready has one message, the response to msg.
Responds(ready, type) ==
    ready.messages.size = 1 /\ ready.messages.at[1].class = type /\ ready.messages.at[1].to = msg.from

Answers(ready) ==
    /\ Responds(ready, "AppendEntriesResponse") /\ ready.messages.at[1].term = currentTerm'[self]
    /\ ready.messages.at[1].success = (/\ msg.term >= currentTerm[self] /\ msg.prevLogIndex <= Len(log[self])
                                       /\ msg.prevLogIndex > 0 => log[self][msg.prevLogIndex].term = msg.prevLogTerm)
    /\ Result!Truncates(self) => hasFence'
    /\ msg.term >= currentTerm[self] => IsAnswer(self, msg, ready.messages.at[1])'

----------------------------------------------------------------------------
\* Messages. The argument has any numbers, also negative ones; it is genuine if a server of the spec has sent it.

Arrives(type) == msg.type = type /\ msg.term < Large
IsGenuine     == msg \in messages
IsAddressed   == msg.to = self /\ msg.from \in Peers

HasHeader == msg.term >= 1 /\ msg.from # msg.to
HasEntries == \A k \in DOMAIN msg.entries :
                  msg.entries[k].term >= 1 /\ msg.entries[k].value \in Value \cup {NoOp} \cup Configurations
HasTermsBetween == \A k \in DOMAIN msg.entries : msg.entries[k].term \in msg.prevLogTerm..msg.term
IsPosition(index, term, most) == index >= 0 /\ term \in 0..most /\ (index = 0 <=> term = 0)

VoteWellFormed     == HasHeader /\ IsPosition(msg.lastLogIndex, msg.lastLogTerm, msg.term - 1)
VotedWellFormed    == HasHeader
AppendedWellFormed == HasHeader /\ msg.matchIndex >= 0
InstallWellFormed  ==
    HasHeader /\ IsPosition(Len(msg.entries), Raft!LastTerm(msg.entries), msg.term) /\ msg.leaderCommit >= 0
AppendWellFormed   ==
    /\ HasHeader /\ IsPosition(msg.prevLogIndex, msg.prevLogTerm, msg.term) /\ msg.leaderCommit >= 0
    /\ HasTermsBetween
AppendOrdered      == \A a, b \in DOMAIN msg.entries : a < b => msg.entries[a].term <= msg.entries[b].term

VoteGiven     == Arrives("RequestVote")
VoteArguments == <<[class |-> "RequestVote", term |-> msg.term, from |-> msg.from, to |-> msg.to,
                    lastLogIndex |-> msg.lastLogIndex, lastLogTerm |-> msg.lastLogTerm]>>
VoteAccepted  == IsAddressed
VoteStep(ready) ==
    /\ IsAddressed /\ Raft!HandleRequestVote(self, msg)
    /\ Tells(ready, "Action.HANDLE_REQUEST_VOTE") /\ Responds(ready, "RequestVoteResponse")
    /\ ready.messages.at[1].voteGranted = Result!Grants(self, msg) /\ ready.messages.at[1].term = currentTerm'[self]
    /\ msg.term > currentTerm[self] =>
           ready.messages.at[1].voteGranted = ~IsAhead(self, msg.lastLogIndex, msg.lastLogTerm)

VotedGiven     == Arrives("RequestVoteResponse")
VotedArguments == <<[class |-> "RequestVoteResponse", term |-> msg.term, from |-> msg.from, to |-> msg.to,
                     voteGranted |-> msg.voteGranted]>>
VotedAccepted  == IsAddressed
VotedStep(ready) ==
    /\ IsAddressed /\ HandleRequestVoteResponse(self, msg) /\ Tells(ready, "Action.HANDLE_REQUEST_VOTE_RESPONSE")
    /\ SendsAtMost(ready, IF Leads /\ ~StillLeads THEN Len(peers) ELSE 0)

\* What a server can tell of a false leader: it leads the term itself, or has committed another entry at an index.
IsNoRival == msg.term = currentTerm[self] => role[self] # Raft!Leader
KeepsCommitted(index, term) ==
    msg.term >= currentTerm[self] /\ index \in compacted[self]..SurelyCommitted(self) => Raft!TermAt(log[self], index) = term

AppendGiven     == Arrives("AppendEntries") /\ HasEntries /\ Len(msg.entries) < Half /\ msg.prevLogIndex < Large
AppendArguments == <<[class |-> "AppendEntries", term |-> msg.term, from |-> msg.from, to |-> msg.to,
                      prevLogIndex |-> msg.prevLogIndex, prevLogTerm |-> msg.prevLogTerm,
                      entries |-> JavaEntries(msg.entries, 0), leaderCommit |-> msg.leaderCommit]>>
AppendAccepted  == IsAddressed /\ IsGenuine
AppendGenuine   == IsGenuine
AppendStep(ready) ==
    /\ IsAddressed /\ IsNoRival /\ KeepsCommitted(msg.prevLogIndex, msg.prevLogTerm)
    /\ \A k \in DOMAIN msg.entries : KeepsCommitted(msg.prevLogIndex + k, msg.entries[k].term)
    /\ IsGenuine => /\ Raft!HandleAppendEntries(self, msg)
                    /\ Tells(ready, "Action.HANDLE_APPEND_ENTRIES")
                    /\ Answers(ready)

IsAckInLog == msg.success /\ msg.term = currentTerm[self] => msg.matchIndex <= Len(log[self])

\* A response causes a message only if it raises matchIndex, or takes the leader back. So each exchange ends.
\* A leader that pipelines moves nextIndex on again when it sends, so there only its message must go back.
Teaches(call) ==
    \/ call.new.matchIndex > call.old.matchIndex
    \/ /\ call.refused > 0 /\ call.sent.exists /\ call.sent.prevLogIndex < call.refused
       /\ pipelines \/ call.new.nextIndex < call.old.nextIndex
    \/ call.new.nextIndex < call.old.nextIndex /\ NeedsSnapshot(call.new, call.compacted)

AppendedGiven     == Arrives("AppendEntriesResponse") /\ msg.matchIndex < Large
AppendedArguments == <<[class |-> "AppendEntriesResponse", term |-> msg.term, from |-> msg.from, to |-> msg.to,
                        success |-> msg.success, matchIndex |-> msg.matchIndex]>>
AppendedAccepted  == IsAddressed /\ IsGenuine
AppendedStep(ready) ==
    /\ IsAddressed /\ IsAckInLog /\ HandleAppendEntriesResponse(self, msg)
    /\ Tells(ready, "Action.HANDLE_APPEND_ENTRIES_RESPONSE")
    /\ LET call == CallFor(msg.from, FALSE, RefusedBy(msg.from, ready.action), SentTo(ready, msg.from))
       IN SendsAtMost(ready, (IF StillLeads /\ Teaches(call) THEN 1 ELSE 0)
                             + (IF commitIndex'[self] > commitIndex[self] THEN Len(peers) ELSE 0))

\* HandleAppendEntries and then, if the snapshot is installed, Adopt.
InstallGiven     == Arrives("AppendEntries") /\ HasEntries /\ Len(msg.entries) < Large
InstallArguments == <<[term |-> msg.term, from |-> msg.from, to |-> msg.to, leaderCommit |-> msg.leaderCommit,
                       snapshot |-> JavaSnapshot(msg.entries, Len(msg.entries))]>>
InstallGenuine   == IsGenuine /\ IsSnapshot(msg)
InstallAccepted  == IsAddressed /\ InstallGenuine
InstallStep(ready) ==
    /\ IsAddressed /\ IsNoRival /\ KeepsCommitted(Len(msg.entries), Raft!LastTerm(msg.entries))
    /\ InstallGenuine => /\ Raft!HandleAppendEntries(self, msg)
                         /\ Reports(ready, "Action.HANDLE_APPEND_ENTRIES")
                         /\ Answers(ready)
                         /\ ~ready.snapshot.isNull => MayAdopt(self, msg)'

----------------------------------------------------------------------------
\* The other calls that are steps.

ElectAccepted == role[self] # Raft!Leader
ElectStep(ready) ==
    /\ StartElection(self)
    /\ Tells(ready, "Action.START_ELECTION")
    /\ \A j \in Peers : LET m == ready.messages.at[PeerPlace(j)] IN m.class = "RequestVote" /\ m.to = j
    /\ ready.messages.size = Len(peers) + (IF Leads THEN Len(peers) ELSE 0)

IsIdle(ready) == UNCHANGED <<serverVars, messages>> /\ Tells(ready, "null")

HeartbeatStep(ready) ==
    /\ IsIdle(ready) /\ SendsAtMost(ready, Len(peers))
    /\ \A j \in Peers : Leads => SendsHeartbeat(CallFor(j, FALSE, 0, SentTo(ready, j)))

TickStep(ready) ==
    /\ ElectionDueReturns(ready.action # "null")
    /\ IF ready.action = "null"
       THEN /\ UNCHANGED <<serverVars, messages>> /\ ReportsOf(ready, "null", TRUE) /\ ready.snapshot.isNull
            /\ SendsAtMost(ready, IF elapsed + 1 >= heartbeatInterval THEN Len(peers) ELSE 0)
       ELSE ElectStep(ready)

\* The empty string is NoOp, and any other is a value.
ProposeGiven     == proposed \in Value \cup {NoOp}
ProposeArguments == <<proposed>>
ProposeAccepted  == role[self] = Raft!Leader /\ proposed # NoOp
ProposeStep(ready) ==
    proposed # NoOp /\ Propose(self, proposed) /\ Tells(ready, "Action.PROPOSE") /\ SendsAtMost(ready, Len(peers))

\* Two configurations have a set of voters in common, as on entering and leaving joint consensus; or they have two sets
\* that differ by one voter.
AddsOneAtMost(fewer, more) == fewer \subseteq more /\ Cardinality(more) <= Cardinality(fewer) + 1
AreNeighbours(a, b)        == \E x \in a, y \in b : AddsOneAtMost(x, y) \/ AddsOneAtMost(y, x)

\* The argument is any Voters, since the spec may have all of them as configurations.
ChangeGiven     == IsVoters(proposed) /\ proposed \in Configurations
ChangeArguments == <<JavaVoters(proposed)>>
ChangeAccepted  ==
    /\ role[self] = Raft!Leader /\ IsInCluster(proposed) /\ AreNeighbours(Config(log[self]), proposed)
    /\ VotersIndex <= commitIndex[self] /\ Raft!TermAt(log[self], commitIndex[self]) = currentTerm[self]
ChangeStep(ready) ==
    /\ proposed \in Configurations /\ ChangeVoters(self, proposed) /\ Tells(ready, "Action.CHANGE_VOTERS")
    /\ SendsAtMost(ready, Len(peers))

\* The disk has the present state, with the entries after upTo.
AllIsSaved ==
    /\ savedTerm' = currentTerm[self] /\ savedVote' = votedFor[self] /\ savedLog' = log[self] /\ savedPrefix' = upTo
    /\ unchanged' = Len(log[self]) /\ isDue' = FALSE /\ hasFence' = FALSE

\* Restart, and then Compact. The result is the new node. With the disk of a server that has never run, nothing changes.
RestartGiven     == MayCompact(self, upTo) /\ Len(log[self]) - upTo < Half
RestartArguments == <<JavaConfig, DiskAt(upTo)>>
RestartAccepted  == \A j \in Server : votedFor[self] = j => j \in Cluster
RestartStep(node) ==
    /\ RestartAccepted /\ Raft!Restart(self) /\ compacted' = [compacted EXCEPT ![self] = upTo]
    /\ leader' = Nil /\ Times(TRUE, FALSE, FALSE) /\ handedOut' = upTo /\ Guard!Start(self, 0) /\ AllIsSaved

CompactArguments == <<upTo>>
CompactAccepted  == upTo \in (compacted[self] + 1)..handedOut
CompactStep(snapshot) ==
    /\ CompactAccepted /\ Compact(self, upTo) /\ IsSnapshotAt(snapshot, log[self], upTo)
    /\ KeepsLeader /\ Times(FALSE, FALSE, FALSE) /\ handedOut' = handedOut /\ hasFence' = hasFence
    /\ \A j \in Peers : Leads => KeepsPace(CallFor(j, FALSE, 0, [exists |-> FALSE, prevLogIndex |-> 0, lastIndex |-> 0]))

\* The steps Offer(self, upTo) and SendAppendEntries(self, peer, 0, upTo, j.leaderCommit).
IsOffer(j) ==
    /\ MayOffer(self, upTo) /\ IsSnapshotAt(j.snapshot, log[self], upTo)
    /\ j.term = currentTerm[self] /\ j.from = self /\ j.to = peer /\ peer \in Peers
    /\ j.leaderCommit \in 0..commitIndex[self]

OfferArguments == <<peer, upTo>>
OfferAccepted  == upTo \in compacted[self]..handedOut /\ peer \in Peers
OfferReturns(result) ==
    /\ upTo \in compacted[self]..handedOut
    /\ role[self] = Raft!Leader /\ peer \in Peers =>
           Offers(ViewOf(peer), [exists |-> ~result.isNull, lastIndex |-> result.snapshot.index])
    /\ ~result.isNull => IsOffer(result) /\ NeedsSnapshot(ViewOf(peer), compacted[self])

----------------------------------------------------------------------------
\* The class Guard does what the operators of Guard.tla say. Cluster.tla calls the same operators.

KeepsRaft ==
    /\ UNCHANGED <<serverVars, messages, compacted, elapsed, aheadSince>> /\ KeepsLeader
    /\ role[self] = Raft!Leader => \A j \in Peers : nextIndex'[j] = nextIndex[j]

KeepsCore  == KeepsRaft /\ handedOut' = handedOut /\ hasFence' = hasFence
KeepsGuard == UNCHANGED Guard!guardVars

\* Times, lengths of time and the numbers of rounds are below about 2^60, like terms.
IsSmall ==
    /\ now \in 0..Large /\ length \in 0..Large /\ note.stamp \in 0..Large /\ note.promise \in 0..Large
    /\ promisedTerm[self] \in 0..Large /\ round[self] \in 0..Large

Note == [term |-> note.term, from |-> note.from, to |-> note.to, round |-> note.round, stamp |-> note.stamp,
         promise |-> note.promise]

IsNote(java, m) ==
    /\ java.term = m.term /\ java.from = m.from /\ java.to = m.to
    /\ java.round = m.round /\ java.stamp = m.stamp /\ java.promise = m.promise

\* Right after a restart, which is Start(self, 0).
ResumeGiven     == /\ length >= 0 /\ promisedUntil[self] = 0 /\ round[self] = 0 /\ releasedTerm[self] = 0
                   /\ \A j \in Server : heardTerm[self][j] = 0
ResumeArguments == <<length>>
ResumeStep(nothing) == KeepsCore /\ Guard!Start(self, length)

IsBoundArguments == <<now>>
IsBoundResult    == Guard!IsBound(self, now)

MayVoteGiven     == IsSmall
MayVoteArguments == <<upTo, isReleased, now>>
MayVoteResult    == Guard!MayVote(self, upTo, isReleased, now)

GuardedVoteGiven      == VoteGiven /\ IsSmall
GuardedVoteWellFormed == VoteWellFormed
GuardedVoteArguments  == <<VoteArguments[1], isReleased, now>>
GuardedVoteAccepted   == VoteAccepted /\ Guard!MayVote(self, msg.term, isReleased, now)
GuardedVoteStep(ready) == Guard!EndPromiseFor(self, msg.term, isReleased, now) /\ VoteStep(ready)

StandGiven     == IsSmall
StandArguments == <<isReleased, now>>
StandAccepted  == ElectAccepted /\ Guard!MayVote(self, currentTerm[self] + 1, isReleased, now)
StandStep(ready) == Guard!EndPromiseFor(self, currentTerm[self] + 1, isReleased, now) /\ ElectStep(ready)

ConfirmGiven     == IsSmall
ConfirmArguments == <<Note, length, now>>
ConfirmStep(response) ==
    /\ KeepsCore /\ response.isNull = (note.term # currentTerm[self])
    /\ IF response.isNull
       THEN KeepsGuard
       ELSE Guard!Confirm(self, note, length, now) /\ IsNote(response, Guard!Response(self, note, length, now))

AskArguments == <<peer, length, now>>
AskReturns(m) == m.isNull = (role[self] # Raft!Leader) /\ (~m.isNull => IsNote(m, Guard!Ask(self, peer, length, now)))

ConfirmedGiven     == IsSmall
ConfirmedArguments == <<Note>>
ConfirmedStep(nothing) == KeepsCore /\ IF Guard!Counts(self, note) THEN Guard!Confirmed(self, note) ELSE KeepsGuard

BeginGiven == IsSmall
BeginStep(new) ==
    LET next == Guard!NextRound(self)
    IN /\ KeepsCore /\ new.isNull = ~Guard!KnowsCommitted(self)
       /\ IF new.isNull
          THEN KeepsGuard
          ELSE Guard!Begin(self) /\ new.term = next.term /\ new.number = next.number /\ new.index = next.index

ReleaseStep(leads) ==
    KeepsCore /\ leads = (role[self] = Raft!Leader) /\ IF leads THEN Guard!Release(self) ELSE KeepsGuard

IsConfirmedArguments == <<[term |-> note.term, number |-> note.round, index |-> upTo]>>
IsConfirmedResult    == Guard!IsConfirmed(self, IsConfirmedArguments[1])

HoldsLeaseGiven     == IsSmall
HoldsLeaseArguments == <<length, now>>
HoldsLeaseResult    == Guard!HoldsLease(self, length, now)

----------------------------------------------------------------------------
\* The class ServerCalls.

\* The result is the message of a step of SendAppendEntries, with the entries after msg.prevLogIndex and up to upTo.
SliceArguments == <<peer, msg.prevLogIndex, upTo, msg.leaderCommit>>
SliceAccepted  ==
    /\ role[self] = Raft!Leader /\ peer \in Peers /\ msg.leaderCommit >= 0
    /\ compacted[self] <= msg.prevLogIndex /\ msg.prevLogIndex <= upTo /\ upTo <= Len(log[self])
SliceReturns(j) ==
    /\ SliceAccepted /\ IsSlice(j) /\ j.from = self /\ j.to = peer
    /\ j.prevLogIndex = msg.prevLogIndex /\ j.prevLogIndex + j.entries.size = upTo
    /\ j.leaderCommit = Raft!Min(commitIndex[self], msg.leaderCommit)

AnySnapshotArguments == <<peer, upTo>>
AnySnapshotAccepted  == role[self] = Raft!Leader /\ peer \in Peers /\ upTo \in Raft!Max(1, compacted[self])..handedOut
AnySnapshotReturns(j) == AnySnapshotAccepted /\ IsOffer(j) /\ j.leaderCommit = Raft!Min(commitIndex[self], upTo)

\* It needs no node: the first argument is a response.
AcknowledgementWellFormed == AppendedWellFormed
AcknowledgementArguments  == <<AppendedArguments[1], upTo>>
AcknowledgementAccepted   == msg.success /\ upTo >= 0
AcknowledgementReturns(j) ==
    /\ AcknowledgementAccepted /\ j.term = msg.term /\ j.from = msg.from /\ j.to = msg.to
    /\ j.success /\ j.matchIndex = Raft!Min(msg.matchIndex, upTo)

\* It is Restart. Nothing is handed out again, and the promise stays.
StepDownStep(nothing) ==
    /\ Raft!Restart(self) /\ UNCHANGED compacted /\ leader' = Nil /\ elapsed' = 0 /\ aheadSince' = 0 - 1
    /\ handedOut' = handedOut /\ hasFence' = hasFence

SkipAppliedGiven     == upTo <= everHandedOut[self]
SkipAppliedArguments == <<upTo>>
SkipAppliedStep(nothing) == KeepsRaft /\ handedOut' = Raft!Max(handedOut, upTo) /\ hasFence' = hasFence

HandedOutResult == handedOut

IsCommittedArguments == <<msg.term, upTo>>
IsCommittedResult    == upTo \in (compacted[self] + 1)..commitIndex[self] /\ log[self][upTo].term = msg.term

\* The entries after msg.prevLogIndex and up to upTo.
LogRangeGiven     == compacted[self] <= msg.prevLogIndex /\ msg.prevLogIndex <= upTo /\ upTo <= Len(log[self])
LogRangeArguments == <<msg.prevLogIndex + 1, upTo>>
LogRangeReturns(list) == msg.prevLogIndex + list.size = upTo /\ Holds(list, log[self], msg.prevLogIndex)

IsCandidateResult == role[self] = Raft!Candidate

\* No step of the spec. The argument is the server's Config, with one more server at the end of its list.
Longer(list) == [k \in 1..(Len(list) + 1) |-> IF k <= Len(list) THEN list[k] ELSE peer]

AddServerGiven     == peer \notin Cluster
AddServerArguments == <<ConfigWith(Longer(servers))>>
AddServerStep(nothing) ==
    /\ KeepsCore
    /\ servers' = Append(servers, peer) /\ peers' = Append(peers, peer)
    /\ place' = [place EXCEPT ![peer] = Len(servers) + 1]
    /\ IsConfigured'
    /\ role[self] = Raft!Leader => nextIndex'[peer] >= Len(log[self])

----------------------------------------------------------------------------
\* The class Journal. Take makes a change, and makes the present state the saved one. NewSum and Add get that change,
\* and return a sum of the present state: so Add's result is an argument of the next Add, whatever calls lie between.
\* Of such a sum, Whole and then State make DiskAt(upTo), which is what Restart needs.
\*
\* A change has the term, the vote and the new log suffix. It may also have a prefix: the last index, term and voters of
\* the entries that are no longer stored. A whole change has every entry after the prefix. Take returns one only on
\* request, or if the prefix lies beyond the persisted log, so compaction rewrites no entries. A sum may begin at any
\* change, since earlier records may have been deleted. Whole then returns the correct state or none. The proof also
\* covers the changes in stored records of format 65, which have a prefix only if they are whole.

IsDueResult    == isDue
HasFenceResult == hasFence

OrNil(exists, object) == [when |-> exists, then |-> object, else |-> Nil]

\* The present state, with the entries after an index.
JavaChange(hasPrefix, after) ==
    [hardState |-> Disk.hardState, prefix |-> OrNil(hasPrefix, JavaSnapshot(log[self], upTo)),
     log |-> [from |-> after + 1, entries |-> JavaEntries(log[self], after)]]

\* A change has only the entries that have changed, unless it must be whole.
TakesWhole  == wantsWhole \/ unchanged < upTo \/ (upTo # savedPrefix /\ ~hasHeader)
TakesPrefix == TakesWhole \/ hasHeader
TakenAfter  == IF TakesWhole THEN upTo ELSE unchanged

TakeArguments == <<upTo, wantsWhole, hasHeader>>
TakeAccepted  == upTo \in Raft!Max(savedPrefix, compacted[self])..handedOut
TakeResult    == JavaChange(TakesPrefix, TakenAfter)
TakeStep(change) == TakeAccepted /\ KeepsRaft /\ handedOut' = handedOut /\ AllIsSaved

\* A sum of a state. If it has not begun with a whole change, it may lack the prefix, and any first entries.
JavaSum(term, vote, entries, index, hasPrefix, after) ==
    [hardState |-> [currentTerm |-> term, votedFor |-> vote], prefix |-> OrNil(hasPrefix, JavaSnapshot(entries, index)),
     after |-> after, entries |-> Mutable(JavaEntries(entries, after))]

SavedSum                     == JavaSum(savedTerm, savedVote, savedLog, savedPrefix, sumHasPrefix, sumAfter)
PresentSum(hasPrefix, after) == JavaSum(currentTerm[self], votedFor[self], log[self], upTo, hasPrefix, after)

\* A sum has fewer than 2^30 entries.
IsSumOf(entries) == sumAfter \in 0..Len(entries) /\ Len(entries) - sumAfter < Half /\ Len(entries) < Large

NewSumGiven     == TakeAccepted
NewSumArguments == <<TakeResult>>
NewSumResult    == PresentSum(TakesPrefix, TakenAfter)

AddGiven     == TakeAccepted /\ IsSumOf(savedLog)
AddArguments == <<SavedSum, TakeResult>>
AddResult    ==
    LET beginsAnew == (TakesPrefix /\ TakenAfter = upTo) \/ TakenAfter < sumAfter
    IN PresentSum(TakesPrefix \/ (sumHasPrefix /\ ~beginsAnew), IF beginsAnew THEN TakenAfter ELSE sumAfter)

\* From a whole change on, a sum lacks nothing.
AddReturns(sum) == TakesWhole \/ (sumHasPrefix /\ sumAfter <= savedPrefix) => ~sum.prefix.isNull /\ sum.after <= upTo

WholeGiven     == TakeAccepted /\ IsSumOf(log[self])
WholeArguments == <<PresentSum(sumHasPrefix, sumAfter)>>
WholeResult    == OrNil(sumHasPrefix /\ sumAfter <= upTo, JavaChange(TRUE, upTo))

IsWholeGiven     == WholeGiven
IsWholeArguments == <<JavaChange(sumHasPrefix, sumAfter)>>
IsWholeResult    == sumHasPrefix /\ sumAfter = upTo

StateGiven     == WholeGiven
StateArguments == IsWholeArguments
StateAccepted  == IsWholeResult
StateResult    == DiskAt(upTo)
StateReturns(disk) == StateAccepted

----------------------------------------------------------------------------
\* The calls that change nothing.

CopyResult         == Node
DurableStateResult == Disk
ConfigResult       == JavaConfig
IdResult           == self
CurrentTermResult  == currentTerm[self]
VotedForResult     == votedFor[self]
RoleResult         == role[self]
IsLeaderResult     == role[self] = Raft!Leader
LeaderResult       == IF role[self] = Raft!Follower THEN leader ELSE IF role[self] = Raft!Leader THEN self ELSE Nil
CommitIndexResult  == commitIndex[self]
LogResult          == JavaEntries(log[self], compacted[self])
SnapshotResult     == JavaSnapshot(log[self], compacted[self])
LastIndexResult    == Len(log[self])
VotersResult       == JavaVoters(Config(log[self]))
VotersIndexResult  == VotersIndex
ElapsedResult      == elapsed

IsListOf(list, set) ==
    /\ list.size = Cardinality(set)
    /\ \A k \in 1..list.size : list.at[k] \in set
    /\ \A j \in set : \E k \in 1..list.size : list.at[k] = j

VotesGrantedReturns(list) == IF role[self] = Raft!Candidate THEN IsListOf(list, votesGranted[self]) ELSE list.size = 0
VotesRefusedReturns(list) == IF role[self] = Raft!Candidate THEN IsListOf(list, votesRefused[self]) ELSE list.size = 0

TermAtArguments == <<upTo>>
TermAtAccepted  == upTo <= Len(log[self])
TermAtReturns(term) == TermAtAccepted /\ term = IF upTo < compacted[self] THEN 0 ELSE Raft!TermAt(log[self], upTo)

MatchIndexArguments == <<peer>>
MatchIndexAccepted  == peer \in Peers \/ (peer # self /\ IsVoter(peer, log[self]))
MatchIndexResult    == matchIndex[self][peer]

NextIndexArguments == <<peer>>
NextIndexAccepted  == peer \in Peers
NextIndexResult    == IF role[self] = Raft!Leader THEN nextIndex[peer] ELSE 0

\* The first argument is the object.
IsNoOpArguments  == <<JavaEntry([term |-> upTo, value |-> proposed])>>
IsNoOpWellFormed == upTo >= 1
IsNoOpResult     == proposed \in Configurations \/ proposed = NoOp

NewSnapshotArguments == <<upTo, msg.term, JavaVoters(Initial)>>
NewSnapshotAccepted  == IsPosition(upTo, msg.term, msg.term)
NewSnapshotReturns(snapshot) == NewSnapshotAccepted /\ snapshot.index = upTo /\ snapshot.term = msg.term

NewEntryArguments == <<upTo, proposed>>
NewEntryGiven     == proposed \in Value \cup {NoOp}
NewEntryAccepted  == upTo >= 1
NewEntryReturns(entry) == NewEntryAccepted /\ IsEntry(entry, [term |-> upTo, value |-> proposed])

NewHardStateArguments == <<upTo, leader>>
NewHardStateAccepted  == upTo > 0 \/ (upTo = 0 /\ leader = Nil)
NewHardStateReturns(state) == NewHardStateAccepted /\ state.currentTerm = upTo /\ state.votedFor = leader

\* Below, the message only lends its fields: a term, a snapshot's last position, any entries, and whether a part is null.
FullEntryArguments == <<upTo, proposed, [isNull |-> msg.success, key |-> Initial]>>
FullEntryGiven     == NewEntryGiven
FullEntryAccepted  == upTo >= 1 /\ (msg.success \/ proposed = NoOp)
FullEntryReturns(entry) == FullEntryAccepted

NewDiskGiven ==
    /\ msg.term > 0 \/ (msg.term = 0 /\ leader = Nil)
    /\ IsPosition(msg.prevLogIndex, msg.prevLogTerm, Large) /\ (msg.success => msg.prevLogIndex = 0)
    /\ HasEntries /\ Len(msg.entries) < Half
NewDiskArguments ==
    <<[currentTerm |-> msg.term, votedFor |-> leader],
      [isNull |-> msg.success, index |-> msg.prevLogIndex, term |-> msg.prevLogTerm, voters |-> JavaVoters(Initial)],
      JavaEntries(msg.entries, 0)>>
NewDiskReturns(disk) == msg.prevLogTerm <= msg.term /\ HasTermsBetween
NewDiskAccepted      == NewDiskReturns(Nil) /\ AppendOrdered

NewLogGiven     == NewDiskGiven /\ msg.success
NewLogArguments == <<[currentTerm |-> msg.term, votedFor |-> leader], JavaEntries(msg.entries, 0)>>
NewLogAccepted  == NewDiskAccepted
NewLogReturns(disk) == HasTermsBetween

WholeLogGiven     == compacted[self] = 0
WholeLogArguments == <<Disk.hardState, Disk.log>>
WholeLogResult    == Disk

----------------------------------------------------------------------------
\* Help for the solver. XLemma is proved after the call, and then used in place of what its loops have found. XHints
\* are terms that the solver would not think of.

AppendLemma(node) ==
    LET java == node.raft.log
        last == java.configuration.index
    IN /\ \A k \in DOMAIN msg.entries : KeepsCommitted(msg.prevLogIndex + k, msg.entries[k].term)
       /\ IsGenuine =>
              /\ Len(log'[self]) = compacted[self] + java.entries.size /\ last \in compacted[self]..Len(log'[self])
              /\ \A k \in DOMAIN log'[self] :
                     k > compacted[self] => IsEntry(java.entries.at[k - compacted[self]], log'[self][k])
              /\ \A k \in DOMAIN log'[self] : k > last => log'[self][k].value \notin Configurations
              /\ IF last > compacted[self]
                 THEN log'[self][last].value \in Configurations /\ java.configuration.voters.key = log'[self][last].value
                 ELSE java.configuration.voters.key = ConfigUpTo(log[self], compacted[self])

AppendHints(node)  == <<log'[self][LastConfigAt(log[self], compacted[self])]>>
InstallHints(node) == <<log'[self][LastConfigAt(msg.entries, Len(msg.entries))]>>

----------------------------------------------------------------------------
\* The methods of Voters that count. They change nothing, throw nothing, and return a result of which this holds. Each
\* is proved once, for all configurations and arguments, and the calls above use only that. A Collection is a set.

IsConfig(config) == config \in Configs

QuorumContract(config, some, result) == result = IsQuorum(config, some)

QuorumIndexContract(config, lastIndex, result) ==
    /\ IsQuorum(config, {j \in Server : lastIndex[j] >= result})
    /\ ~IsQuorum(config, {j \in Server : lastIndex[j] > result})

IncludeContract(config, j, result) == result = \E set \in config : j \in set

OverlapContract(a, b, result) == (result => Overlap(a, b)) /\ (AreNeighbours(a, b) => result)
=============================================================================
