package dev.checkedraft.conform.generate;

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

/** Controls message delivery and crashes for a {@link Scenario}. Messages from earlier phases are held back. */
final class ScenarioNetwork {
    /** The maximum number of messages in one exchange, since a faulty implementation may never stop sending. */
    private static final int MAX_DELIVERIES = 60;

    private static final int MAX_LATE_MESSAGES = 24;

    /**
     * The most effects before a crash while voting. A server may write and fsync its term, its vote's term and its vote
     * separately.
     */
    private static final int MAX_EFFECTS = 6;

    private final ClusterRun run;
    private final Rng rng;
    /** Whether each response is delivered twice, to expose double counting in quorums. */
    private final boolean duplicatesResponses;
    /** The crash probability per input, for each server with a scheduled crash. */
    private final Map<Integer, Double> crashChances = new HashMap<>();
    /** The servers that have handled a message without fsyncing their writes, and have sent nothing since. */
    private final Set<Integer> waitingForDisk = new TreeSet<>();

    /** Whether any server has deferred a response until a later fsync. */
    private boolean hasSlowDisks = false;

    /** For each message, its sender's term after the step that sent it; 0 if it predates the scenario. */
    private final List<Long> terms = new ArrayList<>();
    /** Messages before this position in {@link ClusterRun#messages} are held back. */
    private int firstDeliverable = 0;

    ScenarioNetwork(ClusterRun run, Rng rng, boolean duplicatesResponses) {
        this.duplicatesResponses = duplicatesResponses;
        this.run = run;
        this.rng = rng;
        run.messages().forEach(message -> terms.add(0L));
    }

    /** Submits an input and returns whether it applied. A server that crashes or stops is restarted. */
    boolean submit(Input input) {
        int effectsBeforeCrash = rng.oneOf(1, 1, 1, 1, 1, 2, 2, 3, 4);
        boolean crashes =
                rng.chance(crashChances.getOrDefault(input.node(), 0.0)) && crashChances.remove(input.node()) != null;
        return submit(input, crashes, effectsBeforeCrash);
    }

    /** Submits an input, and crashes the server after one of the input's first effects, such as a write or fsync. */
    void submitWithCrash(Input input) {
        submit(input, true, 1 + rng.below(MAX_EFFECTS));
    }

