package dev.checkedraft.invariant;

import dev.checkedraft.spec.evaluation.State;
import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.result.TlaValue;
import dev.checkedraft.trace.TraceHeader;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Maintains the proof's history variables along a trace, by evaluating the spec's own definitions on the reported states. */
final class ReportedHistory {
    /** For each history variable, the variables whose values it records. */
    private static final Map<String, List<String>> SOURCES = Map.of(
            "elected", List.of("currentTerm", "role"),
            "committed", List.of("commitIndex", "currentTerm", "log"),
            "termLog", List.of("currentTerm", "log", "role"));

    private final State state;
    private final Map<String, List<String>> kept = new TreeMap<>(SOURCES);

    /** The history variables that are unknown, each with the reason. One that has missed a step stays unknown. */
    private final Map<String, String> unknown = new HashMap<>();

    /** @param wanted the variables that some formula reads */
    ReportedHistory(TraceHeader header, State state, Set<String> wanted) {
        this.state = state;
        kept.keySet().retainAll(wanted);
        for (String variable : kept.keySet()) {
            state.set(
                    variable, variable.equals("elected") ? new TlaValue.Set(Set.of()) : new TlaValue.Tuple(List.of()));
            if (!header.initial().isEmpty()) {
                unknown.put(variable, "the trace begins in the middle of a run, without its history");
            }
        }
    }

    /** The variables that the trace must report for the needed history variables to be known. */
    Set<String> sources() {
        Set<String> sources = new TreeSet<>();
        kept.values().forEach(sources::addAll);
        return sources;
    }

    /** The reason why the first unknown history variable among these is unknown; null if there is none. */
    @Nullable
    String whyUnknown(Set<String> variables) {
        return variables.stream()
                .filter(unknown::containsKey)
                .findFirst()
                .map(unknown::get)
                .orElse(null);
    }

    /**
     * Updates the history variables for the step from {@code before} to the current state. Returns those that may have
     * changed.
     *
     * @param changed the variables that the step may have changed
     * @param omitted why a variable is unknown before or after the step
     */
    Set<String> record(State before, Set<String> changed, Map<String, String> omitted) {
        Set<String> recorded = new HashSet<>();
        kept.forEach((variable, sources) -> {
            for (String source : sources) {
                String why = omitted.get(source);
                if (why != null) {
                    unknown.putIfAbsent(variable, why + ", so " + variable + " is not known");
                }
            }
            if (unknown.containsKey(variable) || Collections.disjoint(sources, changed)) {
                return;
            }
            recorded.add(variable);
            if (!state.assign(variable, Formulas.HISTORY_NEXT, before)) {
                unknown.put(variable, "the spec leaves " + variable + " undefined in a state that the trace reports");
            }
        });
        return recorded;
    }
}
