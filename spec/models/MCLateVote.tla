----------------------------- MODULE MCLateVote -----------------------------
(* A run of Raft.tla whose last vote breaks the rule "Up to date". That is  *)
(* why RaftMessages takes a vote in a term that has a leader for no step.   *)
(*                                                                          *)
(* Server b acknowledges index 1 in term 2. Server e is elected in term 3   *)
(* without b, and replaces that entry by its own of term 1. Then e's        *)
(* delayed RequestVote arrives, and b grants it.                            *)
EXTENDS Raft

CONSTANTS a, b, c, d, e

VARIABLE step

Get(type, term, i, j) == \E m \in messages : m.type = type /\ m.term = term /\ m.from = i /\ m.to = j /\ Receive(m)
Asks(term, i, j)   == Get("RequestVote", term, i, j)
Counts(term, i, j) == Get("RequestVoteResponse", term, j, i)

Script ==
    CASE step \in {1, 15, 16} -> StartElection(e)
      [] step = 2  -> Asks(1, e, c)   [] step = 3  -> Asks(1, e, d)
      [] step = 4  -> Counts(1, e, c) [] step = 5  -> Counts(1, e, d)
      [] step \in {6, 7} -> StartElection(a)
      [] step = 8  -> Asks(2, a, b)   [] step = 9  -> Asks(2, a, c)
      [] step = 10 -> Counts(2, a, b) [] step = 11 -> Counts(2, a, c)
      [] step = 12 -> SendAppendEntries(a, b, 0, 1, 0)
      [] step = 13 -> Get("AppendEntries", 2, a, b)
      [] step = 14 -> Restart(e)
      [] step = 17 -> Asks(3, e, c)   [] step = 18 -> Asks(3, e, d)
      [] step = 19 -> Counts(3, e, c) [] step = 20 -> Counts(3, e, d)
      [] step = 21 -> SendAppendEntries(e, b, 0, 1, 0)
      [] step = 22 -> Get("AppendEntries", 3, e, b)
      [] step = 23 -> Asks(3, e, b)
      [] OTHER -> FALSE

ScriptSpec == Init /\ step = 1 /\ [][Script /\ step' = step + 1]_<<vars, step>>

Sent(type) == {m \in messages : m.type = type}

\* TLC must find this violated. The vote is in the term after the acknowledgement, so no leader is in between.
NeverVotesBehind ==
    \A ack \in Sent("AppendEntriesResponse"), vote \in Sent("RequestVoteResponse"), request \in Sent("RequestVote") :
        /\ ack.success /\ vote.voteGranted /\ vote.from = ack.from /\ vote.term = ack.term + 1
        /\ request.term = vote.term /\ request.from = vote.to
        => request.lastLogTerm >= ack.term
=============================================================================
