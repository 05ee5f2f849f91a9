package dev.checkedraft.validate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Entry;
import dev.checkedraft.explain.Explanation;
import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Validates runs of the core against edited specs. No edit adds a definition to a module with actions, because TLC would
 * then number the variables differently than for the other tests in this JVM.
 */
class EditedSpecValidationTest {

    private static final TraceHeader HEADER = TestRuns.header(3);
    private static final List<TraceEvent> EVENTS = TestRuns.events(1, 3, 300);
    private static final TraceHeader SPARSE = new TraceHeader(List.of("a", "b", "c"), Set.of(), Map.of());

    /** A line of edited-specs.txt. */
    record Case(String module, String text, String replacement, String expected) {}

    static Stream<Case> cases() throws IOException {
        return Files.readAllLines(Path.of("validator/src/test/resources/edited-specs.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.split(" ; ", -1))
                .map(fields -> new Case(fields[0], fields[1], fields[2], fields[3]));
    }

    static Stream<Case> firstCases() throws IOException {
        return cases().limit(4);
    }

    @ParameterizedTest
    @MethodSource("firstCases")
    void verdictIsAboutTheEditedText(Case edit) {
        TraceSpec spec = edited(edit.module, edit.text, edit.replacement);
        String verdict = edit.module.contains("Members")
                ? verdictWithMembers(spec)
                : verdict(spec, HEADER, EVENTS, ValidatorOptions.DEFAULT);
        assertTrue(verdict.contains(edit.expected), verdict);
    }

    @Tag("long") // each edit takes a second or two
    @ParameterizedTest
    @MethodSource("cases")
    void everyVerdictIsAboutTheEditedText(Case edit) {
        verdictIsAboutTheEditedText(edit);
    }

    @Test
    void usesTheEditedCommitRule() {
        TraceSpec spec = edited("Raft", "IsMajority(Holders(index))", "Holders(index) = Server");
        ValidatorOptions strict = ValidatorOptions.DEFAULT;
        assertEquals("diverged", verdict(spec, SPARSE, oneAcknowledgement(1), strict));
        assertEquals("accepted", verdict(spec, SPARSE, oneAcknowledgement(0), strict));
        assertAcceptedOnlyByAnyRaft(
                "HandleAppendEntriesResponse", verdict(spec, SPARSE, oneAcknowledgement(1), strict.anyRaft()));
    }

    @Test
    @Tag("long") // loads TLC twice
    void quotesTheCommentOfAnActionInAnyLayout() {
        TraceSpec spec = edited("AnyRaft", "\nStepDown(i) ==", "\nStepDown (i) ==");
        TraceValidator validator =
                TraceValidator.open(SPARSE, ValidatorOptions.DEFAULT.anyRaft().withSpec(spec), "trace");
        validator.feed(new TraceEvent(TraceAction.STEP_DOWN, "a", null, null, null, Map.of("role", "Leader")));
        Verdict.Diverged diverged = assertInstanceOf(Verdict.Diverged.class, validator.verdict());
        String rule = Explanation.of(diverged.divergence()).rule();
        assertTrue(rule.startsWith("A candidate or leader becomes a follower"), rule);
    }

    private static void assertAcceptedOnlyByAnyRaft(String action, String verdict) {
        assertTrue(verdict.startsWith("Undecided") && verdict.contains(action + " event was accepted by Any"), verdict);
    }

    @Test
    void aChoiceInAnUneditedActionStillPasses() {
        TraceSpec spec = edited("Raft", "/\\ j # i", "/\\ i # j");
        assertEquals(
                "accepted with a choice",
                verdict(spec, SPARSE, oneAcknowledgement(0), ValidatorOptions.DEFAULT.anyRaft()));
    }

    @Test
    @Tag("long") // loads TLC twice
    void reportsASendThatOnlyAnyRaftAllows() {
        TraceSpec spec = edited("Raft", "/\\ j # i", "/\\ j # i /\\ count = 0");
        assertAcceptedOnlyByAnyRaft(
                "SendAppendEntries", verdict(spec, HEADER, EVENTS, ValidatorOptions.DEFAULT.anyRaft()));
    }

    @Test
    @Tag("long") // loads TLC twice
    void checksPropertiesWithoutACopyOnceTheProofNoLongerApplies() {
        TraceSpec spec = edited("Raft", "[votesGranted EXCEPT ![i] = {}]", "votesGranted");
        assertEquals(
                "violates TypeOK", verdict(spec, SPARSE, oneAcknowledgement(1), ValidatorOptions.DEFAULT.anyRaft()));
    }

    @Test
    @Tag("long") // loads TLC several times
    void checksAnEditedSend() {
        TraceSpec forgets = edited(
                "Raft",
                "/\\ UNCHANGED serverVars",
                "/\\ votedFor' = [votedFor EXCEPT ![i] = Nil]"
                        + " /\\ UNCHANGED <<currentTerm, log, role, commitIndex, candidateVars, leaderVars>>");
        List<TraceEvent> events = new ArrayList<>(oneAcknowledgement(1).subList(0, 4));
        assertEquals("violates OneVoteATerm", verdict(forgets, SPARSE, events, ValidatorOptions.DEFAULT));
        assertEquals("violates OneVoteATerm", verdict(forgets, SPARSE, events, ValidatorOptions.DEFAULT.anyRaft()));

        // Next still has this bound.
        TraceSpec unguarded = edited("Raft", "/\\ leaderCommit <= commitIndex[i]", "");
        assertEquals("accepted", verdict(unguarded, HEADER, EVENTS, ValidatorOptions.DEFAULT));
        Map<String, Object> early = Map.of("to", "b", "prevLogIndex", 0L, "leaderCommit", 1L, "entries", List.of());
        events.add(new TraceEvent(Action.SEND_APPEND_ENTRIES, "a", early, null, null, Map.of()));
        assertEquals("diverged", verdict(unguarded, SPARSE, events, ValidatorOptions.DEFAULT));
    }

    @Test
    @Tag("long") // loads TLC twice
    void aPropertyIsUndecidedAfterAStepOfAnyRaft() {
        TraceSpec spec = edited(
                "RaftProperties",
                "/\\ RefinesReplicatedLog",
                "/\\ [](\\A a, b \\in Server : matchIndex[a][b] <= commitIndex[a])");
        String verdict = verdict(spec, SPARSE, oneAcknowledgement(0), ValidatorOptions.DEFAULT.anyRaft());
        assertTrue(verdict.endsWith("a step that only AnyRaft.tla allows"), verdict);
    }

    @Test
    void onlyLocalActionsCanBeMerged() {
        TraceSpec local = edited("Raft", "/\\ j # i", "/\\ j # i /\\ currentTerm[i] > 0");
        SpecEvaluator.of(HEADER, local).requireLocalActions("merging");
        SpecEvaluator global =
                SpecEvaluator.of(HEADER, edited("Raft", "/\\ j # i", "/\\ j # i /\\ currentTerm[j] > 0"));
        assertThrows(NotEvaluated.class, () -> global.requireLocalActions("merging"));
    }

    /** A leader of three servers gets one acknowledgement of its no-op, and then has this commit index. */
    private static List<TraceEvent> oneAcknowledgement(long commitIndex) {
        Map<String, Object> append =
                Map.of("to", "b", "prevLogIndex", 0L, "leaderCommit", 0L, "entries", List.of(new Entry(1, "")));
        Map<String, Object> committed = Map.of("commitIndex", commitIndex, "matchIndex", Map.of("b", 1L));
        return List.of(
                new TraceEvent(Action.START_ELECTION, "a", null, null, null, Map.of()),
                new TraceEvent(Action.HANDLE_REQUEST_VOTE, "b", Map.of("from", "a"), null, null, Map.of()),
                new TraceEvent(Action.HANDLE_REQUEST_VOTE_RESPONSE, "a", Map.of("from", "b"), null, null, Map.of()),
                new TraceEvent(Action.SEND_APPEND_ENTRIES, "a", append, null, null, Map.of()),
                new TraceEvent(Action.HANDLE_APPEND_ENTRIES, "b", Map.of("from", "a"), null, null, Map.of()),
                new TraceEvent(Action.HANDLE_APPEND_ENTRIES_RESPONSE, "a", Map.of("from", "b"), null, null, committed));
    }

    private static TraceSpec edited(String module, String text, String replacement) {
        String original = String.join("\n", TraceSpec.BUILT_IN.source(module));
        assertTrue(original.contains(text), () -> module + " has no " + text);
        return TraceSpec.BUILT_IN.with(module, original.replace(text, replacement));
    }

    /** The verdict on the first random run with several membership changes. */
    private static String verdictWithMembers(TraceSpec spec) {
        for (long seed = 1; ; seed++) {
            Plan plan = Plan.ofMembers(seed, 400);
            List<TraceEvent> events = new ArrayList<>();
            plan.run(events::add);
            if (plan.setup().nodes() >= 3
                    && events.stream()
                                    .filter(event -> event.action() == TraceAction.CHANGE_VOTERS)
                                    .count()
                            >= 3) {
                return verdict(spec, plan.setup().traceHeader(Map.of()), events, ValidatorOptions.DEFAULT);
            }
        }
    }

    private static String verdict(
            TraceSpec spec, TraceHeader header, List<TraceEvent> events, ValidatorOptions options) {
        try {
            TraceValidator validator = TraceValidator.open(header, options.withSpec(spec), "trace");
            events.forEach(validator::feed);
            Verdict verdict = validator.verdict();
            if (verdict instanceof Verdict.Accepted) {
                return verdict.evidence().choices().isEmpty() ? "accepted" : "accepted with a choice";
            } else if (verdict instanceof Verdict.Unsafe unsafe) {
                return "violates " + unsafe.property();
            }
            return verdict instanceof Verdict.Diverged ? "diverged" : verdict.toString();
        } catch (NotEvaluated e) {
            return "not evaluated: " + e.reason();
        }
    }
}
