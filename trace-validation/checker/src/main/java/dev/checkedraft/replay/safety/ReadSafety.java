package dev.checkedraft.replay.safety;

import dev.checkedraft.core.Voters;
import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.Quorums;
import dev.checkedraft.trace.StateField;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.Value;

/**
 * Checks that the reads in a trace are linearizable. The server that answers a read must know every entry that was
 * committed when the read arrived. It must also have the confirmations that {@code spec/Reads.tla} requires, which is
 * proved for every implementation that AnyRaft.tla allows. An answer without them is a violation even if it happens to
 * be correct.
 *
 * <p>In merged traces, the order of events at different servers is unknown, so only the confirmations are checked. They
 * do not need that order: the trace of each server shows in which term it confirmed a read, and the leader's trace
 * shows its voters.
 */
public final class ReadSafety {
    private static final String COMMIT_INDEX = StateField.COMMIT_INDEX.label();

    /** The maximum number of finished reads whose names are kept, to recognize late confirmations. */
    private static final int MAX_FINISHED = 10_000;

    /**
     * A read without an answer yet.
     *
     * @param number the number of earlier reads
     * @param committed the highest commit index that any server had reported when the read arrived
     * @param term the term that the server led then; 0 if it did not lead
     * @param voters the configurations that it may have been using then
     * @param index the least index that it could choose: its commit index, or that of its term's first entry
     */
    private record Read(String node, long number, long committed, int term, Set<Voters> voters, int index) {}

    /** A leader had committed an entry of this term when this many reads had arrived, so these have a known index. */
    private record Indexed(int term, long reads) {}

    /** The confirmations that a server gave in a term, of reads at a leader. */
    private record Confirmer(String leader, String server, int term) {}

    private final SpecEvaluator spec;

    /** Whether the order of the events shows which entries were committed when a read arrived. */
    private final boolean hasOrder;

    /** Whether an event without {@code commitIndex} shows that it is unchanged. */
    private final boolean isCommitObserved;

    /** Whether a reported commit index may be an earlier one. */
    private final boolean isCommitLate;

    /** Whether the trace has an event for each confirmation. */
    private final boolean hasConfirmations;

    /** The reads without an answer, by name. */
    private final Map<String, Read> pending = new HashMap<>();

