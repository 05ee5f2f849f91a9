------------------------------ MODULE MCProgress ------------------------------
(***************************************************************************)
(* The theorem of RaftProgressInduction is not empty: some run ends so     *)
(* many rounds that the whole log is due. The leader has two entries, and  *)
(* the follower none, so it must refuse before it accepts.                 *)
(*                                                                         *)
(* Each action here is one of that module, with arguments that a leader    *)
(* chooses which sends one entry at a time, and only in its heartbeats.    *)
(***************************************************************************)
EXTENDS RaftProgressInduction

CONSTANTS a, b

FewNumbers == 0..2
Halves     == [n \in 1..2 |-> (n \div 2) + 1]

\* a wins term 1, restarts, and wins term 2.
Elect ==
    \/ role[a] = Raft!Follower /\ StartElection(a)
    \/ role[a] = Raft!Candidate /\ \E m \in messages : m.term = currentTerm[a] /\ Receive(m)
    \/ role[a] = Raft!Leader /\ currentTerm[a] = 1 /\ Raft!Restart(a)

First == [matchIndex |-> 0, nextIndex |-> 2, elapsed |-> 0]

SetUp ==
    IF role[a] # Raft!Leader \/ currentTerm[a] < 2 THEN Elect /\ Step
    ELSE IF group = {} THEN Choose(a, {b}, 1, FALSE)
    ELSE IF view[b] # First THEN Prepare(b, First)
    ELSE Begin

Previous == view[b].nextIndex - 1
Count    == Raft!Min(1, Len(log[a]) - Previous)

Beat ==
    \/ Raft!SendAppendEntries(a, b, Previous, Count, 0) /\ Step
    \/ \E m \in Sent("AppendEntries") :
           m.prevLogIndex = Previous /\ Call(b, view[b], [isTick |-> TRUE, refused |-> 0], TRUE, m)

Arrive(m) ==
    \/ Receive(m) /\ Step
    \/ \E r \in messages : Answer(b, m, r)
    \/ /\ m.type = "AppendEntriesResponse"
       /\ LET next == IF m.success THEN m.matchIndex + 1 ELSE m.matchIndex
              new  == [matchIndex |-> matchIndex[a][b], nextIndex |-> next, elapsed |-> 0]
          IN \E any \in Sent("AppendEntries") :
                 Call(b, new, [isTick |-> FALSE, refused |-> IF m.success THEN 0 ELSE m.matchIndex], FALSE, any)

NoSnapshot == [type |-> "AppendEntries", term |-> 2, from |-> a, to |-> b, prevLogIndex |-> 0, entries |-> << >>]

MCNext ==
    IF ~calm THEN SetUp
    ELSE IF flight # {} THEN \E m \in flight : Arrive(m)
    ELSE IF ticks[b] = 0 THEN Beat
    ELSE IF offeredTo = {} THEN SendSnapshot(b, FALSE, NoSnapshot)
    ELSE EndRound

MCSpec == ProgressInit /\ [][MCNext]_<<specVars, setting, clock, roundVars>>

NeverAllDue == ~(due = 2 /\ IsQuorum(Config(log[self]), group \cup {self}) /\ log[self][due].term = currentTerm[self])
=============================================================================
