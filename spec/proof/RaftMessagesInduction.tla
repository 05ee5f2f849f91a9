----------------------- MODULE RaftMessagesInduction -----------------------
(* Why the rules of RaftMessages are safe for any number of servers, terms   *)
(* and entries. proof/RaftMessagesInduction.json is the plan.                *)
EXTENDS RaftMessages

\* The prover names the actions only if the plan's `next` is another operator than its `actions`.
ProofNext == Next

Position == [term : Nat, index : Nat]
Request  == [term : Nat, from : Server, last : Position]
Ballot   == [term : Nat, from : Server, for : Server]
Ack      == [term : Nat, from : Server, index : Nat]

TypeOK ==
    /\ asked \subseteq Request /\ voted \subseteq Ballot /\ led \subseteq Request /\ acked \subseteq Ack
    /\ Led \subseteq Nat /\ \A t \in Led : base[t] \in Seq(Nat)

\* A candidate advertises one log in a term, which is empty or ends where an earlier leader may have written.
OneRequest == \A c, d \in asked : c.term = d.term /\ c.from = d.from => c.last = d.last
AskedWritten == \A c \in asked : c.last.term < c.term /\ (c.last = Empty \/ Written(c.last.term, c.last.index))

OneVote == \A v, w \in voted : v.term = w.term /\ v.from = w.from => v.for = w.for
VotedAsked == \A v \in voted : \E c \in asked : c.term = v.term /\ c.from = v.for

LeaderVotes == \A l \in led : l \in asked /\ l.term \in Led /\ IsElectionQuorum(Initial, Voters(l.term, l.from))
LedHasLeader == \A t \in Led : t > 0 /\ \E l \in led : l.term = t

\* Nothing is acknowledged in a term without a leader.
AckedLed == \A a \in acked : a.term \in Led

\* `base` is the advertised log. This is the equation by which TermAt could be defined recursively.
BaseIsAdvertised ==
    \A l \in led : /\ l.term \in Led /\ Len(base[l.term]) = l.last.index
                   /\ \A k \in DOMAIN base[l.term] : base[l.term][k] = TermAt(l.last.term, k)

\* Up to each entry, a leader's log is the log of that entry's term.
LogMatching ==
    \A u \in Led : \A k \in DOMAIN base[u] :
        base[u][k] \in Led /\ \A j \in 1..k : base[u][j] = TermAt(base[u][k], j)

IndInv ==
    /\ TypeOK /\ OneRequest /\ AskedWritten /\ OneVote /\ VotedAsked /\ LeaderVotes /\ LedHasLeader
    /\ AckedLed /\ BaseIsAdvertised /\ LogMatching /\ UpToDate /\ LeadersKeep

----------------------------------------------------------------------------
\* Consequences in a single state.

\* All that the proof knows of quorums.
ElectionsMeet == \A a, b \in SUBSET Server :
                     IsElectionQuorum(Initial, a) /\ IsElectionQuorum(Initial, b) => \E s \in a : s \in b
CommitsMeet   == \A a, b \in SUBSET Server :
                     IsElectionQuorum(Initial, a) /\ IsCommitQuorum(Initial, b) => \E s \in a : s \in b
ElectionsGrow == \A a, b \in SUBSET Server : a \subseteq b /\ IsElectionQuorum(Initial, a) => IsElectionQuorum(Initial, b)
CommitsGrow   == \A a, b \in SUBSET Server : a \subseteq b /\ IsCommitQuorum(Initial, a) => IsCommitQuorum(Initial, b)

\* An up-to-date log has the entry, unless the leader of its last term lacks it.
UpToDateHas ==
    \A l \in led, t \in Led, k \in Index :
        Written(t, k) /\ AtLeast(l.last, t, k) /\ Lacks(l.term, t, k) => Lacks(l.last.term, t, k)

\* No leader is the first to lack a chosen entry: one of its voters acknowledges the entry.
NoneIsFirst ==
    \A l \in led, t \in Led, k \in Index :
        ChosenInTerm(t, k) /\ Lacks(l.term, t, k) => \E w \in Led : w < l.term /\ Lacks(w, t, k)

\* But if any leader lacks an entry, one is the first.
First(t, k) == LET lacking == {u \in Led : Lacks(u, t, k)} IN CHOOSE u \in lacking : \A w \in lacking : u <= w

ChosenKept == \A t, u \in Led, k \in Index : ChosenInTerm(t, k) => ~Lacks(u, t, k)

LaterHas == \A t, u \in Led, k \in Index : t <= u /\ Chosen(t, k) => TermAt(u, k) = TermAt(t, k)

\* So the logs up to two chosen positions agree.
ChosenAgree ==
    \A t, u \in Led, k, n \in Index : Chosen(t, k) /\ Chosen(u, n) =>
        \A j \in Index : j <= k /\ j <= n => TermAt(t, j) = TermAt(u, j)

\* Two logs with one entry are equal up to it.
SamePrefix == \A t, u \in Led, k, j \in Index : j <= k /\ TermAt(t, k) = TermAt(u, k) => TermAt(t, j) = TermAt(u, j)

\* Of every step.
AcksStay == \A j \in Server, t \in Led, k \in Index : Acked(j, t, k) => Acked(j, t, k)'

THEOREM Spec => [](ElectionSafety /\ LeaderCompleteness /\ StateMachineSafety /\ ChosenIsKept /\ AppliedNeedsNoAck) /\ ChosenIsForever
=============================================================================
