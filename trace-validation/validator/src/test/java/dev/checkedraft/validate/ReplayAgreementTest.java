package dev.checkedraft.validate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.replay.Corruptions;
import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceFormatException;
import dev.checkedraft.trace.TraceHeader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** On the shipped spec, the replay against Next must give the verdicts of the compiled replay, at the same lines. */
@Tag("long") // 1,000 traces, in TLC's interpreter
class ReplayAgreementTest {
    private static final List<String> OPTIONAL = List.of("votedFor", "votesGranted", "matchIndex", "commitIndex");

    @Test
    void bothReplaysAgreeOnCorruptedTraces() {
        Map<String, Integer> verdicts = new TreeMap<>();
        for (int seed = 0; seed < 1000; seed++) {
            Random random = new Random(seed);
            TraceHeader whole = TestRuns.header(2 + seed % 4);
            Corruptions.Corrupted corrupted = new Corruptions(random, whole.servers())
                    .corrupt(TestRuns.events(seed, whole.servers().size(), 150));
            boolean isPartial = seed % 3 == 0;
            Set<String> observes = new HashSet<>(whole.observes());
            observes.removeIf(field -> isPartial && OPTIONAL.contains(field));
            TraceHeader header = new TraceHeader(whole.servers(), observes, Map.of());
            List<TraceEvent> events = corrupted.events().stream()
                    .map(event -> isPartial && random.nextBoolean() ? partial(event, observes) : event)
                    .toList();

            TraceValidator compiled = TraceValidator.open(header);
            events.forEach(compiled::feed);
            Verdict next = new VariantValidator(ValidatorOptions.DEFAULT).validate("trace", header, events);
            assertEquals(
                    outcome(compiled.verdict()), outcome(next), "seed " + seed + ", " + corrupted.what() + ": " + next);
            verdicts.merge(next.getClass().getSimpleName(), 1, Integer::sum);
        }
        System.out.println(verdicts);
        assertTrue(
                verdicts.getOrDefault("Accepted", 0) > 50 && verdicts.getOrDefault("Rejected", 0) > 500,
                verdicts.toString());
    }

    private static TraceEvent partial(TraceEvent event, Set<String> observes) {
        Map<String, Object> state = new LinkedHashMap<>(event.state());
        state.keySet().retainAll(observes);
        Map<String, Object> msg = event.msg();
        if (msg != null) {
            msg = new LinkedHashMap<>(msg);
            msg.keySet().removeAll(List.of("type", "prevLogTerm", "lastLogTerm"));
        }
        return new TraceEvent(event.action(), event.node(), msg, null, event.value(), state);
    }

    private static String outcome(Verdict verdict) {
        if (verdict instanceof Verdict.Diverged diverged) {
            return "diverged at " + diverged.divergence().where();
        } else if (verdict instanceof Verdict.Rejected rejected && !rejected.isUnsafe()) {
            return "diverged at " + rejected.where();
        }
        return verdict.getClass().getSimpleName() + " after "
                + verdict.evidence().events();
    }

    /** Whatever the bytes, the result is a verdict or one line about the format. */
    @Test
    void damagedLinesNeverCrashTheReplay() throws IOException {
        String text = new String(
                VariantValidator.lines(TestRuns.header(3), TestRuns.events(1, 3, 30)), StandardCharsets.UTF_8);
        List<MatchResult> tokens = Pattern.compile("\"\\w*\"|\\d+|\\[[^\\[\\]]*]|\\{[^{}]*}")
                .matcher(text)
                .results()
                .toList();
        List<String> odd =
                List.of("null", "-1", "1.5", "1e99", "NaN", "[]", "{}", "[null]", "true", "", "[[{}]]", "\"args\"");
        for (int seed = 0; seed < 3000; seed++) {
            Random random = new Random(seed * 7919L);
            MatchResult token = tokens.get(random.nextInt(tokens.size()));
            String other = random.nextBoolean()
                    ? odd.get(random.nextInt(odd.size()))
                    : tokens.get(random.nextInt(tokens.size())).group();
            try {
                Verdict verdict = NextReplayTest.validate(
                        ValidatorOptions.DEFAULT,
                        text.substring(0, token.start()) + other + text.substring(token.end()));
                assertFalse(
                        verdict instanceof Verdict.Undecided open
                                && !open.limit().contains("too many values"),
                        "seed " + seed + ": " + verdict);
            } catch (TraceFormatException e) {
                assertEquals(1, e.problem().lines().count(), "seed " + seed);
            }
        }
    }
}
