----------------------------- MODULE RaftFacts ------------------------------
(***************************************************************************)
(* Simple facts about Raft that its safety does not need, but a user's     *)
(* invariant may. If `raft invariant` finds no proof without them, it      *)
(* proves them like the user's own formulas, and tries again.              *)
(***************************************************************************)
EXTENDS Raft

SentToOthers == \A m \in messages : m.from # m.to

SentInOwnTerm == \A m \in messages : 1 <= m.term /\ m.term <= currentTerm[m.from]

NoMatchWithItself == \A i \in Server : matchIndex[i][i] = 0

CandidateCountsItself == \A i \in Server : role[i] = Candidate => i \in votesGranted[i] /\ i \notin votesRefused[i]

LeaderEndsInItsTerm == \A i \in Server : role[i] = Leader => Len(log[i]) > 0 /\ LastTerm(log[i]) = currentTerm[i]

VoteIsOfReachedTerm == \A i, j \in Server : votedFor[i] = j => 1 <= currentTerm[i] /\ currentTerm[i] <= currentTerm[j]
=============================================================================
