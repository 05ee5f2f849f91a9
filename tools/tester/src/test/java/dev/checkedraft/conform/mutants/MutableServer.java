package dev.checkedraft.conform.mutants;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.existing.Deeds;
import dev.checkedraft.existing.RaftServer;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceAction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The storage and adapter for the implementations that {@link Mutants} mutates. This class is not mutated, so its
 * descriptions stay accurate. Terms are {@code long} and indexes {@code int}, so that no mutant confuses them.
 */
public abstract class MutableServer implements RaftServer {
    /** A mutant that passes more mutation points than this in one input is in an endless loop. */
    private static final int MAX_PLACES = 20_000;

    protected enum Role {
        Follower,
        Candidate,
        Leader
    }

    protected record Snapshot(int index, long term, Voters voters) {}

    protected sealed interface Body {}

    protected record Vote(int lastIndex, long lastTerm, boolean isPreVote) implements Body {}

    protected record Voted(boolean granted, boolean isPreVote) implements Body {}

    protected record Append(int prevIndex, long prevTerm, List<Entry> entries, int commit) implements Body {}

    protected record Install(Snapshot snapshot) implements Body {}

    /** The index is the last that matches; in a rejection, where to try again. */
    protected record Appended(boolean success, int index) implements Body {}

    protected record Heartbeat(int commit) implements Body {}

    protected record Confirm(String read, int round) implements Body {}

    protected record Confirmed(int round) implements Body {}

    protected record AskIndex(String read) implements Body {}

    protected record ReadIndex(String read, int index) implements Body {}

    protected record Message(String from, long term, Body body) {}

    private record TermRecord(long term, @Nullable String vote) {}

    private record LogRecord(int from, List<Entry> entries) {}

    private record SnapshotRecord(Snapshot snapshot, boolean keepsLog) {}

    private record CommitRecord(int index) {}

    protected Config config = Config.of("n1", List.of("n1"), 0);
    protected String id = "";
    protected List<String> options = List.of();
    protected Role role = Role.Follower;
    protected long term = 0;
    protected @Nullable String vote = null;
    protected int commit = 0;
    protected int applied = 0;
    protected Voters voters = config.voters();
    protected Snapshot snapshot = new Snapshot(0, 0, voters);
    protected final Map<String, Integer> match = new TreeMap<>();

    private final List<Entry> log = new ArrayList<>();
    private Deeds did = new Deeds();
    private Random random = new Random(0);
    private boolean isSynced = true;

    private int mutant = -1;
    private boolean describes = true;
    private int places = 0;

    /** Switches a mutant on; -1 for none. Without descriptions, the server reports no state either. */
    final MutableServer as(int number, boolean withDescriptions) {
        mutant = number;
        describes = withDescriptions;
        return this;
    }

    /** Whether the change with this number is switched on. */
    protected final boolean isMutant(int number) {
        if (++places > MAX_PLACES) {
            throw new IllegalStateException("an endless loop");
        }
        return mutant == number;
    }

    /** Restores the volatile state from the disk. */
    protected abstract void recover(int storedCommit);

    protected abstract void handle(Message message);

    protected List<String> withMembers(String... others) {
        List<String> all = new ArrayList<>(List.of(others));
        if (describes) {
            all.add("members");
        }
        return all;
    }

    @Override
    public final void start(Config itsConfig, List<String> with, List<?> disk, Deeds effects) {
        config = itsConfig;
        id = config.id();
        options = with;
        did = effects;
        random = new Random(new Random(config.seed() + 31L * id.hashCode() + 1009L * disk.size()).nextLong());
        voters = config.voters();
        snapshot = new Snapshot(0, 0, voters);
        int storedCommit = 0;
        for (Object record : disk) {
            load(record);
            storedCommit = record instanceof CommitRecord stored ? stored.index : storedCommit;
        }
        recover(storedCommit);
    }

    @Override
    public final void receive(Object message) {
        handle((Message) message);
    }

    @Override
    public final StateFields state() {
        places = 0;
        if (!describes) {
            return new StateFields();
        }
        StateFields state = new StateFields()
                .currentTerm(term)
                .votedFor(vote)
                .role(role.name())
                .commitIndex(commit);
        return options.contains("members") ? state.voters(voters) : state;
    }

    protected final int randomTimeout() {
        return config.minElectionTimeout() + random.nextInt(config.maxElectionTimeout() - config.minElectionTimeout());
    }

    // The log ---------------------------------------------------------------------------------------------------------

