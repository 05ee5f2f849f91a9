package dev.checkedraft.safety.recorded;

import static dev.checkedraft.trace.ReportedMessage.UNKNOWN;

import dev.checkedraft.core.LogChange;
import dev.checkedraft.safety.recorded.RuleVerdict.Violation;
import dev.checkedraft.safety.rules.Rule;
import dev.checkedraft.text.Plurals;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.Membership;
import dev.checkedraft.trace.Quorums;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceHeader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Finds lost committed entries, by comparing log lengths with the commit indexes in a trace's header and events.
 *
 * <p>A single server may lose committed entries in a crash, if no commit depended on its copy. But two things are
 * violations: a running server drops entries that it has treated as committed, or the servers that lack a committed
 * entry form a quorum, which could elect a leader without that entry.
 */
final class CommittedLogs {
    /** A moment at which a server's log had only {@code length} entries, although {@code committed} were committed. */
    private record Shortfall(long length, long committed, SourceLine source) {}

    private static final class Server {
        long length = UNKNOWN;

        /** The greatest length that the log has had. */
        long longest;
        /** The most entries that the server has both held and treated as committed since its last restart. */
        long ownCommitted;

        SourceLine ownSource = SourceLine.NONE;
        /** The number of committed entries in the server's initial state. It may have acknowledged them earlier. */
        long heldAtStart;

        @Nullable
        Shortfall shortfall;
    }

    private final TraceHeader header;
    private final @Nullable Quorums quorums;
    private final boolean lacksServers;
    private final Map<String, Server> servers = new LinkedHashMap<>();
    private final long committedAtStart;
    private long committed;
    private boolean hasChangedVoters;

    private @Nullable Violation violation;
    private @Nullable String uncounted;
    private @Nullable String doubt;

    /**
     * Reads the initial states of one trace.
     *
     * @param quorums null if membership may change, or servers are excluded
     * @param lacksServers whether servers were excluded from the trace
     */
    @SuppressWarnings("nullness:method.invocation") // every field is set first
    CommittedLogs(TraceHeader header, @Nullable Quorums quorums, boolean lacksServers, SourceLine start) {
        this.lacksServers = lacksServers;
        this.header = header;
        this.quorums = quorums;
        committedAtStart = committedAtStart(header);
        committed = committedAtStart;
        addInitialLogs(start);
    }

    /** The highest commit index in the initial states. */
    static long committedAtStart(TraceHeader header) {
        return header.initial().values().stream()
                .mapToLong(state -> ReportedState.of(state).commitIndex())
                .reduce(0, Math::max);
    }

    private void addInitialLogs(SourceLine source) {

        for (String name : header.servers()) {
            Server server = server(name);
            ReportedState state = ReportedState.initial(header, name);
            LogChange log = state.log();
            hasChangedVoters |= log != null && log.entries().stream().anyMatch(entry -> entry.voters() != null);
            server.length = header.initial().isEmpty() ? UNKNOWN : 0; // "initial" leaves an empty log out
            update(server, state, committed, source);
            server.heldAtStart = Math.min(server.length, committed);
        }
        // This is no certain violation, since those servers may have received the entry in missing lines.
        if (isQuorum(name -> server(name).length != UNKNOWN && server(name).length < committed)) {
            doubt = "the commit of index " + committed + " at " + source.where()
                    + ", where a quorum of the reported logs lacks that entry";
        }
    }

    /** Whether the servers that satisfy the predicate can certainly elect a leader on their own. */
    private boolean isQuorum(Predicate<String> some) {
        Membership membership = header.membership();
        if (quorums != null) {
            return header.servers().stream().filter(some).count() >= quorums.election();
        } else if (lacksServers || membership == null) {
            return false;
        }
        return hasChangedVoters
                ? header.servers().stream().allMatch(some)
                : membership.isQuorum(membership.voters(), Quorums::election, some);
    }

    private Server server(String name) {
        return servers.computeIfAbsent(name, first -> new Server());
    }

    /**
     * Checks the log length and the commit index in the next event.
     *
     * @param isOrdered whether all earlier lines happened before this one, which need not hold across several files
     */
    void add(TraceStep step, boolean isOrdered, SourceLine source) {
        String name = step.event().node();
        Server server = server(name);
        ReportedState state = step.state();
        LogSize log = state.logSize();
        long before = server.length;
        if (log == null && !step.keeps(header.observes(), "log")) {
            server.length = UNKNOWN;
        }

        if (step.action() == TraceAction.RESTART) {
            server.ownCommitted = 0;
        }
        hasChangedVoters |= step.action() == TraceAction.CHANGE_VOTERS;
        committed = Math.max(committed, state.commitIndex());
        update(server, state, isOrdered ? committed : committedAtStart, source);
        if (log != null) {
            checkLoss(name, before, step, source);
        }
        if (doubt == null && server.length != UNKNOWN && state.commitIndex() > server.length) {
            doubt = "the commit at " + source.where() + ", because " + name + "'s log ends before that index";
        }
    }

