-------------------------------- MODULE Reads --------------------------------
(***************************************************************************)
(* Linearizable reads without log entries, in any Raft and while members   *)
(* change. A read must return everything that was committed when it        *)
(* arrived (section 8 of the paper; sections 6.4.1 and 6.4.2 of Ongaro's   *)
(* thesis).                                                                *)
(*                                                                         *)
(* With ReadIndex, a leader answers once enough servers have confirmed,    *)
(* after the read arrived, that they are still in its term. With a lease,  *)
(* it answers at once while enough servers promise not to vote for another *)
(* server. This relies on clocks: a promise lasts longer than the lease    *)
(* that relies on it. Enough servers are an election quorum or a commit    *)
(* quorum of the leader's voters, because a later leader needs the vote of *)
(* one of them.                                                            *)
(*                                                                         *)
(* A read may also arrive at a follower. That asks a leader, which treats  *)
(* the request as a read and responds with its index. Whichever server the *)
(* read arrived at answers it once it has committed up to that index.      *)
(*                                                                         *)
(* GuardedReads.tla has the clocks and messages that this module omits.    *)
(***************************************************************************)
EXTENDS AnyRaftProperties

VARIABLES
    reads,     \* the reads that have arrived; an answer must include the first `committed` entries
    forwarded, \* those for which a server has asked a leader; no request is ever removed
    promised,  \* [Server -> Server or Nil]: the leader that a server promised not to replace
    lease      \* [Server -> SUBSET Server]: the servers whose promises a leader relies on

readVars == <<reads, forwarded, promised, lease>>

\* The voters that others may still go by, while server i uses the configuration at k: see MeetsFormerElections.
FormerVoters(i, k) == ConfigAt(log[i], IF k <= commitIndex[i] THEN k ELSE LastConfig(log[i], k - 1))

IsQuorumOf(voters, former, servers) ==
    \/ IsElectionQuorum(voters, servers)
    \/ IsCommitQuorum(voters, servers) /\ MeetsElections(former, servers)

\* Without votes from these servers, no other server can become leader.
IsEnough(i, servers) == \E k \in InUse(i, log[i], Len(log[i])) : IsQuorumOf(ConfigAt(log[i], k), FormerVoters(i, k), servers)

\* A new leader has all committed entries. It knows which entries these are once it has committed
\* one of its own term.
KnowsCommitted(i) == role[i] = Leader /\ TermAt(log[i], commitIndex[i]) = currentTerm[i]

ReadsInit == reads = {} /\ forwarded = {} /\ promised = [i \in Server |-> Nil] /\ lease = [i \in Server |-> {}]

----------------------------------------------------------------------------
\* ReadIndex

\* A read must wait until its index is applied. The leader's commit index is enough once it has committed an entry
\* of its term. Until then, any entry of an earlier term may be committed.
IsReadIndex(i, index) ==
    /\ commitIndex[i] <= index
    /\ \A k \in DOMAIN log[i] : log[i][k].term < currentTerm[i] => k <= index

Arrival(j) == [server |-> j, committed |-> Len(committed)]

\* A read arrives at a server that asks a leader for its index.
ForwardRead(j) == forwarded' = forwarded \cup {Arrival(j)} /\ UNCHANGED <<reads, promised, lease>>

\* A read, or the request for its index, arrives at a leader, which records its voters and chooses an index. A
\* request must not share the index of a read that reached the leader earlier.
StartRead(i, arrival) ==
    /\ role[i] = Leader
    /\ \E k \in InUse(i, log[i], Len(log[i])) : \E index \in 0..Len(log[i]) :
           /\ IsReadIndex(i, index)
           /\ reads' = reads \cup {[server    |-> arrival.server,
                                    leader    |-> i,
                                    term      |-> currentTerm[i],
                                    voters    |-> ConfigAt(log[i], k),
                                    former    |-> FormerVoters(i, k),
                                    index     |-> index,
                                    committed |-> arrival.committed,
                                    heard     |-> {i}]}
    /\ UNCHANGED <<forwarded, promised, lease>>

Replace(read, next) == reads' = (reads \ {read}) \cup {next} /\ UNCHANGED <<forwarded, promised, lease>>

\* A server answers a heartbeat that the leader sent after the read arrived.
ConfirmRead(j, read) ==
    /\ currentTerm[j] = read.term
    /\ Replace(read, [read EXCEPT !.heard = @ \cup {j}])

\* The log of server i has no entry that another leader appended after this term.
NoOtherLeaderAfter(i, term) == \A k \in DOMAIN log[i] : log[i][k].term > term => <<log[i][k].term, i>> \in elected