    private final Set<String> finished = Collections.newSetFromMap(new LinkedHashMap<>() {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Boolean> eldest) {
            return size() > MAX_FINISHED;
        }
    });

    /** The number of the last read that each has confirmed. That also confirms all earlier reads at the same leader. */
    private final Map<Confirmer, Long> confirmed = new HashMap<>();

    /** For each server, the last time that it gave reads an index. */
    private final Map<String, Indexed> indexed = new HashMap<>();

    /** The terms that each server led while reads were pending. */
    private final Map<String, Set<Integer>> led = new HashMap<>();

    /** The commit index of each server; none if the trace does not show it. */
    private final Map<String, Long> commits = new HashMap<>();

    private long committed = 0;
    private long started = 0;

    /** @param isMerged whether the events of different servers may be in another order than they happened */
    public ReadSafety(SpecEvaluator spec, TraceHeader header, TLCState initial, boolean isMerged) {
        this.spec = spec;
        hasOrder = !isMerged;
        isCommitObserved = header.observes().contains(COMMIT_INDEX);
        isCommitLate = header.late().contains(COMMIT_INDEX);
        hasConfirmations = !header.omits().contains(TraceAction.CONFIRM_READ.label());
        for (String server : header.servers()) {
            recordCommit(server, Variables.commitIndex(initial, spec.cluster().name(server)));
        }
    }

    /** The property of Reads.tla that such an event can violate. */
    public static String property(TraceAction action) {
        return action == TraceAction.LEASE_READ ? "LeasesAreCurrent" : "ReadsAreCurrent";
    }

    private void recordCommit(String server, long commitIndex) {
        commits.put(server, commitIndex);
        committed = Math.max(committed, commitIndex);
    }

    /** Records an event that is not of a read, and the state after it. */
    public void record(EventValues values, TLCState after) {
        TraceEvent event = values.event;
        if (!pending.isEmpty() && Variables.leads(after, values.node)) {
            led.computeIfAbsent(event.node(), node -> new HashSet<>()).add(Variables.term(after, values.node));
            recordIndex(values, after);
        }
        if (event.state().get(COMMIT_INDEX) instanceof Long index) {
            recordCommit(event.node(), index);
        }
        boolean isKnown = event.state().containsKey(COMMIT_INDEX)
                ? !isCommitLate
                : (isCommitObserved && !event.unknown().contains(COMMIT_INDEX))
                        || event.action().isSend();
        if (!isKnown) {
            commits.remove(event.node());
        }
        if (event.action() == TraceAction.RESTART && !pending.isEmpty()) {
            Set<String> ended = new TreeSet<>();
            pending.forEach((id, read) -> {
                if (read.node.equals(event.node())) {
                    ended.add(id);
                }
            });
            pending.keySet().removeAll(ended);
            finished.addAll(ended);
        }
    }

    private void recordIndex(EventValues values, TLCState state) {
        if (knowsCommitted(state, values.node)) {
            indexed.put(values.event.node(), new Indexed(Variables.term(state, values.node), started));
        }
    }

    /**
     * Whether the events that this event of a read depends on have been replayed: the start of the read, or enough
     * confirmations. In merged traces they may follow later.
     */
    public boolean isReady(EventValues values, List<TLCState> states) {
        String id = String.valueOf(values.event.value());
        Read read = pending.get(id);
        return switch (values.event.action()) {
            case CONFIRM_READ -> read != null || finished.contains(id);
            case ANSWER_READ -> read == null || whyNotAnswerable(read, values, states) == null;
            default -> true;
        };
    }

    /**
     * Checks an event of a read.
     *
     * @param states the states that explain the trace so far
     * @return a one-line description of the violation; null if there is none
     */
    public @Nullable String check(EventValues values, List<TLCState> states) {
        String id = String.valueOf(values.event.value());
        switch (values.event.action()) {
            case START_READ -> {
                int term = 0;
                Set<Voters> voters = new HashSet<>();
                int index = Integer.MAX_VALUE;
                long number = started++;
                for (TLCState state : states) {
                    if (Variables.leads(state, values.node)) {
                        term = Variables.term(state, values.node);
                        voters.addAll(voters(state, values.node));
                        index = Math.min(index, readIndex(state, values.node));
                        recordIndex(values, state);
                    }
                }
                Read read = new Read(values.event.node(), number, committed, term, voters, index);
                return pending.put(id, read) == null
                        ? null
                        : "the read " + id + " was started twice without an answer in between";
            }
            case CONFIRM_READ -> {
                Read read = pending.get(id);
                if (read != null) {
                    for (TLCState state : states) {
                        int term = Variables.term(state, values.node);
                        confirmed.merge(new Confirmer(read.node, values.event.node(), term), read.number, Math::max);
                    }
                }
                return null;
            }
            case ANSWER_READ -> {
                Read read = pending.remove(id);
                if (read == null) {
                    return "the read " + id + " has not started, or was answered before";
                }
                finished.add(id);
                String violation = staleness(values.event, read.committed);
                return violation == null ? whyNotAnswerable(read, values, states) : violation;
            }
            case LEASE_READ -> {
                String violation = staleness(values.event, committed);
                return violation == null ? whyNotAnswerable(null, values, states) : violation;
            }
            default -> throw new IllegalArgumentException(values.event.action() + " is not of a read");
        }
    }

    /** Whether it was possible to decide if this event of a read is correct. */
    public boolean isDecided(TraceEvent event) {
        boolean isAnswer = event.action() == TraceAction.ANSWER_READ || event.action() == TraceAction.LEASE_READ;
        return !isAnswer || (hasOrder && commits.containsKey(event.node()));
    }

    private @Nullable String staleness(TraceEvent answer, long then) {
        Long commitIndex = commits.get(answer.node());
        return !hasOrder || commitIndex == null || commitIndex >= then
                ? null
                : "the answer to the read " + answer.value() + " is out of date: " + answer.node() + " has commitIndex "
                        + commitIndex + ", but " + then + " entries were committed when the read arrived";
    }

    /** Why the server must not answer a read yet, in every state; null if it may in some state. */
    private @Nullable String whyNotAnswerable(@Nullable Read read, EventValues values, List<TLCState> states) {
        if (read != null && !hasConfirmations) {
            return null;
        }
        String first = null;
        for (TLCState state : states) {
            String reason = whyNotAnswerable(read, values, state);
            if (reason == null) {
                return null;
            }
            first = first == null ? reason : first;
        }
        return first == null ? null : "the read " + values.event.value() + " was answered too early: " + first;
    }

    private static int readIndex(TLCState state, Value leader) {
        Value log = Variables.log(state, leader);
        int index = Math.max(1, Variables.commitIndex(state, leader));
        while (index <= LogValue.length(log) && Entries.get(log, index).term() < Variables.term(state, leader)) {
            index++;
        }
        return index;
    }

    private static boolean knowsCommitted(TLCState state, Value node) {
        int commit = Variables.commitIndex(state, node);
        return Variables.leads(state, node)
                && commit > 0
                && Entries.get(Variables.log(state, node), commit).term() == Variables.term(state, node);
    }

    /** The last term in which the server that answers a read gave it an index; 0 if it has none. */
    private int indexedIn(Read read, EventValues values) {
        Indexed last = read.node.equals(values.event.node()) ? indexed.get(read.node) : null;
        return last != null && read.number < last.reads ? last.term : 0;
    }

    /** Whether the read has an index, and {@code NoOtherLeaderAfter} holds for its term. */
    private boolean keepsIndex(Read read, EventValues values, TLCState state) {
        int since = indexedIn(read, values);
        Value log = Variables.log(state, values.node);
        Set<Integer> own = led.getOrDefault(read.node, Set.of());
        return since > 0
                && IntStream.iterate(LogValue.length(log), index -> index > 0, index -> index - 1)
                        .map(index -> (int) Entries.get(log, index).term())
                        .takeWhile(term -> term > since)
                        .allMatch(own::contains);
    }

    /** The leader of a read, and the servers that have confirmed it in a term. */
    private Set<String> confirming(Read read, String leader, int term) {
        Set<String> confirming = new TreeSet<>(Set.of(leader));
        for (String server : spec.cluster().servers()) {
            if (confirmed.getOrDefault(new Confirmer(leader, server, term), -1L) >= read.number) {
                confirming.add(server);
            }
        }
        return confirming;
    }

    /**
     * Why {@code MayAnswer(i, read)} of Reads.tla does not hold; null if it does. For a read by lease, {@code read} is
     * null, and no confirmations are needed.
     */
    private @Nullable String whyNotAnswerable(@Nullable Read read, EventValues values, TLCState state) {
        String node = values.event.node();
        int term = Variables.term(state, values.node);
        if (read != null
                && read.node.equals(node)
                && read.index <= Variables.commitIndex(state, values.node)
                && read.voters.stream().anyMatch(voters -> isQuorum(voters, confirming(read, node, read.term)))) {
            return null;
        }
        if (!Variables.leads(state, values.node)) {
            return node + " is not the leader"
                    + (read == null ? "" : ", and lacks confirmations of its term, or a commit");
        }
        if (!knowsCommitted(state, values.node) && (read == null || !keepsIndex(read, values, state))) {
            return node + " has not committed an entry of its term";
        }
        if (read == null) {
            return null;
        }
        Set<String> confirming = confirming(read, node, term);
        return voters(state, values.node).stream().anyMatch(voters -> isQuorum(voters, confirming))
                ? null
                : "only " + String.join(", ", confirming) + " confirmed it in term " + term + ", which is not a quorum";
    }

    private Set<Voters> voters(TLCState state, Value node) {
        return spec.isFixed() ? Set.of(spec.membership().voters()) : spec.votersInUse(state, node);
    }

    /**
     * Whether the servers that confirmed a read are enough: an election quorum or a commit quorum. Every later leader
     * needs a vote from one of them.
     */
    private boolean isQuorum(Voters voters, Set<String> servers) {
        return has(voters, servers, Quorums::election) || has(voters, servers, Quorums::commit);
    }

    private boolean has(Voters voters, Set<String> servers, ToIntFunction<Quorums> quorum) {
        return voters.sets().stream()
                .allMatch(set -> set.stream().filter(servers::contains).count()
                        >= quorum.applyAsInt(spec.membership().quorums(set.size())));
    }
}
