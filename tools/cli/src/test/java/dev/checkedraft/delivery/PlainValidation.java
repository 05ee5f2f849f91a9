package dev.checkedraft.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The oracle for traces that arrive in pieces: plain {@code raft validate} on one file with all that was written. */
public final class PlainValidation {
    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    /**
     * What must not depend on how a trace arrives.
     *
     * @param line the line of the finding, counted from the start of the trace; 0 if there is none
     */
    public record Result(String verdict, String grade, long events, long line) {
        /** The result in a JSON report, with its line counted from the start of the file that it names. */
        public static Result of(JsonNode report) {
            return new Result(
                    report.path("verdict").asString(),
                    report.path("grade").asString(),
                    report.path("evidence").path("events").asLong(),
                    report.path("line").asLong());
        }
    }

    private final Path scratch;
    private final List<String> options;

    /** @param scratch a directory for the oracle's own file */
    public PlainValidation(Path scratch, String... options) {
        this.scratch = scratch;
        this.options = List.of(options);
    }

    public static JsonNode parse(String report) {
        return JSON.readTree(report);
    }

    /** The JSON reports of {@code raft validate} with these arguments. */
    public List<JsonNode> reports(String... arguments) {
        List<String> command = new ArrayList<>(List.of("validate", "--format=json"));
        command.addAll(options);
        command.addAll(List.of(arguments));
        CommandRun run = CommandRun.raft(command.toArray(String[]::new));
        List<JsonNode> reports = new ArrayList<>();
        for (String line : run.out().lines().toList()) {
            reports.add(parse(line));
        }
        assertTrue(!reports.isEmpty(), run::toString);
        return reports;
    }

    /** The result for a file with this text. */
    public Result of(String text) throws IOException {
        return Result.of(
                reports(Files.writeString(scratch.resolve("whole.ndjson"), text).toString())
                        .get(0));
    }

    /** The result in a report on what a server has written. */
    public static Result of(JsonNode report, WritingServer server) {
        Result result = Result.of(report);
        long line = result.line == 0 ? 0 : server.line(report.path("file").asString(), result.line);
        return new Result(result.verdict, result.grade, result.events, line);
    }

    /**
     * Asserts that the report of a stopped {@code --follow} is that of plain validation, or is undecided for a true reason.
     *
     * @return the verdict, or the kind of reason
     */
    public String assertAgrees(JsonNode followed, WritingServer server) throws IOException {
        return assertAgrees(followed, server, true);
    }

    /** The same, except for the grade: the server may have written more lines after a divergence was graded. */
    public void assertAgreesWhileWriting(JsonNode followed, WritingServer server) throws IOException {
        assertAgrees(followed, server, false);
    }

    private String assertAgrees(JsonNode followed, WritingServer server, boolean comparesGrade) throws IOException {
        Result result = of(followed, server);
        String limit = followed.path("limit").asString();
        if (Stream.of("was truncated", "was rotated away", "was compressed or copied")
                .anyMatch(limit::contains)) {
            assertTrue(server.mayHaveLostLines(), followed::toString);
            return "lost lines";
        }
        String written = server.written();
        int lastLine = written.lastIndexOf('\n') + 1;
        String complete = isWhole(written.substring(lastLine)) ? written : written.substring(0, lastLine);
        boolean isCutOff = !complete.equals(written);
        Result expected = of(complete);
        if (limit.contains("before this line was complete")) {
            assertTrue(isCutOff && (expected.verdict.equals("accepted") || expected.events == 0), followed::toString);
            assertEquals(
                    new Result(
                            "undecided", "", expected.events, complete.lines().count() + 1),
                    result);
            return "half a line";
        }
        assertTrue(!isCutOff || !result.verdict.equals("accepted") || server.hasOnlyBegunPart(), followed::toString);
        // After a loss, an earlier divergence stands, but the trace cannot be read again to grade it.
        if (!comparesGrade || (server.mayHaveLostLines() && result.grade.equals("incomplete"))) {
            expected = new Result(expected.verdict, result.grade, expected.events, expected.line);
        }
        assertEquals(expected, result, followed::toString);
        return result.verdict;
    }

    private static boolean isWhole(String line) {
        try {
            return parse(line).isObject();
        } catch (JacksonException e) {
            return false;
        }
    }
}
