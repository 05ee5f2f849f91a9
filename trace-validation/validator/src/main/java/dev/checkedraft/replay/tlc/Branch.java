package dev.checkedraft.replay.tlc;

/**
 * A branch in the text of the spec: an arm of an IF or CASE, or a disjunct.
 *
 * @param operator the definition that contains it
 * @param location its start, such as {@code Raft.tla:155:12}
 * @param end the line and column of its last character, such as {@code 157:40}
 * @param text its text on one line, possibly truncated
 */
public record Branch(String operator, String location, String end, String text) {}
