--------------------------- MODULE MCGuardedReads ----------------------------
(***************************************************************************)
(* GuardedReads within the bounds of MCRaft. Clocks and messages multiply  *)
(* the states, so the runs are staged: First leads the first term, and all *)
(* servers know its entry to be committed. From then on, First asks        *)
(* Promiser once, begins one round and may release its lease, Promiser may *)
(* restart once, and the others may elect a leader without telling First.  *)
(***************************************************************************)
EXTENDS MCRaft

CONSTANTS First, Promiser

VARIABLES promisedTerm, promisedUntil, round, releasedTerm, heardTerm, heardRound, heardUntil,
          clock, earlier, confirms, responses, released, rounds

Majority == Cardinality(Server) \div 2 + 1

Guarded == INSTANCE GuardedReads WITH
    stored         <- log,
    ElectionQuorum <- [n \in {Cardinality(Server)} |-> Majority],
    CommitQuorum   <- [n \in {Cardinality(Server)} |-> Majority],
    Initial        <- {Server},
    Configurations <- {},
    OnAppend       <- TRUE,
    reads <- {}, forwarded <- {}, promised <- {}, lease <- {}

guardedVars == <<promisedTerm, promisedUntil, round, releasedTerm, heardTerm, heardRound, heardUntil,
                 clock, earlier, confirms, responses, released, rounds>>

\* The shortest promise that gives a lease. The leader's clock may be a unit behind at its end.
Length == 2

HasBegun == \A i \in Server : commitIndex[i] > 0 /\ (i # First => matchIndex[First][i] > 0)

Calls ==
    \/ clock[First] = 0 /\ Guarded!PassTime(First, 1) /\ Event("PassTime", First, <<>>)
    \/ clock[Promiser] = 0 /\ responses # {} /\ Guarded!PassTime(Promiser, Length) /\ Event("PassTime", Promiser, <<>>)
    \/ /\ responses # {} /\ promisedTerm[Promiser] > 0 /\ clock[Promiser] = 0
       /\ Guarded!CallStart(Promiser, Length) /\ Event("CallStart", Promiser, <<>>)
    \/ \E isReleased \in BOOLEAN : Guarded!CallVote(Promiser, 2, isReleased) /\ Event("CallVote", Promiser, <<>>)
    \/ confirms = {} /\ Guarded!CallAsk(First, Promiser, Length, clock[First]) /\ Event("CallAsk", First, <<>>)
    \/ \E m \in confirms : responses = {} /\ Guarded!CallConfirm(Promiser, m, Length) /\ Event("CallConfirm", Promiser, <<>>)
    \/ \E m \in responses : Guarded!CallConfirmed(m) /\ Event("CallConfirmed", First, <<>>)
    \/ rounds = {} /\ Guarded!CallBegin(First) /\ Event("CallBegin", First, <<>>)
    \/ Guarded!CallRelease(First) /\ Event("CallRelease", First, <<>>)

IsStaged ==
    \A i \in Server :
        IF currentTerm'[i] > 1
        THEN i # First /\ (currentTerm[i] > 1 \/ (HasBegun /\ \A j \in Server : votedFor[j] # Nil))
        ELSE votedFor'[i] \in {Nil, First}

GuardedNext ==
    \/ MCNext /\ IsStaged = TRUE /\ Guarded!VotesThroughGuard
    \/ HasBegun /\ Calls /\ UNCHANGED <<vars, history, restarts>>

GuardedSpec == MCInit /\ Guarded!GuardedInit /\ [][GuardedNext]_<<mcVars, guardedVars>>

ViewGuarded == <<ViewEvent, guardedVars>>

\* TLC cannot try every drift.
GuardedReadsAreCurrent == Guarded!RoundsAreCurrent /\ \A i \in Server, drift \in 0..1 : Guarded!LeaseIsCurrent(i, drift)

----------------------------------------------------------------------------
\* What must be possible: each formula says that something never happens, and must fail.

HoldsLease == Guarded!HoldsLease(First, 0, clock[First])

\* With clocks in step, a leader has a lease and a confirmed round, although another server stands for election.
NeverAnswered ==
    ~(/\ Guarded!DriftsAtMost(First, 0) /\ HoldsLease
      /\ \E r \in rounds : Guarded!IsConfirmed(First, r)
      /\ \E i \in Server : role[i] = Candidate)

\* A lease gives a stale read, because the leader's clock has stood still.
NeverStaleByDrift == HoldsLease => commitIndex[First] >= Len(committed)
=============================================================================
