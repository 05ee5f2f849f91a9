package dev.checkedraft.existing;

import dev.checkedraft.core.Compaction;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.InstallSnapshot;
import dev.checkedraft.core.InvalidInputException;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.core.Reconfiguration;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.trace.StateFields;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * This project's core with several designs for snapshots and the state machine. It restarts with commit index 0, and
 * describes neither its own snapshots nor the writes of its state machine, which is a running hash.
 */
class StorageServer implements RaftServer {
    enum Design {
        /** Takes snapshots unasked, and stores each one in the record of its next term, vote or log write. */
        SHARED_RECORD,
        /** Writes the state machine to a file of its own after each entry. */
        DURABLE_MACHINE,
        /** Applies the entries that are on disk before it writes new ones. */
        APPLIES_FIRST,
        /** Restarts with the applied index as its commit index. */
        RESTARTS_AT_APPLIED,
        /** Sends a snapshot in two chunks, which the receiver stores and accepts in any order. */
        CHUNKS
    }

    /** A state machine: the last applied index, and a hash of all values up to it. */
    record Machine(long index, int hash) {}

    /** A record with the whole Raft state, and the state machine at its snapshot. */
    private record Save(DurableState state, Machine machine) {}

    record Transfer(InstallSnapshot message, Machine machine) {}

    record Chunk(Transfer transfer, boolean isLast) {}

    private final Set<Design> designs;
    private final Map<Transfer, Set<Boolean>> chunks = new HashMap<>();
    private Machine saved = new Machine(0, 0);
    private long durableEntries;

    Machine machine = saved;
    RaftNode node;
    Deeds did;

    StorageServer(Set<Design> designs) {
        this.designs = designs;
    }

    @Override
    public List<String> abilities() {
        return List.of("members", "snapshots");
    }

    @Override
    public void start(Config config, List<String> with, List<?> disk, Deeds effects) {
        did = effects;
        DurableState state = new DurableState(HardState.INITIAL, new Snapshot(0, 0, config.voters()), List.of());
        for (Object record : disk) {
            if (record instanceof Save save) {
                state = save.state();
                saved = save.machine();
                machine = saved.index() > machine.index() ? saved : machine;
            } else if (record instanceof Machine stored) {
                machine = stored;
            } else {
                keep((Chunk) record);
            }
        }
        node = RaftNode.restart(config, state);
        durableEntries = node.lastIndex();
    }

    @Override
    public StateFields state() {
        return new StateFields()
                .currentTerm(node.currentTerm())
                .votedFor(node.votedFor())
                .role(node.role())
                .commitIndex(commitIndex())
                .voters(node.voters());
    }

    long commitIndex() {
        return Math.max(node.commitIndex(), designs.contains(Design.RESTARTS_AT_APPLIED) ? machine.index() : 0);
    }

    @Override
    public void tick() {
        Ready ready = node.tick();
        report(ready);
        for (Message heartbeat : ready.messages()) {
            InstallSnapshot message = Compaction.snapshotFor(node, heartbeat.to(), saved.index());
            if (message != null) {
                send(new Transfer(message, saved));
            }
        }
    }

    void send(Transfer transfer) {
        InstallSnapshot m = transfer.message();
        MessageFields description = MessageFields.snapshot(
                m.term(), m.from(), m.to(), m.snapshot().index(), m.snapshot().term());
        if (designs.contains(Design.CHUNKS)) {
            did.sent(new Chunk(transfer, false), m.to());
            did.sent(new Chunk(transfer, true), description);
        } else {
            did.sent(transfer, description);
        }
    }

    @Override
    public void electionTimeout() {
        if (!node.isLeader()) {
            report(node.startElection());
        }
    }

    @Override
    public void propose(String value) {
        if (node.isLeader()) {
            report(node.propose(value));
        }
    }

    @Override
    public void changeVoters(Voters next) {
        try {
            report(Reconfiguration.changeVoters(node, next));
        } catch (InvalidInputException e) {
            // The core rejects a change while another is pending.
        }
    }

    @Override
    public void compact() {
        if (takeSnapshot()) {
            save();
            did.synced("raft");
        }
    }

    private boolean takeSnapshot() {
        boolean isPossible = machine.index() > saved.index() && machine.index() <= node.commitIndex();
        if (isPossible) {
            Compaction.compact(node, machine.index());
            saved = machine;
        }
        return isPossible;
    }

    private Deeds.Written save() {
        durableEntries = node.lastIndex();
        return did.wrote(new Save(node.durableState(), saved)).file("raft");
    }

    @Override
    public void receive(Object message) {
        switch (message) {
            case Chunk chunk -> receiveChunk(chunk);
            case Transfer transfer -> install(transfer);
            default -> report(node.step((Message) message));
        }
    }

    void receiveChunk(Chunk chunk) {
        did.wrote(chunk).file("chunks");
        did.synced("chunks");
        if (keep(chunk)) {
            install(chunk.transfer());
        }
    }

    /** Remembers a chunk, and returns whether its snapshot is complete. */
    private boolean keep(Chunk chunk) {
        Set<Boolean> kept = chunks.computeIfAbsent(chunk.transfer(), first -> new HashSet<>());
        kept.add(chunk.isLast());
        return kept.size() == 2;
    }

    void install(Transfer transfer) {
        Ready ready = Compaction.install(node, transfer.message());
        Snapshot installed = ready.snapshot();
        if (installed != null) {
            machine = transfer.machine();
            saved = machine;
            save().term(node.currentTerm(), node.votedFor())
                    .snapshot(installed.index(), installed.term())
                    .log(installed.index() + 1, List.of());
            did.synced("raft");
        }
        report(ready);
    }

    private void report(Ready ready) {
        if (designs.contains(Design.APPLIES_FIRST) && ready.hardState() == null) {
            apply(ready, ready.log() == null ? durableEntries : ready.log().from() - 1);
        }
        if (ready.mustPersist() && ready.snapshot() == null) {
            if (designs.contains(Design.SHARED_RECORD) && machine.index() >= saved.index() + 2) {
                takeSnapshot();
            }
            Deeds.Written written = save().term(node.currentTerm(), node.votedFor());
            if (ready.log() != null) {
                written.log(ready.log().from(), ready.log().entries());
            }
            did.synced("raft");
        }
        apply(ready, durableEntries);
        ready.messages().forEach(message -> did.sent(message, describe(message)));
    }

    MessageFields describe(Message message) {
        return MessageFields.of(message);
    }

    /** Applies the newly committed entries up to an index. */
    private void apply(Ready ready, long upTo) {
        long index = node.commitIndex() - ready.committed().size();
        for (Entry entry : ready.committed()) {
            if (++index > machine.index() && index <= upTo) {
                machine = new Machine(index, 31 * machine.hash() + entry.value().hashCode());
                if (designs.contains(Design.DURABLE_MACHINE)) {
                    did.wrote(machine).file("machine");
                    did.synced("machine");
                }
                did.applied(index, entry.value(), String.valueOf(machine.hash()));
            }
        }
    }
}
