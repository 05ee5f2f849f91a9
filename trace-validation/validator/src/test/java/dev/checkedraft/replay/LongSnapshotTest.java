package dev.checkedraft.replay;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.checkedraft.core.Compaction;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.Tracer;
import dev.checkedraft.validate.TraceValidator;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import org.junit.jupiter.api.Test;

/** Replays a snapshot of a long log. Two of three servers are connected, and one of them sends the third a snapshot. */
class LongSnapshotTest {
    private static final List<String> SERVERS = List.of("a", "b", "c");

    private final List<TraceEvent> trace = new ArrayList<>();
    private final Map<String, RaftNode> nodes = Map.of("a", node("a"), "b", node("b"));
    private final Map<String, Tracer> tracers = Map.of(
            "a", new Tracer("a", List.of("b", "c"), trace::add), "b", new Tracer("b", List.of("a", "c"), trace::add));

    private static RaftNode node(String id) {
        return RaftNode.restart(Config.of(id, SERVERS, 1), DurableState.INITIAL);
    }

    /** Traces a step and all steps that its messages cause. */
    private void handled(RaftNode node, Ready ready, @Nullable Message message, @Nullable String value) {
        tracers.get(node.id()).handled(node, message, value, ready);
        for (Message sent : ready.messages()) {
            RaftNode to = nodes.get(sent.to());
            if (to != null) {
                handled(to, to.step(sent), sent, null);
            }
        }
    }

    /**
     * The trace gives the number of entries, which determines the slice of the log. So the thousands of other slices
     * are not tried.
     */
    @Test
    void triesOnlyOneSliceForSnapshot() {
        RaftNode leader = nodes.get("a");
        handled(leader, leader.startElection(), null, null);
        for (int k = 0; k < 12_000; k++) {
            String value = "v" + k;
            handled(leader, leader.append(value), null, value);
        }
        handled(leader, leader.sendHeartbeats(), null, null);
        long applied = leader.commitIndex();
        assertTrue(applied > 12_000, "applied " + applied);
        Compaction.compact(leader, applied);
        tracers.get("a").sends(Objects.requireNonNull(Compaction.snapshotFor(leader, "c", applied)));

        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        TraceValidator validator =
                TraceValidator.open(new TraceHeader(SERVERS, Set.copyOf(TraceEvent.STATE_FIELDS), Map.of()));
        trace.forEach(validator::feed);
        assertInstanceOf(
                Verdict.Accepted.class,
                validator.verdict(),
                () -> validator.verdict().toString());
        long megabytes = (threads.getCurrentThreadAllocatedBytes() - before) >> 20;
        assertTrue(megabytes < 200, megabytes + " MB for " + trace.size() + " events");
    }
}