    private boolean submit(Input input, boolean crashes, int effectsBeforeCrash) {
        int node = input.node();
        int sentBefore = run.messages().size();
        // Try both kinds of crash, since adapters support only CrashWithin, and ports only CrashDuring.
        boolean applies = (crashes && run.level() == Level.ALL)
                ? run.step(new CrashWithin(input, effectsBeforeCrash, rng.chance(0.85) ? effectsBeforeCrash : 0))
                        || run.step(new CrashDuring(input, effectsBeforeCrash - 1))
                : run.step(input);
        if (!run.isUp(node)) {
            run.step(new Restart(node));
        }
        boolean hasSent = run.messages().size() > sentBefore;
        boolean isSynced = !run.hasUnsyncedWrites(node);
        if (hasSent || isSynced) {
            // A disk is slow if it takes a tick to complete the fsync and release the response.
            hasSlowDisks |= hasSent && isSynced && input instanceof Tick && waitingForDisk.contains(node);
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

    /** Ticks those of the servers that may be waiting for an fsync. Returns whether there were any. */
    boolean tickUnsynced(List<Integer> servers) {
        List<Integer> waiting =
                servers.stream().filter(waitingForDisk::contains).toList();
        waiting.forEach(node -> submit(new Tick(node)));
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
        crashChances.put(node, chance);
    }

    boolean crashesSoon(int node) {
        return crashChances.containsKey(node);
    }

    /** Holds back all messages in flight, and cancels the scheduled crashes. Each phase begins with this. */
    void holdBack() {
        firstDeliverable = run.messages().size();
        crashChances.clear();
    }

    /**
     * Delivers this phase's messages within a group. Returns whether there were any.
     *
     * @param onlyNewest whether to deliver only the newest on each link, which leaves stale messages for later
     */
    boolean exchange(boolean onlyNewest, List<Integer> group, BooleanSupplier until) {
        return exchange(firstDeliverable, onlyNewest, group, until);
    }

    /**
     * Like {@link #exchange(boolean, List, BooleanSupplier)}, for the messages from a given position on.
     *
     * @param first the position in {@link ClusterRun#messages} of the first message that may arrive
     */
    boolean exchange(int first, boolean onlyNewest, List<Integer> group, BooleanSupplier until) {
        int deliveries = 0;
        for (; deliveries < MAX_DELIVERIES && !until.getAsBoolean(); deliveries++) {
            NetworkMessage next = nextMessage(first, onlyNewest, group);
            next = next == null && tickUnsynced(group) ? nextMessage(first, onlyNewest, group) : next;
            if (next == null || !submit(new Deliver(next.ref()))) {
                break;
            } else if (duplicatesResponses && next.to() == group.get(0) && !until.getAsBoolean()) {
                submit(new Deliver(next.ref()));
            }
        }
        return deliveries > 0;
    }

    /** The oldest deliverable message within the group, preferring those to its first server; null if there is none. */
    private @Nullable NetworkMessage nextMessage(int first, boolean onlyNewest, List<Integer> group) {
        boolean[][] hasNewer = new boolean[run.setup().nodes() + 1][run.setup().nodes() + 1];
        NetworkMessage next = null;
        for (int position = run.messages().size() - 1; position >= first; position--) {
            NetworkMessage message = run.messages().get(position);
            boolean mayArrive = message.isInFlight()
                    && group.contains(message.from())
                    && group.contains(message.to())
                    && !hasNewer[message.from()][message.to()];
            // The scan runs backwards, so an older message replaces the current choice, unless only the current choice
            // has priority.
            if (mayArrive && (next == null || next.to() != group.get(0) || message.to() == group.get(0))) {
                next = message;
            }
            hasNewer[message.from()][message.to()] = onlyNewest;
        }
        return next;
    }

    /**
     * Delivers messages but not their responses. Stops once an applied value is at risk, since more deliveries could mask the
     * bug.
     */
    void deliver(List<NetworkMessage> messages) {
        boolean wasSafe = run.candidateWithoutLastValue() == 0;
        messages.stream()
                .limit(MAX_DELIVERIES)
                .takeWhile(message -> !wasSafe || run.candidateWithoutLastValue() == 0)
                .forEach(message -> submit(new Deliver(message.ref())));
    }

    /** The matching messages sent so far, oldest first. */
    List<NetworkMessage> sent(Predicate<NetworkMessage> filter) {
        return run.messages().stream().filter(filter).toList();
    }

    List<NetworkMessage> inFlight(Predicate<NetworkMessage> filter) {
        return sent(message -> message.isInFlight() && filter.test(message));
    }

    /** Delivers what a server has sent to some others in this phase. */
    void deliverRequests(int from, List<Integer> to) {
        deliver(inFlight(
                message -> message.age() >= firstDeliverable && message.from() == from && to.contains(message.to())));
    }

    /** Delivers the newest held-back messages to these servers, and sometimes those from them. */
    void deliverLate(List<Integer> servers, int leader) {
        boolean isTwoWay = rng.chance(0.5);
        List<NetworkMessage> late =
                inFlight(message -> (servers.contains(message.to()) || (isTwoWay && servers.contains(message.from())))
                        && !(message.to() == leader && hasNewerTerm(message)));
        deliver(late.subList(Math.max(0, late.size() - MAX_LATE_MESSAGES), late.size()));
    }

    /**
     * Delivers up to {@code limit} random earlier messages again.
     *
     * @param newestFirst whether to end with the oldest, so that newer messages cannot mask a bug that it triggers
     */
    void redeliver(List<Integer> receivers, int limit, boolean newestFirst) {
        deliver(
                Phase.shuffled(rng, sent(message -> receivers.contains(message.to()) && !hasNewerTerm(message)))
                        .stream()
                        .limit(limit)
                        .sorted(Comparator.comparingLong(message -> newestFirst ? -message.age() : message.age()))
                        .toList());
    }

    /**
     * Delivers the sender's last message of each type from earlier phases to each recipient, and then the responses. The
     * responses look fresh, since they carry the recipient's current term.
     */
    void deliverStale(int sender, List<Integer> receivers) {
        Map<List<Object>, NetworkMessage> lastByRecipientAndType = new LinkedHashMap<>();
        for (NetworkMessage old : sent(message ->
                message.age() < firstDeliverable && message.from() == sender && receivers.contains(message.to()))) {
            lastByRecipientAndType.put(List.of(old.to(), typeKey(old)), old);
        }
        for (NetworkMessage old : Phase.shuffled(rng, lastByRecipientAndType.values()).stream()
                .limit(MAX_LATE_MESSAGES)
                .toList()) {
            int first = run.messages().size();
            submit(new Deliver(old.ref()));
            tickUnsynced(List.of(old.to()));
            deliver(inFlight(
                    response -> response.age() >= first && response.from() == old.to() && response.to() == sender));
        }
    }

    /** A key for the message's type. If the adapter does not describe it, the words in its payload approximate it. */
    private static Object typeKey(NetworkMessage message) {
        ReportedMessage description = message.description;
        return description == null
                ? Stream.of(String.valueOf(message.payload).split("\\P{Alpha}+"))
                        .collect(Collectors.toSet())
                : List.of(description.kind(), description.isSnapshot(), description.hasEntries());
    }

    static boolean isBetween(NetworkMessage message, int one, int other) {
        return (message.from() == one && message.to() == other) || (message.from() == other && message.to() == one);
    }

    /** Whether a message's sender had a higher term than its recipient has now, so that it could depose a leader. */
    private boolean hasNewerTerm(NetworkMessage message) {
        return message.age() < terms.size() && terms.get((int) message.age()) > run.currentTerm(message.to());
    }
}
