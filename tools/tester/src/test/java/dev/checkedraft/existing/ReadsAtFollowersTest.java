package dev.checkedraft.existing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.core.Config;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.trace.TraceAction;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.checkerframework.checker.nullness.qual.Nullable;
import org.junit.jupiter.api.Test;

/** Tests an existing implementation whose followers answer reads. */
class ReadsAtFollowersTest {
    private static final ConformOptions OPTIONS = ConformOptions.DEFAULT
            .withRuns(12, 150)
            .withPatience(Duration.ofMinutes(1), Duration.ZERO)
            .withExtras(Set.of(Extra.READS));

    private enum Bug {
        NONE,
        /** The leader names the index of its previous read. */
        OLD_INDEX,
        /** A follower answers as soon as it has an index. */
        NO_WAIT
    }

    private record Ask(String from, String read) {}

    private record Confirm(String from, long term, String read, boolean isResponse) {}

    private record Index(String read, long index) {}

    /** A read at the leader, and the servers that have confirmed it. */
    private record Round(String origin, long term, long index, Set<String> heard) {}

    private final AtomicInteger answersOfFollowers = new AtomicInteger();

    /** The core, with ReadIndex added. A leader names the end of its log as the index. */
    private final class Reading extends SlowServer {
        private final Bug bug;
        private Config config = Config.of("n1", List.of("n1"), 0);
        private Deeds did = new Deeds();
        private long lastIndex = 0;
        private long previousIndex = 0;
        private final Set<String> started = new HashSet<>();
        private final Map<String, Round> rounds = new HashMap<>();
        /** The reads that this server has forwarded, with their indexes once it has them. */
        private final Map<String, Long> waiting = new TreeMap<>();

        Reading(Bug bug) {
            super(0, true);
            this.bug = bug;
        }

        @Override
        public List<String> abilities() {
            return List.of("reads", "follower-reads");
        }

        @Override
        public void start(Config itsConfig, List<String> with, List<?> disk, Deeds effects) {
            super.start(itsConfig, with, disk, effects);
            config = itsConfig;
            did = effects;
        }

        /** A leader has written its no-op, so this is the end of its log. */
        @Override
        void write(@Nullable HardState hardState, @Nullable LogChange log, Deeds effects) {
            super.write(hardState, log, effects);
            lastIndex = log == null ? lastIndex : log.from() - 1 + log.entries().size();
        }

        private long number(String field) {
            return state().map().get(field) instanceof Long number ? number : 0;
        }

        private boolean leads() {
            return "Leader".equals(state().map().get("role"));
        }

        @Override
        public void read(String read) {
            if (leads()) {
                begin(config.id(), read);
            } else {
                started.add(read);
                did.read(TraceAction.START_READ, read);
                waiting.put(read, Long.MAX_VALUE);
                config.peers().forEach(peer -> did.sent(new Ask(config.id(), read), peer));
            }
        }

        private void begin(String origin, String read) {
            if (started.add(read)) {
                did.read(TraceAction.START_READ, read);
                long term = number("currentTerm");
                long index = bug == Bug.OLD_INDEX && !origin.equals(config.id()) ? previousIndex : lastIndex;
                previousIndex = lastIndex;
                rounds.put(read, new Round(origin, term, index, new HashSet<>()));
                config.peers().forEach(peer -> did.sent(new Confirm(config.id(), term, read, false), peer));
                confirmed(config.id(), term, read);
            }
        }

        private void confirmed(String by, long term, String read) {
            Round round = rounds.get(read);
            if (round != null
                    && round.term == term
                    && round.heard.add(by)
                    && 2 * round.heard.size() > config.servers().size()) {
                rounds.remove(read);
                did.read(TraceAction.ANSWER_READ, read, round.index);
                did.sent(new Index(read, round.index), round.origin);
            }
        }

        @Override
        public void receive(Object message) {
            switch (message) {
                case Ask ask -> {
                    if (leads()) {
                        begin(ask.from, ask.read);
                    }
                }
                case Confirm confirm -> {
                    if (confirm.isResponse) {
                        confirmed(confirm.from, confirm.term, confirm.read);
                    } else if (confirm.term == number("currentTerm")) {
                        did.read(TraceAction.CONFIRM_READ, confirm.read);
                        did.sent(new Confirm(config.id(), confirm.term, confirm.read, true), confirm.from);
                    }
                }
                case Index index -> waiting.replace(index.read, bug == Bug.NO_WAIT ? 0 : index.index);
                default -> super.receive(message);
            }
            waiting.entrySet().removeIf(read -> read.getValue() <= number("commitIndex") && answer(read.getKey()));
        }

        private boolean answer(String read) {
            did.read(TraceAction.ANSWER_READ, read);
            answersOfFollowers.incrementAndGet();
            return true;
        }
    }

    @Test
    void followersThatWaitForTheIndexConform() {
        Conformance.drive(() -> new Reading(Bug.NONE), OPTIONS.withRuns(40, 100))
                .mustConform();
        assertTrue(answersOfFollowers.get() >= 5, answersOfFollowers + " answers");
    }

    @Test
    void confirmationCountsIfItsSenderCrashesInThatInput() {
        Schedule schedule = Schedule.parse("""
                nodes 3
                with reads
                timeout n1
                deliver n1 n2 RequestVote
                deliver n2 n1 RequestVoteResponse
                read n1
                deliver n1 n2 RequestVote -1 crash-after-deeds 2
                restart n2
                deliver n2 n1 RequestVoteResponse -1
                """);
        ConformReport report = Conformance.redrive(() -> new Reading(Bug.NONE), OPTIONS, schedule)
                .mustConform();
        assertTrue(report.lines().toString().contains("1 of 1 reads"), report.lines()::toString);
    }

    @Test
    void findsAnOldIndex() {
        ConformReport report = Conformance.drive(() -> new Reading(Bug.OLD_INDEX), OPTIONS.withRuns(100, 150));
        assertTrue(
                report.findings().stream().anyMatch(finding -> finding.name().matches("ReadsAreCurrent|StaleRead")),
                report::text);
    }

    @Test
    void findsAFollowerThatDoesNotWait() {
        ConformOptions searching = OPTIONS.withPatience(Duration.ofMinutes(1), Duration.ofSeconds(2))
                .withRuns(100, 150);
        ConformReport report = Conformance.drive(() -> new Reading(Bug.NO_WAIT), searching);
        assertEquals(Grade.LOSES_DATA, report.grade(), report::text);
        assertTrue(report.text().contains("answered a read without"), report::text);
    }

    @Test
    void processReportsTheIndexOnlyWithAnAnswer() throws ProtocolException {
        AnswerParser answers = new AnswerParser("n1", List.of("n1"));
        String line = "{\"did\":[{\"read\":{\"event\":\"%s\",\"value\":\"r1\",\"index\":7}}]}";
        Deeds effects = new Deeds();
        answers.read(line.formatted("AnswerRead"), effects);
        assertEquals(List.of(new Deeds.Told(TraceAction.ANSWER_READ, "r1", 7L, null)), effects.take());
        assertThrows(ProtocolException.class, () -> answers.read(line.formatted("StartRead"), effects));
    }
}