    protected final int lastIndex() {
        return snapshot.index + log.size();
    }

    protected final long lastTerm() {
        return termAt(lastIndex());
    }

    protected final Entry entry(int index) {
        return log.get(index - snapshot.index - 1);
    }

    /** Within the snapshot, its last term; beyond the log, 0. */
    protected final long termAt(int index) {
        return index <= snapshot.index
                ? snapshot.term
                : index > lastIndex() ? 0 : entry(index).term();
    }

    /** As many entries after an index as fit into a message. */
    protected final List<Entry> entriesAfter(int index) {
        int from = index - snapshot.index;
        return List.copyOf(log.subList(from, Math.min(log.size(), from + config.maxEntries())));
    }

    // The disk --------------------------------------------------------------------------------------------------------

    private void load(Object record) {
        if (record instanceof TermRecord stored) {
            term = stored.term;
            vote = stored.vote;
        } else if (record instanceof LogRecord stored) {
            log.subList(stored.from - snapshot.index - 1, log.size()).clear();
            log.addAll(stored.entries);
        } else if (record instanceof SnapshotRecord stored) {
            log.subList(0, stored.keepsLog ? stored.snapshot.index - snapshot.index : log.size())
                    .clear();
            snapshot = stored.snapshot;
        }
    }

    /** Returns the place for the record's description, which goes nowhere if the server describes nothing. */
    private Deeds.Written write(Object record) {
        load(record);
        isSynced = false;
        Deeds.Written written = did.wrote(record);
        return describes ? written : new Deeds().wrote(record);
    }

    protected final void writeTermAndVote() {
        write(new TermRecord(term, vote)).term(term, vote);
    }

    protected final void writeLog(int from, List<Entry> entries) {
        write(new LogRecord(from, List.copyOf(entries))).log(from, entries);
    }

    /** Replaces the whole log by a snapshot. */
    protected final void writeSnapshot(Snapshot next) {
        write(new SnapshotRecord(next, false)).snapshot(next.index, next.term).log(next.index + 1L, List.of());
    }

    /** Replaces the beginning of the log by a snapshot. */
    protected final void writeCompacted(Snapshot next) {
        write(new SnapshotRecord(next, true));
    }

    protected final void writeCommit() {
        write(new CommitRecord(commit)).commitIndex(commit);
    }

    protected void sync() {
        if (!isSynced) {
            did.synced();
        }
        isSynced = true;
    }

    // Outputs ---------------------------------------------------------------------------------------------------------

    protected void send(String to, long itsTerm, Body body) {
        MessageFields description = describes ? describe(to, itsTerm, body) : null;
        if (description == null) {
            did.sent(new Message(id, itsTerm, body), to);
        } else {
            did.sent(new Message(id, itsTerm, body), description);
        }
    }

    private @Nullable MessageFields describe(String to, long itsTerm, Body body) {
        return switch (body) {
            case Vote m when !m.isPreVote -> MessageFields.requestVote(itsTerm, id, to, m.lastIndex, m.lastTerm);
            case Voted m when !m.isPreVote -> MessageFields.requestVoteResponse(itsTerm, id, to, m.granted);
            case Append m -> MessageFields.appendEntries(itsTerm, id, to, m.prevIndex, m.prevTerm, m.entries, m.commit);
            case Install m -> MessageFields.snapshot(itsTerm, id, to, m.snapshot.index, m.snapshot.term);
            case Appended m -> MessageFields.appendEntriesResponse(itsTerm, id, to, m.success, m.success ? m.index : 0);
            case null, default ->
                body instanceof Heartbeat m ? MessageFields.heartbeat(itsTerm, id, to, m.commit) : null;
        };
    }

    /** Gives the next entry to the state machine. */
    protected final void applyNext() {
        applied++;
        did.applied(applied, entry(applied).voters() == null ? entry(applied).value() : Entry.NO_OP);
    }

    protected final void readStarts(String read) {
        did.read(TraceAction.START_READ, read);
    }

    protected final void confirms(String read) {
        did.read(TraceAction.CONFIRM_READ, read);
    }

    /** Answers a read from the state machine as it is. */
    protected final void answer(String read) {
        did.read(TraceAction.ANSWER_READ, read, applied);
    }

    /** Tells the follower that has a read up to which index it must apply. */
    protected final void tellIndex(String to, String read, int index) {
        did.read(TraceAction.ANSWER_READ, read, index);
        send(to, term, new ReadIndex(read, index));
    }
}
