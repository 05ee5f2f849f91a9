package dev.checkedraft.explore;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.tlc.SpecEvaluator;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.Tracer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Checks steps of the Java core against {@code spec/Raft.tla}, with the evaluator used for traces. */
public final class SpecStepCheck implements StepCheck {
    private final StepReplay replay;

    /** Creates a check for a cluster of these servers. */
    public SpecStepCheck(List<String> servers) {
        this.replay = new StepReplay(SpecEvaluator.of(servers));
    }

    /** Creates a check for an exploration, against {@code spec/RaftMembership.tla} if its voters may change. */
    public SpecStepCheck(Bounds bounds) {
        this.replay = new StepReplay(SpecEvaluator.of(bounds.setup().traceHeader(Map.of(), Set.of())));
    }

    @Override
    public @Nullable String mismatch(
            RaftNode before, @Nullable String value, @Nullable Message message, RaftNode after, Ready ready) {
        String misaddressed = misaddressed(before, message, ready);
        if (misaddressed != null) {
            return misaddressed;
        }
        for (TraceEvent event : events(before, value, message, after, ready)) {
            // AppendEntries are sent after the rest of the step.
            boolean sends = event.action().is(Action.SEND_APPEND_ENTRIES);
            String mismatch = replay.mismatch(state(sends ? after : before), event);
            if (mismatch != null) {
                return event.action().label() + " is not a step of the spec: " + mismatch;
            }
        }
        return null;
    }

    /**
     * Describes a message with a wrong recipient; null if there is none. Events contain the recipients of AppendEntries
     * only, so those of other messages are checked here.
     */
    private static @Nullable String misaddressed(RaftNode before, @Nullable Message message, Ready ready) {
        List<String> expected = List.of();
        if (ready.action() == Action.START_ELECTION) {
            expected = before.config().peers().stream().sorted().toList();
        } else if (message instanceof RequestVote || message instanceof AppendEntries) {
            expected = List.of(message.from());
        }
        List<Message> sent = ready.messages().stream()
                .filter(m -> !(m instanceof AppendEntries))
                .toList();
        List<String> actual = sent.stream().map(Message::to).sorted().toList();
        if (!actual.equals(expected)) {
            return before.id() + " sends to " + actual + ", but the spec to " + expected;
        }
        Set<Map<String, Object>> contents = new HashSet<>();
        for (Message m : sent) {
            Map<String, Object> fields = m.fields();
            fields.remove("to");
            contents.add(fields);
        }
        boolean own = ready.messages().stream().allMatch(m -> m.from().equals(before.id()));
        return own && contents.size() <= 1 ? null : before.id() + " sends " + ready.messages();
    }

    /**
     * Checks the spec's actions that need no message. Sends of AppendEntries that the core deliberately never makes are
     * excluded: it sends only entries from a follower's nextIndex on, up to the configured maximum, with its own commit
     * index, whereas the spec's leader may send any slice with any lower commit index.
     */
    @Override
    public @Nullable String neglected(RaftNode node) {
        for (Action action : List.of(Action.START_ELECTION, Action.PROPOSE)) {
            String value = action == Action.PROPOSE ? "v" : null;
            boolean allowed =
                    replay.isEnabled(state(node), new TraceEvent(action, node.id(), null, null, value, Map.of()));
            if (allowed != isTaken(node.copy(), value)) {
                return "the spec " + (allowed ? "allows " : "forbids ") + action.label() + " of a " + node.role()
                        + ", the core does not";
            }
        }
        return null;
    }

    private static boolean isTaken(RaftNode node, @Nullable String value) {
        try {
            Ready ready = value == null ? node.startElection() : node.propose(value);
            return ready.action() != null;
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            return false; // refused, or the core failed, which its own step will report
        }
    }

    /** The step as trace events, with the server's whole state in each. */
    private static List<TraceEvent> events(
            RaftNode before, @Nullable String value, @Nullable Message message, RaftNode after, Ready ready) {
        List<TraceEvent> events = new ArrayList<>();
        new Tracer(before.id(), before.config().peers(), events::add).handled(after, message, value, ready);
        Map<String, Object> whole = state(after);
        events.replaceAll(
                e -> new TraceEvent(e.action(), e.node(), e.msg(), e.sent(), e.value(), e.voters(), whole, Set.of()));
        return events;
    }

    private static Map<String, Object> state(RaftNode node) {
        return StateFields.of(node, node.config().peers())
                .log(new LogChange(1, node.log()))
                .map();
    }
}
