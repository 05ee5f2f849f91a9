package dev.checkedraft.replay;

import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.TlcValues;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.TraceAction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.WeakHashMap;
import tlc2.tool.TLCState;
import tlc2.value.impl.Value;

/**
 * Summarizes the events that the witness search has read ahead: who wins each term, and which indexes each leader commits.
 * The search uses these facts to make its guesses, and never as evidence, so an inaccurate fact cannot make a verdict wrong.
 */
final class Outlook {
    /** The number of terms over which a new leader's log is traced back. */
    private static final int INHERITED_TERMS = 4;

    /** What the trace reports about one term. Servers are given by their indexes. */
    static final class Term {
        int leader = PackedMessage.UNKNOWN;

        /** The candidates that a vote response turns into followers. */
        final Set<Integer> rejected = new HashSet<>();

        /** The indexes that the leader commits or reports as acknowledged. Some follower must acknowledge each exactly. */
        final NavigableSet<Integer> targets = new TreeSet<>();

        private int proposals;

        /** The length of the shortest log with which the leader can have been elected, given its commits. */
        private int inherited;
    }

    /** What later events say about one event. */
    static final class Hint {
        /** The server's term after the event. */
        int term;

        /** The server's last reported commit index after the event. */
        int commit;

        /** For an append response, the highest commit index for which no later response can take its place. */
        int reach = Integer.MAX_VALUE;

        /** For a HandleAppendEntries, the next term that its server leads; 0 if there is none. */
        int nextLed;

        /** Whether this is the server's last HandleAppendEntries before it leads that term. */
        boolean isLastAppend;

        /** For a HandleAppendEntries, whether the server may vote later in the same term. */
        boolean precedesVote;
    }

    /** An append response, and the number of responses without a commit that the server had handled by then. */
    private record Response(Hint hint, int from, long silent) {}

    /** A server after the last event that was read. */
    private static final class Server {
        int term;
        int commit;
        boolean leads;
        boolean campaigns;
        long silentResponses;

        /** The responses whose {@link Hint#reach} is not known yet. */
        final List<Response> responses = new ArrayList<>();

        final Deque<Hint> lastAppends = new ArrayDeque<>();
    }

    private final List<Server> servers = new ArrayList<>();
    private final NavigableMap<Integer, Term> terms = new TreeMap<>();
    private final Map<EventValues, Hint> hints = new WeakHashMap<>();
    private final Term unknownTerm = new Term();
    private int lastLed;
    private boolean reportsVotes;

    Outlook(TlcValues cluster, TLCState initial) {
        for (Value name : cluster.names()) {
            Server server = new Server();
            server.term = Variables.term(initial, name);
            server.commit = Variables.commitIndex(initial, name);
            server.leads = Variables.leads(initial, name);
            servers.add(server);
        }
    }

    /** Adds the next event of its server. */
    void add(EventValues values) {
        Server server = servers.get(values.nodeIndex);
        ReportedState state = values.reported().state();
        TraceAction action = values.event.action();
        boolean isSameTerm = state.currentTerm() <= server.term;
        server.term = Math.max(server.term, (int) state.currentTerm());
        Hint hint = new Hint();
        hint.term = server.term;
        hints.put(values, hint);
        Term term = terms.computeIfAbsent(server.term, number -> new Term());
        if (action == TraceAction.HANDLE_REQUEST_VOTE_RESPONSE && server.campaigns && isSameTerm && state.follows()) {
            term.rejected.add(values.nodeIndex);
        }
        if (!state.role().isEmpty() || !isSameTerm) {
            server.leads = state.leads();
            server.campaigns = state.campaigns();
        }
        server.campaigns |= action == TraceAction.START_ELECTION;
        server.leads |= action == TraceAction.PROPOSE;
        if (server.leads) {
            addOfLeader(values, state, server, hint);
        } else {
            server.responses.forEach(response -> response.hint.reach = server.commit);
            server.responses.clear();
        }
        if (action == TraceAction.HANDLE_APPEND_ENTRIES && !server.leads && !server.campaigns) {
            server.lastAppends.addFirst(hint);
            if (server.lastAppends.size() > Replay.LIKELY) {
                server.lastAppends.removeLast();
            }
        }
        if (action == TraceAction.HANDLE_REQUEST_VOTE && (state.votedFor() != null || !reportsVotes)) {
            server.lastAppends.forEach(append -> append.precedesVote |= append.term == hint.term);
        }
        reportsVotes |= state.votedFor() != null;
        server.commit = state.commitIndex() < 0 ? server.commit : (int) state.commitIndex();
        hint.commit = server.commit;
    }

    private void addOfLeader(EventValues values, ReportedState state, Server server, Hint hint) {
        Term term = term(server.term);
        TraceAction action = values.event.action();
        term.leader = values.nodeIndex;
        lastLed = Math.max(lastLed, server.term);
        if (!server.lastAppends.isEmpty()) {
            server.lastAppends.getFirst().isLastAppend = true;
            server.lastAppends.forEach(append -> append.nextLed = server.term);
            server.lastAppends.clear();
        }
        term.proposals += action == TraceAction.PROPOSE || action == TraceAction.CHANGE_VOTERS ? 1 : 0;
        int commit = (int) state.commitIndex();
        if (commit > server.commit) {
            term.targets.add(commit);
            term.inherited = Math.max(term.inherited, commit - 1 - term.proposals);
        }
        state.matchIndex().values().forEach(index -> term.targets.add(index.intValue()));
        PackedMessage handled = values.handled;
        if (handled != null && action == TraceAction.HANDLE_APPEND_ENTRIES_RESPONSE) {
            if (handled.get(PackedMessage.MATCH_INDEX) != PackedMessage.UNKNOWN) {
                term.targets.add(handled.get(PackedMessage.MATCH_INDEX));
            }
            server.silentResponses += commit > server.commit ? 0 : 1;
            addResponse(server, new Response(hint, handled.get(PackedMessage.FROM), server.silentResponses));
        }
    }

    /**
     * Settles the reach of the responses that this one can replace. A follower's next response replaces its last. If senders
     * are unknown, only a few responses before a commit matter: those that bring the leader within one of a quorum.
     */
    private void addResponse(Server server, Response next) {
        int belowQuorum = servers.size() / 2 - 1;
        for (Response earlier : List.copyOf(server.responses)) {
            boolean isReplaced = earlier.from == PackedMessage.UNKNOWN
                    ? next.silent - earlier.silent >= belowQuorum
                    : earlier.from == next.from;
            if (isReplaced || server.responses.size() > Replay.LIKELY) {
                earlier.hint.reach = server.commit;
                server.responses.remove(earlier);
            }
        }
        server.responses.add(next);
    }

    /** The hint for an event that was added. */
    Hint hint(EventValues values) {
        return hints.getOrDefault(values, new Hint());
    }

    Term term(int number) {
        return terms.getOrDefault(number, unknownTerm);
    }

    /** Whether the leader of this term may commit more than the events so far show. */
    boolean mayContinue(int term) {
        return term >= lastLed;
    }

    /** The length of the shortest log with which a term's leader can make its commits, and pass enough to later leaders. */
    int inherited(int number) {
        int needed = 0;
        int appended = 0;
        for (Term term : terms.tailMap(number).values().stream()
                .filter(each -> each.leader != PackedMessage.UNKNOWN)
                .limit(INHERITED_TERMS)
                .toList()) {
            needed = Math.max(needed, term.inherited - appended);
            appended += 1 + term.proposals;
        }
        return needed;
    }
}
