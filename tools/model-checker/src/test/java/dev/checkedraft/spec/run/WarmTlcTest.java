package dev.checkedraft.spec.run;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.result.CheckResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tlc2.util.BufferedRandomAccessFile;

class WarmTlcTest {
    /**
     * Checks one model in a fresh JVM, and then repeatedly in a reused JVM after other models. Those have different
     * variables and definitions, and some violate their properties. The results must be the same.
     */
    @Test
    @Tag("long") // checks the model five times
    void aRunDoesNotDependOnThoseBeforeItInTheSameJvm() throws Exception {
        Model model =
                ProjectSpec.files().models().find("witness-leader-restart").orElseThrow();
        CheckResult alone =
                new ModelChecker(ProjectSpec.files(), ProjectSpec.options().forBriefRun()).check(model);
        assertNotNull(alone.counterexample());
        ModelChecker tiny = ProjectSpec.warmChecker(Tiny.files());
        for (String name : List.of("ok", "invariant", "stuttering", "stuttering")) {
            Model before = Tiny.model(name);
            assertEquals(Optional.empty(), before.expect().differenceFrom(tiny.check(before)));
            assertEquals(
                    reproducibleParts(alone),
                    reproducibleParts(ProjectSpec.check(ProjectSpec.files(), model)),
                    () -> "after " + name);
        }
    }

    @Test
    void filesThatTlcClosedTwiceDoNotShareABufferInTheNextRun(@TempDir Path directory) throws Exception {
        BufferedRandomAccessFile before = file(directory, "before");
        before.close();
        before.close();
        TlcAgain.forgetBuffers();
        try (BufferedRandomAccessFile one = file(directory, "one");
                BufferedRandomAccessFile other = file(directory, "other")) {
            one.write(1);
            other.write(2);
        }
        assertArrayEquals(new byte[] {1}, Files.readAllBytes(directory.resolve("one")));
        assertArrayEquals(new byte[] {2}, Files.readAllBytes(directory.resolve("other")));
    }

    private static BufferedRandomAccessFile file(Path directory, String name) throws IOException {
        return new BufferedRandomAccessFile(directory.resolve(name).toString(), "rw");
    }

    private static final Pattern RECORD = Pattern.compile("\\[([^\\[\\]]*\\|->[^\\[\\]]*)]");

    /** Sorts the fields of each record in a counterexample. TLC orders fields by when the JVM first saw their names. */
    private static String sorted(String counterexample) {
        return RECORD.matcher(counterexample)
                .replaceAll(record -> Matcher.quoteReplacement(
                        Stream.of(record.group(1).split(", ")).sorted().collect(joining(", ", "[", "]"))));
    }

    /** The parts of a result that must be reproducible: everything except the elapsed time. */
    private static List<Object> reproducibleParts(CheckResult result) {
        return List.of(
                result.outcome(),
                result.generated(),
                result.distinct(),
                result.depth(),
                sorted(String.valueOf(result.counterexample())));
    }
}
