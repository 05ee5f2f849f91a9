package dev.checkedraft.spec.result;

import java.util.LinkedHashMap;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A step of a counterexample as a trace event.
 *
 * @param action the name of the action in Raft.tla
 * @param node the server that took the step
 * @param message the fields of the message handled or sent; empty if there is none
 * @param value the value proposed; null unless the action is Propose
 * @param after the server's variables after the step
 * @param implied whether the step is not part of the counterexample, but was inserted to send a message that a later
 *     step handles; such steps change no server
 * @param explained whether the message handled was sent by an earlier step. If not, the model offered a message that
 *     Raft does not send, or the counterexample does not start in an initial state
 */
public record CounterexampleStep(
        String action,
        String node,
        Map<String, TlaValue> message,
        @Nullable TlaValue value,
        Map<String, TlaValue> after,
        boolean implied,
        boolean explained) {
    public CounterexampleStep {
        message = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(message));
        after = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(after));
    }
}
