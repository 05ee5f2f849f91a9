------------------------------ MODULE RaftReplay ------------------------------
(***************************************************************************)
(* What the replay engine needs besides RaftTrace: the spec for other      *)
(* implementations, and a faster commit rule. Nothing here changes which   *)
(* traces are behaviors of Raft.tla.                                       *)
(***************************************************************************)
EXTENDS RaftTrace

\* The log on each server's disk, as in AnyRaft.tla. Raft.tla's log is always on disk.
VARIABLE stored

CONSTANTS Initial, Configurations, OnAppend  \* as in AnyRaft.tla

\* As in AnyRaft.tla. The replay engine replaces these by the quorums of the trace.
ElectionQuorum == <<1, 2, 2>>
CommitQuorum   == <<1, 2, 2>>

\* The spec by which other implementations are judged. Raft.tla is a special case of it.
\* dev.checkedraft.replay.anyraft finds the arguments of its actions.
AnyRaft == INSTANCE AnyRaft

\* LeaderCommit of Raft.tla, fast for long logs. What a majority stores ends where some
\* server's match ends or, in a cluster of one, where the log does. Terms never decrease
\* along a log, so before an entry of an older term there is none to commit. A match beyond
\* the log counts for nothing, as in Raft.tla; there is one only after a divergence.
LeaderCommitByMatch(leader, term, entries, match) ==
    LET Holders(index) == {leader} \cup {j \in Server \ {leader} : match[j] >= index}
        committable == {index \in {match[j] : j \in Server} \cup {Len(entries)} :
                            IF index > commitIndex[leader] /\ index <= Len(entries)
                            THEN entries[index].term = term /\ IsMajority(Holders(index))
                            ELSE FALSE}
    IN IF committable = {}
       THEN commitIndex[leader]
       ELSE CHOOSE index \in committable : \A other \in committable : index >= other

ReplayInit == TraceInit /\ stored = log

ReplayNext == TraceNext /\ UNCHANGED stored
=============================================================================
