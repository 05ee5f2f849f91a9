package dev.checkedraft.trace;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The names that a trace of an edited spec may use.
 *
 * @param events the events, each with the keys of its {@code args}
 * @param fields the fields of messages
 * @param constants the keys of the header's {@code constants}
 */
public record VariantNames(
        Map<String, Set<String>> events, List<String> variables, Set<String> fields, List<String> constants) {}
