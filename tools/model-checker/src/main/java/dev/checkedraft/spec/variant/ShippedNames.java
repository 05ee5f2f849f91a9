package dev.checkedraft.spec.variant;

import dev.checkedraft.spec.syntax.Nodes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpDefNode;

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

    /** What the models check besides the theorems and the invariants of the proof modules. */
    private static final Set<String> MODEL_LEMMAS = Set.of(
            "BallotsAreTrue",
            "VotesCountedAreGiven",
            "LeadersAreElected",
            "LogTermsGrow",
            "LeaderLogIsOfItsTerm",
            "MessagesAreTrue",
            "AcksAreTrue",
            "NextAllowsEnough",
            "NextAllowsNoMore",
            "RefinesAnyRaft",
            "StepsAreAnyRafts",
            "StepsAreOfBoth");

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

    /** Whether a property that a model's module checks is a lemma, or another name for one. */
    static boolean isLemma(String name, ModuleNode module) {
        return LEMMAS.contains(name)
                || MODEL_LEMMAS.contains(name)
                || Optional.ofNullable(module.getOpDef(name))
                        .filter(one -> one.getLocation().source().endsWith("Induction") || isAliasOfLemma(one, module))
                        .isPresent();
    }

    private static boolean isAliasOfLemma(OpDefNode definition, ModuleNode module) {
        return !definition.getInRecursive()
                && Nodes.ownDefinition(definition.getBody()) != null
                && isLemma(Nodes.operator(definition.getBody()), module);
    }
}
