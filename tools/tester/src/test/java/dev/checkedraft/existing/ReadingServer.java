package dev.checkedraft.existing;

import dev.checkedraft.trace.TraceAction;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A {@link StorageServer} with ReadIndex, also at followers. A follower sends each read to all its peers. */
class ReadingServer extends StorageServer {
    private record Ask(String read, String origin) {}

    private record Confirm(String read, long term, String leader) {}

    private record Confirmed(String read, long term, String by) {}

    private record Granted(String read, long index) {}

    private record Pending(String origin, long term, long index, Set<String> confirmedBy) {}

    private final Map<String, Pending> pending = new HashMap<>();
    private final Set<String> seen = new HashSet<>();
    private final Set<String> asked = new HashSet<>();

    /** The read index of each read that waits for the state machine. */
    private final Map<String, Long> waiting = new LinkedHashMap<>();

    ReadingServer(Set<Design> designs) {
        super(designs);
    }

    @Override
    public List<String> abilities() {
        return List.of("members", "snapshots", "reads", "follower-reads");
    }

    @Override
    public void read(String name) {
        if (node.isLeader()) {
            lead(name, node.id());
        } else {
            did.read(TraceAction.START_READ, name);
            asked.add(name);
            node.config().peers().forEach(peer -> did.sent(new Ask(name, node.id()), peer));
        }
    }

    @Override
    public void receive(Object message) {
        switch (message) {
            case Ask ask -> lead(ask.read(), ask.origin());
            case Confirm confirm -> confirm(confirm);
            case Confirmed confirmed -> count(confirmed);
            case Granted granted -> {
                if (asked.remove(granted.read()) && !node.isLeader()) {
                    waiting.put(granted.read(), granted.index());
                }
            }
            default -> super.receive(message);
        }
        answerReads();
    }

    boolean hasCommittedInItsTerm() {
        long commit = node.commitIndex();
        return commit >= Math.max(1, node.snapshot().index()) && node.termAt(commit) == node.currentTerm();
    }

    private void lead(String name, String origin) {
        if (node.isLeader() && hasCommittedInItsTerm() && !asked.contains(name) && seen.add(name)) {
            did.read(TraceAction.START_READ, name);
            pending.put(name, new Pending(origin, node.currentTerm(), node.commitIndex(), new HashSet<>()));
            node.config().peers().forEach(peer -> did.sent(new Confirm(name, node.currentTerm(), node.id()), peer));
            count(new Confirmed(name, node.currentTerm(), node.id()));
            answerReads();
        }
    }

    private void confirm(Confirm confirm) {
        if (confirm.term() == node.currentTerm()) {
            did.read(TraceAction.CONFIRM_READ, confirm.read());
            did.sent(new Confirmed(confirm.read(), confirm.term(), node.id()), confirm.leader());
        }
    }

    private void count(Confirmed confirmed) {
        Pending read = pending.get(confirmed.read());
        if (read == null || !node.isLeader() || read.term() != node.currentTerm() || read.term() != confirmed.term()) {
            return;
        }
        read.confirmedBy().add(confirmed.by());
        if (node.voters().quorumIndex(server -> read.confirmedBy().contains(server) ? 1 : 0) > 0) {
            pending.remove(confirmed.read());
            if (read.origin().equals(node.id())) {
                waiting.put(confirmed.read(), read.index());
            } else {
                did.read(TraceAction.ANSWER_READ, confirmed.read(), read.index());
                did.sent(new Granted(confirmed.read(), read.index()), read.origin());
            }
        }
    }

    boolean hasApplied(long readIndex) {
        return readIndex <= machine.index();
    }

    private void answerReads() {
        for (String read : List.copyOf(waiting.keySet())) {
            if (hasApplied(waiting.get(read))) {
                waiting.remove(read);
                did.read(TraceAction.ANSWER_READ, read);
            }
        }
    }
}
