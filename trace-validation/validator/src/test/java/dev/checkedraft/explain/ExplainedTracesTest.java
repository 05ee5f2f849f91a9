package dev.checkedraft.explain;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.replay.Divergence;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.TraceFormatException;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.validate.TraceValidator;
import dev.checkedraft.words.CaseFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Validates the traces in {@code words/hints.txt} and {@code words/known-bugs.txt}, and compares their explanations. Besides
 * the lines of its trace, a case may have these:
 *
 * <ul>
 *   <li>{@code after TITLE}: the trace begins with that of another case;
 *   <li>{@code strict}: only Raft.tla is allowed;
 *   <li>{@code complete}: no event can be missing, as in a run of conform;
 *   <li>{@code in full}: the whole explanation is shown, not only the reason and the hints.
 * </ul>
 *
 * <p>The line that begins with {@code =} has the verdict. It is never rewritten, so that new words cannot hide another
 * verdict or a lost hint.
 */
class ExplainedTracesTest {
    private static final String AFTER = "after ";

    private record Outcome(String verdict, String words) {}

    @TestFactory
    Stream<DynamicTest> hints() throws IOException {
        return tests(CaseFile.named("hints"));
    }

    @TestFactory
    Stream<DynamicTest> knownBugs() throws IOException {
        return tests(CaseFile.named("known-bugs"));
    }

    private static Stream<DynamicTest> tests(CaseFile file) {
        return file.titles().stream()
                .map(title -> DynamicTest.dynamicTest(title, () -> {
                    List<String> input = file.input(title);
                    Outcome outcome = validate(trace(file, title), input);
                    assertEquals(input.get(input.size() - 1), "= " + outcome.verdict(), title + ": " + outcome.words());
                    file.assertOutput(title, outcome.words());
                }));
    }

    static String trace(CaseFile file, String title) {
        StringBuilder trace = new StringBuilder();
        for (String line : file.input(title)) {
            if (line.startsWith(AFTER)) {
                trace.append(trace(file, line.substring(AFTER.length())));
            } else if (line.startsWith("{")) {
                trace.append(line.replace('\'', '"')).append('\n');
            }
        }
        return trace.toString();
    }

    private static Outcome validate(String trace, List<String> options) throws IOException {
        try (TraceReader reader =
                TraceReader.open(new ByteArrayInputStream(trace.getBytes(UTF_8)), "t", TraceLimits.DEFAULT)) {
            Verdict verdict = TraceValidator.validate(
                    reader, options.contains("strict") ? ValidatorOptions.DEFAULT : ValidatorOptions.DEFAULT.anyRaft());
            if (verdict instanceof Verdict.Diverged diverged) {
                return explain(diverged.divergence(), options);
            }
            return new Outcome(
                    verdict instanceof Verdict.Accepted ? "accepted" : verdict.toString(),
                    verdict.evidence().choices().keySet().stream()
                            .map(choice -> "choice: " + choice)
                            .sorted()
                            .collect(Collectors.joining("\n")));
        } catch (TraceFormatException e) {
            return new Outcome("malformed in line " + e.line(), e.problem());
        }
    }

    private static Outcome explain(Divergence divergence, List<String> options) {
        Explanation why =
                options.contains("complete") ? Explanation.ofCompleteTrace(divergence) : Explanation.of(divergence);
        String words = options.contains("in full")
                // Any edit of the spec moves its lines.
                ? why.text(false).replaceAll("\\.tla:\\d+(:\\d+)?", ".tla")
                : reasonAndHints(why);
        return new Outcome(
                "line " + divergence.where().line() + ", " + why.name() + ", hints: "
                        + why.causes().size(),
                words);
    }

    static String reasonAndHints(Explanation why) {
        List<String> hints =
                why.causes().stream().map(cause -> "likely: " + cause).toList();
        boolean hintIsReason = !hints.isEmpty() && why.causes().get(0).startsWith(why.why());
        return (hintIsReason ? "" : why.why() + "\n") + String.join("\n", hints);
    }
}
