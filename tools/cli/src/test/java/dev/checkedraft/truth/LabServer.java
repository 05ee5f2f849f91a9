package dev.checkedraft.truth;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.existing.Deeds;
import dev.checkedraft.existing.RaftServer;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.truth.LabRaft.Disk;
import dev.checkedraft.truth.LabRaft.Wire;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The adapter of a {@link LabRaft}, at a level of description. */
final class LabServer implements RaftServer {
    enum Description {
        NOTHING(false, false, false),
        ENTRIES_ONLY(false, true, false),
        VOTES_AND_WRITES(true, false, true),
        ENTRIES_AND_WRITES(false, true, true),
        MESSAGES(true, true, false),
        MESSAGES_AND_WRITES(true, true, true),
        STATES(true, true, true);

        final boolean hasVotes;
        final boolean hasEntries;
        final boolean hasWrites;

        Description(boolean hasVotes, boolean hasEntries, boolean hasWrites) {
            this.hasVotes = hasVotes;
            this.hasEntries = hasEntries;
            this.hasWrites = hasWrites;
        }
    }

    /** Observes what the servers really do in a replay, which may differ from the run if the test has to guess roles. */
    static final class Observer {
        Harm harm = new Harm();
        private int running = 0;
    }

    private final Lab lab;
    private final Description description;
    private final Observer observer;
    private LabRaft raft;
    private Deeds did = new Deeds();
    private Disk written = new Disk(0, null, List.of(), 0, 0);
    private boolean isSynced = true;

    LabServer(Lab lab, Description description, Observer observer) {
        this.lab = lab;
        this.description = description;
        this.observer = observer;
        raft = new LabRaft("n1", lab.servers(), Voters.of(lab.firstVoters()), lab.traits(), null);
    }

    @Override
    public List<String> abilities() {
        List<String> all = new ArrayList<>(lab.options());
        all.addAll(lab.changesVoters() ? List.of("members") : List.of());
        return all;
    }

    @Override
    public void start(Config config, List<String> with, List<?> disk, Deeds deeds) {
        observer.harm = observer.running++ == 0 ? new Harm() : observer.harm;
        did = deeds;
        Disk last = disk.isEmpty() ? null : (Disk) disk.get(disk.size() - 1);
        written = last == null ? LabRaft.firstDisk(config.id(), lab.traits()) : last;
        raft = new LabRaft(config.id(), lab.servers(), Voters.of(lab.firstVoters()), lab.traits(), last);
    }

    @Override
    public void stop() {
        observer.running--;
    }

    @Override
    public List<Entry> firstLog() {
        return description.hasWrites ? LabRaft.firstDisk(raft.id, lab.traits()).log() : List.of();
    }

    private void handle(Consumer<LabRaft> input) {
        raft.handle(() -> input.accept(raft));
        if (!raft.syncs) {
            write(new Disk(raft.term, raft.vote, written.log(), written.snapshot(), written.applied()), true);
        }
        // A durable state machine stores what it has applied.
        write(raft.disk(), raft.syncs);
        for (Wire wire : raft.sent) {
            MessageFields is = describe(wire);
            if (is == null) {
                did.sent(wire, wire.to());
            } else {
                did.sent(wire, is);
            }
        }
        raft.values.forEach(applied -> did.applied(applied.index(), applied.value()));
        raft.readEvents.forEach(read -> did.read(
                TraceAction.valueOf(read.event().replace("Read", "_READ").toUpperCase(Locale.ROOT)), read.name()));
        observer.harm.add(raft);
    }

    private void write(Disk now, boolean syncs) {
        if (!now.equals(written)) {
            isSynced = false;
            Deeds.Written record = did.wrote(now);
            int same = raft.hasInstalled && syncs == raft.syncs
                    ? now.snapshot()
                    : Recording.commonLength(written.log(), now.log());
            if (description.hasWrites) {
                record.term(now.term(), now.vote());
            }
            if (description.hasWrites && !now.log().equals(written.log())) {
                record.log(same + 1L, now.log().subList(same, now.log().size()));
                if (raft.hasInstalled) {
                    record.snapshot(same, raft.termAt(same));
                }
            }
        }
        written = now;
        if (syncs && !isSynced) {
            did.synced();
            isSynced = true;
        }
    }

    private @Nullable MessageFields describe(Wire m) {
        if (!m.read().isEmpty()
                || !(m.type().startsWith("RequestVote") ? description.hasVotes : description.hasEntries)) {
            return null;
        }
        return switch (m.type()) {
            case "RequestVote" -> MessageFields.requestVote(m.term(), m.from(), m.to(), m.index(), m.logTerm());
            case "RequestVoteResponse" -> MessageFields.requestVoteResponse(m.term(), m.from(), m.to(), m.flag());
            case "AppendEntriesResponse" ->
                MessageFields.appendEntriesResponse(m.term(), m.from(), m.to(), m.flag(), m.shown());
            default ->
                m.isSnapshot()
                        ? MessageFields.snapshot(
                                m.term(),
                                m.from(),
                                m.to(),
                                m.commit(),
                                m.entries().get(m.commit() - 1).term())
                        : MessageFields.appendEntries(
                                m.term(), m.from(), m.to(), m.index(), m.logTerm(), m.entries(), m.commit());
        };
    }

    @Override
    public StateFields state() {
        StateFields state = new StateFields();
        if (description == Description.STATES) {
            state.currentTerm(raft.term).votedFor(raft.vote).role(raft.role).commitIndex(raft.commit);
        }
        return lab.changesVoters() ? state.voters(raft.voters()) : state;
    }

    @Override
    public void tick() {
        handle(LabRaft::tick);
    }

    @Override
    public void electionTimeout() {
        handle(LabRaft::campaign);
    }

    @Override
    public void receive(Object message) {
        handle(its -> its.receive((Wire) message));
    }

    @Override
    public void propose(String value) {
        handle(its -> its.propose(value));
    }

    @Override
    public void changeVoters(Voters next) {
        handle(its -> its.change(next));
    }

    @Override
    public void compact() {
        handle(LabRaft::compact);
    }

    @Override
    public void read(String name) {
        handle(its -> its.read(name));
    }
}
