---------------------------- MODULE MCAnyMessages ----------------------------
(* One run of AnyRaft, on which TLC evaluates what AnyRaftMessages claims.   *)
(*                                                                           *)
(* Term 1: b acknowledges an entry, which its leader a loses in a crash.     *)
(* Term 2: a elects c. Before c has sent anything as leader, b removes the   *)
(*         entry, and then grants c's request: a late vote.                  *)
(* Term 3: b votes for its own empty log, leads, and commits an entry.       *)
EXTENDS AnyRaftMessages, TLC

CONSTANTS a, b, c

FewNumbers == 0..3
Majorities == [n \in 1..Cardinality(Server) |-> n \div 2 + 1]

Get(type, i, j) == CHOOSE m \in Sent(type) : m.from = i /\ m.to = j /\ m.term = currentTerm[i]

Stands(i)               == StartElection(i, FALSE, FALSE, FALSE, 0)
Grants(j, i)            == HandleRequestVote(j, Get("RequestVote", i, j), TRUE, TRUE)
Wins(i, j, noop, flush) == HandleRequestVoteResponse(i, Get("RequestVoteResponse", j, i), Leader, noop, flush, 0)
StoresFirst(j, i)       == HandleAppendEntries(j, Get("AppendEntries", i, j), TRUE, TRUE, TRUE, 0, TRUE, 1)

Script ==
    LET step == TLCGet("level")
    IN CASE step = 1  -> Stands(a)
         [] step = 2  -> Grants(c, a)
         [] step = 3  -> Wins(a, c, TRUE, FALSE)
         [] step = 4  -> SendAppendEntries(a, b, 0, 1, 0)
         [] step = 5  -> StoresFirst(b, a)
         [] step = 6  -> Restart(a, 1, << >>, 0)
         [] step = 7  -> Stands(c)
         [] step = 8  -> Grants(a, c)
         [] step = 9  -> Wins(c, a, FALSE, FALSE)
         [] step = 10 -> RaiseTerm(b, 2)
         [] step = 11 -> RemoveExtra(b, c, 0, TRUE)
         [] step = 12 -> Grants(b, c)
         [] step = 13 -> Stands(b)
         [] step = 14 -> Grants(c, b)
         [] step = 15 -> Wins(b, c, TRUE, TRUE)
         [] step = 16 -> SendAppendEntries(b, a, 0, 1, 0)
         [] step = 17 -> StoresFirst(a, b)
         [] step = 18 -> HandleAppendEntriesResponse(b, Get("AppendEntriesResponse", a, b), 1, 1, TRUE)
         [] step = 19 -> SendHeartbeat(b, a, 1)
         [] OTHER -> FALSE

ScriptSpec == RulesInit /\ [][Script /\ RulesNext]_<<proofVars, replacing, late>>

\* A witness: TLC must find this violated.
NeverLateUnseen == \A vote \in late : \E m \in Sent("AppendEntries") \cup Sent("Heartbeat") : m.term = vote[1]
=============================================================================
