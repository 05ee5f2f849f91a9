----------------------------- MODULE MCMessages -----------------------------
(* RaftMessages within bounds, and runs that its rules must allow.          *)
EXTENDS RaftMessages, TLC

CONSTANTS MaxTerm, MaxIndex, MaxRequests

Terms    == 1..MaxTerm
Indexes  == 1..MaxIndex
Everyone == {Server}
Symmetry == Permutations(Server)

\* Sizes of quorums, by the number of voters.
Majorities == [n \in 1..Cardinality(Server) |-> n \div 2 + 1]
AllVoters  == [n \in 1..Cardinality(Server) |-> n]
OneVoter   == [n \in 1..Cardinality(Server) |-> 1]

MCNext == Next /\ Cardinality(asked') <= MaxRequests
MCSpec == Init /\ [][MCNext]_vars

----------------------------------------------------------------------------
\* Witnesses: TLC must find each of these violated.

\* No entry may be applied only because a later term chose an entry after it.
NeverAppliedByLaterTerm == \A t \in Led, k \in Index : MayApply(t, k) => Chosen(t, k)

\* No entry may be applied only because every server holds it.
NeverHeldByAll == \A t \in Led, k \in Index : HeldByAll(t, k) => \E u \in Led, n \in Index : ChosenInTerm(u, n)

\* No server votes for a log that is behind what it acknowledged. It may, if a leader in between lacked that.
NeverVotesBehind ==
    \A v \in voted, c \in asked, a \in acked :
        c.term = v.term /\ c.from = v.for /\ a.from = v.from /\ a.term < v.term => AtLeast(c.last, a.term, a.index)
=============================================================================
