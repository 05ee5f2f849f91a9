----------------------------- MODULE Forwarding -----------------------------
(***************************************************************************)
(* One write, which a node of the host forwards to the leader. It takes    *)
(* effect at most once, although forwards and refusals may be lost,        *)
(* delayed and duplicated.                                                 *)
(*                                                                         *)
(* Raft is reduced to what RejoinInduction.tla proves: a term is won at    *)
(* most once (WinnerIsFirst), and a leader has all entries committed in    *)
(* earlier terms. Terms may be won out of order, and the sender may        *)
(* believe in any term at any time, which includes every way in which a    *)
(* term can go back after disk loss.                                       *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANT Term    \* a set of positive numbers

VARIABLES
    logs,         \* by term, the log of its leader; empty if it has had none
    committed     \* the committed log

VARIABLES
    memory,       \* by term, what its leader knows of the write: "down" (no leader), "nothing", "number" or "refusal"
    queued        \* by term, how many copies of the write wait in its leader's queue

VARIABLES
    forwards,     \* the terms to whose leaders the write has been sent
    refusals      \* the terms whose leaders have sent a refusal

VARIABLES
    attempt,      \* the term of the sender's current attempt, or 0
    applied,      \* the sender's applied index
    inSnapshot,   \* has it installed a snapshot that may contain the write?
    result        \* what its client was told: "open" (nothing yet), "done", "busy" or "unknown"

logVars     == <<logs, committed>>
leaderVars  == <<memory, queued>>
networkVars == <<forwards, refusals>>
senderVars  == <<attempt, applied, inSnapshot, result>>
vars        == <<logVars, leaderVars, networkVars, senderVars>>

Init ==
    /\ logs = [t \in Term |-> <<>>] /\ committed = <<>>
    /\ memory = [t \in Term |-> "down"] /\ queued = [t \in Term |-> 0]
    /\ forwards = {} /\ refusals = {}
    /\ attempt = 0 /\ applied = 0 /\ inSnapshot = FALSE /\ result = "open"

Prefixes(log) == {SubSeq(log, 1, n) : n \in 0..Len(log)}
LastTerm(log) == IF log = <<>> THEN 0 ELSE log[Len(log)].term
Writes(log) == Cardinality({i \in DOMAIN log : log[i].write})

----------------------------------------------------------------------------
\* Raft

Elect(t) ==
    /\ logs[t] = <<>>
    /\ \E base \in UNION {Prefixes(logs[u]) : u \in Term \cap 1..t} :
           /\ LastTerm(committed) < t => committed \in Prefixes(base)
           /\ logs' = [logs EXCEPT ![t] = Append(base, [term |-> t, write |-> FALSE])]
    /\ memory' = [memory EXCEPT ![t] = "nothing"]
    /\ UNCHANGED <<committed, queued, networkVars>>

\* The leader steps down, crashes or loses its disk. Its queue ends with its term.
Stop(t) ==
    /\ memory' = [memory EXCEPT ![t] = "down"]
    /\ queued' = [queued EXCEPT ![t] = 0]
    /\ UNCHANGED <<logVars, networkVars>>

Commit(t) ==
    /\ memory[t] # "down"
    /\ \E prefix \in Prefixes(logs[t]) :
           /\ LastTerm(prefix) = t /\ committed \in Prefixes(prefix)
           /\ \A u \in Term : u > t /\ logs[u] # <<>> => prefix \in Prefixes(logs[u])
           /\ committed' = prefix
    /\ UNCHANGED <<logs, leaderVars, networkVars>>

----------------------------------------------------------------------------
\* The leader of term t

\* It remembers the write's number from arrival on, and neither queues nor refuses a duplicate.
HandleForward(t) ==
    /\ t \in forwards /\ memory[t] = "nothing"
    /\ memory' = [memory EXCEPT ![t] = "number"]
    /\ queued' = [queued EXCEPT ![t] = @ + 1]
    /\ UNCHANGED <<logVars, networkVars>>

Dequeue(t) == queued[t] > 0 /\ queued' = [queued EXCEPT ![t] = @ - 1]

Propose(t) ==
    /\ Dequeue(t)
    /\ logs' = [logs EXCEPT ![t] = Append(@, [term |-> t, write |-> TRUE])]
    /\ UNCHANGED <<committed, memory, networkVars>>

Refuse(t) ==
    /\ Dequeue(t)
    /\ memory' = [memory EXCEPT ![t] = "refusal"]
    /\ refusals' = refusals \cup {t}
    /\ UNCHANGED <<logVars, forwards>>

\* It frees a cached result. The number stays, by itself or as one below the sender's oldest open request.
DropResult(t) ==
    /\ memory[t] \in {"number", "refusal"} /\ queued[t] = 0
    /\ memory' = [memory EXCEPT ![t] = "number"] /\ UNCHANGED queued
    /\ UNCHANGED <<logVars, networkVars>>

----------------------------------------------------------------------------
\* The sender

Send(t) ==
    /\ attempt = 0 /\ logs[t] # <<>>
    /\ attempt' = t /\ forwards' = forwards \cup {t}
    /\ UNCHANGED <<applied, inSnapshot, result>>

\* It has applied an entry of a later term without meeting the write, so this attempt can never commit.
GiveUpAttempt ==
    /\ ~inSnapshot
    /\ attempt < LastTerm(SubSeq(committed, 1, applied))
    /\ attempt' = 0
    /\ UNCHANGED <<forwards, applied, inSnapshot, result>>

Apply ==
    /\ applied < Len(committed) /\ applied' = applied + 1
    /\ result' = IF committed[applied + 1].write THEN "done" ELSE result
    /\ UNCHANGED <<forwards, attempt, inSnapshot>>

InstallSnapshot ==
    /\ applied' \in applied + 1..Len(committed)
    /\ inSnapshot' = (inSnapshot \/ attempt # 0)
    /\ UNCHANGED <<forwards, attempt, result>>

Answer(outcome) == result' = outcome /\ UNCHANGED <<forwards, attempt, applied, inSnapshot>>

HandleRefusal == attempt \in refusals /\ Answer("busy")

\* Also a sender that crashes or loses its disk: its next start has other request IDs.
Timeout == Answer(IF attempt = 0 THEN "busy" ELSE "unknown")

----------------------------------------------------------------------------
Next ==
    \/ /\ \E t \in Term : Elect(t) \/ Stop(t) \/ Commit(t) \/ HandleForward(t) \/ Propose(t) \/ Refuse(t) \/ DropResult(t)
       /\ UNCHANGED senderVars
    \/ /\ result = "open"
       /\ (\E t \in Term : Send(t)) \/ GiveUpAttempt \/ Apply \/ InstallSnapshot \/ HandleRefusal \/ Timeout
       /\ UNCHANGED <<logVars, leaderVars, refusals>>

Spec == Init /\ [][Next]_vars

AtMostOnce == Writes(committed) <= 1

\* A client that was told BUSY can safely retry.
BusyHasNoEffect == result = "busy" => Writes(committed) = 0
=============================================================================
