package dev.checkedraft.spec.variant;

import java.util.List;
import java.util.Set;

/** Classifies the names of the shipped specs as safety properties, lemmas or actions. The user's text defines them. */
public final class ShippedNames {
    /** The module with the inductive invariant of Raft.tla. */
    public static final String PROOF = "RaftInduction";

    /** The properties of the paper's Figure 3. */
    public static final List<String> SAFETY =
            List.of("ElectionSafety", "LeaderAppendOnly", "LogMatching", "LeaderCompleteness", "StateMachineSafety");

    /** Safety properties that follow from those in {@link #SAFETY}. */
    public static final List<String> COROLLARIES = List.of("OneLeaderPerTerm", "CommittedLogsAgree");

    /** The parts of the theorems that a safe variant may violate. Flexible quorums violate CommittedEntriesSurvive. */
    public static final List<String> LEMMAS = List.of(
            "TypeOK",
            "LeaderHasAllAckedValues",
            "CommittedEntriesSurvive",
            "MatchIndexIsTrue",
            "TermNeverGoesBack",
            "OneVoteATerm",
            "CommitIndexNeverGoesBack",
            "MatchIndexNeverGoesBack",
            "CommittedIsAppendOnly",
            "RefinesReplicatedLog");

    /** The lemmas of {@link #PROOF} that the model hunt lists. */
    public static final List<String> PROOF_LEMMAS = List.of(
            "MessagesOK",
            "HistoryOK",
            "BallotTerm",
            "OneBallot",
            "BallotNow",
            "VotesCounted",
            "AskMsg",
            "AskLog",
            "LeaderVotes",
            "LeaderLed",
            "CandidateNotLed",
            "LedElected",
            "LogTerms",
            "TermLogTerms",
            "TermLogOwn",
            "LeaderLog",
            "AppendMsg",
            "AckBound",
            "AckNow",
            "MatchAcked",
            "AckKept",
            "VoteUpToDate",
            "LaterLeaders",
            "CommitCert",
            "AppendMsgCommit",
            "CommittedLen",
            "CommittedCert",
            "ChosenKept",
            "UpToDate",
            "AppendFromLeader",
            "NoRivalLeader",
            "LeadersAreNew");

    /** The actions of Raft.tla and RaftMembership.tla, and their helpers. Any other action is new. */
    public static final Set<String> ACTIONS = Set.of(
            "StartElection",
            "HandleRequestVote",
            "HandleRequestVoteResponse",
            "Propose",
            "SendAppendEntries",
            "HandleAppendEntries",
            "HandleAppendEntriesResponse",
            "Restart",
            "ChangeVoters",
            "BecomeFollower",
            "AdoptTerm",
            "BecomeLeader",
            "Send",
            "Receive",
            "Next");

    private ShippedNames() {}
}
