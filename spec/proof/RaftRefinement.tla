--------------------------- MODULE RaftRefinement ---------------------------
(***************************************************************************)
(* Raft refines AnyRaft, without bounds: every step of Raft.tla is a step  *)
(* of AnyRaft.tla. Variables and messages are the same, and the log on     *)
(* disk is the log itself. proof/RaftInduction.json says which action of   *)
(* AnyRaft, with which parameters, each action of Raft is.                 *)
(***************************************************************************)
EXTENDS RaftInduction

CONSTANT Majority  \* the smallest number of servers that is a majority

ASSUME MajorityIsLeast ==
    /\ 2 * Majority > Cardinality(Server)
    /\ 2 * (Majority - 1) <= Cardinality(Server)

AnyRaft == INSTANCE AnyRaft WITH
    stored         <- log,
    ElectionQuorum <- [n \in {Cardinality(Server)} |-> Majority],
    CommitQuorum   <- [n \in {Cardinality(Server)} |-> Majority],
    Initial        <- {Server},
    Configurations <- {},
    OnAppend       <- TRUE

AnyInit == AnyRaft!Init
AnyNext == AnyRaft!Next
=============================================================================
