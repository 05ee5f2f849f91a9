package dev.checkedraft.truth;

import static dev.checkedraft.cli.CommandRun.raft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.cli.CommandRun;
import dev.checkedraft.explain.Judge;
import dev.checkedraft.explain.TraceAssertions;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.report.LiveValidation;
import dev.checkedraft.report.TraceReport;
import dev.checkedraft.safety.rules.Acceptance;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.validate.TraceValidator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Gives files to the commands and to the API as a user does, and reads nothing but what these print or return. */
final class WaysIn {
    /** A low limit keeps the traces quick that omit much. */
    private static final String FRONTIER = "--frontier=50";

    private static final ObjectMapper JSON = new ObjectMapper();

    /** The exit code of {@code validate}, and its report. */
    record Result(int exit, JsonNode json) {
        boolean isUnsafe() {
            return json.path("grade").asString().equals("unsafe");
        }

        boolean needsWholeRecord() {
            return json.path("needsWholeRecord").asBoolean()
                    || json.at("/violation/needsWholeRecord").asBoolean();
        }

        /** Options that accept each of its divergences. */
        List<String> acceptingDivergences() {
            return json.path("found").findValuesAsString("name").stream()
                    .distinct()
                    .map(name -> "--known=" + name)
                    .toList();
        }

        @Override
        public String toString() {
            return "exit code " + exit + ", "
                    + ((ObjectNode) json.deepCopy()).without(List.of("evidence", "reasons", "before"));
        }
    }

    private WaysIn() {}

    static Result validate(List<String> files, List<String> options) {
        Result result = validateOrRefuse(files, options);
        assertNotEquals(2, result.exit, result::toString);
        return result;
    }

    /** Like {@link #validate}, for files in which a faulty server may have broken the format. */
    static Result validateOrRefuse(List<String> files, List<String> options) {
        return validateWithOnly(
                files, Stream.concat(Stream.of(FRONTIER), options.stream()).toList());
    }

    /** Like {@link #validateOrRefuse}, with the default limits, which allow the witness search. */
    static Result validateWithOnly(List<String> files, List<String> options) {
        List<String> line = new ArrayList<>(List.of("validate", "--format=json"));
        line.addAll(files.size() > 1 ? List.of("--merge") : List.of());
        line.addAll(options);
        line.addAll(files);
        CommandRun run = raft(line.toArray(String[]::new));
        Result result = new Result(run.exit(), JSON.readTree(run.out()));
        assertFalse(result.exit != 0 && result.json.path("verdict").asString().equals("accepted"), result::toString);
        return result;
    }

    /** Asserts that a trace passes or fails alike as a file, in a pipe, followed, drawn, and in the API. */
    static void assertAlike(Path trace, Path page) throws IOException {
        List<String> file = List.of(trace.toString());
        String text = Files.readString(trace);
        Result graded = validate(file, List.of("--fail-on=unsafe"));
        CommandRun piped = CommandRun.withInput(text, "validate", FRONTIER, "--fail-on=unsafe", "-");
        assertEquals(graded.exit, piped.exit(), () -> graded + " as a file, but " + piped);

        Result plain = validate(file, List.of());
        Supplier<String> asFile = () -> trace + " as a file: " + plain;
        boolean passes = plain.exit == 0;
        assertEquals(
                passes, CommandRun.withInput(text, "validate", FRONTIER, "-").exit() == 0, asFile);
        assertEquals(passes, follow(trace) == 0, asFile);
        if (plain.json.path("limit").asString().contains("to decide, the trace must report")) {
            return; // the other ways have no option for the limit
        }
        assertEquals(
                plain.exit,
                raft("render", trace.toString(), "-o", page.toString()).exit(),
                asFile);
        try (TraceReader reader = TraceReader.open(trace)) {
            List<TraceEvent> events = new ArrayList<>();
            for (TraceEvent event = reader.next(); event != null; event = reader.next()) {
                events.add(event);
            }
            TraceValidator validator = TraceValidator.open(reader.header(), ValidatorOptions.DEFAULT.anyRaft(), "t");
            events.forEach(validator::feed);
            assertEquals(passes, !events.isEmpty() && validator.verdict() instanceof Verdict.Accepted, asFile);
            CommandRun strict = raft("validate", "--strict", trace.toString());
            if (strict.exit() != 2) {
                assertEquals(
                        strict.exit() == 0,
                        holds(() -> TraceAssertions.assertConformsStrictly(trace)),
                        strict::toString);
                boolean isAsserted = holds(() -> TraceAssertions.assertConforms(trace));
                assertEquals(isAsserted, holds(() -> TraceAssertions.assertConforms(reader.header(), events)));
                assertTrue(strict.exit() == 3 || isAsserted == (strict.exit() == 0), strict::toString);
                assertEquals(
                        strict.exit() == 0,
                        holds(() -> TraceAssertions.assertConformsStrictly(reader.header(), events)),
                        strict::toString);
            }
        }
    }

    /** Like {@code --follow}, stopped when the file is complete. */
    private static int follow(Path trace) {
        ValidatorOptions all = ValidatorOptions.DEFAULT;
        Judge judge =
                new Judge(new ValidatorOptions(50, all.messages(), all.bytes(), false), Acceptance.NOTHING, false);
        List<TraceReport> reports = new ArrayList<>();
        LiveValidation validation = LiveValidation.of(List.of(trace.toString()), false, true, judge);
        validation.stop();
        try {
            validation.run(reports::add);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        return TraceReport.exit(reports);
    }

    private interface Assertion {
        void run() throws IOException;
    }

    private static boolean holds(Assertion assertion) throws IOException {
        try {
            assertion.run();
            return true;
        } catch (AssertionError e) {
            return false;
        }
    }
}
