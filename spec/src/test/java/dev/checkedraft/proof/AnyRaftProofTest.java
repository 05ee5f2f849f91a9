package dev.checkedraft.proof;

import static dev.checkedraft.proof.Proving.lost;
import static dev.checkedraft.proof.Proving.prove;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.checkedraft.spec.manifest.Mutant;
import dev.checkedraft.spec.manifest.Mutants;
import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** AnyRaft is proved, and is not where a permission is widened. */
@Tag("full") // some 9,400 obligations, and those that 60 edited specs change
class AnyRaftProofTest {
    private static final String PLAN = "AnyRaftInduction";

    private static final SpecFiles SPEC = SpecFiles.in(Path.of(""));

    /** The obligations of the spec as it is. */
    private static final List<Obligation> ALL = Proving.all(SPEC.root(), PLAN);

    @TempDir
    private Path directory;

    @Test
    void allIsProved() throws Exception {
        Proving.check(ALL);
    }

    @ParameterizedTest
    @CsvSource({
        "any-vote-for-two, BallotNow",
        "any-vote-for-less, VoteUpToDate",
        "any-vote-without-term, VoteSent",
        "any-votes-kept, VotesCounted",
        "any-lead-without-quorum, WinnerBacked",
        "any-elections-do-not-meet, ElectionsMeet",
        "any-commit-does-not-meet, CommitsMeet",
        "any-step-down-forgets-vote, BallotNow",
        "any-older-term-counted, LeaderCommits",
        "any-commit-past-quorum, LeaderCommits",
        "any-leader-counts-unflushed, LeaderCommits",
        "any-leader-counts-unflushed-and-loses, LeaderCommits",
        "any-ack-unflushed, NewAcks",
        "any-ack-unmatched, NewAcks",
        "any-older-term-ack, MatchAcked",
        "any-match-believed, MatchAcked",
        "any-heartbeat-unbounded, HeartbeatMsg",
        "any-commit-untold, FollowerCommits",
        "any-commit-unmatched, FollowerCommits",
        "any-append-unchecked, LogTerms",
        "any-append-of-older-term, TermLogGrows",
        "any-truncate-present, HeldStays",
        "any-propose-not-leading, LogTerms",
        "any-flush-drops, TermDiskKept",
        "any-restart-loses-flushed, HeldStays",
        "any-restart-forgets-vote, BallotNow",
        "any-restart-commits-more, CommitCert",
        "any-restart-commits-old-tail, CommitCert",
        "any-snapshot-uncommitted, MsgCommit",
        "any-raise-same-term, BallotNow",
        "any-resume-with-less, AskLog",
        "any-fetch-old-tail, NewAcks",
        "any-remove-agreeing, HeldStays",
        "any-by-term-unchecked, NewAcks",
        "any-by-term-unflushed, NewAcks",
        "any-extra-unchecked, HeldStays",
        "any-last-entries, HeldStays",
        "any-follower-forgets-vote, BallotNow",
        "any-voteless-counts-itself, BallotNow",
        "any-voteless-resumes-with-vote, BallotNow",
        "any-voteless-forgets-vote, BallotNow",
        "any-leader-forgets-vote-unflushed, BallotNow",
        "any-candidate-takes-entries, CandidateTerms",
        "any-withdraws-to-vote-again, BallotNow",
        "any-former-counts-unflushed, FollowerCommits",
        "any-learns-without-term, FollowerCommits",
        "any-members-no-overlap, ConfigAppended",
        "any-members-commits-by-first, LeaderCommits",
        "any-members-second-change, ConfigAppended",
        "any-members-stands-behind, MayLeadBy",
        "any-members-two-behind, MayLeadBy",
        "any-members-committed-before, CountedIsChosen",
    })
    void losesAClaim(String mutant, String claim) throws Exception {
        assertTrue(Proving.leavesOneOpen(changed(mutant, claim::equals)));
    }

    private static Stream<Arguments> conditions() {
        return Stream.of(
                arguments(
                        "/\\ OnAppend => \\E k \\in 1..commitIndex[i] : log[i][k].term = currentTerm[i]",
                        "/\\ TRUE",
                        "ConfigAppended"),
                arguments(
                        "\\A config \\in Configurations : config \\notin Value",
                        "\\A config \\in {} : config \\notin Value",
                        "ConfigAppended"),
                arguments("HasTerm(log[i], last, currentTerm[i])", "last > 0", "LeaderCommits"),
                arguments(": k <= commitIndex[i]}", ": TRUE}", "MayLeadBy"),
                arguments(
                        "\\A voters \\in config : Cardinality(servers \\cap voters) >= ElectionQuorum",
                        "\\E voters \\in config : Cardinality(servers \\cap voters) >= ElectionQuorum",
                        "ElectionsMeet"));
    }

