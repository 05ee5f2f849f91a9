package dev.checkedraft.safety.recorded;

import dev.checkedraft.safety.recorded.RuleVerdict.Line;
import dev.checkedraft.trace.Quorums;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceLocation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Checks a trace against the five rules, whatever steps its servers take.
 *
 * <p>A trace that has diverged may lack anything, so it is checked twice. If a rule is broken although every doubt counts
 * in favor of the servers, the trace is unsafe. If none is broken although no doubt does, it keeps the rules. Otherwise it
 * is too incomplete to say.
 */
public final class TraceRules {
    private final TraceHeader header;
    private final boolean lacksServers;
    private final Promises promises = new Promises();
    private final EventPromises events;

    private @Nullable String firstFile;
    private boolean hasSeveralFiles;
    private @Nullable TraceLocation lastRead;

    /** @param lacksServers whether servers were removed from the trace and its header */
    public TraceRules(TraceHeader header, boolean lacksServers) {
        this.header = header;
        this.lacksServers = lacksServers;
        events = new EventPromises(header, promises);
    }

    /** Adds the next event. The files of one run may be added one after the other. */
    public void add(TraceEvent event, TraceLocation where) {
        if (firstFile == null) {
            firstFile = where.file();
            events.start(promises.next(new TraceLocation(where.file(), 1)));
        }
        hasSeveralFiles |= !where.file().equals(firstFile);
        if (event.action() == TraceAction.ANSWER_READ || event.action() == TraceAction.LEASE_READ) {
            lastRead = where;
        } else if (!event.action().isRead()) {
            events.add(event, promises.next(where));
        }
    }

    /**
     * The verdict on the events so far.
     *
     * @param divergence the line up to which the replay has checked the reads, for which there is no rule
     */
    public RuleVerdict verdict(TraceLocation divergence) {
        boolean knowsTerms = events.unknownTerm() == null;
        Quorums given = header.quorums();
        Quorums quorums = header.membership() != null || lacksServers
                ? null
                : given == null ? Quorums.majorities(header.servers().size()) : given;
        RuleVerdict certain = PromiseReplay.check(
                promises,
                new Coverage(
                        header.servers(),
                        knowsTerms ? quorums : null,
                        knowsTerms && !lacksServers ? events.firstTerms() : new HashMap<>(),
                        hasSeveralFiles ? Coverage.Kind.TRACES : Coverage.Kind.TRACE,
                        committedAtStart()));
        if (!(certain instanceof RuleVerdict.Kept kept)) {
            return certain;
        }
        List<String> unchecked = new ArrayList<>(events.unchecked());
        unchecked.addAll(kept.unchecked());
        if (quorums == null) {
            unchecked.add("quorums, because " + (lacksServers ? "servers are left out" : "the voters may change"));
        }
        TraceLocation read = lastRead;
        if (read != null && (hasSeveralFiles || read.line() > divergence.line())) {
            unchecked.add("the answers to reads after the divergence, such as at " + read);
        }
        Coverage complete =
                new Coverage(header.servers(), quorums, Map.of(), Coverage.Kind.ASSUMED_COMPLETE, committedAtStart());
        if (unchecked.isEmpty() && PromiseReplay.check(promises, complete) instanceof RuleVerdict.Broken suspicion) {
            Line at = suspicion.at();
            unchecked.add(at.where() + ", which breaks a rule unless the trace lacks events or fields: " + at.text());
        }
        return new RuleVerdict.Kept(unchecked);
    }

    private long committedAtStart() {
        return header.initial().isEmpty()
                ? promises.firstLength()
                : header.initial().values().stream()
                        .mapToLong(state -> state.get("commitIndex") instanceof Long index ? index : 0)
                        .max()
                        .orElse(0);
    }
}
