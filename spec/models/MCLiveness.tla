----------------------------- MODULE MCLiveness -----------------------------
(***************************************************************************)
(* Liveness: once disruption has ended, a leader is elected, and all       *)
(* entries of a leader that lasts are committed on every running server.   *)
(*                                                                         *)
(* A run has two phases. Until `calm`, anything may happen, without        *)
(* fairness. Then any servers may stay down for good, if the others are a  *)
(* quorum. From then on no server crashes, all that was in flight has      *)
(* arrived or is lost, and the model assumes:                              *)
(* - while a server can react to a message, some message is received;      *)
(* - timeouts are long: an election starts only when there is no leader    *)
(*   and no message that a server can react to;                            *)
(* - timeouts are random: the first expires at a server that can win,      *)
(*   since its log is as up-to-date as those of a majority;                *)
(* - then, some such timeout expires;                                      *)
(* - requests from elections before the calm are no longer received.       *)
(*                                                                         *)
(* All bounds are guards of actions. There is no CONSTRAINT, VIEW or       *)
(* SYMMETRY, because liveness checking is unsound with them. First uses    *)
(* the symmetry by hand.                                                   *)
(***************************************************************************)
EXTENDS MCRaft

CONSTANTS
    DisturbedTerm,  \* before the calm, no election starts beyond this term; one more
                    \* term, MaxTerm, is enough for a leader that is not removed
    DisturbedLog    \* clients propose only to leaders with shorter logs; no-ops may
                    \* exceed it, and MaxLog has room for all of them

ASSUME MaxTerm > DisturbedTerm /\ MaxLog >= DisturbedLog + MaxTerm

VARIABLES
    calm,  \* whether the disruption has ended
    down   \* the servers that stay down after it

Up == Server \ down

\* Requests from elections before the calm are not received after it. (A refusal of one
\* would count against its candidate's new term.)
LiveSend(new) == messages' = Facts(new, IF calm THEN {} ELSE AskedBefore)

liveVars == <<mcVars, calm, down>>

Received ==
    /\ ReceiveRequestVote \/ ReceiveVote \/ ReceiveAppend \/ ReceiveAck \/ LearnTerm
    /\ Changes
    /\ \A i \in down : currentTerm'[i] = 0
    /\ UNCHANGED history
    /\ UNCHANGED <<restarts, calm, down>>

\* The server that starts the very first election. This loses no generality: servers are
\* interchangeable, and the properties name none.
First == CHOOSE i \in Server : TRUE
MayBegin(i) == i = First \/ First \in down \/ \E j \in Server : currentTerm[j] > 0

Disruption ==
    /\ ~calm
    /\ \/ /\ \E i \in Server : MayBegin(i) /\ currentTerm[i] < DisturbedTerm /\ StartElection(i)
          /\ UNCHANGED <<restarts, event>>
       \/ Crash /\ Changes
    /\ UNCHANGED history
    /\ UNCHANGED <<calm, down>>

Proposed ==
    /\ \E i \in Server, value \in Value : Len(log[i]) < DisturbedLog /\ Propose(i, value)
    /\ UNCHANGED history
    /\ UNCHANGED <<restarts, event, calm, down>>

Suffice(servers) == IsMajority(servers)

\* A server that stays down gets the state of one that has never run, and keeps it. So no
\* message follows from its state, and runs that differ only in that state are one.
Stop(servers) ==
    LET Reset(variable, value) == [i \in Server |-> IF i \in servers THEN value ELSE variable[i]]
    IN /\ down'         = servers
       /\ currentTerm'  = Reset(currentTerm, 0)
       /\ votedFor'     = Reset(votedFor, Nil)
       /\ log'          = Reset(log, <<>>)
       /\ role'         = Reset(role, Follower)
       /\ commitIndex'  = Reset(commitIndex, 0)
       /\ votesGranted' = Reset(votesGranted, {})
       /\ votesRefused' = Reset(votesRefused, {})
       /\ matchIndex'   = Reset(matchIndex, NoMatch)

\* Everything in flight may be lost. If servers stay down, it is.
CalmComes ==
    /\ ~calm
    /\ calm' = TRUE
    /\ \E up \in SUBSET Server \ {{}} :
           /\ Suffice(up) /\ Stop(Server \ up)
           /\ messages' \in {{}} \cup (IF up = Server THEN {messages \ OfType("Asked")} ELSE {})
    /\ UNCHANGED <<history, restarts, event>>

CanWin(i) ==
    IsMajority({j \in Up :
                   IF LastTerm(log[i]) = LastTerm(log[j])
                   THEN Len(log[i]) >= Len(log[j])
                   ELSE LastTerm(log[i]) > LastTerm(log[j])})

CalmElection ==
    /\ calm
    /\ \A i \in Server : role[i] # Leader
    /\ ~ENABLED Received
    /\ \E i \in Up : MayBegin(i) /\ CanWin(i) /\ currentTerm[i] < MaxTerm /\ StartElection(i)
    /\ UNCHANGED history
    /\ UNCHANGED <<restarts, event, calm, down>>

LiveNext == Received \/ Disruption \/ Proposed \/ CalmComes \/ CalmElection

LiveSpec ==
    /\ MCInit /\ calm = FALSE /\ down = {}  \* the history variables are not used here
    /\ [][LiveNext]_liveVars
    /\ WF_liveVars(CalmComes)
    /\ WF_liveVars(calm /\ (Received \/ CalmElection))

----------------------------------------------------------------------------
\* From some time on, there is always a leader.
LeaderElected == <>[](\E i \in Server : role[i] = Leader)

\* If a leader lasts, its whole log is eventually committed on every running server.
EveryEntryCommitted ==
    \A i \in Server :
        <>[](role[i] = Leader) =>
            <>[](\A j \in Up : log[j] = log[i] /\ commitIndex[j] = Len(log[i]))
=============================================================================
