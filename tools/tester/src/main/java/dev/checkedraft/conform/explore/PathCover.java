package dev.checkedraft.conform.explore;

import dev.checkedraft.conform.explore.Explorer.Step;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.SplitMix64;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Decision.Crash;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.schedule.Decision.Restart;
import dev.checkedraft.schedule.Decision.Send;
import dev.checkedraft.schedule.Decision.Timeout;
import dev.checkedraft.schedule.NodeIds;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Generates schedules for {@code raft conform --cover} that cover every single-server transition within given bounds,
 * up to symmetry. The transitions come from the {@link Explorer}, so they include every message that a correct server
 * could receive.
 */
public final class PathCover {
    /** A step of a test schedule: either a decision, or the delivery of a message equal to {@code arriving}. */
    public record Move(
            @Nullable Decision decision, @Nullable Message arriving) {
        private static Move of(Decision decision) {
            return new Move(decision, null);
        }

        private static Move arrival(Message message) {
            return new Move(null, message);
        }
    }

    /** A transition of one server: its state and input, and the ID of a cluster state in which it is enabled. */
    private record Edge(int clusterStateId, int node, int nodeState, int input) {}

    private final Bounds bounds;
    private final Explorer explorer;
    private final LocalSteps local;

    /** The first occurrence of each transition, by {@link #key}. */
    private final SequencedMap<Long, Edge> edges = new LinkedHashMap<>();

    private final Interner<NodeState> specStates;
    private final List<Renaming> renamings;
    private final Set<Long> covered = new HashSet<>();

    private PathCover(Bounds bounds) {
        this.bounds = bounds;
        this.renamings = Renaming.all(bounds.servers());
        this.specStates = new Interner<>(renamings, Renaming::rename);
        this.explorer = new Explorer(bounds);
        this.local = explorer.local;
    }

    /** Explores the core and builds a cover. Throws IllegalStateException if the exploration finds a violation. */
    public static Paths of(Bounds bounds) {
        PathCover cover = new PathCover(bounds);
        cover.explorer.listen(cover::addEdges);
        Exploration exploration = cover.explorer.run(Long.MAX_VALUE, (states, transitions) -> {});
        if (exploration.violation() != null) {
            throw new IllegalStateException(exploration.violation());
        }
        return new Paths(bounds.nodes(), exploration.states(), cover.edges.size(), cover.buildPaths());
    }

    /**
     * The schedules of a cover.
     *
     * @param nodes the number of servers
     * @param states the number of states of the cluster explored
     * @param edges the number of distinct transitions of a server
     * @param paths lists of moves, each from the initial state; together they take all transitions
     */
    public record Paths(int nodes, long states, int edges, List<List<Move>> paths) {
        public Paths {
            paths = List.copyOf(paths);
        }
    }

    private void addEdges(int clusterStateId, int node, int nodeState, int[] inputs) {
        for (int input : inputs) {
            // The next state is -1 if it is out of bounds.
            if (local.step(nodeState, input).next() >= 0) {
                edges.putIfAbsent(key(nodeState, input), new Edge(clusterStateId, node, nodeState, input));
            }
        }
    }

    /**
     * A hash that is equal for transitions that differ only in the servers' names, or in the leader's nextIndex, which
     * the spec does not have.
     */
    private long key(int nodeState, int input) {
        int specState = specStates.intern(local.states.get(nodeState).withoutNextIndex());
        long minimum = Long.MAX_VALUE;
        for (int k = 0; k < renamings.size(); k++) {
            long message = input < LocalSteps.FIRST_MESSAGE
                    ? input
                    : local.messages.fingerprint(input - LocalSteps.FIRST_MESSAGE, k);
            minimum = Math.min(
                    minimum, SplitMix64.mix(specStates.fingerprint(specState, k) + 31 * SplitMix64.mix(message)));
        }
        return minimum;
    }

    /** Builds paths until all transitions are covered, deepest first, since the paths to those cover many others. */
    private List<List<Move>> buildPaths() {
        List<List<Move>> paths = new ArrayList<>();
        for (Edge edge : edges.sequencedValues().reversed()) {
            if (!covered.contains(key(edge.nodeState(), edge.input()))) {
                paths.add(new PathBuilder(edge).moves());
            }
        }
        return paths;
    }

    /**
     * A cluster state on a path, and its outgoing step. Before that step, the leader's {@code sends} happen, and then
     * the {@code requests} and {@code responses} arrive. None of these changes a server's state.
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Waypoint(int[] cluster, Step step, Set<Send> sends, Set<Message> requests, Set<Message> responses) {}

    /**
     * Turns the explorer's shortest path to a transition into moves. The explorer delivers any message that the spec
     * allows, but a test can deliver only messages that were sent, so this adds the moves that cause each message.
     */
    private final class PathBuilder {
        private final List<Waypoint> waypoints = new ArrayList<>();

        /** The position on the path at which each message is first sent. */
        private final Map<Message, Integer> sent = new HashMap<>();

