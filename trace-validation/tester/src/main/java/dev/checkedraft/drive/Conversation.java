package dev.checkedraft.drive;

import java.util.List;

/**
 * The lines that a node's process read and wrote in a run.
 *
 * @param node the node's name
 * @param inputs the lines sent to it
 * @param answers the lines that it answered; fewer than {@code inputs} if the last one has no answer
 */
public record Conversation(String node, List<String> inputs, List<String> answers) {}
