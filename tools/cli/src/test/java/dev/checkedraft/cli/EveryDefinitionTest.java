package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.invariant.FormulaAnswer;
import dev.checkedraft.report.invariant.InvariantSearch;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.spec.substitute.Substitutes;
import dev.checkedraft.spec.variant.ModelGuard;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.validate.TraceValidator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Edits each definition of the specs so that it has no value. A command that evaluates the edit then fails, and one that
 * reports it is undecided. A command that passes has used a substitute for the edited text.
 */
class EveryDefinitionTest {

    private static final Pattern HEAD = Pattern.compile("(?m)^(\\w+)(?:\\([\\w,\\s]*\\))? *==(?! *INSTANCE)");

    private static final String STEPS = "--steps=2000";

    /** For each module, the models with which {@code check} claims to check it. */
    private static final Map<String, List<String>> CHECKS = new TreeMap<>(Map.of(
            "Raft", List.of("hunt", "smoke"),
            "RaftProperties", List.of("hunt", "smoke"),
            "ReplicatedLog", List.of("hunt", "smoke"),
            "RaftMembership", List.of("hunt-members", "membership-smoke"),
            "RaftMembershipProperties", List.of("hunt-members"),
            "AnyRaft", List.of("any-smoke"),
            "AnyRaftProperties", List.of("any-smoke"),
            "Rejoin", List.of("rejoin"),
            "RaftMessages", List.of("messages-unequal")));

    private static final Set<String> VALIDATED =
            Set.of("Raft", "RaftProperties", "ReplicatedLog", "RaftMembership", "RaftMembershipProperties");

    /** Only the proofs use these, so no other verdict depends on them. */
    private static final Set<String> ONLY_IN_PROOFS = Set.of(
            "RequestVotes",
            "RequestVoteResponses",
            "AppendEntriesMessages",
            "AppendEntriesResponses",
            "WellTypedMessages");

    /** A step of A satisfies {@code [A]_v} for any v, so an accepted trace does not depend on these. */
    private static final Set<String> SUBSCRIPTS = Set.of("vars", "history");

    /** @param text the module's text after the edit */
    record Edit(String module, String definition, String text) {
        boolean isOfMembers() {
            return module.contains("Membership");
        }

        List<String> models() {
            return switch (definition) {
                // It is in no theorem, and only the models with membership changes list it.
                case "CommittedEntriesBlock" -> List.of("any-members");
                // No action or property of its module uses it.
                case "MaySend" -> List.of();
                default -> CHECKS.get(module);
            };
        }

        @Override
        public String toString() {
            return module + "!" + definition;
        }
    }

    /** All edits, or those that match the system property {@code raft.definitions}. */
    static List<Edit> edits() {
        List<Edit> edits = new ArrayList<>();
        for (String module : CHECKS.keySet()) {
            String text = String.join("\n", TraceSpec.BUILT_IN.source(module));
            HEAD.matcher(text).results().forEach(head -> {
                // The body keeps its columns, on the next line.
                String indent = " ".repeat(head.end() - text.lastIndexOf('\n', head.end() - 1) - 1);
                String edited = text.substring(0, head.end()) + " IF <<>>[1] THEN TRUE ELSE\n" + indent
                        + text.substring(head.end());
                edits.add(new Edit(module, head.group(1), edited));
            });
        }
        edits.removeIf(edit -> !edit.toString().matches(System.getProperty("raft.definitions", ".*")));
        return edits;
    }

    @Test
    void noCommandPassesARandomEdit() {
        String given = System.getenv().getOrDefault("RAFT_SEED", "");
        long seed = given.isEmpty() ? System.nanoTime() : Long.parseLong(given);
        List<Edit> edits = edits();
        edits.removeIf(edit -> !edit.module.equals("Raft") && !edit.module.equals("RaftMembership"));
        Collections.shuffle(edits, new Random(seed));
        assertAll("RAFT_SEED=" + seed, edits.stream().limit(2).map(edit -> () -> noCommandPasses(edit)));
    }

