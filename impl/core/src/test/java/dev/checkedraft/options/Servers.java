package dev.checkedraft.options;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.core.Voters;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Servers named by one letter each, driven only through public methods. A message arrives at once or never. */
@SuppressWarnings("deprecation") // the deprecated classes must keep working
final class Servers {
    final Map<String, RaftNode> nodes = new TreeMap<>();

    /** The servers that have led since this was last cleared. */
    final Set<String> led = new TreeSet<>();

    private final Map<String, PreVoting> preVoting = new TreeMap<>();

    /** For {@code "abc"}, the names a, b and c. */
    static List<String> names(String letters) {
        return letters.chars().mapToObj(Character::toString).toList();
    }

    static Voters voters(String letters) {
        return Voters.of(names(letters));
    }

    static Predicate<Message> among(String letters) {
        return m -> letters.contains(m.from()) && letters.contains(m.to());
    }

    Servers(String all, String voters, long seed) {
        for (String id : names(all)) {
            start(RaftNode.restart(
                    new Config(id, names(all), 10, 20, 3, 16, seed, voters(voters)), DurableState.INITIAL));
        }
    }

    RaftNode node(String id) {
        return nodes.get(id);
    }

    void start(RaftNode node) {
        nodes.put(node.id(), node);
        preVoting.put(node.id(), new PreVoting(node));
    }

    void restart(String letters) {
        names(letters).forEach(id -> start(RaftNode.restart(node(id).config(), node(id).durableState())));
    }

    /** Delivers the messages of a Ready, and those that they cause. */
    void send(Ready ready, Predicate<Message> arrives) {
        Deque<Message> inFlight = new ArrayDeque<>(ready.messages());
        while (!inFlight.isEmpty()) {
            Message m = inFlight.remove();
            RaftNode to = node(m.to());
            if (arrives.test(m) && to.config().servers().contains(m.from())) {
                inFlight.addAll(to.step(m).messages());
                if (to.isLeader()) {
                    led.add(to.id());
                }
            }
        }
    }

    /** Ticks these servers, which reach only each other. */
    void tick(String up, boolean usesPreVote) {
        for (String id : names(up)) {
            send(usesPreVote ? preVoting.get(id).tick() : new PreVoting.Step(node(id).tick(), List.of()), up);
        }
    }

    private void send(PreVoting.Step step, String up) {
        if (step.ready() != null) {
            send(step.ready(), among(up));
        }
        for (PreVoting.Message m : step.messages()) {
            if (up.contains(m.to())) {
                send(preVoting.get(m.to()).step(m), up);
            }
        }
    }

    /** Ticks these servers until a voter leads them and has committed its log. Returns whether that happened. */
    boolean elect(String up, boolean usesPreVote) {
        names(up).stream().map(this::node).filter(RaftNode::isLeader).forEach(leader -> leader.propose("now"));
        for (int tick = 0; tick < 1_000; tick++) {
            tick(up, usesPreVote);
            for (String id : names(up)) {
                RaftNode node = node(id);
                if (node.isLeader() && node.voters().include(id) && node.commitIndex() == node.lastIndex()) {
                    return true;
                }
            }
        }
        return false;
    }
}
