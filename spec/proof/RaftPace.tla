------------------------------- MODULE RaftPace -------------------------------
(***************************************************************************)
(* What Raft.tla leaves open, and progress needs: what a leader sends and  *)
(* when, how it moves nextIndex, and who stands for election. RaftCode.tla *)
(* proves these formulas of the Java core, and RaftProgressInduction.tla   *)
(* assumes nothing else of it.                                             *)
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
\* A `call` of a server that leads before and after it, as far as it concerns one follower, is a record:
\*
\*   old, new   the leader's view, [matchIndex, nextIndex, elapsed], before and after the call
\*   lastIndex  the end of its log after the call
\*   compacted  the end of its snapshot after the call
\*   isTick     whether the input is a tick
\*   refused    the index that the follower refuses in the leader's term, if that is the input; otherwise 0
\*   sent       [exists, prevLogIndex, lastIndex]: an AppendEntries for the follower, if the call sends one

IsInLog(view, lastIndex) == view.matchIndex < view.nextIndex /\ view.nextIndex <= lastIndex + 1

NeedsSnapshot(view, snapshotIndex) == view.nextIndex <= snapshotIndex

\* The response to the call's message teaches the leader something. The message begins at the index, or earlier. A
\* success raises matchIndex, unless the follower has all entries. A refusal is impossible, or does not count as late.
Probes(call, index) ==
    /\ call.sent.exists /\ call.sent.prevLogIndex < index
    /\ call.sent.lastIndex > call.new.matchIndex \/ call.sent.lastIndex = call.lastIndex
    /\ call.sent.prevLogIndex <= call.new.matchIndex \/ pipelines \/ call.sent.prevLogIndex + 1 >= call.new.nextIndex

\* Until the follower acknowledges more, nextIndex moves on only past what is sent.
SkipsNothing(call) ==
    call.new.matchIndex = call.old.matchIndex /\ call.new.nextIndex > call.old.nextIndex
        => pipelines /\ Probes(call, call.old.nextIndex)

\* A refusal takes the leader back by any amount, unless it is late. A leader that pipelines must heed refusals of all
\* indexes before nextIndex, since that has moved on.
BacksOff(call) ==
    /\ call.refused > call.old.matchIndex
    /\ call.refused + 1 = call.old.nextIndex \/ (pipelines /\ call.refused < call.old.nextIndex)
    => call.new.nextIndex <= call.refused \/ Probes(call, call.refused)

SendsHeartbeat(call) ==
    /\ call.sent.exists
    /\ ~NeedsSnapshot(call.new, call.compacted) => Probes(call, call.old.nextIndex)

\* The timer counts ticks, and never reaches the interval. Only a call that sends a heartbeat may set it to another value.
BeatsInTime(call) ==
    /\ call.new.elapsed < heartbeatInterval
    /\ call.new.elapsed # call.old.elapsed + (IF call.isTick THEN 1 ELSE 0) => SendsHeartbeat(call)

Paces(call) == IsInLog(call.new, call.lastIndex) /\ SkipsNothing(call) /\ BacksOff(call) /\ BeatsInTime(call)

\* What Compaction.snapshotFor returns for a follower, as [exists, lastIndex].
Offers(view, offer) == NeedsSnapshot(view, compacted[self]) => offer.exists /\ offer.lastIndex >= compacted[self]

----------------------------------------------------------------------------
\* Server i has just handled m, an AppendEntries of its current term, and gives this response.
IsAnswer(i, m, response) ==
    /\ response.term = m.term /\ currentTerm[i] = m.term
    /\ response.matchIndex = IF response.success THEN m.prevLogIndex + Len(m.entries) ELSE m.prevLogIndex
    /\ ~response.success => /\ m.prevLogIndex > 0
                            /\ m.prevLogIndex <= Len(log[i]) => log[i][m.prevLogIndex].term # m.prevLogTerm

----------------------------------------------------------------------------
\* Server i has a later log than a candidate whose log ends there. In a new term, it votes for any other.
IsAhead(i, lastLogIndex, lastLogTerm) ==
    LET own == Raft!LastTerm(log[i]) IN own > lastLogTerm \/ (own = lastLogTerm /\ Len(log[i]) > lastLogIndex)

\* Who stands for election if it hears from no leader: a voter by its own log, and a server that was ahead of a candidate.
WillStand(i, wasAhead) == IsVoter(i, log[i]) \/ wasAhead
=============================================================================
