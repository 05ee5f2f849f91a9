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
 * A copy of all rows on its way to one peer. Each part is sent once the previous one is acknowledged. Its size adapts to
 * the link, since heartbeats queue behind it.
 */
final class Transfer {
    /** After so many ticks without an acknowledgement, the peer is asked whether it has the part. */
    private static final int PROBE_TICKS = 10;

    /** The transfer has failed if no part arrives for so many ticks. The longest part needs 55 kbit/s for that. */
    private static final int STALLED_TICKS = 600;

    /** Parts grow while they take at most so many ticks, and shrink if they take more than twice as many. */
    private static final int QUICK_TICKS = 4;

    /** The size of a part, with {@link #ROW_OVERHEAD} for each row. At three bytes per character, it fits into a frame. */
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
    private int characters = MIN_CHARACTERS;
    private int waitedTicks = 0;
    private boolean isProbing = false;
    private State state = State.RUNNING;

    /** @param template has the fields that all parts share */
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
            if (size > characters && !chunk.isEmpty()) {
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
            state = State.FAILED; // The peer has restarted, and may need a newer snapshot.
        } else if (taken.parts() == part.number()) {
            resend();
        } else if (part.isLast()) {
            state = State.DONE;
        } else {
            adaptSize();
            send(part.number() + 1);
        }
    }

    /** Several probes may have been queued, and their answers need only one new copy. */
    private void resend() {
        if (isProbing) {
            isProbing = false;
            transport.send(part);
        }
    }

    private void adaptSize() {
        if (waitedTicks <= QUICK_TICKS) {
            characters = Math.min(MAX_CHARACTERS, 2 * characters);
        } else if (waitedTicks > 2 * QUICK_TICKS) {
            characters = Math.max(MIN_CHARACTERS, characters / 2);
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

    /** The part that was sent last. */
    SnapshotPart part() {
        return part;
    }

    State state() {
        return state;
    }
}
