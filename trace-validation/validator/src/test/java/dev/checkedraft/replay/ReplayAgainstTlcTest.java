package dev.checkedraft.replay;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.TlcValues;
import dev.checkedraft.replay.tlc.TraceModel;
import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.Quorums;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.validate.Validations;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tla2sany.semantic.OpDefNode;
import tlc2.tool.Action;
import tlc2.tool.StateVec;
import tlc2.tool.TLCState;
import tlc2.tool.impl.FastTool;
import tlc2.util.Context;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * Compares replays with plain TLC on small traces. For speed, a replay keeps the messages outside of TLC, passes one at
 * a time, proposes the arguments of actions, has its own representation of logs, and compares states in Java. Here TLC
 * evaluates TraceNext of RaftTrace.tla as it is written, with all messages. Both must give the same verdict.
 */
class ReplayAgainstTlcTest {
    private static final int TRACES = 120;

    @Test
    @Tag("long") // TLC judges each run by itself
    void replayAndPlainTlcGiveSameVerdict() {
        List<FastTool> tlc = IntStream.rangeClosed(1, 4)
                .mapToObj(ReplayAgainstTlcTest::plainTlc)
                .toList();
        int diverged = 0;
        for (int k = 0; k < TRACES; k++) {
            int servers = 1 + k % 4;
            List<TraceEvent> events = TestRuns.events(k, servers, 60 + k % 60);
            String what = "none";
            if (k % 5 != 0) {
                Corruptions.Corrupted corrupted = new Corruptions(k).corrupt(events);
                events = corrupted.events();
                what = corrupted.what();
            }
            Verdict verdict = Validations.validate(TestRuns.header(servers), events);
            long explained = eventsExplainedByTlc(tlc.get(servers - 1), TestRuns.header(servers), events);
            // If a message was sent twice, TraceNext cannot distinguish the two.
            boolean same = what.matches("(sent|msg)\\..*")
                    ? explained >= verdict.evidence().events()
                    : explained == verdict.evidence().events();
            assertTrue(same, "trace " + k + ", " + what + ": " + explained + ", " + verdict);
            diverged += verdict instanceof Verdict.Diverged ? 1 : 0;
        }
        assertTrue(diverged > TRACES / 3, "only " + diverged + " of the traces diverged");
    }

    /** Plain TLC with RaftTrace.tla for this many servers. */
    private static FastTool plainTlc(int servers) {
        return TraceSpec.BUILT_IN
                .model(
                        TestRuns.header(servers).servers(),
                        SpecEvaluator.fixed(TestRuns.header(servers).servers(), Quorums.majorities(servers)),
                        true)
                .load((folder, resolver) -> new FastTool(folder, TraceModel.ROOT, TraceModel.ROOT, resolver));
    }

    /** The number of events that TraceNext explains, from the first on. */
    private static long eventsExplainedByTlc(FastTool tlc, TraceHeader header, List<TraceEvent> events) {
        TlcValues cluster = new TlcValues(header.servers());
        Value observes = cluster.observes(header.observes());
        OpDefNode traceNext = tlc.getRootModule().getOpDef(UniqueString.uniqueStringOf("ReplayNext"));
        Action step = new Action(traceNext.getBody(), Context.Empty, traceNext);
        List<TLCState> states = List.of(tlc.getInitStates().elementAt(0));
        long explained = 0;
        for (TraceEvent event : events) {
            List<TLCState> next = new ArrayList<>();
            for (TLCState state : states) {
                StateVec after = tlc.getNextStates(
                        step, Variables.bind(state, cluster.event(event, observes, true), Variables.messages(state)));
                for (int k = 0; k < after.size(); k++) {
                    next.add(after.elementAt(k));
                }
            }
            if (next.isEmpty()) {
                return explained;
            }
            explained++;
            states = next;
        }
        return explained;
    }
}
