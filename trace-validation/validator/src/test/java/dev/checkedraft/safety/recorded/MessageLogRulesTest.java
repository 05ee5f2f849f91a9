package dev.checkedraft.safety.recorded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Entry;
import dev.checkedraft.replay.MutatedBytes;
import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.safety.recorded.RuleVerdict.Violation;
import dev.checkedraft.safety.rules.Rule;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.TraceFormatException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks logs of messages that break each rule, and logs that violate the format. */
class MessageLogRulesTest {
    private static final List<String> SERVERS = List.of("a", "b", "c");

    /** In term 1, a leads and commits index 1 with b. Then c gets it, too, and b gets index 2. */
    private static final String START = "a asks 1 0@0; b votes 1 a; a sends 1 0@0 1 0; b acks 1 1; a sends 1 1@1 1 1;"
            + " c acks 1 1; b acks 1 2; ";

    /** The same in a later term, without its beginning. */
    private static final String MIDDLE = "a sends 7 90@7 7 80; b acks 7 91; c acks 7 90; ";

    /**
     * Reads messages such as {@code a sends TERM PREVIOUS-INDEX@TERM ENTRY-TERM[=VALUE] COMMIT}.
     */
    private static List<Map<String, Object>> messages(String text) {
        List<Map<String, Object>> messages = new ArrayList<>();
        for (String line :
                text.replace("START ", START).replace("MIDDLE ", MIDDLE).split("; *", -1)) {
            String[] words = line.split("[ @]", -1);
            Map<String, Object> message = new HashMap<>(Map.of("from", words[0], "term", Long.valueOf(words[2])));
            long index = words[1].equals("votes") ? 0 : Long.parseLong(words[3]);
            message.putAll(
                    switch (words[1]) {
                        case "asks" ->
                            Map.of("type", "RequestVote", "lastLogIndex", index, "lastLogTerm", Long.valueOf(words[4]));
                        case "votes" -> Map.of("type", "RequestVoteResponse", "to", words[3], "voteGranted", true);
                        case "acks" ->
                            Map.of(
                                    "type",
                                    "AppendEntriesResponse",
                                    "to",
                                    words[0].equals("a") ? "b" : "a",
                                    "success",
                                    true,
                                    "matchIndex",
                                    index);
                        default ->
                            Map.of(
                                    "type", "AppendEntries",
                                    "prevLogIndex", index,
                                    "prevLogTerm", Long.valueOf(words[4]),
                                    "entries", List.of(entry(words[5])),
                                    "leaderCommit", Long.valueOf(words[6]));
                    });
            messages.add(message);
        }
        return messages;
    }

    private static Entry entry(String text) {
        String[] parts = (text + "=").split("=", -1);
        return new Entry(Long.parseLong(parts[0]), parts[1]);
    }

    private static RuleVerdict check(String complete, List<Map<String, Object>> messages) throws IOException {
        return MessageLogs.check(
                MessageLogs.text(SERVERS, complete.equals("-") ? Map.of() : Map.of("complete", complete), messages));
    }

    private static Violation violation(RuleVerdict verdict) {
        assertTrue(verdict.isBroken(), verdict::toString);
        return verdict.violations().get(0);
    }

