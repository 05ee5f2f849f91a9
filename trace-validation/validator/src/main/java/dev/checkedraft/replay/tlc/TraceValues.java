package dev.checkedraft.replay.tlc;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.spec.syntax.Subformulas;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.SemanticNode;

/**
 * Stops the compiled replay at a client value that it would misjudge, so that the replay against Next can take over.
 * The compiled replay treats all values alike. That is wrong if an edited action mentions the value, as in {@code value
 * # "shutdown"}, or if an ASSUME excludes the value. Each instance checks one trace.
 */
public final class TraceValues {
    private final Set<String> literals;
    private final @Nullable Consumer<String> assumed;

    /**
     * @param assumed checks a value against the spec's assumptions; null if no assumption mentions Value
     * @throws Unreplayable if an initial log has a value that the compiled replay would misjudge
     */
    @SuppressWarnings("nullness:method.invocation") // all fields are set first
    public TraceValues(SpecEvaluator spec, TraceHeader header, @Nullable Consumer<String> assumed) {
        this.assumed = assumed;
        literals = spec.literals();
        if (!literals.isEmpty() || assumed != null) {
            header.initial().values().forEach(this::checkLog);
        }
    }

    /** The strings in these formulas that the compiled replay would never find equal to a value. */
    static Set<String> literalsIn(Stream<? extends SemanticNode> formulas) {
        Set<String> strings = new HashSet<>(Subformulas.strings(formulas));
        strings.removeAll(Entries.SPEC_STRINGS);
        return strings;
    }

    /**
     * Checks the values of the next event.
     *
     * @throws Unreplayable if the event has a value that the compiled replay would misjudge
     */
    public void check(TraceEvent event) {
        if (literals.isEmpty() && assumed == null) {
            return;
        }
        String proposed = event.value();
        if (proposed != null && event.action().is(Action.PROPOSE)) {
            check(proposed);
        }
        checkLog(event.state());
        Map<String, Object> message = event.msg();
        if (message != null && message.get("entries") instanceof List<?> entries) {
            checkEntries(entries);
        }
    }

    private void checkLog(Map<String, Object> state) {
        if (state.get("log") instanceof LogChange log) {
            checkEntries(log.entries());
        }
    }

    private void checkEntries(List<?> entries) {
        for (Object each : entries) {
            if (each instanceof Entry entry
                    && (!entry.value().equals(Entries.OMITTED) || literals.contains(Entries.OMITTED))) {
                check(entry.value());
            }
        }
    }

    private void check(String value) {
        if (value.equals(Entry.NO_OP)) {
            return;
        } else if (literals.contains(value)) {
            throw Unreplayable.ofValue("the value \"" + value + "\" is also a string in the spec");
        } else if (assumed != null) {
            assumed.accept(value);
        }
    }
}
