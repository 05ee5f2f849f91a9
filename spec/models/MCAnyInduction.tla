--------------------------- MODULE MCAnyInduction ---------------------------
(***************************************************************************)
(* The invariant of AnyRaft's proof, on the canonical network: its facts   *)
(* say who voted and what was acknowledged.                                *)
(***************************************************************************)
EXTENDS MCAnyMembers, AnyRaftInduction

\* Enough for all terms and indexes. The invariant speaks of all numbers.
FewNumbers == 0..(MaxTerm + MaxLog + 1)

\* Replaces Ballots.
BallotFacts == {<<m.term, m.from, m.to>> : m \in OfType("Vote")} \cup OwnBallots

\* Replaces Acked.
AckedFact(t, j, k) ==
    \/ \E m \in OfType("Ack") : m.term = t /\ m.from = j /\ k <= m.index
    \/ <<t, j>> \in elected /\ Agree(termDisk[t], termLog[t], k)

InductionVars == <<mcVars, termLog, termDisk, began, electors>>

InductionSpec ==
    /\ MCInit /\ Ind!TermLogInit /\ TermDiskInit /\ ElectionInit
    /\ [][MembersNext /\ Ind!TermLogNext /\ TermDiskNext /\ ElectionNext]_InductionVars

ViewInduction == <<ViewEvent, termLog, termDisk, began, electors>>
=============================================================================
