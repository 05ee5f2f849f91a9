package dev.checkedraft.validate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.replay.ShortRuns;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceLocation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares {@link Merger} with an exhaustive search of all orders. The merger may be undecided where the search is not,
 * but never contradict it.
 */
class ExhaustiveMergeTest {
    private static final int RUNS = Integer.getInteger("checkedraft.merge.runs", 2500);
    private static final long FIRST_SEED = Long.getLong("checkedraft.merge.seed", 0);
    private static final int SPLITS = 4;

    private final Map<String, Integer> verdicts = new LinkedHashMap<>();
    private int tooMuch;

    @Test
    @Tag("long") // 10,000 merges
    void neverContradictsExhaustiveSearch() {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + RUNS; seed++) {
            ShortRuns.PartialTrace run = ShortRuns.run(seed);
            ExhaustiveMerge orders = new ExhaustiveMerge(run.header());
            Random random = new Random(seed);
            for (int split = 0; split < SPLITS; split++) {
                compare(run, orders, random, "seed " + seed + ", split " + split);
            }
        }
        System.out.println("merges against all orders: " + verdicts + ", not compared " + tooMuch);
        assertTrue(count("Accepted") > RUNS && count("Diverged") > RUNS, verdicts::toString);
        // Only merges with tight limits are undecided.
        assertTrue(count("Undecided") < RUNS / 4 && tooMuch < RUNS / 10, verdicts::toString);
    }

    private int count(String verdict) {
        return verdicts.getOrDefault(verdict, 0);
    }

    private void compare(ShortRuns.PartialTrace run, ExhaustiveMerge orders, Random random, String name) {
        List<List<TraceEvent>> traces = split(run, random);
        boolean isTight = random.nextInt(8) == 0;
        ValidatorOptions options = isTight
                ? new ValidatorOptions(1 + random.nextInt(12), 1 + random.nextInt(12))
                : ValidatorOptions.DEFAULT;
        int likely = random.nextBoolean() ? 1 : 1 << (2 * random.nextInt(4));
        Verdict verdict = merge(run.header(), traces, options, likely, random);
        OptionalInt finalStates = orders.finalStates(traces);
        if (finalStates.isEmpty()) {
            tooMuch++;
            return;
        }
        verdicts.merge(verdict.getClass().getSimpleName(), 1, Integer::sum);
        if (verdict instanceof Verdict.Accepted) {
            assertTrue(finalStates.getAsInt() > 0, () -> name + ": accepted, and no order explains it: " + traces);
            assertEquals(byAction(run.events()), verdict.evidence().byAction(), name);
            assertEquals(run.events().size(), verdict.evidence().events(), name);
        } else if (verdict instanceof Verdict.Diverged) {
            assertEquals(0, finalStates.getAsInt(), () -> name + ": diverged, and some order explains it: " + traces);
        } else {
            Verdict.Undecided undecided = (Verdict.Undecided) verdict;
            assertTrue(isTight, () -> name + ": " + undecided.limit());
        }
    }

    private static Map<TraceAction, Long> byAction(List<TraceEvent> events) {
        Map<TraceAction, Long> counts = new LinkedHashMap<>();
        for (TraceAction action : TraceAction.OF_RAFT) {
            counts.put(
                    action,
                    events.stream().filter(event -> event.action() == action).count());
        }
        return counts;
    }

    /** Splits the events by server into random traces, in their original order. */
    private static List<List<TraceEvent>> split(ShortRuns.PartialTrace run, Random random) {
        Map<String, List<TraceEvent>> traceOf = new LinkedHashMap<>();
        List<List<TraceEvent>> traces = new ArrayList<>();
        for (String server : run.header().servers()) {
            if (traces.isEmpty() || random.nextInt(4) > 0) {
                traces.add(random.nextInt(traces.size() + 1), new ArrayList<>());
            }
            traceOf.put(server, traces.get(random.nextInt(traces.size())));
        }
        run.events().forEach(event -> traceOf.get(event.node()).add(event));
        return traces;
    }

    /** Feeds the traces to a merger in a random interleaving, and sometimes calls {@code drain}. */
    private static Verdict merge(
            TraceHeader header, List<List<TraceEvent>> traces, ValidatorOptions options, int likely, Random random) {
        Merger merger = new Merger(TraceValidator.open(header, options, "trace", likely), traces.size());
        int[] next = new int[traces.size()];
        List<Integer> open = new ArrayList<>();
        for (int k = 0; k < traces.size(); k++) {
            open.add(k);
        }
        int patience = random.nextInt(5);
        while (!open.isEmpty()) {
            Integer k = open.get(random.nextInt(open.size()));
            if (next[k] == traces.get(k).size()) {
                merger.end(k);
                open.remove(/* element */ k);
            } else {
                merger.add(k, traces.get(k).get(next[k]), new TraceLocation("t" + k, ++next[k] + 1));
            }
            if (random.nextInt(5) >= patience) {
                merger.drain();
            }
        }
        merger.drain();
        return merger.verdict();
    }
}
