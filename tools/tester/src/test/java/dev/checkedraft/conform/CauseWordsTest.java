package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.checkedraft.cause.Cause;
import dev.checkedraft.drive.transcript.Playback;
import dev.checkedraft.drive.transcript.TranscriptText;
import dev.checkedraft.port.Pipe;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.text.TextInput;
import dev.checkedraft.words.CaseFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the reported root causes of bugs injected into the Python port, and of recorded data losses. */
@Tag("saved") // some twenty schedules
class CauseWordsTest {
    @TempDir
    Path folder;

    static List<String> titles() throws IOException {
        return CaseFile.ofTester("causes").titles();
    }

    @ParameterizedTest
    @MethodSource("titles")
    void namesTheCause(String title) throws IOException, InterruptedException, ProtocolException {
        CaseFile cases = CaseFile.ofTester("causes");
        ConformReport report = title.contains(".transcript")
                ? ofTranscript(TextInput.read(PortingKit.MODULE.resolve(title), 1 << 20))
                : ofPlantedBug(title, String.join("\n", cases.input(title)).replace("; ", "\n"));
        assertTrue(report.grade().isAtLeast(Grade.UNSAFE), report::text);
        String words = report.details().stream()
                .filter(line -> line.startsWith("cause") || line.startsWith("lost"))
                .collect(Collectors.joining("\n"));
        cases.assertOutput(title, words);
    }

    @Test
    void saysIfRunIsTooLongForACause() throws IOException, InterruptedException, ProtocolException {
        String schedule = "nodes 3\n" + "propose n3 x\n".repeat(Cause.MAX_EVENTS)
                + "timeout n1\ntimeout n2\ndeliver n1 n3 RequestVote\ndeliver n2 n3 RequestVote";
        ConformReport report = ofPlantedBug("vote-twice", schedule);
        assertTrue(
                report.details().stream().anyMatch(line -> line.startsWith("root-cause analysis was skipped")),
                report.details()::toString);
    }

    private static ConformReport ofTranscript(String text) throws InterruptedException {
        return replay(new Playback(TranscriptText.parse(text)), ConformOptions.DEFAULT, text);
    }

    private ConformReport ofPlantedBug(String id, String schedule)
            throws IOException, InterruptedException, ProtocolException {
        PortingKit.Language python = PortingKit.Language.PYTHON;
        assumeTrue(python.isHere(), "python3 is not installed");
        PortingKit.Bug bug = PortingKit.bugs(python).stream()
                .filter(each -> each.id().equals(id))
                .findFirst()
                .orElseThrow();
        Path port = PortingKit.broken(python, bug, folder);
        try (Interpreter interpreter = new Interpreter(python)) {
            return replay(() -> interpreter.launch(port), ConformOptions.DEFAULT.withExtras(bug.with()), schedule);
        }
    }

    private static ConformReport replay(Pipe.Launcher servers, ConformOptions options, String schedule)
            throws InterruptedException {
        return new Conformance(servers, options.withPatience(PortingKit.PATIENCE, options.shrinking()))
                .replay(Schedule.parse(schedule));
    }
}
