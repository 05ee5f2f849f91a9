package dev.checkedraft.existing;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Guard;
import dev.checkedraft.core.InstallSnapshot;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.server.Answer;
import dev.checkedraft.server.Command;
import dev.checkedraft.server.LogEntry;
import dev.checkedraft.server.Output;
import dev.checkedraft.server.Packet;
import dev.checkedraft.server.Save;
import dev.checkedraft.server.ServerBuilder;
import dev.checkedraft.server.ServerInternals;
import dev.checkedraft.server.Status;
import dev.checkedraft.server.StepObserver;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceAction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/**
 * The adapter of this project's own server. It drives the server through its public API, and looks inside only to describe
 * packets and steps. Its state machine has no data, so a snapshot is only a name.
 */
final class OwnServer implements RaftServer {
    /** A packet, and the last read that had arrived at its sender if it asks for a confirmation. */
    private record Carried(Packet packet, String read) {
        @Override
        public String toString() {
            return packet.toString();
        }
    }

    /** The spec has none of these messages. */
    private static final ServerInternals.ElectionMessages OUTSIDE_SPEC = new ServerInternals.ElectionMessages() {
        @Override
        public Object preVote(long term, String from, String to, long lastLogIndex, long lastLogTerm) {
            return "PreVote";
        }

        @Override
        public Object preVoteResponse(long term, String from, String to, boolean voteGranted) {
            return "PreVoteResponse";
        }

        @Override
        public Object timeoutNow(long term, String from, String to) {
            return "TimeoutNow";
        }
    };

    private dev.checkedraft.server.RaftServer server;
    private RaftNode node;
    private Deeds did;

    /** The names of the open reads by their requests, and of the last that has arrived. */
    private final Map<Long, String> reads = new HashMap<>();

    private String lastRead = "";

    /** The message of the present input, and for each AppendEntries the message that has brought it. */
    private Object received = null;

    private final IdentityHashMap<Object, Object> arrivals = new IdentityHashMap<>();

    /** The state after the last AppendEntries that the core has handled in this input; null if there is none. */
    private StateFields afterLastAppend = null;

    /** The leader's snapshot that the next Save has; null if there is none. */
    private Snapshot installed = null;

    private String snapshotNames;
    private long snapshots = 0;
    private long applied = 0;

    @Override
    public List<String> abilities() {
        return List.of("transfer", "reads", "snapshots", "members", "learners", "one-voter", "slices");
    }

    @Override
    public void start(Config config, List<String> with, List<?> disk, Deeds effects) {
        did = effects;
        snapshotNames = config.id() + "-" + disk.size() + "-";
        ServerBuilder builder = dev.checkedraft.server.RaftServer.builder(
                        config.id(), config.voters().sets().get(0))
                .electionTimeout(config.minElectionTimeout(), config.maxElectionTimeout())
                .heartbeatInterval(config.heartbeatInterval())
                .maxPacketBytes(20 * config.maxEntries())
                .tailBytes(20 * (config.seed() & 3))
                .seed(config.seed())
                .observer(new Steps());
        List<byte[]> records = new ArrayList<>();
        records.add(builder.create().encode());
        disk.forEach(save -> records.add(((Save) save).encode()));
        server = builder.open(Save.sum(records), 0);
        if (with.contains("learners")) {
            server.setLearners(config.servers());
        }
        did.stepped(state());
        report();
    }

    /** An AppendEntries that has overtaken another is handled later, and only an observer is told when. */
    private final class Steps implements StepObserver {
        @Override
        public void started(RaftNode started, Start start) {
            node = started;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // a message may arrive twice
        public void stepped(Message handled, Ready ready) {
            if (!(handled instanceof AppendEntries)) {
                return;
            }
            Object message = arrivals.get(handled);
            if (afterLastAppend != null) {
                did.stepped(afterLastAppend);
            }
            if (afterLastAppend != null || message != received) {
                did.handles(message);
            }
            afterLastAppend = ready.log() == null ? state() : state().log(ready.log());
        }

        @Override
        public void installed(InstallSnapshot handled, Ready ready) {
            installed = ready.snapshot();
        }
    }

    @Override
    public StateFields state() {
        Status status = server.status();
        return new StateFields()
                .currentTerm(node.currentTerm())
                .votedFor(node.votedFor())
                .role(node.role())
                // An opened server calls its snapshot committed only once its first Save is durable.
                .commitIndex(Math.max(status.commitIndex(), status.snapshotIndex()))
                .voters(node.voters());
    }

