package dev.checkedraft.existing;

import static dev.checkedraft.existing.Scripts.ELECTION;
import static dev.checkedraft.existing.Scripts.replication;
import static dev.checkedraft.existing.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.safety.rules.Grade;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what ADAPTERS.md says about learners, snapshots in chunks, and a commit index on disk. */
class ProtocolFeaturesTest {
    /** The core replicates its log to all servers, whether they vote or not. */
    private static class WithLearners extends SlowServer {
        WithLearners() {
            super(0, true);
        }

        @Override
        public List<String> abilities() {
            return List.of("members", "learners");
        }
    }

    private static final class NeglectsLearners extends WithLearners {
        @Override
        public void receive(Object message) {
            if (!((Message) message).to().equals("n4")) {
                super.receive(message);
            }
        }
    }

    @Test
    void learnersMustCatchUp() {
        String withLearner = "nodes 4\nvoters 3\nwith learners\nrecover 300\n";
        run(withLearner, WithLearners::new).mustConform();
        run(withLearner.replace("with learners\n", ""), NeglectsLearners::new).mustConform();
        ConformReport report = run(withLearner, NeglectsLearners::new);
        assertEquals(Grade.STALLS, report.grade());
        assertTrue(report.text().contains("but n4 has 0 entries"), report::text);
    }

    @Test
    void defaultRunsHaveLearners() {
        ConformReport report = Conformance.drive(WithLearners::new, ConformOptions.DEFAULT.withRuns(6, 50));
        assertTrue(report.mustConform().details().toString().contains("learners in 1 run"), report.details()::toString);
    }

    /** A follower that stores the commit index first, and then what it has applied. */
    private static final class StoresCommitIndex extends ScriptedServer {
        private final boolean describes;

        StoresCommitIndex(boolean describes) {
            this.describes = describes;
        }

        @Override
        public void start(Config config, List<String> with, List<?> disk, Deeds effects) {
            super.start(config, with, disk, effects);
            for (Object record : disk) {
                term = 1;
                if (record instanceof Entry entry) {
                    log.add(entry);
                } else if (record instanceof Long stored) {
                    commitIndex = stored;
                }
            }
        }

        @Override
        void counted() {
            send(new AppendEntries(term, id, "n2", 0, 0, log, commitIndex));
        }

        @Override
        void followerCommitted() {
            if (commitIndex > 0) {
                Deeds.Written written = did.wrote(commitIndex);
                if (describes) {
                    written.commitIndex(commitIndex);
                }
                did.synced();
                did.wrote("applied");
                did.synced();
            }
        }
    }

    @Test
    void commitIndexOnDiskSurvivesACrashWithinItsStep() {
        // The second message only tells n2 the commit index. n2 crashes once it has stored that.
        String schedule = "nodes 3\n" + ELECTION + "propose n1 x\n" + replication("n2", 1)
                + "deliver n1 n2 AppendEntries 2 crash-after-deeds 2\nrestart n2\n";
        run(schedule, () -> new StoresCommitIndex(true)).mustConform();
        run(schedule, () -> new StoresCommitIndex(false)).mustConform();
    }

    private record Chunk(String from, boolean isLast) {}

    /** A leader that sends n3 its first entry as a snapshot in two chunks, of which only the last has a description. */
    private static final class SendsChunks extends ScriptedServer {
        private final boolean commitsAtFirstChunk;
        private boolean hasFirstChunk = false;

        SendsChunks(boolean commitsAtFirstChunk) {
            this.commitsAtFirstChunk = commitsAtFirstChunk;
        }

        @Override
        void counted() {
            did.sent(new Chunk(id, false), "n3");
            did.sent(new Chunk(id, true), MessageFields.snapshot(term, id, "n3", 1, 1));
        }

        @Override
        public void receive(Object message) {
            if (!(message instanceof Chunk chunk)) {
                super.receive(message);
            } else if (!chunk.isLast) {
                hasFirstChunk = true;
                commitIndex = commitsAtFirstChunk ? 1 : 0;
            } else if (hasFirstChunk) {
                did.wrote("snapshot").snapshot(1, 1);
                did.synced();
                commitIndex = 1;
                send(new AppendEntriesResponse(term, id, chunk.from, true, 1));
            }
        }
    }

    @Test
    void snapshotMayComeInChunks() {
        String before = "nodes 3\n" + ELECTION + "deliver n1 n3 RequestVote 1\npropose n1 x\n" + replication("n2", 1);
        String first = "deliver n1 n3 RequestVoteResponse 1\n";
        String last = "deliver n1 n3 AppendEntries 2\n";
        run(before + first + last, () -> new SendsChunks(false)).mustConform();
        run(before + last + first + last, () -> new SendsChunks(false)).mustConform();
        ConformReport hasty = run(before + first, () -> new SendsChunks(true));
        assertTrue(hasty.text().contains("n3 Ignore: commitIndex"), hasty::text);
    }
}
