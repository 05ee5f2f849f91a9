package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.explain.TraceAssertions;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.SourceText;
import dev.checkedraft.spec.substitute.SpecText;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.TheoremProperty;
import dev.checkedraft.trace.TraceWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import tla2sany.semantic.OpDefNode;

/**
 * Makes each definition and each theorem of the top-level modules wrong in turn. A command that still exits with 0 must
 * name the edit. {@link EveryDefinitionTest} asks in addition that the commands which are about a definition do not pass.
 *
 * <p>Most commands evaluate nothing of most modules. One run shows that, with all definitions of a module wrong at once.
 * Such commands then take turns on that module's definitions, instead of all running on each.
 */
class EveryEditTest {
    private static final Path SPEC = Path.of("..", "spec");
    private static final SpecText SHIPPED = SpecText.of(SpecFiles.in(SPEC));

    /** A step of A satisfies {@code [A]_v} for any v, so a pass is true of every such subscript. */
    private static final Set<String> SUBSCRIPTS = Set.of("Raft!vars", "RaftProperties!history");

    private static final List<String> QUICK = List.of(
            "validate @fixed",
            "validate --strict @fixed",
            "validate @members",
            "validate --strict @members",
            "validate @messages",
            "check hunt --steps=1000",
            "check hunt-members --steps=1000");

    private static final List<String> SLOW =
            List.of("check smoke", "check bounded", "prove --module=RaftMessages", "invariant Nil=Nil");

    /** The slow commands run on one edit in this many. */
    private static final int SLOW_SHARE = 20;

    /** For each module, the result of {@link #commandsIgnoring}. */
    private static final Map<String, List<String>> IGNORING = new HashMap<>();

    @TempDir
    static Path traces;

    /** @param text the module's text, with a definition that has no value or a theorem that is false at {@code line} */
    record Edit(String module, String name, int line, String text) {
        @Override
        public String toString() {
            return module + "!" + name;
        }
    }

    /** Writes runs with and without membership changes, which together take every action, and a message log. */
    @BeforeAll
    static void writeTraces() throws IOException {
        write("fixed", seed -> Plan.of(seed, 300));
        write("members", seed -> Plan.ofMembers(seed, 300));
        Files.writeString(traces.resolve("messages"), """
                {"format":"checked-raft-messages","version":1,"servers":["a","b"],"complete":"run"}
                {"type":"RequestVote","term":1,"from":"a","to":"b","lastLogIndex":0,"lastLogTerm":0}
                {"type":"RequestVoteResponse","term":1,"from":"b","to":"a","voteGranted":true}
                """);
    }

    private static void write(String folder, LongFunction<Plan> plans) throws IOException {
        Files.createDirectory(traces.resolve(folder));
        for (long seed = 1; seed <= 10; seed++) {
            Plan plan = plans.apply(seed);
            try (TraceWriter writer = new TraceWriter(
                    Files.newOutputStream(traces.resolve(folder).resolve(seed + ".ndjson")),
                    plan.setup().traceHeader(Map.of()))) {
                plan.run(writer);
            }
        }
    }

