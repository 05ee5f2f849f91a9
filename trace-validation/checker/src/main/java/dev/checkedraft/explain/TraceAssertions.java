package dev.checkedraft.explain;

import dev.checkedraft.replay.Evidence;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.safety.rules.Acceptance;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Test assertions that the trace of a Raft is a behavior of the spec. They work with any test framework. */
public final class TraceAssertions {
    /** Like {@code raft validate --strict}. */
    private static final Judge STRICT = new Judge(ValidatorOptions.DEFAULT, Acceptance.NOTHING, false);

    private TraceAssertions() {}

    /**
     * Asserts that the trace in a file is a behavior of the spec.
     *
     * @return the evidence, for assertions about coverage
     * @throws AssertionError if it is not, or the result is undecided; the message is the explanation
     * @throws IOException if the file cannot be read or is malformed
     */
    public static Evidence assertConforms(Path trace) throws IOException {
        try (TraceReader reader = TraceReader.open(trace)) {
            return conforms(STRICT.ofFiles(List.of(reader), Set.of(), null));
        }
    }

    /**
     * Asserts that events are a behavior of the spec.
     *
     * @return the evidence, for assertions about coverage
     * @throws AssertionError if they are not, or the result is undecided; the message is the explanation
     */
    public static Evidence assertConforms(TraceHeader header, List<TraceEvent> events) {
        return conforms(STRICT.ofEvents("trace", header, events));
    }

    private static Evidence conforms(Judgement judgement) {
        List<String> reasons = new ArrayList<>(judgement.reasons());
        if (judgement.verdict() instanceof Verdict.Diverged diverged) {
            reasons.set(0, Explanation.of(diverged.divergence()).text(false));
        }
        if (judgement.outcome() != Acceptance.Outcome.PASSED) {
            throw new AssertionError(String.join("\n", reasons));
        }
        return judgement.verdict().evidence();
    }
}
