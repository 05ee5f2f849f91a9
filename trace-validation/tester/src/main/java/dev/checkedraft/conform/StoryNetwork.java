package dev.checkedraft.conform;

import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.Level;
import dev.checkedraft.drive.NetworkMessage;
import dev.checkedraft.schedule.Decision.Crash;
import dev.checkedraft.schedule.Decision.CrashDuring;
import dev.checkedraft.schedule.Decision.CrashWithin;
import dev.checkedraft.schedule.Decision.Deliver;
import dev.checkedraft.schedule.Decision.Input;
import dev.checkedraft.schedule.Decision.Restart;
import dev.checkedraft.schedule.Decision.Tick;
import dev.checkedraft.sim.search.Rng;
import dev.checkedraft.trace.ReportedMessage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Gives the inputs of a {@link Story} to the servers, and holds back the messages of earlier scenes. */
final class StoryNetwork {
    /** An exchange ends after this many messages, since a faulty Raft may never stop sending. */
    private static final int MOST_DELIVERIES = 60;

    private static final int MOST_LATE = 24;

    /** Three writes, each with its sync: a store may keep a term, the term of a vote and its candidate apart. */
    private static final int MOST_DEEDS = 6;

    private final ClusterRun run;
    private final Rng rng;
    /** Whether a candidate or leader gets each response twice, so that one that counts both needs too few servers. */
    private final boolean doublesResponses;
    /** The servers that are to crash within one of their next inputs, and the chance of that for each input. */
    private final Map<Integer, Double> crashing = new HashMap<>();
    /** The servers that have written something for a message without a sync, and have sent nothing since. */
    private final Set<Integer> waitingForDisk = new TreeSet<>();

    /** Whether a server has ever answered a message only after a later sync. */
    private boolean hasSlowDisks = false;

    /** For each message, its sender's term at the end of that step. */
    private final List<Long> terms = new ArrayList<>();
    /** Messages that are older than this are held back. */
    private int firstAge = 0;

    StoryNetwork(ClusterRun run, Rng rng, boolean doublesResponses) {
        this.doublesResponses = doublesResponses;
        this.run = run;
        this.rng = rng;
        run.messages().forEach(message -> terms.add(0L));
    }

    /** Gives an input to a server, and returns whether it applied. A server that crashes or stops is restarted. */
    boolean give(Input input) {
        int deeds = rng.oneOf(1, 1, 1, 1, 1, 2, 2, 3, 4);
        boolean crashes = rng.chance(crashing.getOrDefault(input.node(), 0.0)) && crashing.remove(input.node()) != null;
        return give(input, crashes, deeds);
    }

    /** Gives an input within which the server crashes, after any of its first writes and syncs. */
    void interrupt(Input input) {
        give(input, true, 1 + rng.below(MOST_DEEDS));
    }

    private boolean give(Input input, boolean crashes, int deeds) {
        int node = input.node();
        int sentBefore = run.messages().size();
        // Ports know only one of the two kinds of crashes, and existing Rafts only the other.
        boolean applies = (crashes && run.level == Level.ALL)
                ? run.step(new CrashWithin(input, deeds, rng.chance(0.85) ? deeds : 0))
                        || run.step(new CrashDuring(input, deeds - 1))
                : run.step(input);
        if (!run.isUp(node)) {
            run.step(new Restart(node));
        }
        if (run.messages().size() > sentBefore || !run.hasUnsyncedWrites(node)) {
            hasSlowDisks |= !run.hasUnsyncedWrites(node)
                    && waitingForDisk.contains(node)
                    && input instanceof Tick
                    && run.messages().size() > sentBefore;
            waitingForDisk.remove(node);
        } else if (input instanceof Deliver) {
            waitingForDisk.add(node);
        }
        for (NetworkMessage sent :
                run.messages().subList(terms.size(), run.messages().size())) {
            terms.add(run.currentTerm(sent.from()));
        }
        return applies;
    }

    /** Gives a tick to each of some servers that may wait for its disk. Returns whether there was any. */
    boolean letSync(List<Integer> servers) {
        List<Integer> waiting =
                servers.stream().filter(waitingForDisk::contains).toList();
        waiting.forEach(node -> give(new Tick(node)));
        waiting.forEach(waitingForDisk::remove);
        return !waiting.isEmpty();
    }

    boolean hasSlowDisks() {
        return hasSlowDisks;
    }

    void restart(int node) {
        waitingForDisk.remove(node);
        run.step(new Crash(node));
        run.step(new Restart(node));
    }

    void crashSoon(int node, double chance) {
        crashing.put(node, chance);
    }

    boolean crashesSoon(int node) {
        return crashing.containsKey(node);
    }

    /** Begins a scene: holds back all messages in flight. */
    void holdBack() {
        firstAge = run.messages().size();
        crashing.clear();
    }

    /**
     * Delivers the messages of this scene within a group. Returns whether there were any.
     *
     * @param onlyNewest whether only the newest on each link arrives. That is shorter, and leaves overtaken messages
     */
    boolean exchange(boolean onlyNewest, List<Integer> group, BooleanSupplier until) {
        return exchange(firstAge, onlyNewest, group, until);
    }

