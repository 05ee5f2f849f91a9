package dev.checkedraft.replay;

import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.validate.TraceValidator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Validates traces against an altered Raft.tla. */
public final class AlteredSpec {
    private final TraceSpec modules;
    private final Map<List<String>, SpecEvaluator> evaluators = new HashMap<>();

    /** Uses this text of Raft.tla. */
    public AlteredSpec(String raft) {
        modules = TraceSpec.BUILT_IN.with("Raft", raft);
    }

    /** The text of the built-in Raft.tla. */
    public static String original() {
        return String.join("\n", TraceSpec.BUILT_IN.source("Raft"));
    }

    public TraceValidator open(TraceHeader header) {
        SpecEvaluator spec = evaluators.computeIfAbsent(header.servers(), servers -> SpecEvaluator.of(header, modules));
        return TraceValidator.ofSteps(header, ValidatorOptions.DEFAULT, "trace", spec);
    }
}