\* A server that leads again keeps a read of an earlier term, which needs new confirmations. The index stays
\* valid unless another leader may have committed something in between.
KeepRead(read) ==
    LET i == read.leader
    IN /\ role[i] = Leader /\ currentTerm[i] > read.term
       /\ \E k \in InUse(i, log[i], Len(log[i])) : \E index \in 0..Len(log[i]) :
              /\ IsReadIndex(i, index) \/ (index = read.index /\ NoOtherLeaderAfter(i, read.term))
              /\ Replace(read, [read EXCEPT !.term = currentTerm[i], !.voters = ConfigAt(log[i], k),
                                            !.former = FormerVoters(i, k), !.index = index, !.heard = {i}])

\* The leader may use a read's index once a quorum of its voters has confirmed the read, even if it has stepped down
\* since. While it leads the same term, it may also count by its current configuration.
MayAnswer(i, read) ==
    \/ IsQuorumOf(read.voters, read.former, read.heard)
    \/ role[i] = Leader /\ currentTerm[i] = read.term /\ IsEnough(i, read.heard)

ReadsAreCurrent == \A i \in Server : \A read \in reads : MayAnswer(i, read) => read.index >= read.committed

\* The server at which the read arrived then answers the client, once it has the entries up to that index.
MayServe(read) == MayAnswer(read.leader, read) /\ read.index <= commitIndex[read.server]

AnswersAreCurrent == \A read \in reads : MayServe(read) => commitIndex[read.server] >= read.committed

----------------------------------------------------------------------------
\* Leases

\* A follower answers a heartbeat, and with it promises not to replace the leader for a while.
Promise(i, j) ==
    /\ role[i] = Leader /\ j # i
    /\ currentTerm[j] = currentTerm[i]
    /\ promised[j] \in {Nil, i}
    /\ promised' = [promised EXCEPT ![j] = i]
    /\ lease' = [lease EXCEPT ![i] = @ \cup {j}]
    /\ UNCHANGED <<reads, forwarded>>

\* By the leader's clock, the promises of some servers expire.
EndLease(i, servers) ==
    /\ lease' = [lease EXCEPT ![i] = @ \ servers]
    /\ UNCHANGED <<reads, forwarded, promised>>

\* The assumption on clocks: a promise ends after the lease that relies on it.
EndPromise(j) ==
    /\ promised[j] # Nil
    /\ \A i \in Server : promised[j] = i => j \notin lease[i]
    /\ promised' = [promised EXCEPT ![j] = Nil]
    /\ UNCHANGED <<reads, forwarded, lease>>

\* A leader that transfers leadership gives up its lease, and then ends all promises to it. The other
\* servers learn of this from the vote requests of its successor.
Transfer(i) ==
    /\ role[i] = Leader
    /\ lease' = [lease EXCEPT ![i] = {}]
    /\ promised' = [j \in Server |-> IF promised[j] = i THEN Nil ELSE promised[j]]
    /\ UNCHANGED <<reads, forwarded>>

\* Steps of Raft in which no server breaks a promise, not even by voting for itself. After a restart, a
\* server keeps its promise by waiting for as long as a lease may last. A leader's lease ends with its term.
KeepsPromises ==
    /\ \A j \in Server :
           LET votes == currentTerm'[j] # currentTerm[j] \/ votedFor'[j] # votedFor[j]
           IN promised[j] # Nil /\ votes => votedFor'[j] \in {Nil, promised[j]}
    /\ lease' = [i \in Server |-> IF role'[i] = Leader /\ currentTerm'[i] = currentTerm[i] THEN lease[i] ELSE {}]
    /\ UNCHANGED <<reads, forwarded, promised>>

HasLease(i) == role[i] = Leader /\ IsEnough(i, lease[i] \cup {i})

\* The commit index of such a leader is the index for any read, also for those that were forwarded.
LeasesAreCurrent ==
    \A i \in Server : HasLease(i) /\ KnowsCommitted(i) =>
        /\ commitIndex[i] >= Len(committed)
        /\ \A arrival \in forwarded : commitIndex[i] >= arrival.committed

----------------------------------------------------------------------------
\* The steps that reads add. They do not change the variables of Raft.
ReadStep ==
    \/ \E i \in Server : StartRead(i, Arrival(i))
    \/ \E j \in Server : ForwardRead(j)
    \/ \E i \in Server : \E arrival \in forwarded : StartRead(i, arrival)
    \/ \E j \in Server : \E read \in reads : ConfirmRead(j, read)
    \/ \E read \in reads : KeepRead(read)
    \/ \E i, j \in Server : Promise(i, j)
    \/ \E i \in Server, servers \in SUBSET Server : EndLease(i, servers)
    \/ \E j \in Server : EndPromise(j)
    \/ \E i \in Server : Transfer(i)
=============================================================================
