package dev.checkedraft.server;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The caller's snapshots, by name: which wait to replace the log, which are being sent, and which are no longer needed.
 * The log always begins at one of them, so a leader can send a snapshot even before it knows what is committed.
 */
final class Snapshots {
    /** @param committedBytes the size of all committed commands when the snapshot was given */
    private record Pending(long index, String name, long committedBytes) {}

    /**
     * A time in which a follower gets no snapshot.
     *
     * @param awaited the packet whose report ends the pause; null if that has come
     */
    private record Pause(long from, long length, @Nullable Packet awaited, long index) {}

    private final Settings settings;
    private final Core core;
    private final Outbox outbox;

    /** At most two: the oldest, which a lagging follower reaches first, and the newest. */
    private final Deque<Pending> pending = new ArrayDeque<>();

    /** The packets whose snapshots the caller may still be reading. */
    private final List<Packet> unreported = new ArrayList<>();

    private final Map<String, Pause> pauses = new HashMap<>();

    /** The index of each snapshot that has not been reported as unused. */
    private final Map<String, Long> indexes = new LinkedHashMap<>();

    /** Whether a name may have become unused since the last Output. */
    private boolean hasChanged = false;

    Snapshots(Settings settings, Core core, Outbox outbox) {
        this.settings = settings;
        this.core = core;
        this.outbox = outbox;
        String name = core.snapshotName();
        if (name != null) {
            indexes.put(name, core.snapshotIndex());
        }
    }

    /** Refuses the name of another snapshot that the server still needs: the caller has probably overwritten that. */
    void checkName(long index, String name) {
        Long known = indexes.get(Names.checked(name));
        if (known != null && known != index) {
            throw new IllegalArgumentException(core.id() + " still needs the snapshot " + name + " of index " + known
                    + ": give the one of index " + index + " a new name");
        }
    }

    void received(long index, String name) {
        indexes.put(name, index);
        hasChanged = true;
    }

    void made(long index, String name) {
        received(index, name);
        if (index > core.snapshotIndex()
                && (pending.isEmpty() || index > pending.getLast().index())) {
            if (pending.size() == 2) {
                pending.removeLast();
            }
            pending.addLast(new Pending(index, name, outbox.committedBytes()));
        }
    }

    boolean isPending() {
        return !pending.isEmpty();
    }

    /**
     * Compacts the log as far as no follower needs it. After a restart or stepping down, that also waits until the core
     * knows again that the entries are committed.
     *
     * @param lowestMatch the index up to which all followers that respond have the log
     */
    void compact(long lowestMatch) {
        while (!pending.isEmpty()) {
            Pending first = pending.getFirst();
            if (first.index() > core.snapshotIndex()) {
                boolean isNeeded = first.index() > lowestMatch
                        && outbox.committedBytes() - first.committedBytes() < settings.maxKeptBytes();
                if (isNeeded || first.index() > core.commitIndex()) {
                    return;
                }
                core.compact(first.index(), first.name());
            }
            pending.removeFirst();
            hasChanged = true;
        }
    }

    private boolean isSending(String peer) {
        Pause pause = pauses.get(peer);
        return pause != null && pause.awaited() != null;
    }

    /** Sends the snapshot, unless one is under way or has just been reported. */
    void send(String peer, long tick) {
        Pause pause = pauses.get(peer);
        if (pause != null && tick - pause.from() < pause.length()) {
            return;
        }
        Packet packet = core.sendSnapshot(peer);
        if (packet != null) {
            // If the last one was never reported, the caller may just be slow. So wait twice as long for this one.
            long length = pause != null && isSending(peer) ? 2 * pause.length() : 100L * settings.maxElectionTimeout();
            pauses.put(peer, new Pause(tick, length, packet, core.snapshotIndex()));
            unreported.add(packet);
        }
    }

    /** Ends a transfer. If it has worked, the follower needs a moment to save the snapshot and to say so. */
    void reported(Packet packet, long tick) {
        hasChanged |= unreported.remove(packet);
        Pause pause = pauses.get(packet.to());
        if (pause != null && packet.equals(pause.awaited())) {
            pauses.put(packet.to(), new Pause(tick, settings.maxElectionTimeout(), null, pause.index()));
        }
    }

    void acknowledged(String peer, long matchIndex) {
        Pause pause = pauses.isEmpty() ? null : pauses.get(peer);
        if (pause != null && matchIndex >= pause.index()) {
            pauses.remove(peer);
        }
    }

    boolean hasOutput() {
        return hasChanged;
    }

    List<String> takeUnused() {
        if (!hasChanged) {
            return List.of();
        }
        hasChanged = false;
        List<String> unused = new ArrayList<>();
        for (String name : indexes.keySet()) {
            if (!isUsed(name)) {
                unused.add(name);
            }
        }
        unused.forEach(indexes::remove);
        return List.copyOf(unused);
    }

    private boolean isUsed(String name) {
        return name.equals(core.snapshotName())
                || pending.stream().anyMatch(snapshot -> name.equals(snapshot.name()))
                || unreported.stream().anyMatch(packet -> name.equals(packet.snapshot()));
    }
}