    /** @param first the position in {@link ClusterRun#messages} of the first message that may arrive */
    boolean exchange(int first, boolean onlyNewest, List<Integer> group, BooleanSupplier until) {
        int deliveries = 0;
        for (; deliveries < MOST_DELIVERIES && !until.getAsBoolean(); deliveries++) {
            NetworkMessage next = next(first, onlyNewest, group);
            next = next == null && letSync(group) ? next(first, onlyNewest, group) : next;
            if (next == null || !give(new Deliver(next.ref()))) {
                break;
            } else if (doublesResponses && next.to() == group.get(0) && !until.getAsBoolean()) {
                give(new Deliver(next.ref()));
            }
        }
        return deliveries > 0;
    }

    /** The oldest message to the group's first server, so that it hears each answer at once; otherwise the oldest. */
    private @Nullable NetworkMessage next(int first, boolean onlyNewest, List<Integer> group) {
        boolean[][] hasNewer = new boolean[run.setup().nodes() + 1][run.setup().nodes() + 1];
        NetworkMessage next = null;
        for (int age = run.messages().size() - 1; age >= first; age--) {
            NetworkMessage message = run.messages().get(age);
            boolean mayArrive = message.isInFlight()
                    && group.contains(message.from())
                    && group.contains(message.to())
                    && !hasNewer[message.from()][message.to()];
            if (mayArrive && (next == null || next.to() != group.get(0) || message.to() == group.get(0))) {
                next = message;
            }
            hasNewer[message.from()][message.to()] = onlyNewest;
        }
        return next;
    }

    /** Delivers messages, but not the answers to them. Stops once one has endangered a value, which the next might undo. */
    void deliver(List<NetworkMessage> messages) {
        boolean wasSafe = run.candidateWithoutLastValue() == 0;
        messages.stream()
                .limit(MOST_DELIVERIES)
                .takeWhile(message -> !wasSafe || run.candidateWithoutLastValue() == 0)
                .forEach(message -> give(new Deliver(message.ref())));
    }

    /** Some of all messages so far, oldest first. */
    List<NetworkMessage> sent(Predicate<NetworkMessage> which) {
        return run.messages().stream().filter(which).toList();
    }

    List<NetworkMessage> inFlight(Predicate<NetworkMessage> which) {
        return sent(message -> message.isInFlight() && which.test(message));
    }

    /** Delivers what a server has sent to some others in this scene. */
    void deliverRequests(int from, List<Integer> to) {
        deliver(inFlight(message -> message.age() >= firstAge && message.from() == from && to.contains(message.to())));
    }

    /** Delivers the last messages that wait for some servers, and perhaps those from them. */
    void deliverLate(List<Integer> servers, int leader) {
        boolean isTwoWay = rng.chance(0.5);
        List<NetworkMessage> late =
                inFlight(message -> (servers.contains(message.to()) || (isTwoWay && servers.contains(message.from())))
                        && !(message.to() == leader && bringsNewerTerm(message)));
        deliver(late.subList(Math.max(0, late.size() - MOST_LATE), late.size()));
    }

    /** Delivers some messages again, or for the first time. With the newest first, no later one undoes the damage. */
    void repeat(List<Integer> receivers, int most, boolean newestFirst) {
        deliver(
                Scene.shuffled(rng, sent(message -> receivers.contains(message.to()) && !bringsNewerTerm(message)))
                        .stream()
                        .limit(most)
                        .sorted(Comparator.comparingLong(message -> newestFirst ? -message.age() : message.age()))
                        .toList());
    }

    /**
     * Delivers the last message of each kind that a server has sent to each receiver before this scene, and the responses.
     * Those may look new, since they have the receiver's term.
     */
    void deliverOld(int sender, List<Integer> receivers) {
        Map<List<Object>, NetworkMessage> last = new LinkedHashMap<>();
        for (NetworkMessage old : sent(
                message -> message.age() < firstAge && message.from() == sender && receivers.contains(message.to()))) {
            last.put(List.of(old.to(), kindOf(old)), old);
        }
        for (NetworkMessage old :
                Scene.shuffled(rng, last.values()).stream().limit(MOST_LATE).toList()) {
            int first = run.messages().size();
            give(new Deliver(old.ref()));
            letSync(List.of(old.to()));
            deliver(inFlight(
                    response -> response.age() >= first && response.from() == old.to() && response.to() == sender));
        }
    }

    /** Of a message without a description, the words in its text: those in other messages of its kind are mostly the same. */
    private static Object kindOf(NetworkMessage message) {
        ReportedMessage is = message.is;
        return is == null
                ? Stream.of(String.valueOf(message.payload).split("\\P{Alpha}+"))
                        .collect(Collectors.toSet())
                : List.of(is.kind(), is.isSnapshot(), is.hasEntries());
    }

    static boolean isBetween(NetworkMessage message, int one, int other) {
        return (message.from() == one && message.to() == other) || (message.from() == other && message.to() == one);
    }

    /** Whether a message is likely to depose its receiver. */
    private boolean bringsNewerTerm(NetworkMessage message) {
        return message.age() < terms.size() && terms.get((int) message.age()) > run.currentTerm(message.to());
    }
}
