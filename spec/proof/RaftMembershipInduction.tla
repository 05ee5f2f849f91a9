---------------------- MODULE RaftMembershipInduction ------------------------
(***************************************************************************)
(* Why Raft is safe while members change, for any number of servers, terms *)
(* and entries: each step of RaftMembership is a step of AnyRaft, which is *)
(* proved safe. So all claims of AnyRaftInduction hold here, too.          *)
(* proof/RaftMembershipInduction.json says which step of AnyRaft each      *)
(* action is.                                                              *)
(***************************************************************************)
EXTENDS RaftMembership

CONSTANTS ElectionQuorum, CommitQuorum

\* For each number of voters, the smallest number that is more than half.
ASSUME Majorities ==
    \A n \in DOMAIN ElectionQuorum :
        /\ 2 * ElectionQuorum[n] > n
        /\ 2 * (ElectionQuorum[n] - 1) <= n
        /\ CommitQuorum[n] = ElectionQuorum[n]

\* As in AnyRaft.
ASSUME QuorumsAreKnown ==
    /\ 1..Cardinality(Server) \subseteq DOMAIN ElectionQuorum
    /\ 1..Cardinality(Server) \subseteq DOMAIN CommitQuorum

VARIABLES elected, committed, termLog, termDisk, began, electors  \* histories, as in AnyRaftInduction

Any == INSTANCE AnyRaftInduction WITH stored <- log, OnAppend <- TRUE

ProofInit == Raft!Init /\ Any!HistoryInit /\ Any!Ind!TermLogInit /\ Any!TermDiskInit /\ Any!ElectionInit
ProofNext == Next /\ Any!HistoryNext /\ Any!Ind!TermLogNext /\ Any!TermDiskNext /\ Any!ElectionNext
ProofSpec == ProofInit /\ [][ProofNext]_<<serverVars, messages, elected, committed, termLog, termDisk, began, electors>>

----------------------------------------------------------------------------
\* A majority is what AnyRaft calls a quorum.
IsElectionQuorum(config, servers) == Any!IsElectionQuorum(config, servers)
IsCommitQuorum(config, servers)   == Any!IsCommitQuorum(config, servers)

Configs == {Initial} \cup Configurations

MajorityIsQuorum == \A config \in Configs : \A servers \in SUBSET Server :
                        /\ IsQuorum(config, servers) <=> IsElectionQuorum(config, servers)
                        /\ IsQuorum(config, servers) <=> IsCommitQuorum(config, servers)

\* So a quorum of a configuration meets those of the one before, and of the next that a leader may append.
MeetsElections(config, servers) == Any!MeetsElections(config, servers)
MeetsCommits(config, servers)   == Any!MeetsCommits(config, servers)

SameOverlap  == \A a, b \in Configs : Any!Overlap(a, b) => Overlap(a, b)
OverlapMeets == \A a, b \in Configs : \A servers \in SUBSET Server :
                    Overlap(a, b) /\ IsQuorum(b, servers) => MeetsElections(a, servers) /\ MeetsCommits(a, servers)

FormerIsMet == \A i \in Server : \A k \in DOMAIN log[i] : \A servers \in SUBSET Server :
                   log[i][k].value \in Configurations /\ IsQuorum(log[i][k].value, servers) =>
                       MeetsElections(Any!Config(log[i], k - 1), servers) /\ MeetsCommits(Any!Config(log[i], k - 1), servers)

\* These messages of AnyRaft are never sent.
NoHeartbeats == \A m \in messages : m.type \notin {"Heartbeat", "CommitIndex"}

THEOREM ProofSpec =>
    /\ [](Any!ElectionSafety /\ Any!LogMatching /\ Any!LeaderCompleteness /\ Any!StateMachineSafety)
    /\ [](Any!LeaderHasAllAckedValues /\ Any!CommittedEntriesSurvive /\ Any!MatchIndexIsTrue)
    /\ Any!LeaderAppendOnly /\ Any!TermNeverGoesBack /\ Any!OneVoteATerm /\ Any!CommitIndexNeverGoesBack
    /\ Any!MatchIndexNeverGoesBack /\ Any!CommittedIsAppendOnly
    /\ Any!RefinesReplicatedLog
=============================================================================
