package dev.checkedraft.truth;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import dev.checkedraft.truth.LabRaft.Disk;
import dev.checkedraft.truth.LabRaft.ReadEvent;
import dev.checkedraft.truth.LabRaft.Wire;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A random run of a {@link LabRaft}, as a schedule and as steps. It ends soon after the first harm. */
final class LabRun {
    /** The state of a server. */
    record State(long term, @Nullable String vote, String role, int commit, List<Entry> log) {}

    /**
     * What a server did for an input.
     *
     * @param event the name of the event in a trace; empty if it has none
     * @param value of a proposal
     */
    record Step(
            String node,
            String event,
            @Nullable Wire received,
            String value,
            List<Wire> sent,
            List<ReadEvent> reads,
            State after) {}

    final Set<Trait> traits;
    final List<String> servers;
    final Voters firstVoters;
    final List<String> options = new ArrayList<>();
    final List<Step> steps = new ArrayList<>();
    private final StringBuilder decisions = new StringBuilder();

    private final Random random;
    private final Map<String, LabRaft> nodes = new HashMap<>();
    private final Map<String, Disk> disks = new HashMap<>();
    private final List<Wire> inFlight = new ArrayList<>();
    final Harm harm = new Harm();
    private String isolated = "";

    /** Half of the runs have bugs. Of several such runs, the first that does harm is taken. */
    static LabRun of(Random random) {
        Set<Trait> traits = EnumSet.noneOf(Trait.class);
        List<Trait> bugs =
                Stream.of(Trait.values()).filter(trait -> !trait.isHarmless).toList();
        Stream.of(Trait.values())
                .filter(trait -> trait.isHarmless && random.nextInt(6) == 0)
                .forEach(traits::add);
        for (int k = random.nextBoolean() ? 0 : 1 + random.nextInt(2); k > 0; k--) {
            traits.add(bugs.get(random.nextInt(bugs.size())));
        }
        LabRun run = new LabRun(traits, random);
        for (int k = 0; k < 30 && !run.lab().isSafe() && run.harm.kinds.isEmpty(); k++) {
            run = new LabRun(traits, random);
        }
        return run;
    }

    private LabRun(Set<Trait> traits, Random random) {
        this.traits = traits;
        this.random = random;
        servers = IntStream.rangeClosed(1, any(List.of(3, 3, 3, 3, 4, 5)))
                .mapToObj(k -> "n" + k)
                .toList();
        firstVoters = Voters.of(servers.subList(0, servers.size() > 3 && random.nextBoolean() ? 3 : servers.size()));
        Stream.of("reads", "snapshots").filter(option -> random.nextBoolean()).forEach(options::add);
        servers.forEach(this::start);
        for (int left = 40 + random.nextInt(160); left > 0; left--) {
            decide();
            left = harm.kinds.isEmpty() ? left : Math.min(left, 1 + random.nextInt(4));
        }
    }

    Lab lab() {
        return new Lab(traits, servers, firstVoters.sets().get(0), options);
    }

    boolean changesVoters() {
        return !firstVoters.equals(Voters.of(servers));
    }

    String schedule() {
        return "nodes " + servers.size() + "\n" + (changesVoters() ? "voters 3\n" : "")
                + (options.isEmpty() ? "" : "with " + String.join(" ", options) + "\n") + decisions;
    }

    private <T> T any(List<T> some) {
        return some.get(random.nextInt(some.size()));
    }

    private LabRaft start(String name) {
        LabRaft node = new LabRaft(name, servers, firstVoters, traits, disks.get(name));
        nodes.put(name, node);
        return node;
    }

    private void decide() {
        LabRaft node = nodes.get(any(servers));
        List<LabRaft> leaders =
                servers.stream().map(nodes::get).filter(LabRaft::leads).toList();
        LabRaft leader = leaders.isEmpty() ? null : any(leaders);
        int choice = random.nextInt(100);
        if ((choice < 4 || (leader == null && inFlight.isEmpty())) && node.mayStand()) {
            step("timeout " + node.id, node, "StartElection", null, "", node::campaign);
        } else if (choice < 7) {
            isolated = leader != null && random.nextBoolean() ? leader.id : random.nextBoolean() ? node.id : "";
        } else if (choice < 10) {
            LabRaft restarted = start(node.id);
            step("crash " + node.id + "\nrestart " + node.id, restarted, "Restart", null, "", () -> {});
        } else if (choice < 18 && leader != null) {
            String value = "v" + steps.size();
            step("propose " + leader.id + " " + value, leader, "Propose", null, value, () -> leader.propose(value));
        } else if (choice < 24) {
            LabRaft ticking = leader == null || random.nextBoolean() ? node : leader;
            step("tick " + ticking.id, ticking, "", null, "", ticking::tick);
        } else if (choice < 28 && options.contains("snapshots")) {
            step("compact " + node.id, node, "", null, "", node::compact);
        } else if (choice < 30 && options.contains("reads") && leader != null) {
            step("read " + leader.id, leader, "", null, "", () -> leader.read("r" + steps.size()));
        } else if (choice < 34 && changesVoters() && leader != null && leader.isSettled()) {
            changeVoters(leader, node.id);
        } else if (!inFlight.isEmpty()) {
            deliver();
        }
    }

    /** Adds or removes a server other than the leader. */
    private void changeVoters(LabRaft leader, String other) {
        List<String> names = servers.stream()
                .filter(name -> leader.voters().include(name) != name.equals(other))
                .toList();
        if (!other.equals(leader.id) && names.size() > 1) {
            step(
                    "change-voters " + leader.id + " " + String.join(" ", names),
                    leader,
                    "ChangeVoters",
                    null,
                    "",
                    () -> leader.change(Voters.of(names)));
        }
    }

    /** Delivers or loses the oldest message of a link, most often one that was recently used. */
    private void deliver() {
        Wire some =
                any(inFlight.subList(random.nextInt(3) == 0 ? 0 : Math.max(0, inFlight.size() - 4), inFlight.size()));
        Wire message = inFlight.stream()
                .filter(wire -> wire.from().equals(some.from()) && wire.to().equals(some.to()))
                .findFirst()
                .orElseThrow();
        inFlight.remove(message);
        String link = message.from() + " " + message.to();
        LabRaft node = nodes.get(message.to());
        if (isolated.equals(message.from()) || isolated.equals(message.to()) || random.nextInt(12) == 0) {
            decisions.append("drop ").append(link).append('\n');
            if (!inFlight.isEmpty()) {
                deliver();
            }
        } else {
            boolean isTraced = message.read().isEmpty();
            step(
                    "deliver " + link,
                    node,
                    isTraced ? "Handle" + message.type() : "",
                    isTraced ? message : null,
                    "",
                    () -> node.receive(message));
        }
    }

    private void step(
            String decision, LabRaft node, String event, @Nullable Wire received, String value, Runnable input) {
        decisions.append(decision).append('\n');
        Disk before = node.disk();
        node.handle(input);
        // Only the entries of a snapshot may stay unsynced, and only until the next input.
        disks.put(
                node.id,
                node.syncs
                        ? node.disk()
                        : new Disk(node.term, node.vote, before.log(), before.snapshot(), before.applied()));
        inFlight.addAll(node.sent);
        harm.add(node);
        steps.add(new Step(
                node.id,
                event,
                received,
                value,
                List.copyOf(node.sent),
                List.copyOf(node.readEvents),
                new State(node.term, node.vote, node.role, node.commit, List.copyOf(node.log))));
    }
}
