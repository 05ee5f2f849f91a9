package dev.checkedraft.conform.explore;

import dev.checkedraft.conform.explore.HistoryFact.AppendResponses;
import dev.checkedraft.conform.explore.HistoryFact.Leadership;
import dev.checkedraft.conform.explore.HistoryFact.RequestedVotes;
import dev.checkedraft.conform.explore.HistoryFact.Voted;
import dev.checkedraft.conform.explore.LocalSteps.LocalStep;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Message;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The explorer's network model. A server may receive any message that {@code spec/Raft.tla} allows a correct server to
 * have sent, whether or not the core sends it. These messages are derived from interned {@link HistoryFact}s, and are
 * delivered even if a correct recipient would ignore them.
 *
 * <p>A reply exists as soon as its sender is in a state in which it would give that reply without changing state,
 * because the request exists and could arrive again at any time. This covers all replies: whatever a handler replies,
 * it replies again in the resulting state. Making a reply available early loses no behavior, since it need not be
 * received.
 *
 * <p>An exploration ends at the first step that the spec does not allow. Until then the core's servers are in states of
 * the spec, so the messages that {@code Raft.tla} allows them to send follow from their states.
 */
final class ReceivableMessages {
    /** A server's reactions to all messages that follow from a fact. */
    static final class Reactions {
        /** The input codes of the messages that change the server's state, or that it mishandles. Do not modify. */
        final int[] inputs;

        /** The input codes of the messages that correctly leave the server's state unchanged. Do not modify. */
        final int[] selfLoops;

        /** Whether the explorer has already passed these reactions to its listener. */
        boolean isReported = false;

        Reactions(int[] inputs, int[] selfLoops) {
            this.inputs = inputs;
            this.selfLoops = selfLoops;
        }
    }

    private final LocalSteps local;
    final Interner<HistoryFact> facts;
    /** An ID for each {@link HistoryFact#key}, so that {@link #add} only compares ints. */
    private final Map<Object, Integer> keyIds = new HashMap<>();

    private int[] keyIdByFact = new int[1 << 10];
    private final PairTable<int[]> replyFactsCache = new PairTable<>();
    private final Map<Integer, int[]> ownFactsByState = new HashMap<>();
    private final PairTable<Integer> joinedFacts = new PairTable<>();
    private final PairTable<Reactions> reactions = new PairTable<>();

    /** The facts that {@link #factsAfter} is building, in the first {@link #length} positions. */
    private int[] buffer = new int[64];

    private int length = 0;
    /** For each position in the buffer, whether the current step has added or extended that fact. */
    private boolean[] isChanged = new boolean[64];

    ReceivableMessages(LocalSteps local, List<Renaming> renamings) {
        this.local = local;
        this.facts = new Interner<>(renamings, (names, fact) -> fact.renamed(names));
    }

    /** A server's reactions to a fact's messages. Those that change no state run once here, and are later counted. */
    Reactions reactions(int state, int fact) {
        return reactions.computeIfAbsent(state, fact, this::tryMessages);
    }

    private Reactions tryMessages(int state, int fact) {
        IntStream.Builder inputs = IntStream.builder();
        IntStream.Builder selfLoops = IntStream.builder();
        for (Message message :
                facts.get(fact).messagesTo(local.states.get(state).id())) {
            int input = local.input(message);
            LocalStep step = local.step(state, input);
            if (step.next() == state) {
                selfLoops.add(input);
            } else if (step.next() >= 0 || step.failure() != null) {
                inputs.add(input);
            }
        }
        return new Reactions(inputs.build().toArray(), selfLoops.build().toArray());
    }

    /**
     * Updates the facts after a server's step.
     *
     * @param state the state array, with the servers' states first and the facts so far last
     * @param firstFact the index of the first fact
     * @param changedNode the index of the server that took the step
     * @return the fact IDs, in ascending order
     */
    int[] factsAfter(int[] state, int firstFact, int nodes, int changedNode) {
        length = state.length - firstFact;
        if (buffer.length < length) {
            buffer = new int[2 * length];
            isChanged = new boolean[2 * length];
        }
        System.arraycopy(state, firstFact, buffer, 0, length);
        Arrays.fill(isChanged, 0, length, false);
        for (int fact : ownFactsByState.computeIfAbsent(state[changedNode], this::ownFacts)) {
            add(fact);
        }
        // New replies are possible only from the server that changed, or to a request that changed.
        int requestCount = length;
        for (int k = 0; k < requestCount; k++) {
            int fact = buffer[k];
            boolean isNewOrChanged = isChanged[k];
            for (int node = 0; node < nodes; node++) {
                if (node == changedNode || isNewOrChanged) {
                    for (int reply : replyFactsCache.computeIfAbsent(state[node], fact, this::replyFacts)) {
                        add(reply);
                    }
                }
            }
        }
        int[] result = Arrays.copyOf(buffer, length);
        Arrays.sort(result);
        return result;
    }

