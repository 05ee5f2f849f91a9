package dev.checkedraft.plantedbugs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.checkedraft.replay.AlteredSpec;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.validate.TraceValidator;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that a trace is found unsafe if the spec has the same bug as the code. Every single step then agrees with the
 * spec, but the safety properties, checked along the trace, fail.
 */
@Tag("planted") // each bug is planted in the spec and in the core
class UnsafeSpecTest {
    private static final int RUNS = 20;

    /** For each bug, the property that it breaks first. */
    private static final Map<String, String> BROKEN = Map.ofEntries(
            Map.entry("vote-ignores-last-index", "LeaderCompleteness"),
            Map.entry("vote-twice", "OneVoteATerm"),
            Map.entry("vote-forgotten", "OneVoteATerm"),
            Map.entry("campaign-same-term", "OneVoteATerm"),
            Map.entry("prev-term-unchecked", "LogMatching"),
            Map.entry("prev-zero-blind", "LogMatching"),
            Map.entry("truncate-always", "StateMachineSafety"),
            Map.entry("leader-drops-suffix", "LeaderCompleteness"),
            Map.entry("match-not-max", "MatchIndexNeverGoesBack"),
            Map.entry("match-on-refusal", "MatchIndexIsTrue"),
            Map.entry("ack-before-durable", "MatchIndexIsTrue"));

    @Test
    void propertiesFindBugsThatSpecAndCodeShare() throws Exception {
        Map<String, SpecMutant> mutants = SpecMutant.all();
        Map<String, String> found = new TreeMap<>();
        for (Bug bug : Bug.catalogue()) {
            if (BROKEN.containsKey(bug.id())) {
                AlteredSpec spec = new AlteredSpec(mutants.get(bug.id()).raft());
                found.put(bug.id(), firstBroken(bug, spec));
            }
        }
        assertEquals(new TreeMap<>(BROKEN), found);
    }

    /** The property broken in the first run that breaks one. */
    private static String firstBroken(Bug bug, AlteredSpec spec) throws Exception {
        Method trace = PlantedCore.loader(PlantedCore.compile(bug))
                .loadClass(Detectors.class.getName())
                .getMethod("trace", int.class);
        for (int seed = 1; seed <= RUNS; seed++) {
            Verdict verdict = validate((byte[]) trace.invoke(null, seed), spec);
            if (verdict instanceof Verdict.Unsafe unsafe) {
                assertEquals(verdict.evidence().events() - 1, verdict.evidence().safe());
                return unsafe.property();
            }
            assertInstanceOf(Verdict.Accepted.class, verdict, bug.id() + ", run " + seed);
        }
        return "none";
    }

    /** Validates a trace against an altered spec. */
    static Verdict validate(byte[] trace, AlteredSpec spec) throws IOException {
        try (TraceReader reader = TraceReader.open(new ByteArrayInputStream(trace), "trace", TraceLimits.DEFAULT)) {
            TraceValidator validator = spec.open(reader.header());
            TraceEvent event = reader.next();
            while (event != null && validator.feed(event)) {
                event = reader.next();
            }
            return validator.verdict();
        }
    }
}
