package dev.checkedraft.schedule;

import dev.checkedraft.core.MessageKind;
import dev.checkedraft.schedule.Decision.Cut;
import dev.checkedraft.schedule.Decision.Drop;
import dev.checkedraft.schedule.Decision.Duplicate;
import dev.checkedraft.schedule.Decision.Heal;
import dev.checkedraft.schedule.Decision.HealAll;
import dev.checkedraft.schedule.Decision.Partition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The simulated network: the links between the nodes, and the messages sent on them. For each link and message kind, it
 * keeps the most recent messages, even delivered ones, so that they can arrive again. Older messages can no longer
 * arrive.
 *
 * @param <P> the type of packet
 */
public final class Network<P extends Envelope<?>> {
    /** The value of {@code remembered} for a network that keeps every message. */
    public static final int ALL = 1 << 30;

    private static final int KINDS = MessageKind.values().length;

    private final int nodes;

    /** The recently sent messages, indexed by link and message kind. */
    private final List<SentMessages<P>> sent = new ArrayList<>();

    /** The messages with at least one copy in flight, in an arbitrary but deterministic order. */
    private final List<P> inFlight = new ArrayList<>();

    /** For each sender, the bit set of receivers to which its links are cut. */
    private final int[] cut;

    /** The number of messages of all kinds that were sent on each link. */
    private final int[] sentOnLink;

    private long messages = 0;

    /** @param remembered the number of messages to remember of each kind on each link, a power of two */
    public Network(int nodes, int remembered) {
        this.nodes = nodes;
        this.cut = new int[nodes + 1];
        this.sentOnLink = new int[(nodes + 1) * (nodes + 1)];
        for (int k = 0; k < (nodes + 1) * (nodes + 1) * KINDS; k++) {
            sent.add(new SentMessages<>(remembered));
        }
    }

    /** Sends a message: it is now in flight. */
    public void send(P packet) {
        SentMessages<P> link = sent(packet.from(), packet.to(), packet.kind());
        packet.ordinal = link.count + 1;
        packet.ordinalOnLink = ++sentOnLink[linkIndex(packet.from(), packet.to())];
        packet.age = messages++;
        P displaced = link.add(packet);
        if (displaced != null) {
            lose(displaced);
        }
        addCopy(packet);
    }

    /** The message that a reference identifies; null if there is none. */
    public @Nullable P find(MessageRef ref) {
        if (ref.from() > nodes || ref.to() > nodes) {
            return null;
        }
        MessageKind kind = ref.kind();
        if (ref.ordinal() == 0) {
            return oldestInFlight(ref);
        } else if (kind == null) {
            return findOnLink(ref);
        }
        SentMessages<P> link = sent(ref.from(), ref.to(), kind);
        return link.get(ref.ordinal() > 0 ? ref.ordinal() : link.count + 1 + ref.ordinal());
    }

    private @Nullable P findOnLink(MessageRef ref) {
        int count = sentOnLink[linkIndex(ref.from(), ref.to())];
        int ordinal = ref.ordinal() > 0 ? ref.ordinal() : count + 1 + ref.ordinal();
        for (MessageKind kind : MessageKind.values()) {
            for (P packet : sent(ref.from(), ref.to(), kind).last) {
                if (packet.ordinalOnLink == ordinal) {
                    return packet;
                }
            }
        }
        return null;
    }

    private @Nullable P oldestInFlight(MessageRef ref) {
        P oldest = null;
        for (P packet : inFlight) {
            boolean meant = packet.from() == ref.from()
                    && packet.to() == ref.to()
                    && (ref.kind() == null || packet.kind() == ref.kind());
            if (meant && (oldest == null || packet.age() < oldest.age())) {
                oldest = packet;
            }
        }
        return oldest;
    }

    /**
     * Applies a decision that cuts or restores links, or drops or duplicates a message.
     *
     * @return the number of links or copies of messages that changed; 0 if the decision does not apply
     * @throws IllegalArgumentException for any other kind of decision
     */
    public int carryOut(Decision decision) {
        MessageRef ref = decision.message();
        P packet = ref == null ? null : find(ref);
        boolean applies;
        if (decision instanceof Partition partition) {
            return cut(partition.side());
        } else if (decision instanceof Cut link) {
            applies = setCut(link.from(), link.to(), true);
        } else if (decision instanceof Heal link) {
            applies = setCut(link.from(), link.to(), false);
        } else if (decision instanceof HealAll) {
            applies = anyCut();
            Arrays.fill(cut, 0);
        } else if (!(decision instanceof Drop || decision instanceof Duplicate)) {
            throw new IllegalArgumentException("not a decision about the network: " + decision);
        } else if (packet == null) {
            applies = false;
        } else if (decision instanceof Drop) {
            applies = packet.isInFlight();
            land(packet);
        } else {
            applies = true;
            addCopy(packet);
        }
        return applies ? 1 : 0;
    }

