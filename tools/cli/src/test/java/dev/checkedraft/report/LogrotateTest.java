package dev.checkedraft.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.delivery.PlainValidation;
import dev.checkedraft.delivery.SampleTrace;
import dev.checkedraft.explain.Judge;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.safety.rules.Acceptance;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Checks the verdict of {@code --follow} under each of logrotate's ways to rotate a file. The files change while the
 * validator would wait, in the same thread, so the tests are deterministic.
 */
class LogrotateTest {
    private static final Judge JUDGE = new Judge(ValidatorOptions.DEFAULT.anyRaft(), Acceptance.NOTHING, false);
    private static final long SEED = 1;

    private final Iterator<String> correct = SampleTrace.correct(SEED, 100).iterator();

    @TempDir
    private Path folder;

    private Path log;
    private Path renamed;
    private FollowedTrace trace;

    private interface Change {
        void make() throws IOException;
    }

    @BeforeEach
    void startLog() throws IOException {
        log = Files.createFile(folder.resolve("t.ndjson"));
        renamed = folder.resolve("t.ndjson.1");
        writeCorrect();
    }

    /** Makes the next change whenever the validator has caught up, and then stops the validator. */
    private JsonNode follow(Change... changes) throws IOException {
        Iterator<Change> next = List.of(changes).iterator();
        trace = new FollowedTrace(log, () -> {
            try {
                (next.hasNext() ? next.next() : (Change) trace::stop).make();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        try (FollowedTrace source = trace) {
            return PlainValidation.parse(new RunValidation(List.of(source), JUDGE, Set.of())
                    .reportLive()
                    .json());
        }
    }

    private static Change atOnce(Change... changes) {
        return () -> {
            for (Change change : changes) {
                change.make();
            }
        };
    }

    private void writeCorrect() throws IOException {
        for (int k = 0; k < 10; k++) {
            Files.writeString(log, correct.next() + "\n", StandardOpenOption.APPEND);
        }
    }

    private static void writeImpossible(Path file) throws IOException {
        Files.writeString(file, SampleTrace.IMPOSSIBLE + "\n", StandardOpenOption.APPEND);
    }

    private void renameTo(Path name) throws IOException {
        Files.move(log, name);
        Files.createFile(log);
    }

    private void rename() throws IOException {
        renameTo(renamed);
    }

    private Path compressed(int number) {
        return folder.resolve("t.ndjson." + number + ".gz");
    }

    private void writeCompressedCopy() throws IOException {
        int free = 1;
        while (Files.exists(compressed(free))) {
            free++;
        }
        for (int k = free; k > 1; k--) {
            Files.move(compressed(k - 1), compressed(k));
        }
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(compressed(1)))) {
            Files.copy(renamed, out);
        }
    }

    private void compress() throws IOException {
        writeCompressedCopy();
        Files.delete(renamed);
    }

    private void shred() throws IOException {
        byte[] noise = new byte[(int) Files.size(renamed) + 4096];
        new Random(SEED).nextBytes(noise);
        Files.write(renamed, noise, StandardOpenOption.WRITE);
        Files.delete(renamed);
    }

    private static void assertVerdict(String expected, JsonNode report) {
        assertEquals(expected, report.path("verdict").asString(), report::toString);
    }

    private static void assertUndecidedWithAdvice(JsonNode report) {
        assertVerdict("undecided", report);
        assertTrue(report.path("limit").asString().contains("delaycompress"), report::toString);
    }

    @Test
    void delayedCompressionPassesAcrossSeveralRotations() throws IOException {
        List<Change> changes = new ArrayList<>(List.of(this::rename, this::writeCorrect));
        for (int k = 0; k < 5; k++) {
            changes.addAll(List.of(this::compress, this::rename, this::writeCorrect));
        }
        assertVerdict("accepted", follow(changes.toArray(Change[]::new)));
    }

    @Test
    void renamingIntoAnotherDirectoryPasses() throws IOException {
        Path old = Files.createDirectory(folder.resolve("old"));
        assertVerdict("accepted", follow(() -> renameTo(old.resolve("t.ndjson.1")), this::writeCorrect));
    }

    @Test
    void impossibleEventInTheRenamedFileDiverges() throws IOException {
        assertVerdict("diverged", follow(this::rename, () -> writeImpossible(renamed), this::writeCorrect));
    }

    /** The compressed copy has the size that the validator has read, so it suggests that nothing was lost. */
    @Test
    void eventThatIsShreddedAfterCompressionIsNotPassed() throws IOException {
        assertUndecidedWithAdvice(follow(
                atOnce(this::rename, this::writeCompressedCopy),
                atOnce(() -> writeImpossible(renamed), this::shred),
                this::writeCorrect));
    }

    @Test
    void eventThatIsShreddedAfterTheNextFileHasBegunIsNotPassed() throws IOException {
        assertUndecidedWithAdvice(
                follow(this::rename, this::writeCorrect, atOnce(() -> writeImpossible(renamed), this::shred)));
    }

    @Test
    void eventInAFileThatIsCompressedUnseenIsNotPassed() throws IOException {
        Change rotate = atOnce(this::rename, this::compress);
        assertUndecidedWithAdvice(follow(atOnce(rotate, () -> writeImpossible(log), rotate), this::writeCorrect));
    }

    @Test
    void compressionWithoutDelayIsUndecided() throws IOException {
        assertUndecidedWithAdvice(follow(this::rename, this::writeCorrect, this::compress));
    }

    @Test
    void divergenceBeforeCompressionStands() throws IOException {
        assertVerdict(
                "diverged",
                follow(atOnce(() -> writeImpossible(log), this::rename, this::compress, this::writeCorrect)));
    }

    @Test
    void renameCopyIsUndecided() throws IOException {
        Path temporary = folder.resolve("t.ndjson.tmp");
        assertUndecidedWithAdvice(follow(
                () -> renameTo(temporary),
                this::writeCorrect,
                atOnce(() -> Files.copy(temporary, renamed), () -> Files.delete(temporary))));
    }

    @Test
    void eventThatIsCopiedAndTruncatedIsNotPassed() throws IOException {
        assertUndecidedWithAdvice(follow(
                atOnce(() -> writeImpossible(log), () -> Files.copy(log, renamed), () -> Files.writeString(log, "")),
                this::writeCorrect));
    }
}