    /** All edits, or those that match the system property {@code raft.definitions}. */
    static List<Edit> edits() throws IOException {
        try (Stream<Path> files = Files.list(SPEC)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.endsWith(".tla"))
                    .sorted()
                    .flatMap(name -> editsOf(name.replace(".tla", "")))
                    .filter(edit -> edit.toString().matches(System.getProperty("raft.definitions", ".*")))
                    .toList();
        }
    }

    private static Stream<Edit> editsOf(String module) {
        List<String> lines = SHIPPED.read(module + ".tla").lines().toList();
        return Stream.concat(
                definitions(module).map(one -> withoutValue(module, lines, one, 0)),
                TheoremProperty.of(SHIPPED.module(module)).stream()
                        .map(one -> Nodes.range(one.conjunct()))
                        .distinct()
                        .map(place -> falsified(module, lines, place)));
    }

    private static Stream<OpDefNode> definitions(String module) {
        return Nodes.definitions(SHIPPED.module(module)).stream()
                .filter(one -> one.getSource().getLocation().source().equals(module))
                .sorted(Comparator.comparingInt(one -> one.getLocation().beginLine()));
    }

    /** The commands that pass, and name each edit, when all definitions of a module are wrong at once. */
    private static List<String> commandsIgnoring(String module) throws IOException {
        List<Edit> edits = new ArrayList<>();
        String text = SHIPPED.read(module + ".tla");
        for (OpDefNode definition : definitions(module).toList()) {
            Edit edit = withoutValue(module, text.lines().toList(), definition, edits.size());
            edits.add(edit);
            text = edit.text;
        }
        Path folder = folderWith(edits.get(edits.size() - 1));
        List<String> ignoring = new ArrayList<>();
        for (String command : Stream.concat(QUICK.stream(), SLOW.stream()).toList()) {
            CommandRun run = run(command, folder);
            if (run.exit() == ExitCode.OK && edits.stream().allMatch(edit -> names(run.out(), edit))) {
                ignoring.add(command);
            }
        }
        Cleanup.delete(folder);
        return ignoring;
    }

    private static List<String> commandsFor(Edit edit) throws IOException {
        int turn = edit.toString().hashCode();
        List<String> commands = new ArrayList<>(QUICK);
        if (!edit.name.startsWith("THEOREM")) {
            if (!IGNORING.containsKey(edit.module)) {
                IGNORING.put(edit.module, commandsIgnoring(edit.module));
            }
            String inTurn = QUICK.get(Math.floorMod(turn, QUICK.size()));
            commands.removeIf(command -> IGNORING.get(edit.module).contains(command) && !command.equals(inTurn));
        }
        if (Math.floorMod(turn, SLOW_SHARE) == 0) {
            commands.addAll(SLOW);
        }
        return commands;
    }

    /** @param added the number of lines that earlier edits have added above the definition; each adds one */
    private static Edit withoutValue(String module, List<String> original, OpDefNode definition, int added) {
        List<String> lines = new ArrayList<>(original);
        int first = definition.getLocation().beginLine() - 1 + added;
        int k = first;
        while (!lines.get(k).contains("==")) {
            k++;
        }
        // The body keeps its columns, on the next line.
        int end = lines.get(k).indexOf("==") + 2;
        lines.set(
                k,
                lines.get(k).substring(0, end) + " IF <<>>[1] THEN TRUE ELSE\n" + " ".repeat(end)
                        + lines.get(k).substring(end));
        return new Edit(module, definition.getName().toString(), first + 1, String.join("\n", lines));
    }

    private static Edit falsified(String module, List<String> original, SourceText.Place place) {
        List<String> lines = new ArrayList<>(original);
        String before = lines.get(place.line() - 1).substring(0, place.column() - 1);
        String after = lines.get(place.endLine() - 1).substring(place.endColumn());
        lines.subList(place.line() - 1, place.endLine()).clear();
        lines.add(place.line() - 1, before + "FALSE" + after);
        return new Edit(
                module, "THEOREM:" + place.line() + ":" + place.column(), place.line(), String.join("\n", lines));
    }

    private static Edit edit(String module, String name) {
        return editsOf(module)
                .filter(edit -> edit.name.startsWith(name))
                .findFirst()
                .orElseThrow();
    }

    private static Path folderWith(Edit edit) throws IOException {
        Path folder = SpecFiles.extract().root();
        Files.writeString(folder.resolve(edit.module + ".tla"), edit.text);
        assertNotNull(SpecText.of(SpecFiles.in(folder)).module(edit.module), "a syntax error would fail every command");
        return folder;
    }

    private static CommandRun run(String command, Path spec) {
        return CommandRun.raft(Stream.concat(Stream.of(command.split(" ")), Stream.of("--spec=" + spec))
                .map(word ->
                        word.startsWith("@") ? traces.resolve(word.substring(1)).toString() : word)
                .toArray(String[]::new));
    }

    private static boolean names(String output, Edit edit) {
        return output.contains("(" + edit.module + ".tla:" + edit.line + ")");
    }

    @Tag("mutants") // seconds for each of some 600 edits
    @ParameterizedTest
    @MethodSource("edits")
    void everyPassNamesTheEdit(Edit edit) throws IOException {
        Path folder = folderWith(edit);
        List<String> wrong = new ArrayList<>();
        for (String command : commandsFor(edit)) {
            CommandRun run = run(command, folder);
            boolean isSilent = run.exit() == ExitCode.OK && !names(run.out(), edit);
            if (run.exit() == ExitCode.FAULT || (isSilent && !SUBSCRIPTS.contains(edit.toString()))) {
                wrong.add(command + ": " + run);
            }
        }
        Cleanup.delete(folder);
        assertEquals(List.of(), wrong, edit.toString());
    }

    @ParameterizedTest
    @CsvSource({
        "Raft,           LeaderCommit, validate --strict @members/1.ndjson, 3",
        "RaftProperties, THEOREM,      validate @members/1.ndjson,          3",
        "RaftMembership, IsQuorum,     validate --summary @fixed,           0",
        "Raft,           Restart,      validate @messages,                  0"
    })
    void aFewResultsNameTheEdit(String module, String name, String command, int exit) throws IOException {
        Edit edit = edit(module, name);
        CommandRun run = run(command, folderWith(edit));
        assertEquals(exit, run.exit(), run.toString());
        assertTrue(names(run.out(), edit), run.toString());
    }

    @Test
    @Tag("long") // loads TLC for two edited specs
    void anEditIsListedIfAnyRaftMayHaveAcceptedAStepAgainstIt() throws IOException {
        Path spec = SpecFiles.extract().root();
        EditedSpecs.edit(spec.resolve("Raft.tla"), "/\\ j # i", "/\\ j # i /\\ count = 0");
        EditedSpecs.edit(
                spec.resolve("AnyRaft.tla"),
                "/\\ j # i\n    /\\ prevLogIndex + count <=",
                "/\\ i # j\n    /\\ prevLogIndex + count <=");
        CommandRun run = run("validate @fixed/1.ndjson", spec);
        assertEquals(ExitCode.OK, run.exit(), run.toString());
        assertTrue(run.out().contains("SendAppendEntries (Raft.tla:"), run.toString());
    }

    @Test
    @Tag("long") // loads TLC for the edited spec
    void anActionOfAnyRaftWithoutAValueGivesNoVerdict() throws IOException {
        CommandRun run = run("validate @members", folderWith(edit("AnyRaft", "Propose")));
        assertEquals(ExitCode.UNDECIDED, run.exit(), run.toString());
        assertTrue(run.toString().contains("of AnyRaft.tla cannot be evaluated"), run.toString());
    }

    /** Only AnyRaft.tla allows the refused vote, but its Propose is never evaluated. */
    @Test
    @Tag("long") // loads TLC for the edited spec
    void anEditOfAnyRaftIsListedIfAnotherOfItsActionsHadAPart() throws IOException {
        Files.writeString(traces.resolve("refusal"), """
                {"format":"checked-raft-trace","version":2,"servers":["a","b","c"],"observes":[]}
                {"event":"StartElection","node":"a"}
                {"event":"HandleRequestVote","node":"c","msg":{"term":1,"from":"a"},"sent":{"term":1,"voteGranted":false}}
                {"event":"HandleRequestVote","node":"b","msg":{"term":1,"from":"a"},"sent":{"term":1,"voteGranted":true}}
                {"event":"HandleRequestVoteResponse","node":"a","msg":{"term":1,"from":"b","voteGranted":true}}
                {"event":"Propose","node":"a","value":"v"}
                """);
        CommandRun run = run("validate @refusal", folderWith(edit("AnyRaft", "Propose")));
        assertEquals(ExitCode.OK, run.exit(), run.toString());
        assertTrue(run.out().contains("Propose (AnyRaft.tla:"), run.toString());
    }

    @Test
    void aDivergenceKeepsItsExitCode() throws IOException {
        Path trace = Files.writeString(
                traces.resolve("wrong"),
                Files.readString(traces.resolve("members/1.ndjson"))
                        .replaceFirst("\"currentTerm\":1", "\"currentTerm\":7"));
        CommandRun run = run("validate --strict " + trace, folderWith(edit("Raft", "LeaderCommit")));
        assertEquals(ExitCode.FAILED, run.exit(), run.toString());
    }

    @Test
    @Tag("long") // loads a second copy of the validator for each spec
    void anAssertionAccountsForEditsToo() throws IOException {
        Path members = traces.resolve("members/1.ndjson");
        Edit replaced = edit("Raft", "LeaderCommit");
        Path spec = folderWith(replaced);
        AssertionError undecided =
                assertThrows(AssertionError.class, () -> TraceAssertions.assertConformsTo(spec, members));
        assertTrue(names(String.valueOf(undecided.getMessage()), replaced), undecided.toString());

        Edit unused = edit("Reads", "MayAnswer");
        PrintStream err = System.err;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setErr(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            TraceAssertions.assertConformsTo(folderWith(unused), members);
        } finally {
            System.setErr(err);
        }
        assertTrue(names(printed.toString(StandardCharsets.UTF_8), unused), printed.toString(StandardCharsets.UTF_8));
    }
}
