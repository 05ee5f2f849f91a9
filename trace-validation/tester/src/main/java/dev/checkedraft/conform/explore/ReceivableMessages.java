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
        /** The messages that change the server's state, or to which it reacts wrongly. Must not be modified. */
        final int[] inputs;

        /** The messages that correctly leave the server's state unchanged. Must not be modified. */
        final int[] selfLoops;

        /** Whether they have already been reported for some state of the cluster. */
        boolean seen = false;

        Reactions(int[] inputs, int[] selfLoops) {
            this.inputs = inputs;
            this.selfLoops = selfLoops;
        }
    }

    private final LocalSteps local;
    final Interner<HistoryFact> facts;
    private final Map<Object, Integer> keyNumbers = new HashMap<>();
    private int[] keys = new int[1 << 10];
    private final PairTable<int[]> replies = new PairTable<>();
    private final Map<Integer, int[]> own = new HashMap<>();
    private final PairTable<Integer> joined = new PairTable<>();
    private final PairTable<Reactions> reactions = new PairTable<>();

    private int[] buffer = new int[64];
    private int length = 0;
    private boolean[] fresh = new boolean[64];

    ReceivableMessages(LocalSteps local, List<Renaming> renamings) {
        this.local = local;
        this.facts = new Interner<>(renamings, (names, fact) -> fact.renamed(names));
    }

    /** A server's reactions to a fact's messages. Self-loops are executed once here, and later only counted. */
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
     * @param from the index of the first fact
     * @param changed the server
     * @return the facts, in ascending order
     */
    int[] after(int[] state, int from, int nodes, int changed) {
        length = state.length - from;
        if (buffer.length < length) {
            buffer = new int[2 * length];
            fresh = new boolean[2 * length];
        }
        System.arraycopy(state, from, buffer, 0, length);
        Arrays.fill(fresh, 0, length, false);
        for (int fact : own.computeIfAbsent(state[changed], this::ownFacts)) {
            add(fact);
        }
        int requests = length;
        for (int k = 0; k < requests; k++) {
            int fact = buffer[k];
            boolean isFresh = fresh[k];
            for (int node = 0; node < nodes; node++) {
                if (node == changed || isFresh) {
                    for (int reply : replies.computeIfAbsent(state[node], fact, this::replyFacts)) {
                        add(reply);
                    }
                }
            }
        }
        int[] result = Arrays.copyOf(buffer, length);
        Arrays.sort(result);
        return result;
    }

    private void add(int fact) {
        int key = keys[fact];
        for (int k = 0; k < length; k++) {
            if (keys[buffer[k]] == key) {
                int both = buffer[k] == fact ? fact : joined.computeIfAbsent(buffer[k], fact, this::join);
                fresh[k] |= both != buffer[k];
                buffer[k] = both;
                return;
            }
        }
        if (length == buffer.length) {
            buffer = Arrays.copyOf(buffer, 2 * length);
            fresh = Arrays.copyOf(fresh, 2 * length);
        }
        fresh[length] = true;
        buffer[length++] = fact;
    }

    private int join(int one, int other) {
        return number(facts.get(one).join(facts.get(other)));
    }

    private int number(HistoryFact fact) {
        int number = facts.of(fact);
        if (number >= keys.length) {
            keys = Arrays.copyOf(keys, 2 * keys.length);
        }
        keys[number] = keyNumbers.computeIfAbsent(fact.key(), key -> keyNumbers.size());
        return number;
    }

    // Deriving facts --------------------------------------------------------------------------------------------------

    /** The facts that follow from a server's state alone. */
    private int[] ownFacts(int state) {
        return factsOf(local.states.get(state)).mapToInt(this::number).toArray();
    }

    private static Stream<HistoryFact> factsOf(NodeState s) {
        String vote = s.votedFor();
        if (vote != null && !vote.equals(s.id())) {
            return Stream.of(new Voted(s.currentTerm(), s.id(), vote, true));
        }
        if (s.isCandidate()) {
            // A candidate's log does not change, so it is the one in the request.
            return Stream.of(requestedVotes(s, s.log().size()));
        }
        return s.isLeader() ? leaderFacts(s) : Stream.empty();
    }

    /** Includes the vote requests, because a sole voter sends them but becomes leader in the same step. */
    private static Stream<HistoryFact> leaderFacts(NodeState s) {
        HistoryFact led = new Leadership(s.currentTerm(), s.id(), s.log(), s.commitIndex());
        int before = 0;
        while (before < s.log().size() && s.log().get(before).term() < s.currentTerm()) {
            before++;
        }
        return Stream.of(requestedVotes(s, before), led);
    }

    private static HistoryFact requestedVotes(NodeState s, int lastIndex) {
        return new RequestedVotes(s.currentTerm(), s.id(), lastIndex, termAt(s.log(), lastIndex));
    }

    /** The facts about replies that follow from a server's state and a request. */
    private int[] replyFacts(int state, int request) {
        return repliesOf(local.states.get(state), facts.get(request))
                .mapToInt(this::number)
                .toArray();
    }

    private static Stream<? extends HistoryFact> repliesOf(NodeState s, HistoryFact request) {
        if (request instanceof RequestedVotes m && !m.from().equals(s.id()) && m.term() <= s.currentTerm()) {
            return isRejected(s, m) ? Stream.of(new Voted(s.currentTerm(), s.id(), m.from(), false)) : Stream.empty();
        }
        if (request instanceof Leadership m && !m.from().equals(s.id()) && m.term() <= s.currentTerm()) {
            boolean old = m.term() < s.currentTerm();
            if (!old && s.isCandidate()) {
                return Stream.empty(); // it becomes a follower first
            }
            SortedSet<Long> acknowledged = new TreeSet<>();
            SortedSet<Long> rejected = new TreeSet<>();
            for (long prev = m.log().size(); prev >= 0; prev--) {
                boolean matches = !old && prev <= s.log().size() && termAt(s.log(), prev) == termAt(m.log(), prev);
                if (matches || !acknowledged.isEmpty()) {
                    acknowledged.add(prev);
                }
                if (!matches) {
                    rejected.add(prev);
                }
            }
            AppendResponses accepts = new AppendResponses(m.term(), s.id(), m.from(), true, acknowledged);
            AppendResponses rejects = new AppendResponses(s.currentTerm(), s.id(), m.from(), false, rejected);
            return Stream.of(accepts, rejects).filter(fact -> !fact.indexes().isEmpty());
        }
        return Stream.empty();
    }

    private static boolean isRejected(NodeState s, RequestedVotes m) {
        long lastTerm = termAt(s.log(), s.log().size());
        boolean upToDate =
                m.lastLogTerm() == lastTerm ? m.lastLogIndex() >= s.log().size() : m.lastLogTerm() > lastTerm;
        String vote = s.votedFor();
        return m.term() < s.currentTerm() || !upToDate || (vote != null && !vote.equals(m.from()));
    }

    private static long termAt(List<Entry> log, long index) {
        return index == 0 ? 0 : log.get((int) index - 1).term();
    }
}