    /** Checks a server whose line has reported its log, which had {@code before} entries until then. */
    private void checkLoss(String name, long before, TraceStep step, SourceLine source) {
        Server server = server(name);
        // The line must repeat the commit index. With a lower one, or none, it may follow an unrecorded restart.
        if (server.length < Math.min(server.ownCommitted, step.state().commitIndex())) {
            broken(
                    source.says(name + " has committed " + Plurals.of(server.ownCommitted, "entries")
                            + ", but its log ends at index " + server.length),
                    List.of(server.ownSource.says(name + " has commitIndex " + server.ownCommitted)));
        } else if (before == UNKNOWN || server.length < before) {
            // With skewed clocks, a commit may only seem to come first. So the server must have dropped that entry,
            // and not for a leader's entries, unless the commit is in the header.
            boolean isReplaced = step.action() == TraceAction.HANDLE_APPEND_ENTRIES;
            checkQuorum(name, Math.max(committedAtStart, isReplaced ? 0 : server.longest), source);
        }
        if (uncounted == null && hasChangedVoters && server.length < server.heldAtStart) {
            uncounted = lossAt(source) + "membership may have changed";
        }
        if (doubt == null && server.length < server.ownCommitted) {
            doubt = lossAt(source) + name + " may have restarted earlier";
        }
    }

    private static String lossAt(SourceLine source) {
        return "the loss of committed entries at " + source.where() + ", because ";
    }

    private static void update(Server server, ReportedState state, long committed, SourceLine source) {
        LogSize log = state.logSize();
        server.length = log == null ? server.length : log.length();
        server.longest = Math.max(server.longest, server.length);
        if (Math.min(state.commitIndex(), server.length) > server.ownCommitted) {
            server.ownCommitted = Math.min(state.commitIndex(), server.length);
            server.ownSource = source;
        }
        if (server.length != UNKNOWN && server.length < committed) {
            server.shortfall = new Shortfall(server.length, committed, source);
        }
    }

    /**
     * Reports a violation if this line leaves a whole quorum without some committed entry. Every quorum includes a
     * server on whose copy the commit depended, and that server must never lose the entry.
     */
    private void checkQuorum(String name, long highestIndex, SourceLine source) {
        Shortfall own = server(name).shortfall;
        if (own == null || !own.source.equals(source)) {
            return;
        }
        for (Server some : servers.values()) {
            Shortfall its = some.shortfall;
            long index = its == null ? 0 : its.length + 1;
            Map<String, Shortfall> lacking = lacking(index);
            if (index <= highestIndex && isQuorum(lacking::containsKey) && lacking.remove(name) != null) {
                List<RuleVerdict.Line> others = new ArrayList<>();
                lacking.forEach((other, log) ->
                        others.add(log.source.says("the log of " + other + " ends at index " + log.length)));
                broken(
                        source.says(
                                name + " loses the committed entry at index " + index + ", so that a quorum lacks it"),
                        others);
            }
        }
    }

    /** The servers that have lacked the entry at an index while it was committed. */
    private Map<String, Shortfall> lacking(long index) {
        Map<String, Shortfall> lacking = new LinkedHashMap<>();
        servers.forEach((name, server) -> {
            Shortfall shortfall = server.shortfall;
            if (shortfall != null && shortfall.length < index && index <= shortfall.committed) {
                lacking.put(name, shortfall);
            }
        });
        return lacking;
    }

    private void broken(RuleVerdict.Line at, List<RuleVerdict.Line> shownBy) {
        violation = violation == null ? new Violation(Rule.COMMIT, at, shownBy) : violation;
    }

    /** The first loss of a committed entry; null if there is none. */
    @Nullable
    Violation violation() {
        return violation;
    }

    /**
     * Describes the first loss of an initially committed entry after a membership change, when quorums cannot be
     * counted; null if there is none.
     */
    @Nullable
    String uncounted() {
        return uncounted;
    }

    /** Describes the first line that may show a lost committed entry, but not with certainty; null if there is none. */
    @Nullable
    String doubt() {
        return doubt;
    }
}
