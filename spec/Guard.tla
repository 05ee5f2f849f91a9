-------------------------------- MODULE Guard --------------------------------
(***************************************************************************)
(* The decisions of the Java class core.Guard: a variable for each field,  *)
(* and an operator for each method, mostly with the same name. RaftCode    *)
(* proves that the methods do what these operators say. Cluster.tla calls  *)
(* the same operators in a cluster with clocks and a network.              *)
(*                                                                         *)
(* A leader sends a Confirm with its last round and the time. A server in  *)
(* its term repeats both, and may promise not to vote for a while. `now`   *)
(* is the clock of server i, and no clock is compared with another.        *)
(***************************************************************************)
EXTENDS Reads

\* Each is [Server -> Nat].
VARIABLES
    promisedTerm,  \* the term of the leader that has the server's promise; 0 for a promise from before a restart
    promisedUntil, \* when that promise ends
    round,         \* the number of the last round of reads that the server has begun
    releasedTerm   \* the last term in which it gave up its lease

\* Each is [Server -> [Server -> Nat]]: what a leader has heard from another server.
VARIABLES
    heardTerm,     \* the term in which it has; 0 if in none
    heardRound,    \* the last round that the other has confirmed in that term
    heardUntil     \* when the other's promise ends, by the leader's clock

promiseVars == <<promisedTerm, promisedUntil>>
heardVars   == <<heardTerm, heardRound, heardUntil>>
guardVars   == <<promiseVars, round, releasedTerm, heardVars>>

Leads(i, term) == role[i] = Leader /\ currentTerm[i] = term

\* A restart forgets everything. In place of the promises that the server may have made, it keeps one to nobody.
\* These are RaftNode.restart and then Guard.resume.
Start(i, until) ==
    /\ promisedTerm'  = [promisedTerm EXCEPT ![i] = 0]
    /\ promisedUntil' = [promisedUntil EXCEPT ![i] = until]
    /\ round'         = [round EXCEPT ![i] = 0]
    /\ releasedTerm'  = [releasedTerm EXCEPT ![i] = 0]
    /\ heardTerm'     = [heardTerm EXCEPT ![i] = [j \in Server |-> 0]]
    /\ UNCHANGED <<heardRound, heardUntil>>

----------------------------------------------------------------------------
\* Promises and votes.

IsBound(i, now) == now < promisedUntil[i]

\* Only the leader that has a promise can end it early, and only for the next term.
MayVote(i, term, isReleased, now) ==
    ~IsBound(i, now) \/ (isReleased /\ promisedTerm[i] > 0 /\ term = promisedTerm[i] + 1)

\* What Guard.vote and Guard.stand do before their step of Raft.
EndPromiseFor(i, term, isReleased, now) ==
    /\ MayVote(i, term, isReleased, now)
    /\ promisedUntil' = [promisedUntil EXCEPT ![i] = 0]
    /\ UNCHANGED <<promisedTerm, round, releasedTerm, heardVars>>

\* In a step of Raft, server i gives a vote, to another server or to itself.
Votes(i) == votedFor'[i] # Nil /\ (currentTerm'[i] # currentTerm[i] \/ votedFor'[i] # votedFor[i])

\* A server promises nothing while an earlier leader still has its promise.
PromiseFor(i, m, longest, now) == IF IsBound(i, now) /\ promisedTerm[i] # m.term THEN 0 ELSE Min(m.promise, longest)

Response(i, m, longest, now) ==
    [term |-> m.term, from |-> i, to |-> m.from, round |-> m.round, stamp |-> m.stamp,
     promise |-> PromiseFor(i, m, longest, now)]

Confirm(i, m, longest, now) ==
    LET promise == PromiseFor(i, m, longest, now)
    IN /\ m.term = currentTerm[i]
       /\ promisedTerm'  = [promisedTerm EXCEPT ![i] = IF promise > 0 THEN m.term ELSE @]
       /\ promisedUntil' = [promisedUntil EXCEPT ![i] = IF promise > 0 THEN Max(@, now + promise) ELSE @]
       /\ UNCHANGED <<round, releasedTerm, heardVars>>

----------------------------------------------------------------------------
\* The leader's side.

Ask(i, j, promise, stamp) ==
    [term |-> currentTerm[i], from |-> i, to |-> j, round |-> round[i], stamp |-> stamp, promise |-> promise]

RoundOf(i, j) == IF heardTerm[i][j] = currentTerm[i] THEN heardRound[i][j] ELSE 0
UntilOf(i, j) == IF heardTerm[i][j] = currentTerm[i] THEN heardUntil[i][j] ELSE 0

\* Safety does not need the condition on the round, which every response of that term meets.
Counts(i, m) == Leads(i, m.term) /\ m.round <= round[i]

\* The promise began after the stamp was taken, so it ends no earlier than their sum.
Confirmed(i, m) ==
    /\ Counts(i, m)
    /\ heardTerm'  = [heardTerm EXCEPT ![i][m.from] = m.term]
    /\ heardRound' = [heardRound EXCEPT ![i][m.from] = Max(RoundOf(i, m.from), m.round)]
    /\ heardUntil' = [heardUntil EXCEPT ![i][m.from] = Max(UntilOf(i, m.from), m.stamp + m.promise)]
    /\ UNCHANGED <<promiseVars, round, releasedTerm>>

NextRound(i) == [term |-> currentTerm[i], number |-> round[i] + 1, index |-> commitIndex[i]]

Begin(i) ==
    /\ KnowsCommitted(i)
    /\ round' = [round EXCEPT ![i] = @ + 1]
    /\ UNCHANGED <<promiseVars, releasedTerm, heardVars>>

Release(i) ==
    /\ role[i] = Leader
    /\ releasedTerm' = [releasedTerm EXCEPT ![i] = currentTerm[i]]
    /\ UNCHANGED <<promiseVars, round, heardVars>>

\* A quorum of the last configuration in the log of server i.
IsQuorumFor(i, servers) == IsElectionQuorum(ConfigAt(log[i], LastConfig(log[i], Len(log[i]))), servers)

Confirmers(i, number) == {j \in Server : j = i \/ RoundOf(i, j) >= number}

IsConfirmed(i, r) == Leads(i, r.term) /\ IsQuorumFor(i, Confirmers(i, r.number))

\* A promise must outlast this moment, the drift, and one unit for rounding.
Promisers(i, drift, now) == {j \in Server : j = i \/ UntilOf(i, j) > now + drift + 1}

HoldsLease(i, drift, now) ==
    KnowsCommitted(i) /\ releasedTerm[i] # currentTerm[i] /\ IsQuorumFor(i, Promisers(i, drift, now))
=============================================================================
