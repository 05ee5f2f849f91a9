package dev.checkedraft.spec.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.ModelConfig;
import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckResult;
import dev.checkedraft.spec.result.Counterexample;
import dev.checkedraft.spec.result.CounterexampleStep;
import dev.checkedraft.spec.result.TlaValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Holds the trace of a counterexample against Raft.tla itself, or RaftMembership.tla: TLC must be able to take its steps,
 * one after the other, each message handled being one that was sent.
 */
final class PlainRun {
    /** What RaftMembership.tla takes from Raft.tla, by the names that a trace has. */
    private static final String MEMBERSHIP = """
        EXTENDS RaftMembership
        Init == Raft!Init
        vars == Raft!vars
        HandleRequestVote(i, m) == Raft!HandleRequestVote(i, m)
        SendAppendEntries(i, j, index, count, commit) == Raft!SendAppendEntries(i, j, index, count, commit)
        HandleAppendEntries(i, m) == Raft!HandleAppendEntries(i, m)
        Restart(i) == Raft!Restart(i)
        """;

    private static final Pattern CONFIGURATIONS = Pattern.compile("\\b(Initial|Configurations) = [^=]*}");

    /** The steps of Reads.tla and GuardedReads.tla, which leave the variables of Raft.tla as they are. */
    private static final Set<String> READS = Set.of(
            "ForwardRead",
            "StartRead",
            "ConfirmRead",
            "KeepRead",
            "Promise",
            "EndLease",
            "EndPromise",
            "Transfer",
            "PassTime",
            "CallStart",
            "CallVote",
            "CallAsk",
            "CallConfirm",
            "CallConfirmed",
            "CallBegin",
            "CallRelease");

    private PlainRun() {}

    static void assertIsOne(Counterexample run) throws IOException, InterruptedException {
        assertIsOne(run, ProjectSpec.files());
    }

    /** The same of a run of a mutant, held against the mutant's Raft.tla. */
    static void assertIsOne(Counterexample run, SpecFiles spec) throws IOException, InterruptedException {
        assertIsOne(run, spec, "EXTENDS Raft\n", "");
    }

    /** The same of a run with changes of membership, held against RaftMembership.tla. */
    static void assertIsOneOfMembership(Counterexample run, Model model) throws IOException, InterruptedException {
        String config = ModelConfig.of(model, ProjectSpec.files()).text();
        String constants =
                CONFIGURATIONS.matcher(config).results().map(MatchResult::group).collect(Collectors.joining(" "));
        assertIsOne(run, ProjectSpec.files(), MEMBERSHIP, constants);
    }

    private static void assertIsOne(Counterexample run, SpecFiles spec, String extended, String configurations)
            throws IOException, InterruptedException {
        List<CounterexampleStep> trace = run.toTrace().stream()
                .filter(step -> !READS.contains(step.action()))
                .toList();
        assertEquals(List.of(), trace.stream().filter(step -> !step.explained()).toList(), "messages that nobody sent");
        Path directory = Cleanup.temporaryDirectory("plain");
        try {
            SpecFiles files = SpecCopy.of(spec, directory);
            Set<String> constants = new TreeSet<>(run.servers());
            Set<String> values = new TreeSet<>();
            trace.forEach(step -> {
                if (step.value() != null && step.action().equals("Propose")) {
                    values.add(step.value().toString());
                }
            });
            constants.addAll(values);
            Files.writeString(directory.resolve("Steps.tla"), module(extended, trace, constants));
            Files.writeString(directory.resolve("Steps.cfg"), """
                SPECIFICATION StepsSpec
                INVARIANT NotDone
                CHECK_DEADLOCK FALSE
                CONSTANTS NoOp = NoOp Nil = Nil Server = {%s} Value = {%s}
                %s %s
                """.formatted(
                            String.join(", ", run.servers()),
                            String.join(", ", values),
                            constants.stream().map(name -> name + " = " + name).collect(Collectors.joining(" ")),
                            configurations));
            CheckResult result = ProjectSpec.check(files, model());
            int depth = result.depth();
            String stuckAt =
                    depth > 0 && depth <= trace.size() ? trace.get(depth - 1).toString() : "";
            assertTrue(
                    result.outcome() instanceof CheckOutcome.Violation,
                    () -> result.outcome() + ", stuck at " + stuckAt);
        } finally {
            Cleanup.delete(directory);
        }
    }

    private static String module(String extended, List<CounterexampleStep> trace, Set<String> constants) {
        StringBuilder text = new StringBuilder("---- MODULE Steps ----\n" + extended + "CONSTANTS ");
        text.append(String.join(", ", constants)).append("\nVARIABLE at\nStepsNext ==\n");
        for (int i = 0; i < trace.size(); i++) {
            text.append("    \\/ at = %d /\\ at' = %d /\\ %s%n".formatted(i, i + 1, action(trace.get(i))));
        }
        text.append("StepsSpec == Init /\\ at = 0 /\\ [][StepsNext]_<<vars, at>>\n");
        text.append("NotDone == at < ").append(trace.size()).append("\n====\n");
        return text.toString();
    }

    private static String action(CounterexampleStep step) {
        Map<String, TlaValue> message = step.message();
        if (step.action().equals("SendAppendEntries")) {
            int count = message.get("entries") instanceof TlaValue.Tuple entries
                    ? entries.elements().size()
                    : 0;
            return "SendAppendEntries(%s, %s, %s, %d, %s)"
                    .formatted(
                            step.node(),
                            message.get("to"),
                            message.get("prevLogIndex"),
                            count,
                            message.get("leaderCommit"));
        } else if (!message.isEmpty()) {
            TlaValue record = new TlaValue.Struct(message);
            return "%s \\in messages /\\ %s(%s, %s)".formatted(record, step.action(), step.node(), record);
        } else if (step.value() != null) {
            return "%s(%s, %s)".formatted(step.action(), step.node(), step.value());
        }
        return "%s(%s)".formatted(step.action(), step.node());
    }

    private static Model model() {
        return Model.of("Steps", "Steps.cfg", List.of(), new Model.Expectation(true, "NotDone", 0, 0));
    }
}
