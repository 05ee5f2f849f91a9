package dev.checkedraft.explain;

/**
 * A line of the spec.
 *
 * @param module the module's name, such as {@code Raft}
 * @param number the line's number, starting at 1
 */
public record SpecLine(String module, int number) {}
