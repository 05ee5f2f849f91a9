package dev.checkedraft.spec.proof.lean;

import static dev.checkedraft.spec.syntax.Nodes.arguments;
import static dev.checkedraft.spec.syntax.Nodes.unknown;

import dev.checkedraft.spec.proof.lean.SymbolLookup.Definition;
import dev.checkedraft.spec.proof.lean.SymbolLookup.Instance;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.SpecTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import tla2sany.semantic.AssumeNode;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.LevelNode;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.TheoremNode;

/**
 * Generates {@code Printed/Spec.lean}: the translated definitions, followed by the Lean structure {@code Claim}. The
 * structure has fields for each demanded THEOREM, which is stated under the ASSUMEs of its own module.
 *
 * <p>In the generated text, σ is the state, σ' the next state, β a behavior and τ a point in time.
 */
final class Printer {
    /**
     * The start of the generated file. It restricts the order comparisons to integers, since Lean's would also apply to
     * strings, pairs and more.
     */
    private static final String HEADER = """
            import Printed.Types
            set_option synthInstance.maxSize 4000
            set_option linter.unusedVariables false
            namespace Tla
            noncomputable section
            local infix:50 (priority := high) " < " => @LT.lt Int _
            local infix:50 (priority := high) " > " => @GT.gt Int _
            local infix:50 (priority := high) " ≤ " => @LE.le Int _
            local infix:50 (priority := high) " ≥ " => @GE.ge Int _
            section
            variable [Constants]
            """;

    /**
     * The ASSUMEs that the constants' types in {@code Trusted/Constants.lean} build in, each in TLA+ and in its printed
     * form. A module that declares such a constant must state them.
     */
    private static final List<BuiltIn> BUILT_IN = List.of(
            new BuiltIn("Server", "IsFiniteSet(Server)", "(IsFiniteSet Server)"),
            new BuiltIn("Server", "Server # {}", "(Server ≠ (Set.of []))"),
            new BuiltIn("Nil", "Nil \\notin Server", "(¬ Contains Server Nil)"),
            new BuiltIn("Initial", "Initial \\subseteq SUBSET Server", "(IsSubset Initial (SUBSET Server))"),
            new BuiltIn(
                    "Configurations",
                    "Configurations \\subseteq SUBSET SUBSET Server",
                    "(IsSubset Configurations (SUBSET (SUBSET Server)))"),
            table("ElectionQuorum"),
            table("CommitQuorum"));

    /**
     * The vacuity check: with two or more servers, some server's {@code commitIndex} rises from 0. A run of each
     * THEOREM's spec must do this, or the theorem might hold only because nothing can happen. The spec assigns
     * {@code commitIndex}, so the rise takes a real step.
     */
    private static final String COMMITS =
            "∃ (τ : Nat) (i j : ServerId), i ≠ j ∧ (β 0).commitIndex i = (0 : Int) ∧ (β τ).commitIndex i > 0";

    private static final String HOLDS = "∀ [Constants] (β : Nat → State),\n%s →\n%s →\n%s";
    private static final String IS_CONFIGURATION = "∀ [Constants]%s, ∃ config, (%s : ValueId) = ValueId.of config";

    /** The Lean binders for a definition's states, indexed by its TLA+ level: constant, state, action or temporal. */
    private static final List<String> BINDERS = List.of("", " (σ : State)", " (σ σ' : State)", " (β : Nat → State)");

    private static final List<List<String>> STATES = List.of(List.of(), List.of("σ"), List.of("σ", "σ'"), Scope.START);
    private static final Set<String> FORMULA_OPERATORS = Set.of(
            "TRUE FALSE \\lnot \\land \\lor => \\equiv $ConjList $DisjList $BoundedForall $BoundedExists $Case = /= < > \\leq \\geq \\in \\notin \\subseteq UNCHANGED"
                    .split(" ", -1));

    private record BuiltIn(String constant, String written, String printed) {}

    /** A THEOREM, with its printed assumptions and properties. */
    private record Demanded(SemanticNode node, String assumed, String conclusion) {}

    private final Types types;
    private final Map<String, Demanded> demanded = new HashMap<>();
    private final StringBuilder imports = new StringBuilder();
    private final Map<String, Definition> printed = new HashMap<>();
    private final StringBuilder definitions = new StringBuilder();
    private final StringBuilder claim = new StringBuilder();
    private final List<ClaimedTheorem> theorems = new ArrayList<>();

    Printer(Types types) {
        this.types = types;
    }

    /** The built-in ASSUME that a quorum constant is a function from integers to integers. */
    private static BuiltIn table(String name) {
        return new BuiltIn(
                name,
                "\\A n \\in DOMAIN %1$s : n \\in n..n /\\ %1$s[n] \\in %1$s[n]..%1$s[n]".formatted(name),
                "(∀ n_ ∈ ((DOMAIN %1$s) : Set _), ((Contains (Set.range n_ n_) n_) ∧ (Contains (Set.range (%1$s n_) (%1$s n_)) (%1$s n_))))"
                        .formatted(name));
    }

