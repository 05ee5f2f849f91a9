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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Compares the lengths of logs with the commit indexes that a trace states, in its header or in its events.
 *
 * <p>One server may lose committed entries in a crash, if no commit depended on its copy. But no server drops them while it
 * runs, and those that lack one never form a quorum, which could elect a leader without it.
 */
final class CommittedLogs {
    /** A server's log had only so many entries, although more were committed by then. */
    private record Shortfall(long length, long committed, SourceLine source) {}

    private static final class Server {
        long length = UNKNOWN;
        /** The most entries that it has held and treated as committed since it started, and the line that shows it. */
        long own;

        SourceLine ownSource = SourceLine.NONE;
        /** The committed entries that it held when the trace began. It may have acknowledged them before. */
        long heldAtStart;

        @Nullable
        Shortfall shortfall;
    }

    private final TraceHeader header;
    private final @Nullable Quorums quorums;
    private final boolean lacksServers;
    private final Map<String, Server> servers = new LinkedHashMap<>();
    private long committedAtStart;
    private long committed;
    private boolean hasChangedVoters;

    private @Nullable Violation violation;
    private @Nullable String uncounted;
    private @Nullable String doubt;

    /** @param quorums null if the voters may change, or servers are left out */
    CommittedLogs(TraceHeader header, @Nullable Quorums quorums, boolean lacksServers) {
        this.lacksServers = lacksServers;
        this.header = header;
        this.quorums = quorums;
    }

    /** Adds the initial states of the header. */
    void start(SourceLine source) {
        header.initial()
                .values()
                .forEach(state -> committedAtStart =
                        Math.max(committedAtStart, ReportedState.of(state).commitIndex()));
        committed = committedAtStart;
        for (String name : header.servers()) {
            Server server = server(name);
            ReportedState state = ReportedState.of(header.initial().getOrDefault(name, Map.of()));
            LogChange log = state.log();
            hasChangedVoters |= log != null && log.entries().stream().anyMatch(entry -> entry.voters() != null);
            server.length = header.initial().isEmpty() ? UNKNOWN : 0; // "initial" leaves an empty log out
            update(server, state, committed, source);
            server.heldAtStart = Math.min(server.length, committed);
        }
        checkHeld(source);
    }

    /** The servers that seem to lack a newly committed entry may have got it in lines that are missing. */
    private void checkHeld(SourceLine source) {
        if (doubt == null && isQuorum(name -> server(name).length != UNKNOWN && server(name).length < committed)) {
            doubt = "the commit of index " + committed + " at " + source.where()
                    + ", where a quorum of the reported logs lacks that entry";
        }
    }

    /** Whether these servers can certainly elect a leader. */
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

    /** @param isOrdered whether all lines so far happened before this one, which those of several files need not */
    void add(TraceStep step, boolean isOrdered, SourceLine source) {
        String name = step.event().node();
        Server server = server(name);
        ReportedState state = step.state();
        LogSize log = state.logSize();
        long before = server.length;
        boolean keepsLog =
                header.observes().contains("log") && !step.event().unknown().contains("log");
        if (log == null && !keepsLog) {
            server.length = UNKNOWN;
        }
        if (step.action() == TraceAction.RESTART) {
            server.own = 0;
        }
        hasChangedVoters |= step.action() == TraceAction.CHANGE_VOTERS;
        boolean commitsMore = state.commitIndex() > committed;
        committed = Math.max(committed, state.commitIndex());
        update(server, state, isOrdered ? committed : committedAtStart, source);
        // With a lower commit index, or none, the line may follow a restart that the trace lacks.
        if (log != null && log.length() < Math.min(server.own, state.commitIndex())) {
            broken(
                    source.says(name + " has committed " + Plurals.of(server.own, "entries")
                            + ", but its log ends at index " + log.length()),
                    List.of(server.ownSource.says(name + " has commitIndex " + server.own)));
        } else if (log != null && (before == UNKNOWN || log.length() < before)) {
            checkQuorum(name, source);
        }
        if (uncounted == null && hasChangedVoters && log != null && log.length() < server.heldAtStart) {
            uncounted = "the loss of committed entries at " + source.where() + ", because membership may have changed";
        }
        if (doubt == null && log != null && log.length() < server.heldAtStart) {
            doubt = "the loss of committed entries at " + source.where() + ", which " + name
                    + " may have acknowledged before the trace begins";
        } else if (doubt == null && log != null && log.length() < server.own) {
            doubt = "the loss of committed entries at " + source.where() + ", because " + name
                    + " may have restarted earlier";
        } else if (doubt == null && server.length != UNKNOWN && state.commitIndex() > server.length) {
            doubt = "the commit at " + source.where() + ", because " + name + "'s log ends before that index";
        }
        if (commitsMore && isOrdered) {
            checkHeld(source);
        }
    }

    private static void update(Server server, ReportedState state, long committed, SourceLine source) {
        LogSize log = state.logSize();
        server.length = log == null ? server.length : log.length();
        if (Math.min(state.commitIndex(), server.length) > server.own) {
            server.own = Math.min(state.commitIndex(), server.length);
            server.ownSource = source;
        }
        if (server.length != UNKNOWN && server.length < committed) {
            server.shortfall = new Shortfall(server.length, committed, source);
        }
    }

    /** Each quorum includes a server on whose copy the commit depended, and that has to keep it for ever. */
    private void checkQuorum(String name, SourceLine source) {
        Shortfall own = server(name).shortfall;
        if (own == null || !own.source.equals(source)) {
            return;
        }
        for (Server some : servers.values()) {
            Shortfall its = some.shortfall;
            long index = its == null ? 0 : its.length + 1;
            Map<String, Shortfall> lacking = new LinkedHashMap<>();
            servers.forEach((other, server) -> {
                Shortfall shortfall = server.shortfall;
                if (shortfall != null && shortfall.length < index && index <= shortfall.committed) {
                    lacking.put(other, shortfall);
                }
            });
            if (isQuorum(lacking::containsKey) && lacking.remove(name) != null) {
                broken(
                        source.says(
                                name + " loses the committed entry at index " + index + ", so that a quorum lacks it"),
                        lacking.entrySet().stream()
                                .map(other -> other.getValue()
                                        .source
                                        .says("the log of " + other.getKey() + " ends at index "
                                                + other.getValue().length))
                                .toList());
            }
        }
    }

    private void broken(RuleVerdict.Line at, List<RuleVerdict.Line> shownBy) {
        violation = violation == null ? new Violation(Rule.COMMIT, at, shownBy) : violation;
    }

    /** The first loss of a committed entry; null if there is none. */
    @Nullable
    Violation violation() {
        return violation;
    }

    /** The first loss of an entry that was committed at the start, while quorums cannot be counted; null if there is none. */
    @Nullable
    String uncounted() {
        return uncounted;
    }

    /** The first line that may be such a loss; null if there is none. */
    @Nullable
    String doubt() {
        return doubt;
    }
}
