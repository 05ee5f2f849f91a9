package dev.checkedraft.explain;

import dev.checkedraft.replay.Divergence;
import dev.checkedraft.replay.Evidence;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceLocation;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.validate.MergedRun;
import dev.checkedraft.validate.TraceValidator;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Validates a trace to its end and collects all divergences. After each one, it continues from the state that the event
 * reports.
 */
public final class WholeTrace {
    /**
     * The maximum number of divergences in a trace. More than that indicate a mistake in the trace rather than bugs of
     * the implementation.
     */
    private static final int MAX_DIVERGENCES = 1000;

    private static final String SEVERAL_ORDERS =
            "validation stops at this divergence, because the traces can be merged in several orders: report all fields"
                    + " of msg to avoid this";

    private final DivergenceLog log;
    private Evidence evidence = Evidence.NONE;

    /**
     * The result of validating a whole trace.
     *
     * @param verdict the first divergence that is neither known nor may follow from an earlier one; if there is none,
     *     the verdict on the rest of the trace. Its evidence covers all events
     * @param findings all divergences, grouped by name
     * @param stopped where and why validation ended before the end of the trace; null if it did not, or if the verdict
     *     says so
     */
    public record Result(
            Verdict verdict,
            List<Finding> findings,
            @Nullable String stopped) {}

    private WholeTrace(Set<String> known) {
        log = new DivergenceLog(known);
    }

    /**
     * Checks that this may be the name of a divergence.
     *
     * @throws IllegalArgumentException if no divergence can have it
     */
    public static void checkName(String name) {
        if (Arrays.stream(TraceAction.values()).noneMatch(action -> name.startsWith(action.label() + ": "))) {
            throw new IllegalArgumentException("no divergence is named \"" + name
                    + "\": expected a name that --go-on lists, such as \"HandleAppendEntriesResponse: matchIndex\"");
        }
    }

    /** Validates a trace. Divergences whose names are in {@code known} do not count as failures. */
    public static Result validate(TraceReader reader, ValidatorOptions options, Set<String> known) throws IOException {
        return new WholeTrace(known).run(reader, TraceValidator.open(reader.header(), options, reader.name()));
    }

    /**
     * Validates one run from the traces of its servers, merged in an order that the spec can explain as far as
     * possible.
     */
    public static Result merge(List<TraceReader> readers, ValidatorOptions options, Set<String> known)
            throws IOException {
        return new WholeTrace(known).run(new MergedRun(readers, options));
    }

    private Result run(MergedRun run) throws IOException {
        run.goOn();
        boolean goesOn = true;
        while (goesOn
                && run.verdict() instanceof Verdict.Diverged diverged
                && log.findings().size() < MAX_DIVERGENCES) {
            run.reported().forEach(log::markReported);
            evidence = evidence.plus(diverged.evidence());
            log.add(diverged.divergence());
            goesOn = run.resume();
            if (goesOn) {
                run.goOn();
            }
        }
        run.end();
        if (!goesOn && run.verdict() instanceof Verdict.Diverged last) {
            return result(new Verdict.Undecided(last.divergence().where(), SEVERAL_ORDERS, evidence));
        }
        return result(withAllEvidence(run.verdict()));
    }

    private Result run(TraceReader reader, TraceValidator validator) throws IOException {
        for (TraceEvent event = reader.next(); event != null; event = reader.next()) {
            TraceLocation where = new TraceLocation(reader.name(), reader.line());
            boolean isExplained = validator.feed(event, where);
            while (!isExplained
                    && validator.verdict() instanceof Verdict.Diverged diverged
                    && log.findings().size() < MAX_DIVERGENCES) {
                evidence = evidence.plus(diverged.evidence());
                log.add(diverged.divergence());
                isExplained = validator.goOn();
            }
            if (!isExplained) {
                break;
            }
            log.markReported(event.node(), List.copyOf(event.state().keySet()));
        }
        return result(withAllEvidence(validator.verdict()));
    }

    /** @param end the verdict on what comes after the last divergence */
    private Result result(Verdict end) {
        Divergence decisive = log.first();
        String stopped =
                decisive != null && end instanceof Verdict.Undecided open ? open.where() + ": " + open.limit() : null;
        Verdict verdict = decisive == null ? end : new Verdict.Diverged(decisive, evidence);
        return new Result(verdict, Finding.grouped(log.findings()), stopped);
    }

    /** Adds the evidence for the events after the last divergence, and returns their verdict with the total. */
    private Verdict withAllEvidence(Verdict last) {
        evidence = evidence.plus(last.evidence());
        if (last instanceof Verdict.Diverged oneMore) {
            String limit = "more than " + MAX_DIVERGENCES + " events diverge";
            return new Verdict.Undecided(oneMore.divergence().where(), limit, evidence);
        }
        if (last instanceof Verdict.Undecided open) {
            return new Verdict.Undecided(open.where(), open.limit(), evidence);
        }
        return last instanceof Verdict.Accepted ? new Verdict.Accepted(evidence) : last;
    }
}
