package dev.checkedraft.validate;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Voters;
import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.replay.anyraft.AnyRaftRuns;
import dev.checkedraft.trace.Membership;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that traces of all behaviors of AnyRaft.tla are accepted, so that there are no false alarms. */
class AnyRunsTest {
    private static final int RUNS = 200;
    private static final int ATTEMPTS = 700;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void acceptsEveryBehaviorOfAnyRaft(boolean reportsDisks) {
        Set<String> observes = reportsDisks ? Set.of(TraceEvent.STORED) : Set.of();
        TraceHeader header = new TraceHeader(
                TraceHeader.ANY_RAFT, TestRuns.header(3).servers(), observes, Map.of(), Set.of(), null, Map.of());
        Set<String> choices = new TreeSet<>();
        long events = 0;
        for (int seed = 0; seed < RUNS; seed++) {
            TraceValidator validator = TraceValidator.open(header, ValidatorOptions.DEFAULT.anyRaft(), "seed " + seed);
            for (TraceEvent event : AnyRaftRuns.events(seed, ATTEMPTS)) {
                if (!validator.feed(reportsDisks ? event : withoutDisk(event))) {
                    break;
                }
            }
            Verdict verdict = validator.verdict();
            int run = seed;
            assertInstanceOf(Verdict.Accepted.class, verdict, () -> "seed " + run + ": " + describe(verdict));
            choices.addAll(verdict.evidence().choices().keySet());
            events += verdict.evidence().events();
        }
        System.out.println(events + " events of AnyRaft.tla, " + choices.size() + " kinds of choice: " + choices);
        assertTrue(events > 40L * RUNS && choices.size() > 25, events + " " + choices);
    }

    /**
     * Voters are added and removed, one by one or by joint consensus. Changes take effect when they are appended, or
     * when they are committed.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("long") // hundreds of runs
    void acceptsEverySafeMembershipChange(boolean onAppend) {
        List<String> servers = List.of("a", "b", "c", "d");
        TraceHeader header = new TraceHeader(
                TraceHeader.MEMBERS,
                servers,
                Set.of(),
                Map.of(),
                Set.of(),
                null,
                Map.of(),
                new Membership(Voters.of(servers.subList(0, 3)), onAppend));
        int changes = 0;
        for (int seed = 0; seed < RUNS; seed++) {
            TraceValidator validator = TraceValidator.open(header, ValidatorOptions.DEFAULT.anyRaft(), "seed " + seed);
            for (TraceEvent event : AnyRaftRuns.events(header, seed, 2 * ATTEMPTS)) {
                changes += event.action() == TraceAction.CHANGE_VOTERS ? 1 : 0;
                if (!validator.feed(withoutDisk(event))) {
                    break;
                }
            }
            Verdict verdict = validator.verdict();
            int run = seed;
            assertInstanceOf(Verdict.Accepted.class, verdict, () -> "seed " + run + ": " + describe(verdict));
        }
        assertTrue(changes > 5, "only " + changes);
    }

    private static String describe(Verdict verdict) {
        return verdict instanceof Verdict.Diverged diverged
                ? diverged.divergence().where() + " " + diverged.divergence().event()
                : verdict.toString();
    }

    private static TraceEvent withoutDisk(TraceEvent event) {
        Map<String, Object> state = new LinkedHashMap<>(event.state());
        // A Flush event must report how far it went.
        if (!event.action().label().equals("Flush")) {
            state.remove(TraceEvent.STORED);
        }
        return new TraceEvent(
                event.action(),
                event.node(),
                event.msg(),
                event.sent(),
                event.value(),
                event.voters(),
                state,
                Set.of());
    }
}
