package dev.checkedraft.host.snapshot;

import dev.checkedraft.host.message.PeerMessage.SnapshotPart;
import dev.checkedraft.host.message.PeerMessage.SnapshotProbe;
import dev.checkedraft.host.message.PeerMessage.SnapshotTaken;
import dev.checkedraft.host.message.Transport;
import dev.checkedraft.host.table.FrozenRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Sends one snapshot or repair to one peer, in chunks. Each chunk is sent once the previous chunk is acknowledged. The
 * chunk size adapts to the link's speed, since heartbeats queue behind a chunk.
 */
final class Transfer {
    /** How long to wait for an acknowledgement before asking the peer whether the chunk has arrived. */
    private static final int PROBE_TICKS = 10;

    /**
     * The transfer fails if a chunk is not acknowledged within this many ticks. Chunks shrink on a slow link, but the
     * longest possible row still needs 55 kbit/s.
     */
    private static final int STALLED_TICKS = 600;

    /**
     * Chunks grow while they are acknowledged within this many ticks, and shrink if that takes more than twice as long.
     */
    private static final int QUICK_TICKS = 4;

    /**
     * The largest chunk, counting {@link #ROW_OVERHEAD} per row. Even at three bytes per character, it fits into a
     * frame.
     */
    private static final int MAX_CHARACTERS = 160_000;

    private static final int MIN_CHARACTERS = 20_000;
    private static final int ROW_OVERHEAD = 10;

    enum State {
        RUNNING,
        DONE,
        FAILED
    }

    final FrozenRows rows;
    private final int maxRows;
    private final Transport transport;
    private SnapshotPart part;
    private String lastName = "";
    private int chunkCharacters = MIN_CHARACTERS;
    private int waitedTicks = 0;
    private boolean isProbing = false;
    private State state = State.RUNNING;

    /**
     * Prepares a transfer, which {@link #begin} starts.
     *
     * @param template a chunk without rows, with the fields that all chunks share
     */
    Transfer(SnapshotPart template, FrozenRows rows, int maxRows, Transport transport) {
        this.part = template;
        this.rows = rows;
        this.maxRows = maxRows;
        this.transport = transport;
    }

    void begin() {
        send(0);
    }

    private void send(int number) {
        List<Map.Entry<String, String>> chunk = new ArrayList<>();
        Map.Entry<String, String> row = rows.after(lastName);
        for (int size = 0; row != null && chunk.size() < maxRows; row = rows.after(lastName)) {
            size += row.getKey().length() + row.getValue().length() + ROW_OVERHEAD;
            if (size > chunkCharacters && !chunk.isEmpty()) {
                break;
            }
            chunk.add(row);
            lastName = row.getKey();
        }
        part = new SnapshotPart(
                part.from(), part.to(), part.copy(), part.index(), part.packet(), number, chunk, row == null);
        waitedTicks = 0;
        isProbing = false;
        transport.send(part);
    }

    void handle(SnapshotTaken taken) {
        if (taken.copy() != part.copy() || taken.number() != part.number()) {
            return;
        }
        if (taken.parts() < part.number()) {
            // The peer has lost earlier chunks, as in a restart, and may now need a newer snapshot.
            state = State.FAILED;
        } else if (taken.parts() == part.number()) {
            resend();
        } else if (part.isLast()) {
            state = State.DONE;
        } else {
            adaptSize();
            send(part.number() + 1);
        }
    }

    /**
     * Resends the current chunk, but only once after each probe: the answers to several queued probes may arrive
     * together.
     */
    private void resend() {
        if (isProbing) {
            isProbing = false;
            transport.send(part);
        }
    }

    private void adaptSize() {
        if (waitedTicks <= QUICK_TICKS) {
            chunkCharacters = Math.min(MAX_CHARACTERS, 2 * chunkCharacters);
        } else if (waitedTicks > 2 * QUICK_TICKS) {
            chunkCharacters = Math.max(MIN_CHARACTERS, chunkCharacters / 2);
        }
    }

    void tick() {
        if (++waitedTicks > STALLED_TICKS) {
            state = State.FAILED;
        } else if (waitedTicks % PROBE_TICKS == 0) {
            isProbing = true;
            transport.send(new SnapshotProbe(part.from(), part.to(), part.copy(), part.number()));
        }
    }

    /** The chunk that was sent last. */
    SnapshotPart part() {
        return part;
    }

    State state() {
        return state;
    }
}
