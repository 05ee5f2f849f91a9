package dev.checkedraft.drive;

import java.util.List;

/**
 * The protocol lines exchanged with one process during a run.
 *
 * @param node the node's name
 * @param inputs the lines sent to the process
 * @param answers its responses; one fewer than {@code inputs} if it failed to answer the last
 */
public record Conversation(String node, List<String> inputs, List<String> answers) {
    public Conversation {
        // Lines is not copied: its process appends to it until the run ends, and a copy would format every line.
        inputs = inputs instanceof DrivenProcess.Lines ? inputs : List.copyOf(inputs);
        answers = answers instanceof DrivenProcess.Lines ? answers : List.copyOf(answers);
    }
}