    private ExpressionPrinter expressions() {
        return new ExpressionPrinter(types, this::define);
    }

    /**
     * Parses a module and all modules that it uses, and returns the non-standard ones, which must all be in
     * {@code folder}.
     */
    static List<ModuleNode> read(Path folder, String root) throws IOException {
        List<ModuleNode> modules = new ArrayList<>(SpecTree.read(folder, root).modules());
        modules.removeIf(
                module -> SymbolLookup.STANDARD.contains(module.getName().toString()));
        for (ModuleNode module : modules) {
            if (!Files.isRegularFile(folder.resolve(module.getName() + ".tla"))) {
                throw new IOException(folder + " has no " + module.getName()
                        + ".tla, and of the standard modules only Naturals, Sequences and FiniteSets are supported");
            } else if (module.getInnerModules().length > 0) {
                throw unknown(module.getInnerModules()[0], "a module within a module");
            }
        }
        return modules;
    }

    /** Adds to the claim the THEOREMs that are written in this module, but not those that it inherits. */
    void demand(ModuleNode module) {
        int count = 0;
        for (TheoremNode theorem : module.getTheorems()) {
            if (theorem.getLocation().source().equals(module.getName().toString())) {
                count++;
                String name = module.getName() + "!"
                        + (theorem.getDef() == null
                                ? "THEOREM" + count
                                : theorem.getDef().getName());
                demand(module, name, theorem.getTheorem());
            }
        }
    }

    private void demand(ModuleNode module, String name, LevelNode theorem) {
        if (!SymbolLookup.builtIn(theorem).equals("=>")) {
            throw unknown(theorem, "a THEOREM that does not have the form Spec => Property");
        }
        if (!Nodes.variables(module).contains("commitIndex")) {
            throw unknown(theorem, "a THEOREM whose module lacks the variable commitIndex, which its witness needs,");
        }
        Scope start = new Scope(Scope.START, Instance.NONE, Set.of(), "");
        SemanticNode spec = arguments(theorem)[0];
        String assumed = assumptions(module, theorem);
        String hypothesis = expressions().print(spec, start);
        String conclusion = expressions().print(arguments(theorem)[1], start);
        for (boolean ofSteps : List.of(false, true)) {
            Set<String> known = new Assignments(ofSteps).after(spec, Instance.NONE, Set.of());
            for (String variable : Nodes.variables(module)) {
                if (!known.contains(variable)) {
                    throw unknown(
                            theorem,
                            "a THEOREM about a spec that gives " + variable + " no value "
                                    + (ofSteps ? "in some step" : "initially"));
                }
            }
        }
        Collection<Definition> actions = Actions.of(spec);
        theorems.add(new ClaimedTheorem(
                Nodes.range(theorem),
                Stream.of(module.getAssumptions())
                        .map(one -> Nodes.range(one.getAssume()))
                        .toList(),
                actions.stream().map(Definition::name).toList()));
        String holds = HOLDS.formatted(assumed, hypothesis, conclusion);
        String witness = "∃ (_ : Constants) (β : Nat → State),\n%s ∧\n%s ∧\n%s".formatted(assumed, hypothesis, COMMITS);
        claim(name + " holds", theorem, holds);
        demanded.put(name, new Demanded(theorem, assumed, conclusion));
        claim(name + " has a witness", theorem, witness);
        List<String> parts = new ArrayList<>(List.of(assumed, hypothesis));
        actions.forEach(action -> parts.add(taken(action)));
        claim(
                name + " takes each action",
                theorem,
                "∃ (_ : Constants) (β : Nat → State),\n" + String.join(" ∧\n", parts));
    }

    /**
     * Adds two claims: every behavior of {@code Cluster!Spec} is linearizable, and so is every behavior that has the
     * properties in the named THEOREM.
     */
    void demandLinearizable(String name) throws IOException {
        Demanded theorem = demanded.get(name);
        if (theorem == null) {
            throw new IOException(name.replace("!", ".tla: expected a THEOREM named "));
        }
        imports.append("import Trusted.ClientHistory\n");
        String goal = "Linearizable (clientHistory β)";
        claim(
                name + " implies the definition",
                theorem.node,
                HOLDS.formatted(theorem.assumed, theorem.conclusion, goal));
        claim("Cluster!Spec is linearizable", theorem.node, HOLDS.formatted(theorem.assumed, "Cluster!Spec β", goal));
    }

    /**
     * The formula that some step of the behavior takes this action and changes the state. It guards against vacuity,
     * since an action that is never enabled is trivially safe.
     */
    private String taken(Definition action) {
        define(action);
        String name = Name.DEFINITION.checked(action.name(), action.body());
        String parameters = expressions().parameters(name, action.parameters());
        StringBuilder use = new StringBuilder(name + " (β τ) (β (τ + 1))");
        action.parameters().forEach(parameter -> use.append(' ').append(Scope.name(parameter)));
        return "(∃ τ : Nat, β τ ≠ β (τ + 1) ∧ %s%s)"
                .formatted(parameters.isEmpty() ? "" : "∃" + parameters + ", ", use);
    }

