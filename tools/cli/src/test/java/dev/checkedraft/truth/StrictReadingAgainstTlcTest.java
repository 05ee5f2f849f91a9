package dev.checkedraft.truth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.safety.recorded.StrictPromises;
import dev.checkedraft.safety.recorded.TraceRules;
import dev.checkedraft.safety.rules.Position;
import dev.checkedraft.safety.rules.RulesTlc;
import dev.checkedraft.safety.rules.RulesTlc.Message;
import dev.checkedraft.trace.Quorums;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.truth.ErringRaft.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/**
 * For runs with mistakes whose rules the validator confirms, TLC checks that the promises read from the trace are a
 * behavior of RaftMessages.tla. In that behavior, the run's true commits must be allowed, and its true final logs must
 * be leaders' logs that have all entries that their servers must keep.
 */
class StrictReadingAgainstTlcTest {
    private static final int CASES = 200;
    private static final int TERMS = 8;
    private static final int INDEXES = 12;
    private static final List<String> SERVERS = List.of("n1", "n2", "n3");

    @Property(tries = 1, shrinking = ShrinkingMode.OFF)
    @Tag("long") // TLC in a JVM of its own
    void confirmedPromisesAreABehaviorOfTheRules(@ForAll long seed) throws IOException, InterruptedException {
        Random random = new Random(seed);
        List<ErringRun> runs = new ArrayList<>();
        List<List<Message>> cases = new ArrayList<>();
        while (cases.size() < CASES) {
            ErringRun run = ErringRun.from(random.nextLong());
            if (run.hasErred() && isWithinBounds(run)) {
                TraceRules rules = read(run);
                if (rules.verdict(false).isKept()) {
                    List<Message> steps = new ArrayList<>(StrictPromises.of(rules, SERVERS, TERMS));
                    steps.addAll(trueStates(run));
                    runs.add(run);
                    cases.add(steps);
                }
            }
        }
        int[] allowed = new RulesTlc(SERVERS, Quorums.majorities(3), TERMS, INDEXES, false).allowed(cases);
        for (int k = 0; k < CASES; k++) {
            List<Message> steps = cases.get(k);
            assertEquals(List.of(), steps.subList(allowed[k], steps.size()), runs.get(k) + ": " + steps);
        }
        long committing = cases.stream()
                .filter(steps -> steps.stream().anyMatch(step -> step.is().equals("commit")))
                .count();
        assertTrue(committing > CASES / 2, committing + " runs commit an entry");
    }

    private static boolean isWithinBounds(ErringRun run) {
        return run.servers.equals(SERVERS)
                && run.steps.stream()
                        .allMatch(step -> step.after().term() < TERMS
                                && step.after().log().size() <= INDEXES);
    }

    private static TraceRules read(ErringRun run) throws IOException {
        Path folder = Files.createTempDirectory("truth");
        Path file = Path.of(ErringRecording.trace(run, Set.of(), false)
                .write(run.servers, folder)
                .get(0));
        try (TraceReader reader = TraceReader.open(file)) {
            TraceRules rules = new TraceRules(reader.header(), "t", false, false);
            rules.addAll(List.of(reader));
            return rules;
        } finally {
            Files.delete(file);
            Files.delete(folder);
        }
    }

    private static Set<Message> trueStates(ErringRun run) {
        Set<Message> claims = new LinkedHashSet<>();
        for (ErringRun.Step step : run.steps) {
            State state = step.after();
            int index = Math.min(state.commit(), state.log().size());
            if (index > 0) {
                claims.add(new Message("commit", "", 0, Position.in(state.log(), index), ""));
            }
        }
        for (State state : run.states.values()) {
            Position end = Position.in(state.log(), state.log().size());
            claims.add(new Message("ends", state.id(), 0, end, ""));
            for (int index = 1; index <= end.index(); index++) {
                claims.add(new Message("entry", "", end.term(), Position.in(state.log(), index), ""));
            }
        }
        return claims;
    }
}
