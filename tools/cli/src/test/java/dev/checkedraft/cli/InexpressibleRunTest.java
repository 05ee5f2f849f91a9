package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.checkedraft.report.ExitCode;
import dev.checkedraft.spec.result.Counterexample;
import dev.checkedraft.spec.result.Counterexample.Step;
import dev.checkedraft.spec.result.TlaValue;
import dev.checkedraft.spec.variant.VariantVerdict;
import dev.checkedraft.spec.variant.WalkedSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A run of an edited spec that {@code check} cannot save must not hide the verdict. */
class InexpressibleRunTest {
    @Test
    void negativeIndexIsNoInternalError(@TempDir Path folder) throws IOException {
        Map<String, TlaValue> state = Map.of(
                "currentTerm", TlaValue.parse("(s1 :> 1 @@ s2 :> 1)"),
                "role", TlaValue.parse("(s1 :> \"Leader\" @@ s2 :> \"Follower\")"));
        TlaValue message = TlaValue.parse("[type |-> \"AppendEntries\", term |-> 1, from |-> s1, to |-> s2,"
                + " prevLogIndex |-> -1, prevLogTerm |-> 0, entries |-> <<>>, leaderCommit |-> 0]");
        Counterexample run = new Counterexample(
                List.of(
                        new Step("Init", null, null, state, List.of()),
                        new Step("HandleAppendEntries", "s2", message, state, List.of())),
                "");
        VariantVerdict verdict = new VariantVerdict(VariantVerdict.Kind.VIOLATED, "TypeOK", run, List.of(), 1);
        Path trace = folder.resolve("trace");
        Path schedule = folder.resolve("schedule");
        CheckReport report = new CheckReport(null, trace, null, schedule);
        assertEquals(ExitCode.FAILED, report.ofSearch("bounded", WalkedSpec.RAFT, verdict));
        assertFalse(Files.exists(trace) || Files.exists(schedule));
    }
}