        PathBuilder(Edge last) {
            Deque<Step> steps = explorer.path(last.clusterStateId());
            steps.add(new Step(last.node(), last.input()));
            int[] current = explorer.initial();
            for (Step step : steps) {
                waypoints.add(new Waypoint(
                        current, step, new LinkedHashSet<>(), new LinkedHashSet<>(), new LinkedHashSet<>()));
                int before = current[step.node()];
                int next = local.step(before, step.input()).next();
                covered.add(key(before, step.input()));
                recordSent(before, step.input(), waypoints.size());
                current = next == before ? current : explorer.successor(current, step.node(), step.input(), next);
            }
        }

        /**
         * Records that a step's messages are available from this path position on. AppendEntries are skipped, because
         * {@link #ensureSent} adds an explicit send for each.
         */
        private void recordSent(int nodeState, int input, int position) {
            for (Message message : local.sent(nodeState, input)) {
                if (!(message instanceof AppendEntries)) {
                    sent.merge(message, position, Math::min);
                }
            }
        }

        List<Move> moves() {
            for (int position = 0; position < waypoints.size(); position++) {
                Message message = local.message(waypoints.get(position).step.input());
                if (message != null) {
                    ensureSent(message, position);
                }
                addSelfLoops(position);
            }
            List<Move> moves = new ArrayList<>();
            for (Waypoint waypoint : waypoints) {
                waypoint.sends.forEach(send -> moves.add(Move.of(send)));
                waypoint.requests.forEach(message -> moves.add(Move.arrival(message)));
                waypoint.responses.forEach(message -> moves.add(Move.arrival(message)));
                int node = waypoint.step.node() + 1;
                switch (waypoint.step.input()) {
                    case LocalSteps.START_ELECTION -> moves.add(Move.of(new Timeout(node)));
                    case LocalSteps.PROPOSE -> moves.add(Move.of(new Propose(node, LocalSteps.VALUE)));
                    case LocalSteps.RESTART ->
                        moves.addAll(List.of(Move.of(new Crash(node)), Move.of(new Restart(node))));
                    default -> moves.add(Move.arrival(message(waypoint.step.input())));
                }
            }
            return moves;
        }

        /** Adds the deliveries at this position that change no state and are not covered yet. */
        private void addSelfLoops(int position) {
            int[] cluster = waypoints.get(position).cluster;
            for (int node = 0; node < bounds.nodes(); node++) {
                for (int slot = explorer.firstFactSlot; slot < cluster.length; slot++) {
                    for (int input : explorer.network.reactions(cluster[node], cluster[slot]).selfLoops) {
                        if (covered.add(key(cluster[node], input))) {
                            deliver(message(input), position);
                        }
                    }
                }
            }
        }

        private void deliver(Message message, int position) {
            ensureSent(message, position);
            if (isRequest(message)) {
                waypoints.get(position).requests.add(message);
                recordSent(nodeStateOf(message.to(), position), local.input(message), position);
            } else {
                waypoints.get(position).responses.add(message);
            }
        }

        /** Adds a send, or a request's delivery, so that a message is sent before the step at this path position. */
        private void ensureSent(Message message, int position) {
            Integer firstSent = sent.get(message);
            if (firstSent != null && firstSent <= position) {
                return;
            }
            for (int earlier = position; earlier >= 0; earlier--) {
                if (message instanceof AppendEntries m && couldSend(m, earlier)) {
                    int from = NodeIds.number(m.from());
                    int to = NodeIds.number(m.to());
                    Send send = new Send(from, to, m.prevLogIndex(), m.entries().size(), m.leaderCommit());
                    waypoints.get(earlier).sends.add(send);
                    sent.merge(m, earlier, Math::min);
                    return;
                }
                Message request = isRequest(message) ? null : requestFor(message, earlier);
                if (request != null) {
                    deliver(request, earlier);
                    return;
                }
            }
            throw new IllegalStateException("internal error: no reachable state sends the message " + message);
        }

        private boolean couldSend(AppendEntries m, int position) {
            NodeState leader = local.states.get(nodeStateOf(m.from(), position));
            int prev = (int) m.prevLogIndex();
            List<Entry> log = leader.log();
            return leader.isLeader()
                    && leader.currentTerm() == m.term()
                    && leader.commitIndex() >= m.leaderCommit()
                    && prev + m.entries().size() <= log.size()
                    && log.subList(prev, prev + m.entries().size()).equals(m.entries());
        }

        /** A request that gets this response at this path position, without a state change; null if there is none. */
        private @Nullable Message requestFor(Message response, int position) {
            int[] cluster = waypoints.get(position).cluster;
            int responder = nodeStateOf(response.from(), position);
            for (int slot = explorer.firstFactSlot; slot < cluster.length; slot++) {
                for (Message request : explorer.network.facts.get(cluster[slot]).messagesTo(response.from())) {
                    int input = local.input(request);
                    if (request.kind().handledBy().sends() == response.kind()
                            && request.from().equals(response.to())
                            && local.step(responder, input).next() == responder
                            && local.sent(responder, input).contains(response)) {
                        return request;
                    }
                }
            }
            return null;
        }

        private int nodeStateOf(String server, int position) {
            return waypoints.get(position).cluster[NodeIds.number(server) - 1];
        }

        private Message message(int input) {
            return local.messages.get(input - LocalSteps.FIRST_MESSAGE);
        }
    }

    private static boolean isRequest(Message message) {
        return message instanceof RequestVote || message instanceof AppendEntries;
    }
}
