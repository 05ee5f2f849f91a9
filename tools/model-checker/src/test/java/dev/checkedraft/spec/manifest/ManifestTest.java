package dev.checkedraft.spec.manifest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckResult;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ManifestTest {
    private static final String MODEL = """
            {"name": "a", "module": "M", "config": "a.cfg", "mode": "check", "kind": "safety", "about": "x",
             "with": ["N = 2"], "build": true, "expect": {"violation": true, "property": "P", "distinct": 7, "depth": 3}}""";

    @TempDir
    private Path directory;

    @Test
    void readsAModel() throws IOException {
        Model model = models("{\"models\": [" + MODEL + "]}").find("a").orElseThrow();
        assertEquals(
                new Model(
                        "a",
                        "M",
                        "a.cfg",
                        List.of("N = 2"),
                        Model.Mode.CHECK,
                        Model.Kind.SAFETY,
                        "x",
                        "",
                        true,
                        new Model.Expectation(true, "P", 7, 3),
                        List.of(),
                        ""),
                model);
    }

    /** An error says in one line what is wrong, and where. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "{\"models\": []}                                  | no models",
                "{}                                                | no models",
                "[]                                                | :1:1: Cannot deserialize",
                "{\"models\": [3]}                                 | :1:13: Cannot construct",
                "{\"models\": [{\"name\": 3}]}                     | :1:22: Cannot coerce Integer value (3)",
                "{\"models\": [{\"name\": \"a\"}]}                 | :1:25: Invalid `null` value encountered for property \"module\"",
                "{\"models\": [{\"name\": \"a\", \"name\": \"b\"}]}| :1:",
                "{\"models\":                                      | :1:",
                "{\"models\": null}                                | no models",
                "{\"models\": []} {}                               | :1:",
            })
    void rejectsWhatIsNoManifest(String text, String message) {
        IOException error = assertThrows(IOException.class, () -> models(text));
        String said = String.valueOf(error.getMessage());
        assertTrue(said.contains(message) && said.contains("models.json"), said);
        assertEquals(1, said.lines().count(), said);
    }

    @Test
    void rejectsAnUnknownModeAndAnUnknownField() {
        assertThrows(IOException.class, () -> models("{\"models\": [" + MODEL.replace("check", "guess") + "]}"));
        assertThrows(IOException.class, () -> models("{\"models\": [" + MODEL.replace("violation", "maybe") + "]}"));
    }

    @Test
    void locatesAnUnknownFieldAtTheEndOfItsObject() {
        IOException error = assertThrows(IOException.class, () -> models("{\"mood\": 1,\n \"models\": []}"));
        assertTrue(String.valueOf(error.getMessage()).contains("models.json:2:15: Unrecognized"), error::toString);
    }

    @Test
    void reportsAMissingFileAsSuch() {
        assertThrows(FileNotFoundException.class, () -> Models.read(directory.resolve("missing.json")));
    }

    @Test
    void rejectsTwoModelsOfOneName() {
        assertThrows(IOException.class, () -> models("{\"models\": [" + MODEL + "," + MODEL + "]}"));
    }

    /** A name may be followed by another, which must be there. */
    @Test
    void readsWhichModelComesNext() throws IOException {
        String first = MODEL.replace("\"build\"", "\"then\": \"b\", \"build\"");
        String second = MODEL.replace("\"name\": \"a\"", "\"name\": \"b\"");
        Models models = models("{\"models\": [" + first + "," + second + "]}");
        Model a = models.find("a").orElseThrow();
        assertEquals(List.of(a, models.find("b").orElseThrow()), models.from(a));
        IOException error = assertThrows(IOException.class, () -> models("{\"models\": [" + first + "]}"));
        assertTrue(String.valueOf(error.getMessage()).endsWith("the \"then\" field of a names unknown model b"));
    }

    @Test
    void saysHowAResultDiffersFromWhatIsExpected() throws IOException {
        Model.Expectation expect =
                models("{\"models\": [" + MODEL + "]}").all().get(0).expect();
        assertEquals(Optional.empty(), expect.differenceFrom(result(violation("P"), 7, 3)));
        assertEquals(
                Optional.of("expected a violation of P, found Q"), expect.differenceFrom(result(violation("Q"), 7, 3)));
        assertEquals(
                Optional.of("expected 7 distinct states, found 8"),
                expect.differenceFrom(result(violation("P"), 8, 3)));
        assertEquals(Optional.of("expected depth 3, found 4"), expect.differenceFrom(result(violation("P"), 7, 4)));
        assertEquals(
                Optional.of("expected a violation of P"), expect.differenceFrom(result(new CheckOutcome.Ok(), 7, 3)));
        assertEquals(
                Optional.of("no time"), expect.differenceFrom(result(new CheckOutcome.Undecided("no time"), 7, 3)));
        assertFalse(Model.Expectation.ok()
                .differenceFrom(result(violation("P"), 7, 3))
                .isEmpty());
    }

    private static CheckOutcome violation(String property) {
        return new CheckOutcome.Violation(CheckOutcome.Kind.INVARIANT, List.of(property));
    }

    private static CheckResult result(CheckOutcome outcome, long distinct, int depth) {
        return new CheckResult(outcome, 10, distinct, 0, depth, 1, null, null, null, List.of());
    }

    private Models models(String text) throws IOException {
        return Models.read(Files.writeString(directory.resolve("models.json"), text));
    }
}
