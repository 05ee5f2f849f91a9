package dev.checkedraft.conform.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.core.Message;
import dev.checkedraft.safety.rules.Grade;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a default test finds bugs that need a crash between a send and its fsync, or a stale request. */
class TimingBugsTest {
    /** A server that does not lead syncs at its next tick, and its messages wait for that. */
    private static final class SlowDisk extends PipelinedRaft {
        private final boolean asksAtOnce;
        private final List<Runnable> waiting = new ArrayList<>();
        private boolean needsSync;

        SlowDisk(boolean asksAtOnce) {
            this.asksAtOnce = asksAtOnce;
        }

        @Override
        public List<String> abilities() {
            return List.of();
        }

        @Override
        protected void sync() {
            needsSync = true;
            if (role == Role.Leader) {
                flush();
            }
        }

        private void flush() {
            super.sync();
            needsSync = false;
            waiting.forEach(Runnable::run);
            waiting.clear();
        }

        @Override
        protected void send(String to, long itsTerm, Body body) {
            if (needsSync && !(asksAtOnce && body instanceof Vote)) {
                waiting.add(() -> super.send(to, itsTerm, body));
            } else {
                super.send(to, itsTerm, body);
            }
        }

        @Override
        public void tick() {
            flush();
            super.tick();
        }
    }

    /** Rejects an outdated snapshot with a number that its sender, after a restart, takes for a confirmation of reads. */
    private static final class OldNumber extends PipelinedRaft {
        @Override
        public List<String> abilities() {
            return List.of("snapshots", "reads");
        }

        @Override
        protected void handle(Message m) {
            if (m.body() instanceof Install request && m.term() < term) {
                send(m.from(), term, new Confirmed(request.snapshot().index()));
            }
            super.handle(m);
        }
    }

    private static ConformReport test(Supplier<MutableServer> raft, boolean isDescribed, int runs) {
        ConformOptions options = ConformOptions.DEFAULT
                .withSeed(Integer.getInteger("raft.seed", 1))
                .withRuns(runs, ConformOptions.DEFAULT.steps())
                .withFailOn(Grade.UNSAFE);
        ConformReport report = Conformance.drive(() -> raft.get().as(-1, isDescribed), options);
        System.out.println(report.text());
        return report;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("planted") // a whole test
    void findsRequestsForVotesThatDoNotWaitForTheDisk(boolean isDescribed) {
        ConformReport report = test(() -> new SlowDisk(true), isDescribed, ConformOptions.DEFAULT.runs());
        assertEquals(Grade.LOSES_DATA, report.grade(), report::text);
        assertEquals(
                isDescribed,
                report.details().stream().anyMatch(line -> line.contains("before persisting it")),
                report.details()::toString);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("planted") // a whole test
    void findsTheResponseToASnapshotOfAnEarlierLife(boolean isDescribed) {
        ConformReport report = test(OldNumber::new, isDescribed, ConformOptions.DEFAULT.runs());
        assertEquals(Grade.LOSES_DATA, report.grade(), report::text);
        assertEquals("StaleRead", report.findings().get(0).name(), report::text);
        assertEquals(
                isDescribed,
                report.details().stream().anyMatch(line -> line.contains("with confirmations only from ")),
                report.details()::toString);
    }

    @Test
    void slowDiskAloneDoesNoHarm() {
        test(() -> new SlowDisk(false), false, 60).mustConform();
    }
}
