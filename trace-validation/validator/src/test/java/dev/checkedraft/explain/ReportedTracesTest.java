package dev.checkedraft.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Entry;
import dev.checkedraft.replay.Divergence;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.safety.recorded.MessageLogs;
import dev.checkedraft.safety.recorded.RuleVerdict;
import dev.checkedraft.safety.recorded.TraceRules;
import dev.checkedraft.safety.rules.Rule;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceLocation;
import dev.checkedraft.trace.TraceMessage;
import dev.checkedraft.words.CaseFile;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Checks the verdicts on the traces in the folder {@code reported}, and what the messages of all samples show alone. */
class ReportedTracesTest {
    @TestFactory
    Stream<DynamicTest> hasTheVerdictOfTheTable() throws IOException {
        Map<String, List<String>> rows = new HashMap<>();
        Files.readAllLines(SampleTrace.RESOURCES.resolve("reported/verdicts.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> List.of(line.split(" +", -1)))
                .forEach(row -> rows.put(row.get(0), row));
        Set<String> withoutFile = new HashSet<>(rows.keySet());
        SampleTrace.reported().forEach(trace -> withoutFile.remove(trace.name()));
        assertEquals(Set.of(), withoutFile, "rows without a trace");
        return SampleTrace.reported().stream()
                .map(trace -> DynamicTest.dynamicTest(trace.name(), () -> {
                    Verdict verdict = trace.validate();
                    List<String> row = rows.get(trace.name());
                    if (row == null) {
                        assertFalse(trace.name().endsWith(".bad"));
                        assertInstanceOf(Verdict.Accepted.class, verdict, verdict::toString);
                    } else {
                        check(trace, verdict, row);
                    }
                    assertFalse(trace.name().endsWith(".ok") && grade(trace).equals("unsafe"));
                }));
    }

    private static void check(SampleTrace trace, Verdict verdict, List<String> row) throws IOException {
        long line;
        String grade = "unsafe";
        String text;
        if (verdict instanceof Verdict.Unsafe unsafe) {
            line = unsafe.where().line();
            text = unsafe.headline();
        } else {
            Divergence divergence =
                    assertInstanceOf(Verdict.Diverged.class, verdict).divergence();
            line = divergence.where().line();
            grade = grade(trace);
            text = ExplainedTracesTest.reasonAndHints(Explanation.of(divergence));
        }
        assertEquals(row.subList(1, 3), List.of(String.valueOf(line), grade), text);
        assertFalse(text.contains("--strict"), text);
        CaseFile.named("reported").assertCase(trace.name(), "line " + line, text);
        assertFalse(trace.name().endsWith(".ok") && grade.equals("unsafe"), text);
    }

    private static String grade(SampleTrace trace) {
        RuleVerdict verdict = rules(trace);
        return verdict.isBroken() ? "unsafe" : verdict.isKept() ? "deviates" : "incomplete";
    }

    private static RuleVerdict rules(SampleTrace trace) {
        TraceRules rules = new TraceRules(trace.header(), "t", false, false);
        for (int k = 0; k < trace.events().size(); k++) {
            rules.add(trace.events().get(k), new TraceLocation("t", k + 2L));
        }
        return rules.verdict(false);
    }

    /** A read looks stale if the line is lost in which its server commits, and the verdict says so. */
    @Test
    void noPartOfGoodTraceIsUnsafe() throws IOException {
        for (SampleTrace trace : SampleTrace.reported()) {
            List<TraceEvent> events = trace.events();
            for (int k = 0; k < events.size() && trace.name().endsWith(".ok"); k++) {
                List<TraceEvent> without = new ArrayList<>(events);
                String node = without.remove(k).node();
                List<TraceEvent> others = events.stream()
                        .filter(event -> !event.node().equals(node))
                        .toList();
                for (List<TraceEvent> part : List.of(events.subList(k, events.size()), without, others)) {
                    List<RuleVerdict.Violation> found = rules(trace.with(part)).violations().stream()
                            .filter(violation -> violation.rule() != Rule.READ || !violation.needsWholeRecord())
                            .toList();
                    assertEquals(List.of(), found, trace.name() + ", event " + k + ": " + part.size());
                }
            }
        }
    }

    /** FORMAT.md has these numbers. */
    @Test
    void messagesAloneRefuseSomeBadTracesAndNoGoodOne() throws IOException {
        Map<String, Integer> counts = new TreeMap<>();
        for (SampleTrace trace : SampleTrace.all()) {
            Verdict verdict = trace.validate();
            boolean isRefused = checkMessages(trace, verdict).isBroken();
            if (verdict instanceof Verdict.Accepted || trace.name().endsWith(".ok")) {
                assertFalse(isRefused || grade(trace).equals("unsafe"), trace.name());
                counts.merge("good", 1, Integer::sum);
            } else {
                String kind = isRefused ? "refused" : whyNotRefused(trace, verdict);
                counts.merge(kind, 1, Integer::sum);
            }
        }
        System.out.println("traces reduced to their messages: " + counts);
        assertTrue(counts.get("refused") >= 10 && counts.get("good") >= 60, counts::toString);
    }

    private static String whyNotRefused(SampleTrace trace, Verdict verdict) {
        if (!(verdict instanceof Verdict.Diverged diverged)) {
            return "a read";
        } else if (trace.header().membership() != null) {
            return "voters change";
        }
        Explanation why = Explanation.of(diverged.divergence());
        boolean isInMessage =
                diverged.divergence().event().action().isSend() || why.name().contains("sent.");
        return why.isNeverSent() ? "a message is handled that nobody sent" : isInMessage ? "a message" : "a state";
    }

    /** Up to a divergence, the replay knows all fields of the messages. Other messages may lack some, and are left out. */
    private static RuleVerdict checkMessages(SampleTrace trace, Verdict verdict) throws IOException {
        List<Map<String, Object>> messages = new ArrayList<>();
        List<TraceEvent> rest = trace.events();
        if (verdict instanceof Verdict.Diverged diverged) {
            Divergence divergence = diverged.divergence();
            divergence
                    .sent()
                    .forEach(sent -> messages.add(
                            0, new HashMap<>(divergence.spec().cluster().fields(sent))));
            rest = rest.subList((int) divergence.where().line() - 2, rest.size());
        }
        TraceHeader header = trace.header();
        boolean isComplete = header.initial().isEmpty()
                && header.membership() == null
                && header.omits().isEmpty();
        for (TraceEvent event : rest) {
            Map<String, Object> message = MessageLogs.sentBy(event);
            if (message != null && event.state().get("currentTerm") instanceof Long term) {
                message.putIfAbsent("term", term);
            }
            if (message != null && hasAllFields(message)) {
                messages.add(message);
            } else if (event.action().isSend() || event.action().sends() != null) {
                isComplete = false;
            }
        }
        messages.forEach(message -> message.computeIfPresent("entries", (key, entries) -> withoutOmitted(entries)));
        messages.removeIf(message -> TraceMessage.named(String.valueOf(message.get("type"))) == null
                || message.get("term").equals(0L));
        Map<String, Object> keys = new HashMap<>();
        keys.put("complete", isComplete ? "run" : null);
        keys.put("quorums", header.quorums());
        return MessageLogs.check(MessageLogs.text(header.servers(), keys, messages));
    }

    private static boolean hasAllFields(Map<String, Object> message) {
        TraceMessage kind = TraceMessage.named(String.valueOf(message.get("type")));
        return kind.fields().stream()
                .allMatch(field ->
                        message.containsKey(field) || (field.equals("to") && kind == TraceMessage.REQUEST_VOTE));
    }

    private static Object withoutOmitted(Object entries) {
        return entries instanceof List<?> list
                ? list.stream()
                        .map(Entry.class::cast)
                        .map(entry -> entry.value().equals(Entries.OMITTED) ? Entry.noOp(entry.term()) : entry)
                        .toList()
                : entries;
    }
}