    @Tag("mutants") // a few seconds for each of some 300 definitions
    @ParameterizedTest
    @MethodSource("edits")
    void noCommandPasses(Edit edit) throws IOException {
        Path folder = SpecFiles.extract().root();
        Files.writeString(folder.resolve(edit.module + ".tla"), edit.text);
        TraceSpec spec = TraceSpec.BUILT_IN.with(edit.module, edit.text);
        assertNotNull(spec.substitutes().spec().module(edit.module), "a syntax error would fail every command");
        boolean matters = !ONLY_IN_PROOFS.contains(edit.definition);
        List<String> wrong = new ArrayList<>();
        if (VALIDATED.contains(edit.module)
                && isAccepted(spec, edit.isOfMembers()) == (matters && !SUBSCRIPTS.contains(edit.definition))) {
            wrong.add("validate");
        }
        for (String model : matters ? edit.models() : List.<String>of()) {
            CommandRun run = check(model, folder);
            if (run.exit() == ExitCode.OK || run.exit() == ExitCode.FAULT) {
                wrong.add("check " + model + ": " + run);
            }
        }
        // `invariant` reruns a proof that is not valid; see invariantRechecksTheBaseProof.
        String proof = edit.isOfMembers() ? "RaftMembership-proof" : "Raft-proof";
        if (VALIDATED.contains(edit.module)
                && !edit.module.equals("RaftMembershipProperties")
                && spec.substitutes().isValid(proof)) {
            wrong.add("invariant");
        }
        Cleanup.delete(folder);
        assertEquals(List.of(), wrong, edit.toString());
    }

    /** Runs a model. Walks are shortened, because they continue after a property without a value. */
    private static CommandRun check(String model, Path folder) throws IOException {
        SpecFiles files = SpecFiles.in(folder);
        Model hunt = files.models().find("hunt").orElseThrow();
        boolean walks = model.equals("hunt-members")
                || (model.equals("hunt") && new ModelGuard(files, Substitutes.of(files), hunt).needsWalks());
        return CommandRun.raft("check", model, "--spec=" + folder, walks ? STEPS : "--workers=1");
    }

    @Tag("mutants") // a control for the other tests of this suite
    @ParameterizedTest
    @ValueSource(strings = {"hunt", "hunt-members"})
    void shortWalksPassTheUneditedSpec(String model) {
        assertEquals(ExitCode.OK, CommandRun.raft("check", model, STEPS).exit());
    }

    @Test
    @Tag("mutants") // runs the spec's proof
    void invariantRechecksTheBaseProof() throws IOException, InterruptedException {
        String falseFact = "(\\A s \\in Server : Len(log[s]) < 1000)";
        SpecFiles checkout = SpecFiles.extract();
        EditedSpecs.edit(
                checkout.root().resolve("RaftProperties.tla"),
                "MatchIndexIsTrue ==",
                "MatchIndexIsTrue == " + falseFact + " /\\");
        // A property without an entry in the plan is no fact, and must not prevent the recheck.
        EditedSpecs.edit(
                checkout.root().resolve("RaftProperties.tla"),
                "/\\ RefinesReplicatedLog",
                "/\\ RefinesReplicatedLog /\\ []HistoryInit");
        // A step formula gets a quicker model.
        Formulas formulas = Formulas.parse(checkout, falseFact + "'", "formula", false);
        FormulaAnswer answer =
                new InvariantSearch(formulas, 0, true, each -> {}).answers().get(0);
        assertEquals(ExitCode.UNDECIDED, answer.exit(), answer.text());
        assertTrue(answer.text().contains("the proof of Raft fails"), answer.text());
    }

    /** Whether the validator accepts ten random runs, which together take every action. */
    private static boolean isAccepted(TraceSpec spec, boolean withMembers) {
        try {
            for (long seed = 1; seed <= 10; seed++) {
                Plan plan = withMembers ? Plan.ofMembers(seed, 300) : Plan.of(seed, 300);
                List<TraceEvent> events = new ArrayList<>();
                plan.run(events::add);
                TraceHeader header = plan.setup().traceHeader(Map.of());
                TraceValidator validator =
                        TraceValidator.open(header, ValidatorOptions.DEFAULT.withSpec(spec), "trace");
                if (!events.stream().allMatch(validator::feed)) {
                    return false;
                }
            }
            return true;
        } catch (NotEvaluated e) {
            return false;
        }
    }
}
