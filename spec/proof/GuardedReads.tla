---------------------------- MODULE GuardedReads -----------------------------
(***************************************************************************)
(* Superseded by Cluster.tla, which models the whole server, and by the    *)
(* theorem about its Java code: raft prove --lean --module RaftServer.     *)
(* This model of one feature can still be checked and proved.              *)
(*                                                                         *)
(* Reads and leases as server.RaftServer has them: the operators of Guard  *)
(* in a cluster with clocks, restarts, and a network that loses, repeats   *)
(* and reorders messages. Where Reads.tla assumes that a promise outlasts  *)
(* a lease, this module has the times and the messages that make it so.    *)
(*                                                                         *)
(* Each condition that stands here, and not in Guard, is a duty of the     *)
(* code that calls core.Guard. Servers may differ in the length of their   *)
(* promises, and change it at any time.                                    *)
(***************************************************************************)
EXTENDS Guard

\* As in the Java core, a configuration takes effect once it is appended.
ASSUME GoesByLastConfig == OnAppend

VARIABLES
    clock,     \* [Server -> Nat]: what a server's clock shows; it begins again at 0 with each restart
    earlier,   \* history: [Server -> Nat]: how far the clock had advanced before the last restart, in all
    confirms,  \* every Confirm ever sent
    responses, \* every ConfirmResponse, with the history `began` and `seen`: Time of its sender and recipient then
    released,  \* the terms whose leaders have asked a successor to stand
    rounds     \* history: every round, with its leader and the number of entries that were committed when it began

clockVars   == <<clock, earlier>>
networkVars == <<confirms, responses, released>>
guardedVars == <<guardVars, clockVars, networkVars, rounds>>

Time(i) == earlier[i] + clock[i]

GuardedInit ==
    LET Zero == [i \in Server |-> 0]
    IN /\ promisedTerm = Zero /\ promisedUntil = Zero /\ round = Zero /\ releasedTerm = Zero
       /\ heardTerm = [i \in Server |-> Zero] /\ heardRound = [i \in Server |-> Zero]
       /\ heardUntil = [i \in Server |-> Zero]
       /\ clock = Zero /\ earlier = Zero
       /\ confirms = {} /\ responses = {} /\ released = {} /\ rounds = {}

\* A step of Raft. A server votes only through Guard.vote and Guard.stand, which have just ended its promise.
VotesThroughGuard == (\A i \in Server : Votes(i) => promisedUntil[i] = 0) /\ UNCHANGED guardedVars

\* A clock never goes back. It may stand still, or jump ahead: see DriftsAtMost.
PassTime(i, units) ==
    /\ clock' = [clock EXCEPT ![i] = @ + units]
    /\ UNCHANGED <<guardVars, earlier, networkVars, rounds>>

\* By its sender's clock, the promise in this response has not ended.
IsRunning(m) == Time(m.from) < m.began + m.promise

\* This follows Raft's Restart. The server has saved the length of the longest promise that may still be running.
CallStart(i, until) ==
    /\ role[i] # Leader
    /\ \A m \in responses : m.from = i /\ IsRunning(m) => m.promise <= until
    /\ Start(i, until)
    /\ clock'   = [clock EXCEPT ![i] = 0]
    /\ earlier' = [earlier EXCEPT ![i] = Time(i)]
    /\ UNCHANGED <<networkVars, rounds>>

\* An election counts as released only if the leader of the term before has asked for it.
CallVote(i, term, isReleased) ==
    /\ isReleased => \E before \in released : term = before + 1
    /\ EndPromiseFor(i, term, isReleased, clock[i])
    /\ UNCHANGED <<clockVars, networkVars, rounds>>

\* The stamp may be an earlier reading of the clock.
CallAsk(i, j, promise, stamp) ==
    /\ role[i] = Leader /\ stamp <= clock[i]
    /\ confirms' = confirms \cup {Ask(i, j, promise, stamp)}
    /\ UNCHANGED <<guardVars, clockVars, responses, released, rounds>>

CallConfirm(i, m, longest) ==
    LET r == Response(i, m, longest, clock[i])
    IN /\ Confirm(i, m, longest, clock[i])
       /\ responses' = responses \cup {[term |-> r.term, from |-> r.from, to |-> r.to, round |-> r.round,
                                        stamp |-> r.stamp, promise |-> r.promise,
                                        began |-> Time(r.from), seen |-> Time(r.to)]}
       /\ UNCHANGED <<clockVars, confirms, released, rounds>>

CallConfirmed(m) == Confirmed(m.to, m) /\ UNCHANGED <<clockVars, networkVars, rounds>>

CallBegin(i) ==
    LET r == NextRound(i)
    IN /\ Begin(i)
       /\ rounds' = rounds \cup {[term |-> r.term, number |-> r.number, index |-> r.index,
                                  leader |-> i, committed |-> Len(committed)]}
       /\ UNCHANGED <<clockVars, networkVars>>

CallRelease(i) ==
    /\ Release(i)
    /\ released' = released \cup {currentTerm[i]}
    /\ UNCHANGED <<clockVars, confirms, responses, rounds>>

\* The steps that the class adds. They do not change the variables of Raft.
GuardStep ==
    \/ \E i \in Server, units \in Nat : PassTime(i, units)
    \/ \E i \in Server, until \in Nat : CallStart(i, until)
    \/ \E i \in Server, term \in Nat, isReleased \in BOOLEAN : CallVote(i, term, isReleased)
    \/ \E i, j \in Server, promise, stamp \in Nat : CallAsk(i, j, promise, stamp)
    \/ \E i \in Server, m \in confirms, longest \in Nat : CallConfirm(i, m, longest)
    \/ \E m \in responses : CallConfirmed(m)
    \/ \E i \in Server : CallBegin(i)
    \/ \E i \in Server : CallRelease(i)

----------------------------------------------------------------------------
\* The only assumption on clocks. While a server's clock has advanced by the length of its promise, the clock of its
\* leader i has advanced by no less, except for `drift` and one unit of rounding.
DriftsAtMost(i, drift) ==
    \A m \in responses :
        m.to = i /\ m.term = currentTerm[i] /\ ~IsRunning(m) => Time(i) + drift + 1 >= m.seen + m.promise

\* A confirmed round has all that was committed when it began, and so when its reads arrived. No clock matters.
RoundsAreCurrent == \A r \in rounds : IsConfirmed(r.leader, r) => r.index >= r.committed

\* A leader that holds a lease has all that is committed now.
LeaseIsCurrent(i, drift) == DriftsAtMost(i, drift) /\ HoldsLease(i, drift, clock[i]) => commitIndex[i] >= Len(committed)

GuardedReadsAreCurrent == RoundsAreCurrent /\ \A i \in Server, drift \in Nat : LeaseIsCurrent(i, drift)
=============================================================================
