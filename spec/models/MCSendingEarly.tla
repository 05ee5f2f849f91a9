--------------------------- MODULE MCSendingEarly ----------------------------
(***************************************************************************)
(* The danger that SendingEarly guards against is in it: in some run, a    *)
(* core commits an entry, and the cluster then commits another one at that *)
(* index. No server has told the first.                                    *)
(*                                                                         *)
(* Server a leads term 1 with b, crashes, and leads term 2 with c. It      *)
(* always sends its whole log. Each action here is one of SendingEarly.    *)
(***************************************************************************)
EXTENDS SendingEarly

CONSTANTS a, b, c

Partner == IF currentTerm[a] = 1 THEN b ELSE c
Leads   == role[a] = Raft!Leader

Arrive(m) ==
    CASE m.type = "RequestVote"           -> Vote(m.to, m)
      [] m.type = "RequestVoteResponse"   -> CountVote(m.to, m)
      [] m.type = "AppendEntries"         -> Follow(m.to, m) \/ Acknowledge(m.to, m)
      [] m.type = "AppendEntriesResponse" -> CountEntries(m.to, m)

MCNext ==
    \/ role[a] = Raft!Follower /\ Stand(a)
    \/ Leads /\ Len(log[a]) = 1 /\ \E value \in Value : AppendCommand(a, value)
    \/ Len(log[a]) = 2 /\ SendEntries(a, Partner, 0, 2, 0)
    \/ commitIndex[a] > SavedIndex(a) /\ Crash(a)
    \/ Save(Partner, Len(log[Partner]))
    \/ Tell(a)
    \/ \E m \in messages : m.term = currentTerm[a] /\ Partner \in {m.from, m.to} /\ Arrive(m)

MCSpec == Init /\ [][MCNext]_vars

\* Server a crashes only once its core has committed the entry that b has saved.
NeverReplaced == told[a] = 2 => log[a][2] = stored[b][2]
=============================================================================
