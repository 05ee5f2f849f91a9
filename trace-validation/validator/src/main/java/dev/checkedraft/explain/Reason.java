package dev.checkedraft.explain;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The reason why one attempt to explain an event failed: either the action had no step, or its step differs from the
 * event.
 *
 * @param handled the message assumed to have been handled; null if none
 * @param falseGuard the condition that does not hold; null if the action had a step, or there was no message to handle
 * @param differences the fields in which the step differs from the event; empty if there was no step
 * @param definitions the action's local definitions and their values, in the spec's notation
 * @param left the lines that belong to branches of IF or CASE not taken
 */
public record Reason(
        @Nullable SentMessage handled,
        @Nullable FalseGuard falseGuard,
        List<Difference> differences,
        Map<String, String> definitions,
        Set<SpecLine> left) {
    /** Whether the step differs from the event in this state field, or the false condition names the field. */
    boolean concerns(String field) {
        return differsIn(field) || (falseGuard != null && falseGuard.variables().contains(field));
    }

    Reason with(List<Difference> decisive) {
        return new Reason(handled, falseGuard, decisive, definitions, left);
    }

    /** Whether the step differs from the event in this field, or in a part of it. */
    public boolean differsIn(String field) {
        return differences.stream().anyMatch(each -> each.baseField().equals(field));
    }
}