    /** The number of messages of this kind sent on the link so far. */
    public int count(int from, int to, MessageKind kind) {
        return sent(from, to, kind).count;
    }

    public List<P> inFlight() {
        return inFlight;
    }

    /** All messages that can still arrive, including those that were delivered or dropped. */
    public List<Envelope<?>> remembered() {
        List<Envelope<?>> all = new ArrayList<>();
        sent.forEach(link -> all.addAll(link.last));
        return all;
    }

    /** A copy of the messages in flight, in the order in which they were sent. */
    public List<P> oldestFirst() {
        List<P> sorted = new ArrayList<>(inFlight);
        sorted.sort(Comparator.comparingLong(Envelope::age));
        return sorted;
    }

    /** Puts one more copy of a message in flight. */
    private void addCopy(P packet) {
        if (packet.copies++ == 0) {
            packet.slot = inFlight.size();
            inFlight.add(packet);
        }
    }

    /** Takes one copy of a message out of flight, because it arrived or was dropped. Does nothing if there is none. */
    @SuppressWarnings("ReferenceEquality") // equal packets are different messages in flight
    public void land(P packet) {
        if (packet.copies == 0 || --packet.copies > 0) {
            return;
        }
        P last = inFlight.removeLast();
        if (last != packet) {
            inFlight.set(packet.slot, last);
            last.slot = packet.slot;
        }
    }

    /** Takes all copies of a message out of flight. */
    public void lose(P packet) {
        while (packet.copies > 0) {
            land(packet);
        }
    }

    /**
     * Records the delivery of a message. Returns whether it was reordered: the previous message of the same kind on the
     * same link is still in flight.
     */
    public boolean arrives(P packet) {
        packet.delivered = true;
        land(packet);
        SentMessages<P> link = sent(packet.from(), packet.to(), packet.kind());
        P older = link.get(packet.ordinal - 1);
        return older != null && older.copies > 0;
    }

    public boolean isCut(int from, int to) {
        return (cut[from] & 1 << to) != 0;
    }

    public boolean anyCut() {
        for (int set : cut) {
            if (set != 0) {
                return true;
            }
        }
        return false;
    }

    /** Cuts or restores a link; returns false if that changes nothing. */
    private boolean setCut(int from, int to, boolean isCut) {
        if (from > nodes || to > nodes || from == to || isCut(from, to) == isCut) {
            return false;
        }
        cut[from] ^= 1 << to;
        return true;
    }

    /** Cuts all links between one side and the rest, in both directions; returns how many were up before. */
    private int cut(List<Integer> side) {
        int changed = 0;
        for (int from = 1; from <= nodes; from++) {
            for (int to = 1; to <= nodes; to++) {
                if (side.contains(from) != side.contains(to)) {
                    changed += setCut(from, to, true) ? 1 : 0;
                }
            }
        }
        return changed;
    }

    private SentMessages<P> sent(int from, int to, MessageKind kind) {
        return sent.get(linkIndex(from, to) * KINDS + kind.code());
    }

    private int linkIndex(int from, int to) {
        return from * (nodes + 1) + to;
    }

    /** The most recent messages of one kind that were sent on one link. */
    private static final class SentMessages<P extends Envelope<?>> {
        private final int remembered;

        /** A ring buffer: the k-th message sent is at {@code k - 1} modulo {@code remembered}. */
        private final List<P> last = new ArrayList<>();

        private int count = 0;

        SentMessages(int remembered) {
            this.remembered = remembered;
        }

        /** Adds a message. Returns the oldest message if the full buffer evicts it; otherwise null. */
        @Nullable
        P add(P packet) {
            if (++count > remembered) {
                return last.set(slot(count), packet);
            }
            last.add(packet);
            return null;
        }

        @Nullable
        P get(int ordinal) {
            return ordinal > count || ordinal <= count - last.size() ? null : last.get(slot(ordinal));
        }

        private int slot(int ordinal) {
            return (ordinal - 1) & (remembered - 1);
        }
    }
}
