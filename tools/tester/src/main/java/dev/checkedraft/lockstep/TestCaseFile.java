package dev.checkedraft.lockstep;

import dev.checkedraft.lockstep.protocol.JavaServer;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.scenario.TestCase;
import dev.checkedraft.text.TextInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads and writes test case files. Each line is {@code input => answer} or blank, and {@code #} starts a comment. */
public final class TestCaseFile {
    private static final String ARROW = " => ";
    private static final int MAX_BYTES = 1 << 26;

    private TestCaseFile() {}

    public static String text(TestCase testCase) {
        StringBuilder text = new StringBuilder();
        for (int k = 0; k < testCase.size(); k++) {
            text.append(testCase.inputs().get(k) + ARROW + testCase.answers().get(k) + "\n");
        }
        return text.toString();
    }

    /** The input on each line of a file; an empty string for a blank line or a comment. */
    static List<String> inputs(Path file) throws IOException {
        return TextInput.read(file, MAX_BYTES)
                .lines()
                .map(line -> line.contains(ARROW) ? line.substring(0, line.indexOf(ARROW)) : line)
                .map(line -> (line.contains("#") ? line.substring(0, line.indexOf('#')) : line).strip())
                .toList();
    }

    /**
     * Reads a file's inputs and recomputes their answers with the Java server, so answers in the file are optional.
     *
     * @throws IllegalArgumentException if the file has no input, or if the Java server has no answer to a line
     */
    public static TestCase read(Path file) throws IOException {
        List<String> lines = inputs(file);
        List<String> inputs = lines.stream().filter(line -> !line.isEmpty()).toList();
        if (inputs.isEmpty()) {
            throw new IllegalArgumentException(file + " has no inputs: expected one on each line");
        }
        JavaServer java = new JavaServer();
        List<String> answers = new ArrayList<>();
        for (int k = 0; k < lines.size(); k++) {
            if (lines.get(k).isEmpty()) {
                continue;
            }
            try {
                answers.add(Line.withoutComment(java.answer(lines.get(k))));
            } catch (RuntimeException e) {
                throw new IllegalArgumentException(file + ":" + (k + 1) + ": " + e.getMessage(), e);
            }
        }
        return new TestCase(inputs, answers);
    }
}