    /** Each condition on changes of members is needed. MEMBERSHIP.md has the runs that break without them. */
    @ParameterizedTest
    @MethodSource("conditions")
    void eachConditionOnMembersIsNeeded(String condition, String without, String claim) throws Exception {
        SpecFiles copy = SpecCopy.of(SPEC, directory);
        Path module = copy.root().resolve("AnyRaft.tla");
        String text = Files.readString(module);
        assertTrue(text.contains(condition), condition);
        Files.writeString(module, text.replace(condition, without));
        assertTrue(Proving.leavesOneOpen(Proof.read(copy.root(), PLAN).obligations(claim::equals)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"any-noop-always"})
    void aControlKeepsAll(String mutant) throws Exception {
        List<Obligation> changed = changed(mutant, claim -> true);
        assertNotEquals(List.of(), changed);
        assertEquals(Set.of(), lost(prove(changed)));
    }

    /** What is safe, but for another reason than the invariant's: an acknowledgement in a term that has no leader yet. */
    @ParameterizedTest
    @CsvSource("any-success-to-older-term, NewAcks")
    void isNotProvedThoughSafe(String mutant, String claim) throws Exception {
        losesAClaim(mutant, claim);
    }

    /** Where AnyRaft permits too little, it is as safe, but Raft is none. */
    @ParameterizedTest
    @ValueSource(strings = {"any-commits-later-only", "any-refusal-hint", "any-refused-for-ever"})
    void raftIsNoNarrowerOne(String mutant) throws Exception {
        Path root = mutant(mutant).apply(SPEC, directory).root();
        assertTrue(Proving.leavesOneOpen(Proof.read(root, "RaftInduction").obligations("RefinesAnyRaft"::equals)));
    }

    /** All mutants of AnyRaft are here. */
    @Test
    void eachMutantLosesAClaimOrKeepsAll() throws Exception {
        Set<String> told = new TreeSet<>();
        for (Method method : AnyRaftProofTest.class.getDeclaredMethods()) {
            CsvSource rows = method.getAnnotation(CsvSource.class);
            if (rows != null) {
                Stream.of(rows.value())
                        .map(row -> row.substring(0, row.indexOf(',')))
                        .forEach(told::add);
            }
            ValueSource values = method.getAnnotation(ValueSource.class);
            if (values != null) {
                told.addAll(List.of(values.strings()));
            }
        }
        Set<String> all = new TreeSet<>();
        mutants().forEach(mutant -> all.add(mutant.id()));
        assertEquals(all, told);
    }

    /** A quorum that elects may not miss one that commits: the assumption on constants is used, and needed. */
    @Test
    void quorumsMeet() throws Exception {
        SpecFiles copy = SpecCopy.of(SPEC, directory);
        Path plan = copy.root().resolve("proof/" + PLAN + ".json");
        String text = Files.readString(plan);
        String without = text.replace("\"QuorumsMeet\", ", "");
        assertNotEquals(text, without);
        Files.writeString(plan, without);
        List<Obligation> some = Proof.read(copy.root(), PLAN)
                .obligations(Set.of("ElectionsMeet", "CommitsMeet", "LogMatching")::contains);
        assertEquals(Set.of("ElectionsMeet", "CommitsMeet"), lost(prove(some)));
    }

    /** The obligations of a mutant that are not, word for word, those of the spec as it should be. */
    private List<Obligation> changed(String id, Predicate<String> claims) throws IOException {
        Set<String> proved = new HashSet<>();
        ALL.forEach(one -> proved.add(one.text()));
        return Proof.read(mutant(id).apply(SPEC, directory).root(), PLAN).obligations(claims).stream()
                .filter(one -> !proved.contains(one.text()))
                .toList();
    }

    private static Mutant mutant(String id) throws IOException {
        return mutants().stream().filter(one -> one.id().equals(id)).findFirst().orElseThrow();
    }

    private static List<Mutant> mutants() throws IOException {
        List<Mutant> mutants = new ArrayList<>(Mutants.of(SPEC, "any.json").all());
        mutants.addAll(Mutants.of(SPEC, "any-slow.json").all());
        return mutants;
    }
}
