package dev.checkedraft.server;

import dev.checkedraft.core.Entry;
import dev.checkedraft.server.Answer.Outcome;
import dev.checkedraft.server.Answer.Reason;
import java.util.ArrayList;
import java.util.List;
import org.checkerframework.checker.nullness.qual.NonNull;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Collects the packets, commands and answers of the next {@link Output}. */
final class Outbox {
    private final int cluster;
    private final List<Packet> packets = new ArrayList<>();
    private final List<Command> commands = new ArrayList<>();
    private final List<Answer> answers = new ArrayList<>();

    /** The answers to committed writes. They hold only as long as their commands are in this Output. */
    private final List<Answer> written = new ArrayList<>();

    private @Nullable String restore;
    private long restoreIndex = 0;

    /** The index that the state machine reaches by the Outputs taken so far, and by the next one. */
    private long appliedIndex;

    private long committedIndex;

    /** The size of all commands that were committed since the start. */
    private long committedBytes = 0;

    Outbox(Settings settings, long appliedIndex) {
        byte[] names = new Encoder(0)
                .text(settings.clusterName())
                .names(settings.firstVoters())
                .finish();
        this.cluster = Encoder.checksum(names, names.length - Integer.BYTES);
        this.appliedIndex = appliedIndex;
        this.committedIndex = appliedIndex;
    }

    int cluster() {
        return cluster;
    }

    long appliedIndex() {
        return appliedIndex;
    }

    long committedIndex() {
        return committedIndex;
    }

    long committedBytes() {
        return committedBytes;
    }

    Packet send(Body body) {
        Packet packet = new Packet(cluster, body);
        packets.add(packet);
        return packet;
    }

    void committed(long from, List<Entry> entries) {
        for (int k = 0; k < entries.size(); k++) {
            Entry entry = entries.get(k);
            committedIndex = from + k;
            committedBytes += Command.sizeOf(entry.value());
            if (!entry.isNoOp()) {
                commands.add(new Command(committedIndex, entry.value()));
            }
        }
    }

    /** Replaces the state machine. The caller then has no result for the commands that it was about to get. */
    void restore(String snapshot, long index, @Nullable String leader) {
        restore = snapshot;
        restoreIndex = index;
        committedIndex = index;
        commands.clear();
        written.forEach(write -> fail(write.request(), Outcome.UNKNOWN, Reason.NOT_LEADER, leader));
        written.clear();
    }

    void written(long request, long index, String leader) {
        written.add(new Answer(request, Outcome.DONE, null, leader, index));
    }

    void done(long request, long index, @Nullable String leader) {
        answers.add(new Answer(request, Outcome.DONE, null, leader, index));
    }

    void fail(long request, Outcome outcome, Reason reason, @Nullable String leader) {
        answers.add(new Answer(request, outcome, reason, leader, 0));
    }

    boolean isEmpty() {
        return packets.isEmpty()
                && answers.isEmpty()
                && written.isEmpty()
                && restore == null
                && committedIndex == appliedIndex;
    }

    Output take(@Nullable SavedRecord record, List<String> unusedSnapshots) {
        if (!written.isEmpty()) {
            answers.addAll(written);
            written.clear();
        }
        appliedIndex = committedIndex;
        Output output = new Output(
                record,
                take(packets),
                restore,
                restoreIndex,
                take(commands),
                appliedIndex,
                take(answers),
                unusedSnapshots);
        restore = null;
        restoreIndex = 0;
        return output;
    }

    private static <T extends @NonNull Object> List<T> take(List<T> list) {
        List<T> taken = switch (list.size()) {
            case 0 -> List.of();
            case 1 -> List.of(list.get(0));
            default -> List.copyOf(list);
        };
        list.clear();
        return taken;
    }
}
