package dev.checkedraft.validate;

import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.replay.Verdict.Undecided.Cause;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceLocation;
import dev.checkedraft.trace.TraceSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Runs a {@link MergedRun} on traces that are still being written, and waits whenever the run needs an event that has not
 * arrived.
 *
 * <p>A stop cuts each trace off at a slightly different moment, so one trace may have received a message whose send is missing
 * from another. In complete traces, that would be a divergence. After a stop, it is undecided.
 */
public final class LiveMerge {
    private static final String WAITING = "stopped while this event was waiting for another server's events; if the"
            + " traces are complete, validate them without --follow";

    /** The verdict on a run, and the header of its traces. */
    public record Result(TraceHeader header, Verdict verdict) {}

    private final Object lock = new Object();
    private final List<ArrivingTrace> traces = new ArrayList<>();
    private final ValidatorOptions options;

    private LiveMerge(List<TraceSource> sources, ValidatorOptions options) {
        this.options = options;
        for (TraceSource source : sources) {
            traces.add(new ArrivingTrace(source, lock, options.bytes() / 4 / sources.size()));
        }
    }

    /** Validates one run until an event decides the verdict or all sources have ended, and then stops the sources. */
    public static Result validate(List<TraceSource> sources, ValidatorOptions options) throws IOException {
        LiveMerge merge = new LiveMerge(sources, options);
        merge.traces.forEach(ArrivingTrace::start);
        try {
            return merge.validate();
        } finally {
            merge.traces.forEach(ArrivingTrace::abandon);
        }
    }

    private Result validate() throws IOException {
        TraceHeader header = firstHeader();
        Merger merger = new Merger(
                TraceValidator.open(header, options, traces.get(0).source.name()), traces.size());
        if (traces.stream().anyMatch(trace -> trace.source.isFollowed())) {
            merger.search().neverReadAhead();
        }
        MergedRun run = new MergedRun(
                traces.stream().map(trace -> checked(trace, header)).toList(), merger);
        do {
            run.goOn();
        } while (!run.isDecided() && awaitWantedEvent(merger));
        Verdict verdict = finish(run, merger);
        traces.forEach(trace -> trace.source.stop());
        for (int k = 0; k < traces.size(); k++) {
            if (traces.get(k).source.isRereadable()) {
                run.end(k);
            }
        }
        return new Result(header, verdict);
    }

    /** The verdict once the run is decided, or no trace that it needs will continue. */
    private Verdict finish(MergedRun run, Merger merger) throws IOException {
        TraceLocation waiting = run.isDecided() ? null : merger.firstWaiting().orElse(null);
        // Events also wait while their order is ambiguous. The end of the traces resolves that.
        traces.forEach(ArrivingTrace::releaseEnd);
        if (!run.isDecided()) {
            run.goOn();
        }
        Verdict verdict = run.verdict();
        if (!run.isDecided() && merger.firstWaiting().isPresent()) {
            throw new IllegalStateException(
                    "the merge has ended before " + merger.firstWaiting().orElseThrow());
        }
        return waiting != null && run.isDecided() && !(verdict instanceof Verdict.Undecided)
                ? new Verdict.Undecided(waiting, WAITING, verdict.evidence(), Cause.MISSING_LINES)
                : verdict;
    }

    /** Waits for the first header of any trace, and returns it. Other headers are not needed until their events are. */
    private TraceHeader firstHeader() throws IOException {
        ArrivingTrace.await(
                lock,
                () -> traces.stream().anyMatch(trace -> trace.header() != null || trace.isReady())
                        || traces.stream().allMatch(ArrivingTrace::hasEnded));
        for (ArrivingTrace trace : traces) {
            TraceHeader header = trace.header();
            if (header != null) {
                return header;
            }
        }
        traces.stream()
                .filter(ArrivingTrace::isReady)
                .findFirst()
                .orElse(traces.get(0))
                .throwFailure();
        throw new IllegalStateException("a trace has ended without a header or an error");
    }

    /** Wraps a trace, to check that its header matches the run's before its first event or its end is returned. */
    private static MergedTrace checked(ArrivingTrace trace, TraceHeader expected) {
        return new MergedTrace() {
            private boolean isChecked;

            @Override
            public boolean hasArrived() throws IOException {
                boolean hasArrived = trace.hasArrived();
                checkHeader();
                return hasArrived;
            }

            @Override
            public @Nullable Line next() throws IOException {
                Line line = trace.next();
                checkHeader();
                return line;
            }

            private void checkHeader() {
                TraceHeader header = isChecked ? null : trace.header();
                if (header != null) {
                    Merger.checkSame(expected, header, trace.source.name());
                    isChecked = true;
                }
            }
        };
    }

    /** Waits until a trace that the merger needs has an event or its end ready. False if all of them were cut off. */
    private boolean awaitWantedEvent(Merger merger) throws IOException {
        List<ArrivingTrace> wanted = IntStream.range(0, traces.size())
                .filter(merger::wants)
                .mapToObj(traces::get)
                .toList();
        ArrivingTrace.await(
                lock,
                () -> wanted.stream().anyMatch(ArrivingTrace::isReady)
                        || wanted.stream().allMatch(ArrivingTrace::hasEnded));
        return wanted.stream().anyMatch(ArrivingTrace::isReady);
    }
}
