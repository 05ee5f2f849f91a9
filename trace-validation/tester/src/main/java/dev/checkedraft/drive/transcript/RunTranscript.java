package dev.checkedraft.drive.transcript;

import dev.checkedraft.port.Failure;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The lines that the servers of an existing Raft read and wrote in one run.
 *
 * @param capabilities the program's answer to its very first input, in which it lists what it supports
 * @param exchanges those of one server after those of another, each in the order of time
 */
public record RunTranscript(String capabilities, List<Exchange> exchanges) {
    public RunTranscript {
        exchanges = List.copyOf(exchanges);
    }

    /**
     * An input of a server, and what came of it.
     *
     * @param answer the line that the server answered; if it failed, how, as the rest of a sentence about the server
     * @param failure how the process failed to answer; null if it answered
     * @param lastWords the last lines that a process which failed wrote to stderr
     */
    record Exchange(String input, String answer, Failure.@Nullable Kind failure, List<String> lastWords) {
        static Exchange answered(String input, String answer) {
            return new Exchange(input, answer, null, List.of());
        }

        boolean isStart() {
            return isStart(input);
        }

        static boolean isStart(String input) {
            return input.startsWith("{\"start\":");
        }
    }
}