    // Inputs ----------------------------------------------------------------------------------------------------------

    @Override
    public void tick() {
        server.tick();
        report();
    }

    @Override
    public void electionTimeout() {
        server.campaign();
        report();
    }

    @Override
    public void propose(String value) {
        server.propose(value.getBytes(UTF_8));
        report();
    }

    @Override
    public void transfer(String to) {
        server.transferLeadership(to);
        report();
    }

    @Override
    public void changeVoters(Voters next) {
        server.changeVoters(next.sets().get(next.sets().size() - 1));
        report();
    }

    @Override
    public void compact() {
        server.compact(applied, newSnapshotName());
        report();
    }

    private String newSnapshotName() {
        return snapshotNames + ++snapshots;
    }

    @Override
    public void read(String name) {
        if (server.status().role() == Status.Role.LEADER) {
            lastRead = name;
            did.read(TraceAction.START_READ, name);
            reads.put(server.readIndex(), name);
            report();
        }
    }

    @Override
    public void receive(Object message) {
        receive(message, ((Carried) message).packet());
    }

    @Override
    public void receiveSlice(AppendEntries slice) {
        receive(slice, ServerInternals.packet(server, slice));
    }

    private void receive(Object message, Packet sent) {
        Packet packet = Packet.decode(sent.encode());
        received = message;
        if (ServerInternals.message(packet, OUTSIDE_SPEC) instanceof AppendEntries append) {
            arrivals.put(append, message);
        }
        if (packet.snapshot() == null) {
            server.receive(packet);
        } else {
            server.receiveSnapshot(packet, newSnapshotName());
        }
        report();
        received = null;
    }

    @Override
    public void arrived(Object message) {
        server.reportSnapshot(((Carried) message).packet());
        report();
    }

    @Override
    public void lost(Object message) {
        arrived(message);
    }

    // Outputs ---------------------------------------------------------------------------------------------------------

    private void report() {
        afterLastAppend = null;
        do {
            Output output = server.takeOutput();
            Save save = output.save();
            if (save != null) {
                write(save);
            }
            finish(output);
            if (save != null) {
                did.synced();
                server.saved(save);
            }
        } while (server.hasOutput());
    }

    private void write(Save save) {
        List<Entry> entries = save.entries().stream().map(OwnServer::entry).toList();
        Deeds.Written written =
                did.wrote(save).term(save.term(), save.votedFor()).log(save.from(), entries);
        if (installed != null) {
            written.snapshot(installed.index(), installed.term());
            installed = null;
        }
    }

    private static Entry entry(LogEntry row) {
        return new Entry(row.term(), row.isCommand() ? new String(row.bytes(), UTF_8) : Entry.NO_OP, row.voters());
    }

    private void finish(Output output) {
        output.packets().forEach(this::send);
        for (Command command : output.commands()) {
            did.applied(command.index(), new String(command.bytes(), UTF_8));
        }
        applied = output.appliedIndex();
        for (Answer answer : output.answers()) {
            String read = reads.remove(answer.request());
            if (read != null && answer.outcome() == Answer.Outcome.DONE) {
                did.read(TraceAction.ANSWER_READ, read);
            }
        }
        if (output.wantsSnapshot()) {
            server.offerSnapshot(applied, newSnapshotName());
        }
    }

    private void send(Packet packet) {
        Object message = ServerInternals.message(packet, OUTSIDE_SPEC);
        Carried carried = new Carried(packet, message instanceof Guard.Confirm ? lastRead : "");
        if (message instanceof Guard.ConfirmResponse
                && received instanceof Carried question
                && !question.read().isEmpty()) {
            did.read(TraceAction.CONFIRM_READ, question.read());
        }
        switch (message) {
            case Message core -> did.sent(carried, MessageFields.of(core));
            case InstallSnapshot install when packet.snapshot() != null -> did.sentAndAsks(carried, fields(install));
            case InstallSnapshot useOfCopy -> did.sent(carried, fields(useOfCopy));
            case null, default -> did.sent(carried, packet.to());
        }
    }

    private static MessageFields fields(InstallSnapshot m) {
        return MessageFields.snapshot(
                m.term(), m.from(), m.to(), m.snapshot().index(), m.snapshot().term());
    }
}
