package dev.checkedraft.existing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.safety.rules.Grade;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests an existing implementation whose third server is a witness. */
class WitnessesTest {
    private static final ConformOptions OPTIONS =
            ConformOptions.DEFAULT.withRuns(12, 150).withPatience(Duration.ofMinutes(1), Duration.ZERO);

    /** Sends n3 entries without their values. n3 starts no election. */
    private static class WithWitness extends SlowServer {
        boolean isThird = false;

        WithWitness() {
            super(0, true);
        }

        @Override
        public void start(Config config, List<String> with, List<?> disk, Deeds effects) {
            super.start(config, with, disk, effects);
            isThird = config.id().equals("n3");
        }

        @Override
        public boolean isWitness() {
            return isThird;
        }

        boolean stands() {
            return !isThird;
        }

        @Override
        public void tick() {
            if (stands()) {
                super.tick();
            }
        }

        @Override
        public void electionTimeout() {
            if (stands()) {
                super.electionTimeout();
            }
        }

        @Override
        public void propose(String value) {
            if (stands()) {
                super.propose(value);
            }
        }

        @Override
        Message pack(Message message) {
            if (!(message instanceof AppendEntries all) || !all.to().equals("n3")) {
                return message;
            }
            List<Entry> terms = all.entries().stream()
                    .map(entry -> new Entry(entry.term(), Entry.NO_OP))
                    .toList();
            return new AppendEntries(
                    all.term(), all.from(), all.to(), all.prevLogIndex(), all.prevLogTerm(), terms, all.leaderCommit());
        }

        @Override
        MessageFields describe(Message message) {
            return MessageFields.of(pack(message));
        }
    }

    @Test
    void witnessConforms() {
        Conformance.drive(WithWitness::new, OPTIONS).mustConform();
    }

    @Test
    void otherServersMustGetValues() {
        ConformReport report = Conformance.drive(
                () -> new WithWitness() {
                    @Override
                    public boolean isWitness() {
                        return false;
                    }
                },
                OPTIONS);
        assertEquals(Grade.LOSES_DATA, report.grade(), report::text);
    }

    @Test
    @Tag("long") // searches for safety violations
    void witnessThatLeadsLosesData() {
        ConformReport report = Conformance.drive(
                () -> new WithWitness() {
                    @Override
                    boolean stands() {
                        return true;
                    }
                },
                OPTIONS.withPatience(Duration.ofMinutes(1), Duration.ofSeconds(2))
                        .withRuns(100, 150));
        assertEquals(Grade.LOSES_DATA, report.grade(), report::text);
    }

    @Test
    void processSaysInItsStateThatItIsAWitness() throws ProtocolException {
        AnswerParser answers = new AnswerParser("n3", List.of("n1", "n2", "n3"));
        answers.read("{\"did\":[],\"state\":{\"currentTerm\":0,\"witness\":true}}", new Deeds());
        answers.read("{\"did\":[],\"state\":{\"currentTerm\":1}}", new Deeds());
        assertTrue(answers.isWitness());
    }
}
