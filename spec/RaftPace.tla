------------------------------- MODULE RaftPace -------------------------------
(***************************************************************************)
(* What Raft.tla leaves open, and progress needs: what a leader sends and  *)
(* when, how it moves nextIndex, and who stands for election. RaftCode.tla *)
(* proves these formulas of each call of the Java core, and                *)
(* RaftProgressInduction.tla assumes nothing else of a call.               *)
(*                                                                         *)
(* The size of a message, the steps of the back-off, and whether proposals *)
(* and responses send anything are left open.                              *)
(***************************************************************************)
EXTENDS RaftSnapshotsInduction

VARIABLES
    self,              \* the server that is called
    heartbeatInterval, \* of its Config
    pipelines          \* whether it may move nextIndex past entries that it has only sent; the same in all calls

----------------------------------------------------------------------------
\* A call of a server that leads before and after it, as far as it concerns one follower. The variables of the spec
\* have the values after the call.
\*
\*   old, new  [matchIndex, nextIndex, elapsed], before and after the call
\*   input     [isTick, refused]: the index that the follower refuses, if that is the input; otherwise 0
\*   sent      [exists, prevLogIndex, lastIndex]: an AppendEntries for the follower, if the call sends one

IsInLog(view) == view.matchIndex < view.nextIndex /\ view.nextIndex <= Len(log[self]) + 1

\* Whether Compaction.snapshotFor returns a snapshot, and which last index that may have.
NeedsSnapshot(view) == view.nextIndex <= compacted[self]
IsOffer(lastIndex)  == lastIndex >= compacted[self]

\* The response to this message teaches the leader something. It begins at the index or earlier. A success raises
\* matchIndex, unless the follower has all entries. A refusal is impossible, or does not count as late.
IsProbe(sent, new, index) ==
    /\ sent.exists /\ sent.prevLogIndex < index
    /\ sent.lastIndex > new.matchIndex \/ sent.lastIndex = Len(log[self])
    /\ sent.prevLogIndex <= new.matchIndex \/ pipelines \/ sent.prevLogIndex + 1 >= new.nextIndex

SkipsNothing(old, new, sent) == new.nextIndex <= old.nextIndex \/ (pipelines /\ IsProbe(sent, new, old.nextIndex))

\* A leader that pipelines cannot tell a late refusal by its index, since nextIndex has moved on.
BacksOff(old, new, input, sent) ==
    /\ input.refused > old.matchIndex
    /\ input.refused + 1 = old.nextIndex \/ (pipelines /\ input.refused < old.nextIndex)
    => new.nextIndex <= input.refused \/ IsProbe(sent, new, input.refused)

\* The timer counts ticks. It is reset before it reaches the interval, and only by a call that sends a heartbeat.
Beats(old, new, input) == new.elapsed # old.elapsed + (IF input.isTick THEN 1 ELSE 0)

BeatsInTime(old, new, input, sent) ==
    /\ new.elapsed < heartbeatInterval
    /\ Beats(old, new, input) => sent.exists /\ (NeedsSnapshot(new) \/ IsProbe(sent, new, old.nextIndex))

Paces(old, new, input, sent) ==
    /\ IsInLog(new)
    /\ new.matchIndex = old.matchIndex => SkipsNothing(old, new, sent)
    /\ BacksOff(old, new, input, sent)
    /\ BeatsInTime(old, new, input, sent)

----------------------------------------------------------------------------
\* Server i has just handled m, an AppendEntries of its current term, and gives this response.
IsAnswer(i, m, response) ==
    /\ response.term = m.term /\ currentTerm[i] = m.term
    /\ response.matchIndex = IF response.success THEN m.prevLogIndex + Len(m.entries) ELSE m.prevLogIndex
    /\ ~response.success => /\ m.prevLogIndex > 0
                            /\ m.prevLogIndex <= Len(log[i]) => log[i][m.prevLogIndex].term # m.prevLogTerm
=============================================================================