    private void claim(String name, SemanticNode node, String formula) {
        claim.append("  «%s» :\n%s".formatted(Name.CLAIM.checked(name, node), indented(formula)));
    }

    /**
     * The conjunction of the ASSUMEs in a module and the modules that it extends, without those in {@link #BUILT_IN}.
     * Rejects a module that lacks a built-in ASSUME that it needs.
     */
    private String assumptions(ModuleNode module, SemanticNode theorem) {
        List<String> assumed = new ArrayList<>();
        for (AssumeNode assumption : module.getAssumptions()) {
            for (SemanticNode part : Nodes.conjuncts(assumption.getAssume())) {
                assumed.add(expressions().print(part, new Scope(List.of(), Instance.NONE, Set.of(), "")));
            }
        }
        for (BuiltIn one : BUILT_IN) {
            boolean isNeeded = one.constant.equals("Server")
                    || Stream.of(module.getConstantDecls())
                            .anyMatch(constant -> constant.getName().equals(one.constant));
            if (!assumed.removeIf(one.printed::equals) && isNeeded) {
                throw unknown(theorem, "a THEOREM whose module lacks ASSUME " + one.written);
            }
        }
        return assumed.isEmpty() ? "True" : "(" + String.join(" ∧\n", assumed) + ")";
    }

    /**
     * Prints a definition once, after the definitions that it uses. A non-temporal formula also gets a
     * {@code Decidable} instance, so that Lean can evaluate it.
     */
    void define(Definition definition) {
        LevelNode body = definition.body();
        String name = Name.DEFINITION.checked(definition.name(), body);
        Definition before = printed.putIfAbsent(name, definition);
        if (before != null && before.equals(definition)) {
            return;
        } else if (before != null) {
            throw unknown(body, "a second definition with the name " + name);
        }
        int level = body.getLevel();
        if (level == LevelConstants.TemporalLevel && !definition.parameters().isEmpty()) {
            throw unknown(body, "a temporal formula with parameters");
        }
        Scope scope =
                new Scope(STATES.get(level), definition.instance(), Set.of(), "").binding(definition.parameters());
        List<String> converted = new ArrayList<>();
        String text = new ExpressionPrinter(types, this::define, converted, new HashSet<>()).print(body, scope);
        String head = BINDERS.get(level) + expressions().parameters(name, definition.parameters());
        for (String value : converted) {
            claim(name + " uses a configuration", body, IS_CONFIGURATION.formatted(head, value));
        }
        boolean isFormula = level == LevelConstants.TemporalLevel || isFormula(body, definition.instance());
        String type = types.of("result").getOrDefault(name, isFormula ? "Prop" : "");
        if (type.equals("Configuration")) {
            claim(name + " is a configuration", body, IS_CONFIGURATION.formatted(head, text));
            text = "AsConfiguration (%s : ValueId)".formatted(text);
        }
        definitions.append(
                "\ndef %s%s%s :=\n%s".formatted(name, head, type.isEmpty() ? "" : " : " + type, indented(text)));
        if (type.equals("Prop") && level < LevelConstants.TemporalLevel) {
            List<String> words = new ArrayList<>(STATES.get(level));
            definition.parameters().forEach(parameter -> words.add(Scope.name(parameter)));
            String use = (name + " " + String.join(" ", words)).strip();
            definitions.append(
                    "instance%s : Decidable (%s) := by unfold %s; infer_instance\n".formatted(head, use, name));
        }
    }

    /**
     * Guesses whether an expression is a formula, so that it can be declared as a {@code Prop}. Lean rejects a wrong
     * guess.
     */
    private static boolean isFormula(SemanticNode node, Instance instance) {
        Definition definition = SymbolLookup.definition(node, instance);
        if (node instanceof LetInNode let) {
            return isFormula(let.getBody(), instance);
        } else if (definition != null) {
            return isFormula(definition.body(), definition.instance());
        }
        return SymbolLookup.builtIn(node).equals("$IfThenElse")
                ? isFormula(arguments(node)[1], instance)
                : FORMULA_OPERATORS.contains(SymbolLookup.builtIn(node));
    }

    /** Indents each line by the depth of its parentheses. */
    private static String indented(String text) {
        StringBuilder out = new StringBuilder();
        int depth = 2;
        for (String line : text.split("\n", -1)) {
            out.append("  ".repeat(depth)).append(line).append('\n');
            depth += line.chars().map(c -> c == '(' ? 1 : c == ')' ? -1 : 0).sum();
        }
        return out.toString();
    }

    /** The THEOREMs in the claim. */
    List<ClaimedTheorem> theorems() {
        return List.copyOf(theorems);
    }

    String text() {
        return imports + HEADER + definitions + "\nend\n\nstructure Claim : Prop where\n" + claim;
    }
}
