package dev.checkedraft.replay;

import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.validate.TraceValidator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Validates traces against an altered Raft.tla. */
public final class AlteredSpec {
    private final String raft;
    private final Map<List<String>, SpecEvaluator> evaluators = new HashMap<>();

    /** Uses this text of Raft.tla. */
    public AlteredSpec(String raft) {
        this.raft = raft;
    }

    public TraceValidator open(TraceHeader header) {
        SpecEvaluator spec = evaluators.computeIfAbsent(header.servers(), servers -> SpecEvaluator.of(servers, raft));
        return TraceValidator.open(header, ValidatorOptions.DEFAULT, "trace", spec);
    }
}
