-------------------------- MODULE ClusterPremises ---------------------------
(***************************************************************************)
(* The proof of the Java core assumes these invariants before each call.   *)
(* They hold in a cluster, for every message that a core may get.          *)
(***************************************************************************)
EXTENDS Cluster

\* A core hands out all entries up to its commit index, even if the server does not apply them yet.
HandedOut == [i \in Server |-> Raft!Max(applied[i], commitIndex[i])]

\* A core remembers what it has handed out, until a restart. That resets its clock, and drops unsaved entries.
HandedOutStays == [][\A i \in Server : HandedOut'[i] < HandedOut[i] => IsSaved(i)' /\ ~Leads(i)' /\ clock'[i] = 0]_HandedOut

\* The invariants read no history variable.
Code == INSTANCE RaftSnapshotsInduction WITH everHandedOut <- HandedOut, messages <- Inputs,
            elected <- {}, committed <- << >>, termLog <- << >>, termDisk <- << >>, began <- << >>, electors <- << >>

THEOREM Premises == Spec => HandedOutStays /\
    [](/\ Code!Any!TypeOK /\ Code!SnapshotsOK
       /\ Code!NoVoteInTermZero /\ Code!LeaderHasTerm /\ Code!TermsBounded /\ Code!TermsSorted
       /\ Code!HandedOutInLog /\ Code!HandedOutEarlier /\ Code!NoRivalLeader /\ Code!SameTermSameEntry
       /\ Code!ReplacedLog /\ Code!LastDecides /\ Code!CommittedPrevious /\ Code!CommittedEntries /\ Code!AckInLog)
=============================================================================
