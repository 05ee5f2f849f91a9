package dev.checkedraft.safety;

import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Voters;
import dev.checkedraft.safety.LogForest.SharedEntry;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.text.EntryText;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Checks the properties from {@link Property#ELECTION_SAFETY} to {@link Property#PERSISTED} after every step. The cost
 * depends on what the step changed, not on the length of the logs, with two exceptions: a restart reads one log, and a
 * new leader that lacks committed entries is compared with all of them.
 *
 * <p>A node's log is its durable one; its term, vote, role, commit index and matchIndex are those in memory. As in the
 * spec, a node that is down keeps its last state.
 */
public final class SafetyChecker implements StepChecker {
    private final int nodes;
    private final Set<Property> checked;
    private final IntFunction<String> names;
    /** The number of entries with which every log begins, and which are assumed to be committed. */
    private final long base;

    private long step = 0;

    // Indexed by node.
    private final Observation[] last;
    private final HardState[] durable;
    private final long[] applied;
    private final LogForest logs;

    /** The leader of each term. */
    private final Map<Long, Integer> leaders = new HashMap<>();

    /**
     * All entries ever committed after the base, as in the log of the first node to commit them, with that node's term at the time.
     */
    private final List<Committed> committed = new ArrayList<>();

    private record Committed(SharedEntry held, long term) {}

    /** The last committed configuration; null if the voters never change. */
    private @Nullable Voters voters = null;

    public SafetyChecker(int nodes) {
        this(nodes, EnumSet.allOf(Property.class), NodeIds::name);
    }

    /** Creates a checker for a simulated cluster. */
    public SafetyChecker(Setup setup) {
        this(setup.nodes(), setup.durableState());
        voters = setup.voters() == 0 ? null : setup.config(1).voters();
        checked.removeIf(SkippedChecks::skips);
    }

    /** Creates a checker for a cluster in which all nodes start in this state. */
    public SafetyChecker(int nodes, DurableState begin) {
        this(nodes);
        for (int node = 1; node <= nodes; node++) {
            durable[node] = begin.hardState();
            logs.replace(node, 1, begin.log());
            last[node] = Observation.restarted(node, begin.hardState().currentTerm(), null);
        }
    }

    /**
     * Creates a checker for some properties only. Log Matching and State Machine Safety are always included, because
     * the others depend on them.
     *
     * @param names the names of the nodes in violations, by number
     */
    public SafetyChecker(int nodes, Set<Property> checked, IntFunction<String> names) {
        this(nodes, checked, names, 0);
    }

    /** Creates a checker for logs that begin with the same {@code base} entries, which no observation may change. */
    public SafetyChecker(int nodes, Set<Property> checked, IntFunction<String> names, long base) {
        this.nodes = nodes;
        this.names = names;
        this.checked = EnumSet.copyOf(checked);
        this.checked.add(Property.LOG_MATCHING);
        this.checked.add(Property.STATE_MACHINE_SAFETY);
        this.base = base;
        this.logs = new LogForest(nodes, base);
        this.applied = new long[nodes + 1];
        this.durable = new HardState[nodes + 1];
        this.last = new Observation[nodes + 1];
        for (int node = 0; node <= nodes; node++) {
            durable[node] = HardState.INITIAL;
            last[node] = Observation.restarted(node, 0L, null);
        }
    }

    @Override
    public void check(long atStep, Observation now) {
        step = atStep;
        Observation before = last[now.node()];
        checkTermAndVote(before, now);
        boolean stillLeads = before.leads() && now.leads() && before.term() == now.term();
        boolean overwrote = store(now, stillLeads);
        if (now.core() != null) {
            checkPersisted(now, now.core());
        }
        last[now.node()] = now;
        if (now.leads() && !stillLeads) {
            checkElection(now);
        }
        if (now.core() != null && now.core().leader() != null) {
            checkNamed(now, now.core().leader());
        }
        if (now.leads() && (!stillLeads || overwrote)) {
            checkCompleteness(now);
        }
        checkCommit(before, now);
        if (now.core() != null) {
            checkApplied(now, now.core());
        }
        checkMatchIndex(before, now, stillLeads);
    }

    /**
     * Resets the node's term and vote. Until the node reports a whole new log, its lost log still counts, like that of a crashed
     * node, because the acknowledgements that it sent still count too.
     */
    @Override
    public void loseDisk(int node) {
        durable[node] = HardState.INITIAL;
        applied[node] = 0;
        last[node] = Observation.restarted(node, 0L, null);
    }

    private void checkTermAndVote(Observation before, Observation now) {
        if (now.term() < before.term()) {
            violated(
                    Property.TERM_NEVER_GOES_BACK,
                    name(now) + "'s term decreased from " + before.term() + " to " + now.term());
        }
        if (now.term() == before.term()
                && before.votedFor() != null
                && !Objects.equals(before.votedFor(), now.votedFor())) {
            violated(
                    Property.ONE_VOTE_A_TERM,
                    name(now) + " voted for " + before.votedFor() + " in term " + now.term() + ", and now its vote is "
                            + (now.votedFor() == null ? "empty" : "for " + now.votedFor()));
        }
    }

    /** Records the change to the node's durable log. Returns whether it starts at or before the old last index. */
    private boolean store(Observation now, boolean stillLeads) {
        LogChange change = now.log();
        if (change == null) {
            return false;
        }
        long oldLast = logs.lastIndex(now.node());
        boolean overwrites = change.from() <= oldLast;
        if (stillLeads && overwrites) {
            checkAppendOnly(now, change, oldLast);
        }
        SharedEntry conflict = logs.replace(now.node(), change.from(), change.entries());
        if (conflict != null) {
            violated(
                    Property.LOG_MATCHING,
                    name(now) + " and " + holder(conflict) + " both hold an entry of term " + conflict.entry.term()
                            + " at index " + conflict.index + ", but their logs differ at or before it");
        }
        if (overwrites) {
            checkSurvival(now, "overwrote");
        }
        return overwrites;
    }

    private void checkAppendOnly(Observation now, LogChange change, long oldLast) {
        for (long index = change.from(); index <= oldLast; index++) {
            int k = (int) (index - change.from());
            Entry old = logs.get(now.node(), index).entry;
            if (k >= change.entries().size() || !change.entries().get(k).equals(old)) {
                violated(
                        Property.LEADER_APPEND_ONLY,
                        name(now) + " is leader of term " + now.term() + " and removed its entry " + EntryText.of(old)
                                + " at index " + index);
            }
        }
    }

    private void checkPersisted(Observation now, Observation.Core core) {
        HardState hardState = core.hardState();
        if (hardState != null) {
            durable[now.node()] = hardState;
        }
        HardState stored = durable[now.node()];
        if (stored.currentTerm() != now.term() || !Objects.equals(stored.votedFor(), now.votedFor())) {
            violated(
                    Property.PERSISTED,
                    name(now) + " is in term " + now.term() + " with vote " + now.votedFor() + ", but persisted term "
                            + stored.currentTerm() + " with vote " + stored.votedFor());
        }
        long size = logs.lastIndex(now.node());
        boolean same = core.logView().size() == size;
        // Comparing the last entry is enough in practice; after a restart, which is rare, all entries are compared.
        long first = now.restarted() ? 1 : Math.max(1, size);
        for (long index = first; same && index <= size; index++) {
            same = logs.get(now.node(), index).entry.equals(core.logView().get((int) index - 1));
        }
        if (!same) {
            violated(
                    Property.PERSISTED,
                    name(now) + " has a log of " + core.logView().size()
                            + " entries in memory that differs from its durable log of " + size);
        }
    }

    private void checkElection(Observation now) {
        Integer other = leaders.putIfAbsent(now.term(), now.node());
        if (other != null && other != now.node()) {
            violated(
                    Property.ELECTION_SAFETY,
                    name(now) + " is leader of term " + now.term() + ", but " + names.apply(other)
                            + " was already its leader");
        }
    }

    private void checkNamed(Observation now, String leader) {
        Integer led = leaders.get(now.term());
        if (led == null || !names.apply(led).equals(leader)) {
            violated(
                    Property.NAMED_LEADER_LED,
                    name(now) + " recognizes " + leader + " as the leader of term " + now.term() + ", "
                            + (led == null ? "which had no leader" : "whose leader was " + names.apply(led)));
        }
    }

    /** Checks that a new leader's log contains all entries committed in earlier terms. */
    private void checkCompleteness(Observation leader) {
        // The leader's log contains a prefix of the committed entries, so scan back only to the first entry that it
        // has.
        for (int k = committed.size() - 1; k >= 0 && !logs.holds(leader.node(), committed.get(k).held); k--) {
            if (committed.get(k).term < leader.term()) {
                incomplete(leader, committed.get(k));
            }
        }
    }

    /** Whether each leader has all entries that were committed in its term or earlier. */
    boolean leadersHaveAckedValues() {
        for (int node = 1; node <= nodes; node++) {
            for (int k = committed.size() - 1;
                    last[node].leads() && k >= 0 && !logs.holds(node, committed.get(k).held);
                    k--) {
                if (committed.get(k).term <= last[node].term()) {
                    return false;
                }
            }
        }
        return true;
    }

    private void incomplete(Observation leader, Committed missing) {
        violated(
                Property.LEADER_COMPLETENESS,
                name(leader) + " is leader of term " + leader.term() + " and lacks " + EntryText.of(missing.held.entry)
                        + ", committed at index " + missing.held.index + " in term " + missing.term);
    }

    private void checkCommit(Observation before, Observation now) {
        if (now.commitIndex() < before.commitIndex() && !now.restarted()) {
            violated(
                    Property.COMMIT_INDEX_NEVER_GOES_BACK,
                    name(now) + "'s commit index decreased from " + before.commitIndex() + " to " + now.commitIndex());
        }
        if (now.commitIndex() > logs.lastIndex(now.node())) {
            violated(
                    Property.STATE_MACHINE_SAFETY,
                    name(now) + " has commit index " + now.commitIndex() + ", but its log ends at "
                            + logs.lastIndex(now.node()));
        }
        long known = Math.min(now.commitIndex(), lastCommitted());
        if (known > base && !logs.holds(now.node(), committedAt(known).held)) {
            violated(
                    Property.STATE_MACHINE_SAFETY,
                    name(now) + " has commit index " + now.commitIndex()
                            + ", but its log differs from the committed log at or before index " + known);
        }
        if (now.commitIndex() > lastCommitted()) {
            for (long index = lastCommitted() + 1; index <= now.commitIndex(); index++) {
                SharedEntry held = logs.get(now.node(), index);
                committed.add(new Committed(held, now.term()));
                Voters changed = held.entry.voters();
                voters = changed == null ? voters : changed;
            }
            checkSurvival(now, "committed");
            for (int node = 1; node <= nodes; node++) {
                Committed newest = committed.getLast();
                if (last[node].leads() && last[node].term() > newest.term && !logs.holds(node, newest.held)) {
                    incomplete(last[node], newest);
                }
            }
        }
    }

    /**
     * Checks that a majority has all committed entries or, if voters change, that no quorum lacks one. A log that
     * contains the last committed entry contains all before it.
     */
    private void checkSurvival(Observation now, String did) {
        if (committed.isEmpty()) {
            return;
        }
        SharedEntry newest = committed.getLast().held;
        String shortfall = shortfall(newest);
        if (shortfall != null) {
            violated(
                    Property.COMMITTED_ENTRIES_SURVIVE,
                    EntryText.of(newest.entry) + " is committed at index " + newest.index + ", and " + shortfall + ": "
                            + name(now) + " " + did + " it");
        }
    }

    /** Describes the nodes that hold an entry if they are too few; otherwise returns null. */
    private @Nullable String shortfall(SharedEntry entry) {
        List<String> lacking = new ArrayList<>();
        for (int node = 1; node <= nodes; node++) {
            if (!logs.holds(node, entry)) {
                lacking.add(names.apply(node));
            }
        }
        if (voters == null) {
            int holders = nodes - lacking.size();
            return 2 * holders > nodes ? null : holders + " of " + nodes + " nodes hold it";
        }
        return voters.isQuorum(lacking) ? lacking + ", a quorum of " + voters + ", do not hold it" : null;
    }

    /**
     * Checks that a node applies each committed entry once between restarts, in order, and as soon as it is known to be
     * committed.
     */
    private void checkApplied(Observation now, Observation.Core core) {
        long next = now.restarted() ? 1 : applied[now.node()] + 1;
        if (!core.applied().isEmpty() && core.appliedFrom() != next) {
            violated(
                    Property.STATE_MACHINE_SAFETY,
                    name(now) + " applies index " + core.appliedFrom() + " before index " + next);
        }
        for (Entry entry : core.applied()) {
            if (next > lastCommitted() || !committedAt(next).held.entry.equals(entry)) {
                violated(
                        Property.STATE_MACHINE_SAFETY,
                        name(now) + " applies " + EntryText.of(entry) + " at index " + next
                                + ", which differs from the committed entry");
            }
            next++;
        }
        applied[now.node()] = next - 1;
        if (next - 1 != now.commitIndex()) {
            violated(
                    Property.STATE_MACHINE_SAFETY,
                    name(now) + " has applied entries up to index " + (next - 1) + " but its commit index is "
                            + now.commitIndex());
        }
    }

    private void checkMatchIndex(Observation before, Observation now, boolean stillLeads) {
        for (int other = 1; other <= nodes; other++) {
            if (other == now.node()) {
                continue;
            }
            if (stillLeads && now.matchOf(other) < before.matchOf(other)) {
                violated(
                        Property.MATCH_INDEX_NEVER_GOES_BACK,
                        name(now) + "'s matchIndex for " + names.apply(other) + " decreased from "
                                + before.matchOf(other) + " to " + now.matchOf(other));
            }
            checkMatch(now, last[other]);
            checkMatch(last[other], now);
        }
    }

    private void checkMatch(Observation leader, Observation follower) {
        long match = leader.matchOf(follower.node());
        if (!leader.leads() || leader.term() != follower.term() || match <= base) {
            return;
        }
        boolean isTrue =
                match <= logs.lastIndex(leader.node()) && logs.holds(follower.node(), logs.get(leader.node(), match));
        if (!isTrue) {
            violated(
                    Property.MATCH_INDEX_IS_TRUE,
                    name(leader) + " has matchIndex " + match + " for " + name(follower)
                            + ", but their logs differ at or before that index");
        }
    }

    private Committed committedAt(long index) {
        return committed.get((int) (index - base) - 1);
    }

    private long lastCommitted() {
        return base + committed.size();
    }

    private String holder(SharedEntry held) {
        for (int node = 1; node <= nodes; node++) {
            if (logs.holds(node, held)) {
                return names.apply(node);
            }
        }
        return "another";
    }

    private String name(Observation of) {
        return names.apply(of.node());
    }

    private void violated(Property property, String what) {
        if (checked.contains(property)) {
            throw new SafetyViolation(property, step, what, null);
        }
    }
}
