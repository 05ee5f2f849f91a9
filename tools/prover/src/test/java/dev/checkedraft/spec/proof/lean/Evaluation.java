package dev.checkedraft.spec.proof.lean;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.proof.lean.SymbolLookup.Definition;
import dev.checkedraft.spec.proof.lean.SymbolLookup.Instance;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tla2sany.semantic.ModuleNode;

/** Evaluates formulas of Steps.tla on the same pairs of states: TLC takes the TLA+, and Lean what the printer prints. */
final class Evaluation {
    static final long SEED = 1;

    private final EditedSpec spec;
    private final SpecClaim claim;
    private final List<String> names;
    private final Types types;
    private final Printer printer;
    private final ModuleNode module;

    /** A line for each pair of states, which begins with a character for each formula. */
    private final List<String> ofTlc = new ArrayList<>();

    private final List<String> ofLean = new ArrayList<>();

    Evaluation(EditedSpec spec, SpecClaim claim, List<String> names) throws IOException {
        this.spec = spec;
        this.claim = claim;
        this.names = names;
        types = claim.types(spec.root().resolve("lean"));
        printer = new Printer(types);
        List<ModuleNode> modules = Printer.read(spec.root(), "Steps");
        module = modules.get(modules.size() - 1);
    }

    /** The body of a formula, in Lean. */
    String printed(int formula) {
        Scope step = new Scope(List.of("σ", "σ'"), Instance.NONE, Set.of(), "");
        return new ExpressionPrinter(types, printer::define)
                .print(module.getOpDef(names.get(formula)).getBody(), step);
    }

    /** Adds the pairs of one run. The configuration may begin with further constants. */
    void runTlc(String servers, String configuration) throws Exception {
        Path directory = spec.root();
        Files.writeString(directory.resolve("Steps.cfg"), """
                CONSTANTS Server = %s Value = {v1, v2} NoOp = v0 Nil = Nil
                    Initial <- AllServers Configurations <- SingleAndJoint
                %s
                """.formatted(servers, configuration));
        Path output = directory.resolve("pairs.txt");
        List<String> line = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                TlcSteps.class.getName(),
                directory.toString(),
                String.valueOf(SEED),
                output.toString()));
        line.addAll(names);
        Process process = new ProcessBuilder(line).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), said);
        ofTlc.addAll(Files.readAllLines(output));
    }

    /** Evaluates the named formulas, and after them these others, which are written in Lean. */
    void runLean(Path folder, List<String> others) throws Exception {
        List<String> columns = new ArrayList<>(names.stream().map(this::define).toList());
        StringBuilder program = new StringBuilder("import Lean.Data.Json\n" + printer.text());
        for (String other : others) {
            program.append(
                    "def other%d [Constants] (σ σ' : State) : Bool := decide %s\n".formatted(columns.size(), other));
            columns.add("other%d σ σ'".formatted(columns.size()));
        }
        String readers =
                types.records().stream().map(record -> reader(record, record)).collect(Collectors.joining());
        program.append(EditedSpec.resource("Evaluate.lean")
                .replace("/- readers -/", readers + reader("State", "variable"))
                .replace("/- formulas -/", String.join(",\n  ", columns)));
        LeanProject project = spec.project(claim, folder);
        project.write("Compare.lean", program.toString());
        project.write("pairs.txt", String.join("\n", ofTlc));
        assertTrue(project.run("lake", "build", "Printed.Types").succeeded());
        LeanProject.Run run = project.run("lake", "env", "lean", "--run", "Compare.lean");
        assertTrue(run.succeeded(), run.output());
        ofLean.addAll(run.output().lines().toList());
        assertEquals(ofTlc.size(), ofLean.size(), run.output());
    }

    /** Prints a formula, and returns how Lean evaluates it. */
    private String define(String name) {
        var source = module.getOpDef(name);
        String printed = source.getOriginallyDefinedInModuleNode().getName() + "!" + name;
        Definition definition = new Definition(printed, List.of(), source.getBody(), Instance.NONE);
        printer.define(definition);
        return List.of(
                        "decide %s",
                        "decide (%s σ)", "decide (%s σ σ')", "first (%s fun τ => if τ = 0 then σ else σ') rfl")
                .get(definition.body().getLevel())
                .formatted(definition.name());
    }

    private String reader(String structure, String kind) {
        return types.of(kind).keySet().stream()
                .map(field -> "← field j \"" + field.replace("?", "") + "\"")
                .collect(Collectors.joining(", ", "instance : Decode " + structure + " := ⟨fun j => return ⟨", "⟩⟩\n"));
    }

    boolean isConstant(int formula) {
        return "01".chars().anyMatch(value -> ofTlc.stream().noneMatch(line -> line.charAt(formula) == value));
    }

    /** The first pair of states, if any, for which TLC finds a value of a formula, and Lean another in this column. */
    List<String> firstDifference(int formula, int column) {
        return IntStream.range(0, ofTlc.size())
                .filter(k -> ofTlc.get(k).charAt(formula) != '?')
                .filter(k -> ofTlc.get(k).charAt(formula) != ofLean.get(k).charAt(column))
                .mapToObj(ofTlc::get)
                .limit(1)
                .toList();
    }
}
