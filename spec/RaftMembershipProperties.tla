---------------------- MODULE RaftMembershipProperties ----------------------
(***************************************************************************)
(* RaftMembership has the properties of RaftProperties, except             *)
(* CommittedEntriesSurvive, which counts a majority of all servers.        *)
(* `raft prove --lean` proves the THEOREMs of this module and of all that  *)
(* it uses.                                                                *)
(***************************************************************************)
EXTENDS RaftProperties

CONSTANTS Initial, Configurations

\* As in RaftMembership: the ASSUMEs of an instance are no assumptions of this module.
ASSUME VotersAreServers == Initial \subseteq SUBSET Server /\ Configurations \subseteq SUBSET SUBSET Server
ASSUME VotersExist ==
    /\ Initial # {} /\ {} \notin Initial
    /\ \A config \in Configurations : config # {} /\ {} \notin config
ASSUME ConfigurationsAreNoValues == \A config \in Configurations : config \notin Value \cup {NoOp}

Members == INSTANCE RaftMembership

\* The history variables record each step that changes anything else. This rules out no run.
RecordStep == HistoryNext /\ ~UNCHANGED vars
Recorded   == HistoryInit /\ [][RecordStep]_<<vars, history>>

\* HistorySpec restates Spec, in the form that `raft prove` needs. So it could miss a run of Spec.
THEOREM HistoryMissesNoRun == Spec /\ Recorded => HistorySpec

MembersSpec == Members!Spec /\ Recorded

THEOREM MembersSafety == MembersSpec =>
    /\ [](ElectionSafety /\ LeaderCompleteness /\ StateMachineSafety)
    /\ [](LeaderHasAllAckedValues /\ MatchIndexIsTrue)
    /\ LeaderAppendOnly /\ TermNeverGoesBack /\ OneVoteATerm /\ CommitIndexNeverGoesBack
    /\ MatchIndexNeverGoesBack /\ CommittedIsAppendOnly
    /\ RefinesReplicatedLog
=============================================================================
