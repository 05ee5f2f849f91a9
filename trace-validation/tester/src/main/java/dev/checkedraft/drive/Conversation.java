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
        // A process appends to its own lines until its run ends, and formats them only on demand.
        inputs = inputs instanceof DrivenProcess.Lines ? inputs : List.copyOf(inputs);
        answers = answers instanceof DrivenProcess.Lines ? answers : List.copyOf(answers);
    }
}
