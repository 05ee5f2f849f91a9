package dev.checkedraft.existing;

import static dev.checkedraft.existing.Scripts.ELECTION;
import static dev.checkedraft.existing.Scripts.replication;
import static dev.checkedraft.existing.Scripts.reported;
import static dev.checkedraft.existing.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.trace.StateFields;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests followers and candidates that take several steps of the spec for one input, or one step for several. */
class FollowerStepsTest {

    /** Reports as its vote the sender of its last message, and grants all votes. */
    private static final class RecordsSender extends ScriptedServer {
        private String vote;

        @Override
        public void electionTimeout() {
            super.electionTimeout();
            vote = id;
        }

        @Override
        public void receive(Object message) {
            super.receive(message);
            vote = role.equals("Follower") ? ((Message) message).from() : vote;
        }

        @Override
        public StateFields state() {
            return super.state().votedFor(vote);
        }
    }

    @Test
    void followerMayRecordItsLeaderAsItsVoteButNotGrantTwo() {
        String schedule = "nodes 3\ntimeout n3\n" + ELECTION + "propose n1 x\n";
        run("nodes 3\n" + ELECTION + "propose n1 x\n" + replication("n3", 1), RecordsSender::new)
                .mustConform();
        ConformReport report =
                run(schedule + "deliver n1 n2 AppendEntries 1\ndeliver n3 n2 RequestVote 1\n", RecordsSender::new);
        assertEquals("does not conform: unsafe: step 7: n2 votes for n1 and for n3 in term 1", report.text());
        assertTrue(report.details().toString().contains("n2 HandleRequestVote"), report::toString);
    }

    /** A follower that handles its queued messages at a tick, and then writes once, and responds. */
    private static final class BatchServer extends ScriptedServer {
        private final List<AppendEntries> queue = new ArrayList<>();
        private final boolean reportsLog;

        BatchServer(boolean reportsLog) {
            this.reportsLog = reportsLog;
        }

        @Override
        public void start(Config config, List<String> with, List<?> disk, Deeds effects) {
            super.start(config, with, disk, effects);
            term = disk.size();
        }

        @Override
        public void receive(Object message) {
            if (message instanceof AppendEntries request) {
                queue.add(request);
            } else {
                super.receive(message);
            }
        }

        @Override
        public void tick() {
            term = 1;
            role = "Follower";
            for (AppendEntries request : queue) {
                did.handles(request);
                did.stepped(reportsLog ? state().log(new LogChange(1, request.entries())) : state());
            }
            List<Entry> entries = queue.get(queue.size() - 1).entries();
            did.wrote("batch").term(1, null).log(1, entries);
            did.synced();
            did.stepped(state());
            send(new AppendEntriesResponse(1, "n3", "n1", true, entries.size()));
        }
    }

    private static final String BATCH = "nodes 3\n" + ELECTION + """
        propose n1 x
        propose n1 y
        deliver n1 n3 AppendEntries 1
        deliver n1 n3 AppendEntries 2
        """;

    @Test
    void followerHandlesSeveralMessagesAndWritesOnce() {
        String schedule = BATCH + "tick n3\ndeliver n3 n1 AppendEntriesResponse 1\n";
        assertEquals(List.of(2L), reported(run(schedule, () -> new BatchServer(true)), "commitIndex"));
        ConformReport report = run(schedule, () -> new BatchServer(false));
        assertTrue(report.details().toString().contains("report them as log in the state"), report::toString);
    }

    @Test
    void crashDuringBatchMayLoseWhatIsOnlyInMemory() {
        for (int effects = 0; effects < 11; effects++) {
            List<Decision> decisions = new ArrayList<>(Schedule.parse(BATCH).decisions());
            decisions.add(new Decision.CrashWithin(new Decision.Tick(3), effects, 0));
            decisions.add(new Decision.Restart(3));
            Schedule schedule = new Schedule(Schedule.parse(BATCH).setup(), decisions);
            run(schedule.text(), () -> new BatchServer(true)).mustConform();
        }
    }
}
