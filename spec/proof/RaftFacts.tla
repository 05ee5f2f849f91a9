----------------------------- MODULE RaftFacts ------------------------------
(***************************************************************************)
(* Lemmas for a user's own invariants, which Raft's safety does not need.  *)
(* The facts of RaftInduction speak of the history, and most invariants of *)
(* the state alone, so the solver lacks the terms that would join them.    *)
(* RaftFactsInduction and RaftMembershipFactsInduction prove these lemmas. *)
(***************************************************************************)
EXTENDS RaftInduction

\* Simple invariants.

SentToOthers == \A m \in messages : m.from # m.to

SentInOwnTerm == \A m \in messages : 1 <= m.term /\ m.term <= currentTerm[m.from]

NoMatchWithItself == \A i \in Server : matchIndex[i][i] = 0

CandidateCountsItself == \A i \in Server : role[i] = Candidate => i \in votesGranted[i] /\ i \notin votesRefused[i]

LeaderEndsInItsTerm == \A i \in Server : role[i] = Leader => Len(log[i]) > 0 /\ LastTerm(log[i]) = currentTerm[i]

VoteIsOfReachedTerm == \A i, j \in Server : votedFor[i] = j => 1 <= currentTerm[i] /\ currentTerm[i] <= currentTerm[j]

----------------------------------------------------------------------------
\* From messages to the history.

IsSuccess(m) == m.type = "AppendEntriesResponse" /\ m.success

SuccessGoesToLeader == \A m \in messages : IsSuccess(m) => <<m.term, m.to>> \in elected

\* While it stays in the term, a server has what it has acknowledged.
SuccessIsKept == \A m \in messages : IsSuccess(m) /\ m.term = currentTerm[m.from] =>
                     m.term \in Led /\ Agree(log[m.from], termLog[m.term], m.matchIndex)

----------------------------------------------------------------------------
\* From the history to logs.

\* The first entry of each term is its leader's no-op.
BeginsTermsWithNoOp(entries) ==
    \A k \in DOMAIN entries : entries[k].term # TermAt(entries, k - 1) => entries[k].value = NoOp

TermLogsHaveNoOps == \A t \in Led : BeginsTermsWithNoOp(termLog[t])
LogsHaveNoOps     == \A i \in Server : BeginsTermsWithNoOp(log[i])

\* What a server or a message says is committed, the leaders of all terms from then on have. With Agree, the solver would use
\* these only for a formula that has Agree.
CommitIsKept == \A i \in Server, u \in Led : currentTerm[i] <= u =>
                    /\ commitIndex[i] <= Len(termLog[u])
                    /\ \A k \in 1..commitIndex[i] : log[i][k] = termLog[u][k]

SentCommitIsKept == \A m \in Sent("AppendEntries"), u \in Led : m.term <= u =>
                        /\ m.leaderCommit <= Len(termLog[m.term]) /\ m.leaderCommit <= Len(termLog[u])
                        /\ \A k \in 1..m.leaderCommit : termLog[m.term][k] = termLog[u][k]

----------------------------------------------------------------------------
\* Majorities, for fixed voters. The solver compares two sets only if it has a term for each.

CommittedOnMajority == \A i \in Server : commitIndex[i] > 0 =>
                           IsMajority({j \in Server : Agree(log[j], log[i], commitIndex[i])})

\* If a later leader lacks a leader's own entry, a majority has not acknowledged that entry.
LackedIsUnacknowledged ==
    \A i, later \in Server : \A k \in DOMAIN log[i] :
        (/\ role[i] = Leader /\ role[later] = Leader /\ currentTerm[i] < currentTerm[later]
         /\ log[i][k].term = currentTerm[i] /\ ~Holds(later, k, log[i][k]))
            => IsMajority({j \in Server : j # i /\ ~Acked(currentTerm[i], j, k)})
=============================================================================
