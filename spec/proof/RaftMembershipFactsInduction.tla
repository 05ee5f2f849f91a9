-------------------- MODULE RaftMembershipFactsInduction --------------------
(***************************************************************************)
(* The lemmas of RaftFacts that count no majority hold in RaftMembership,  *)
(* and some more about configurations. `raft invariant --members` builds   *)
(* on them, and on those facts of AnyRaftInduction that the plan offers.   *)
(***************************************************************************)
EXTENDS RaftMembershipInduction

\* A tautology, so it excludes no constants. The solver does not know that there is only one empty set.
ASSUME EmptySetIsUnique == \A config \in {Initial} \cup Configurations : \A voters \in config : voters = {} => {} \in config

Facts == INSTANCE RaftFacts WITH Value <- Value \cup Configurations

FactsInit == ProofInit
FactsNext == ProofNext

Acked(t, j, k) == Any!Acked(t, j, k)

\* A leader has its whole log on disk. So AnyRaftInduction means the same by Acked as RaftInduction.
LeaderStoresAll == \A t \in Any!Led : termDisk[t] = termLog[t]

\* Unlike in AnyRaft, each candidate votes for itself, and keeps that vote as leader.
LeaderVotedForItself == \A i \in Server : role[i] # Raft!Follower => votedFor[i] = i

\* The configuration of a part of a log is the one that AnyRaftInduction has in force at its end.
LastConfigOfPart == \A i \in Server : \A k \in 0..Len(log[i]) :
                        LastConfig(SubSeq(log[i], 1, k)) = Any!LastConfig(log[i], k)
ConfigOfPart     == \A i \in Server : \A k \in 0..Len(log[i]) : Config(SubSeq(log[i], 1, k)) = Any!Config(log[i], k)

\* In each log, the quorums of a configuration overlap those of the one before.
ChangesOverlap == \A i \in Server : \A k \in DOMAIN log[i] :
                      log[i][k].value \in Configurations => Overlap(Config(SubSeq(log[i], 1, k - 1)), log[i][k].value)

\* Each server's configuration has a set of voters, and none of its sets is empty.
VoterSetsAreNotEmpty == \A i \in Server : Config(log[i]) # {} /\ \A voters \in Config(log[i]) : voters # {}

THEOREM ProofSpec =>
    /\ [](/\ Facts!SentToOthers /\ Facts!SentInOwnTerm /\ Facts!NoMatchWithItself /\ Facts!CandidateCountsItself
          /\ Facts!LeaderEndsInItsTerm /\ Facts!VoteIsOfReachedTerm /\ Facts!AppendFromLeader /\ Facts!SuccessGoesToLeader
          /\ Facts!SuccessIsKept /\ Facts!TermLogsHaveNoOps /\ Facts!LogsHaveNoOps /\ Facts!CommitIsKept
          /\ Facts!SentCommitIsKept /\ LeaderStoresAll /\ LeaderVotedForItself /\ ChangesOverlap /\ VoterSetsAreNotEmpty
          /\ Facts!EntryHasLeader /\ Facts!LogsAreSorted /\ Facts!SentEntriesAreCreated /\ Facts!AskedEntryIsCreated
          /\ Facts!AskerVotedForItself /\ Facts!SenderKeepsCommit /\ Facts!SentCommitIsKnown /\ Facts!OwnCommitIsKnown
          /\ Facts!MatchedCommitIsHeld)
    /\ Facts!CommittedCopyIsKept /\ Facts!OwnCommitIsKept /\ Facts!LeaderLogGrows /\ Facts!WinnerHasCommitted
=============================================================================