    /** @param lines the line of the violation, and those that show it; the header is line 1 */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        -    | VOTE       | 3 2      | b votes 9 a; b votes 9 c
        run  | VOTE       | 4 5      | a asks 1 0@0; b votes 1 a; a votes 1 c; a sends 1 0@0 1 0; c asks 1 0@0
        -    | LEADER     | 6 5      | MIDDLE c sends 8 90@7 8 80; b sends 8 90@7 8 80
        run  | LEADER     | 10 9     | START b asks 2 2@1; b sends 2 2@1 2 1
        tail | LEADER     | 6 5      | MIDDLE b asks 8 91@7; b sends 8 91@7 8 80
        run  | LEADER     | 10 4     | START b asks 1 0@0; b sends 1 1@1 1 1
        -    | LOG        | 6 5      | MIDDLE a sends 7 90@7 7=x 80; a sends 7 90@7 7=y 80
        -    | LOG        | 6 5      | MIDDLE a sends 7 90@7 7=Aa 80; a sends 7 90@7 7=BB 80
        -    | LOG        | 7 5      | MIDDLE b asks 8 91@7; c votes 8 b; b sends 8 90@7 8 80
        run  | UP_TO_DATE | 10 8 9   | START c asks 2 1@1; b votes 2 c
        run  | UP_TO_DATE | 10 8 9   | START c asks 5 1@1; b votes 5 c; c sends 5 1@1 5 0
        tail | UP_TO_DATE | 6 3 5    | MIDDLE c asks 9 90@7; b votes 9 c
        run  | COMMIT     | 9 7 8    | START a sends 1 2@1 1 3
        -    | COMMIT     | 7 5 6    | MIDDLE a sends 7 91@7 7 91; c asks 8 90@7; c sends 8 90@7 8 80
        run  | COMMIT     | 9        | a asks 1 0@0; b votes 1 a; a sends 1 0@0 1 0; a asks 3 1@1; b votes 3 a; a sends 3 0@0 1 0; b acks 3 1; a sends 3 1@1 3 1
        """)
    void findsViolationInAnyOrder(String complete, Rule rule, String lines, String log) throws IOException {
        List<Map<String, Object>> messages = messages(log);
        Violation broken = violation(check(complete, messages));
        assertEquals(rule, broken.rule(), broken::toString);
        List<String> cited = Stream.concat(Stream.of(broken.at()), broken.shownBy().stream())
                .map(line -> String.valueOf(line.where().line()))
                .toList();
        assertEquals(lines, String.join(" ", cited), broken::toString);
        for (int seed = 0; seed < 10; seed++) {
            RuleVerdict other = check(complete, MessageLogs.shuffled(MessageLogs.byServer(messages), new Random(seed)));
            assertEquals(rule, violation(other).rule(), "seed " + seed);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        the votes may be missing           | -    | START b asks 2 2@1; b sends 2 2@1 2 1
        acknowledged before the log begins | tail | MIDDLE a sends 7 99@7 7 95
        a leader in between lacked it      | run  | a asks 1 0@0; b votes 1 a; a sends 1 0@0 1 0; b acks 1 1; c asks 2 0@0; a votes 2 c; c sends 2 0@0 2 0; a asks 3 0@0; b votes 3 a
        the cluster starts with entries    | run  | a asks 6 5@5; b votes 6 a; a sends 6 5@5 6 5
        and with those of the first term   | run  | a asks 1 3@1; b votes 1 a; a sends 1 3@1 1 3
        an old entry is on every server    | run  | a asks 1 0@0; b votes 1 a; a asks 3 1@1; b votes 3 a; a sends 3 0@0 1 0; b acks 3 1; c acks 3 1; a sends 3 1@1 3 1
        """)
    void acceptsWhatOnlyLooksLikeViolation(String why, String complete, String log) throws IOException {
        RuleVerdict verdict = check(complete, messages(log));
        assertFalse(verdict.isBroken(), why + ": " + verdict);
        assertEquals(complete.equals("run"), verdict.isKept(), verdict::toString);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {"term":1,"from":"a"}                                             | expected a message with "type"
        {"type":"PreVote"}                                                | leave out PreVote
        {"type":"RequestVoteResponse","term":1,"from":"a","to":"b"}       | expected "voteGranted" in RequestVoteResponse, even if it is 0
        {"type":"Heartbeat","term":1,"from":"a","success":true}           | expected no "success" in Heartbeat
        {"type":"Heartbeat","term":0,"from":"a","leaderCommit":0}         | expected a "term" of 1 or more
        {"type":"Heartbeat","term":1,"from":"d","leaderCommit":0}         | expected one of the servers a, b, c
        {"type":"Heartbeat","term":1,"term":1,"from":"a","leaderCommit":0} | appears twice
        {"type":"AppendEntries","term":1,"from":"a","entries":null}       | or their number as {"length":2}, found null
        {"format":"checked-raft-messages"}                                | a second header
        """)
    void namesWhatIsWrongWithLine(String line, String problem) {
        String log = MessageLogs.header(SERVERS, Map.of()) + "\n" + line;
        TraceFormatException e = assertThrows(TraceFormatException.class, () -> MessageLogs.check(log));
        assertTrue(e.line() == 2 && e.problem().contains(problem), e.getMessage());
    }

    @Test
    void noOpInPlaceOfValueIsUndecidedUnlessWitnessesAreDeclared() throws IOException {
        List<Map<String, Object>> log = messages("START a sends 1 2@1 1=x 1; a sends 1 2@1 1 1");
        log.get(log.size() - 1).put("to", "c");
        RuleVerdict verdict = check("run", log);
        assertTrue(verdict.isUndecided() && !verdict.isBroken(), verdict::toString);
        assertTrue(
                MessageLogs.check(MessageLogs.text(SERVERS, Map.of("complete", "run", "witnesses", List.of("c")), log))
                        .isKept());
    }

    @Test
    void halfOfEvenClusterMayCommitButNotElect() throws IOException {
        List<String> four = List.of("a", "b", "c", "d");
        Map<String, Object> complete = Map.of("complete", "run");
        String leads = "a asks 1 0@0; b votes 1 a; a sends 1 0@0 1 0; b acks 1 1; a sends 1 1@1 1 1";
        violation(MessageLogs.check(MessageLogs.text(four, complete, messages(leads))));
        assertTrue(MessageLogs.check(MessageLogs.text(four, complete, messages("c votes 1 a; " + leads)))
                .isKept());
    }

    /** The tests have memory for 512 terms. */
    @Test
    void logWithMoreTermsThanMemoryIsUndecided() throws IOException {
        String votes = IntStream.rangeClosed(1, 600)
                .mapToObj(term -> "b votes " + term + " a")
                .collect(Collectors.joining(";"));
        assertFalse(check("-", messages(votes).subList(0, 500)).isUndecided());
        assertTrue(check("-", messages(votes)).isUndecided());
        violation(check("-", messages("b votes 1 c;" + votes)));
    }

    /** The log of the last leader has an entry of each term, so its entries are looked up through all earlier leaders. */
    @Test
    void saysIfAValueIsSentAgainAfterItWasForgotten() throws IOException {
        String far = IntStream.rangeClosed(1, 17_000)
                .mapToObj(page -> "a sends 1 " + 64 * page + "@1 1=x 0")
                .collect(Collectors.joining("; "));
        for (String last : List.of("", "; a sends 1 64@1 1=y 0")) {
            RuleVerdict verdict = MessageLogs.check(MessageLogs.text(SERVERS, Map.of(), messages(far + last)));
            assertEquals(!last.isEmpty(), verdict.unchecked().toString().contains("m:17002"), verdict::toString);
        }
    }

    @Test
    void findsTermOfEveryEntryInLogOfManyTerms() throws IOException {
        int terms = 40;
        StringBuilder run = new StringBuilder();
        for (int term = 1; term <= terms; term++) {
            run.append("a asks %d %d@%2$d; b votes %1$d a; a sends %1$d %2$d@%2$d %1$d 0;".formatted(term, term - 1));
        }
        for (int index = 1; index < terms; index++) {
            String sends = run + "a sends " + terms + " " + (index - 1) + "@" + (index - 1) + " ";
            assertTrue(check("run", messages(sends + index + " 0")).isKept());
            violation(check("run", messages(sends + (index + 1) + " 0")));
        }
    }

    @Test
    void damagedLogsGetVerdictOrOneLine() throws IOException {
        List<Map<String, Object>> messages = MessageLogs.sentBy(TestRuns.events(1, 3, 70));
        messages.stream()
                .skip(25)
                .forEach(message -> message.computeIfPresent(
                        "entries",
                        (key, all) -> new LogSize(((List<?>) all).size(), ((List<?>) all).isEmpty() ? 0 : 1)));
        String compact = MessageLogs.text(TestRuns.header(3).servers(), Map.of("complete", "run"), messages);
        int verdicts = 0;
        int seeds = Integer.getInteger("raft.seeds", 2000);
        for (int seed = 0; seed < seeds; seed++) {
            String valid = seed % 2 == 0 ? compact : compact.replace(",", ", ").replace(":", ": ");
            byte[] log = MutatedBytes.of(valid.getBytes(UTF_8), 1 + seed % 3, new Random(seed));
            try {
                MessageLogs.check(log);
                verdicts++;
            } catch (TraceFormatException e) {
                assertEquals(1, e.getMessage().lines().count(), "seed " + seed + ": " + e.getMessage());
            }
        }
        assertTrue(verdicts > seeds / 20 && verdicts < seeds - seeds / 20, verdicts + " verdicts");
    }

    @Test
    void logThatFillsTheHeapIsSaidToBeReadOnlyInPart() throws IOException {
        String later = "b asks 2 2@1; c votes 2 b; c asks 3 2@1; b votes 3 c";
        String log = MessageLogs.text(SERVERS, Map.of("complete", "run"), messages("START " + later));
        RuleVerdict verdict = MessageLogs.check(log.getBytes(StandardCharsets.UTF_8), 10_000);
        assertTrue(verdict.isUndecided(), verdict::toString);
        assertTrue(
                String.join("\n", verdict.checked().lines()).contains("not fully read"),
                verdict.checked().lines()::toString);
    }
}