    /** Adds a fact to the buffer, or merges it into the buffered fact that has the same key. */
    private void add(int fact) {
        int key = keyIdByFact[fact];
        for (int k = 0; k < length; k++) {
            if (keyIdByFact[buffer[k]] == key) {
                int both = buffer[k] == fact ? fact : joinedFacts.computeIfAbsent(buffer[k], fact, this::join);
                isChanged[k] |= both != buffer[k];
                buffer[k] = both;
                return;
            }
        }
        if (length == buffer.length) {
            buffer = Arrays.copyOf(buffer, 2 * length);
            isChanged = Arrays.copyOf(isChanged, 2 * length);
        }
        isChanged[length] = true;
        buffer[length++] = fact;
    }

    private int join(int one, int other) {
        return intern(facts.get(one).join(facts.get(other)));
    }

    private int intern(HistoryFact fact) {
        int id = facts.intern(fact);
        if (id >= keyIdByFact.length) {
            keyIdByFact = Arrays.copyOf(keyIdByFact, 2 * keyIdByFact.length);
        }
        keyIdByFact[id] = keyIds.computeIfAbsent(fact.key(), key -> keyIds.size());
        return id;
    }

    // Deriving facts --------------------------------------------------------------------------------------------------

    /** The facts that follow from a server's state alone. */
    private int[] ownFacts(int state) {
        return factsOf(local.states.get(state)).mapToInt(this::intern).toArray();
    }

    private static Stream<HistoryFact> factsOf(NodeState node) {
        String vote = node.votedFor();
        if (vote != null && !vote.equals(node.id())) {
            return Stream.of(new Voted(node.currentTerm(), node.id(), vote, true));
        }
        if (node.isCandidate()) {
            // A candidate's log does not change, so its current log is the one that its RequestVote advertised.
            return Stream.of(requestedVotes(node, node.log().size()));
        }
        return node.isLeader() ? leaderFacts(node) : Stream.empty();
    }

    /** The facts of a leader. They include its vote requests, since a sole voter sends those and becomes leader in one step. */
    private static Stream<HistoryFact> leaderFacts(NodeState node) {
        HistoryFact leadership = new Leadership(node.currentTerm(), node.id(), node.log(), node.commitIndex());
        int lastIndex = 0;
        while (lastIndex < node.log().size() && node.log().get(lastIndex).term() < node.currentTerm()) {
            lastIndex++;
        }
        return Stream.of(requestedVotes(node, lastIndex), leadership);
    }

    private static HistoryFact requestedVotes(NodeState node, int lastIndex) {
        return new RequestedVotes(node.currentTerm(), node.id(), lastIndex, termAt(node.log(), lastIndex));
    }

    /** The facts about replies that follow from a server's state and a request. */
    private int[] replyFacts(int state, int request) {
        return repliesOf(local.states.get(state), facts.get(request))
                .mapToInt(this::intern)
                .toArray();
    }

    private static Stream<? extends HistoryFact> repliesOf(NodeState node, HistoryFact request) {
        if (request instanceof RequestedVotes m && !m.from().equals(node.id()) && m.term() <= node.currentTerm()) {
            return isRejected(node, m)
                    ? Stream.of(new Voted(node.currentTerm(), node.id(), m.from(), false))
                    : Stream.empty();
        }
        if (request instanceof Leadership m && !m.from().equals(node.id()) && m.term() <= node.currentTerm()) {
            boolean isStale = m.term() < node.currentTerm();
            if (!isStale && node.isCandidate()) {
                return Stream.empty(); // it becomes a follower first
            }
            SortedSet<Long> acknowledged = new TreeSet<>();
            SortedSet<Long> rejected = new TreeSet<>();
            for (long prev = m.log().size(); prev >= 0; prev--) {
                boolean matches =
                        !isStale && prev <= node.log().size() && termAt(node.log(), prev) == termAt(m.log(), prev);
                // A match also acknowledges all lower indexes.
                if (matches || !acknowledged.isEmpty()) {
                    acknowledged.add(prev);
                }
                if (!matches) {
                    rejected.add(prev);
                }
            }
            AppendResponses accepts = new AppendResponses(m.term(), node.id(), m.from(), true, acknowledged);
            AppendResponses rejects = new AppendResponses(node.currentTerm(), node.id(), m.from(), false, rejected);
            return Stream.of(accepts, rejects).filter(fact -> !fact.indexes().isEmpty());
        }
        return Stream.empty();
    }

    private static boolean isRejected(NodeState node, RequestedVotes m) {
        long lastTerm = termAt(node.log(), node.log().size());
        boolean upToDate =
                m.lastLogTerm() == lastTerm ? m.lastLogIndex() >= node.log().size() : m.lastLogTerm() > lastTerm;
        String vote = node.votedFor();
        return m.term() < node.currentTerm() || !upToDate || (vote != null && !vote.equals(m.from()));
    }

    private static long termAt(List<Entry> log, long index) {
        return index == 0 ? 0 : log.get((int) index - 1).term();
    }
}
