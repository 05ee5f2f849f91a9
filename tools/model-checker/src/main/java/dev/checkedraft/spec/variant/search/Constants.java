package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.TlcChoices;
import dev.checkedraft.spec.evaluation.TlcConversion;
import dev.checkedraft.spec.evaluation.TlcValueSet;
import dev.checkedraft.spec.result.TlaValue;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.Subformulas;
import dev.checkedraft.spec.syntax.UsedVariables;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpDeclNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SymbolNode;
import tlc2.value.impl.SubsetValue;
import tlc2.value.impl.Value;

/**
 * Gives the constants values that satisfy all assumptions. {@code ASSUME C \in S}, {@code C \subseteq S} or
 * {@code C = e} gives the <em>range</em> of C. A constant without a range is a model value, unless that violates an
 * assumption.
 */
final class Constants {
    /** Values of all constants, and of the definitions that depend on nothing else. */
    static final class Setting {
        final Map<String, TlaValue> shown = new TreeMap<>();
        private final Map<SymbolNode, Value> values = new LinkedHashMap<>();
        final List<Value> servers = new ArrayList<>();

        /** The value of a constant, or of a definition that was evaluated in advance. */
        Optional<Value> valueOf(String name) {
            return values.entrySet().stream()
                    .filter(one -> one.getKey().getName().equals(name))
                    .map(Map.Entry::getValue)
                    .findFirst();
        }

        Stream<Value> constants() {
            return values.entrySet().stream()
                    .filter(one -> one.getKey() instanceof OpDeclNode)
                    .map(Map.Entry::getValue);
        }
    }

    /**
     * The result of trying values for the constants.
     *
     * @param setting null if a constant has no value, or an assumption is false
     * @param rejection the place of that constant's range, or of that assumption
     */
    record Attempt(@Nullable Setting setting, String rejection) {}

    private final LoadedSpec spec;
    final List<SemanticNode> assumptions = new ArrayList<>();
    private final List<OpDefNode> definitions;

    /** The constants, ordered so that each comes after the constants that its range mentions. */
    final List<OpDeclNode> order = new ArrayList<>();

    /** The assumption that gives the range of each constant that has one. */
    final Map<OpDeclNode, SemanticNode> ranges = new HashMap<>();

    private Constants(LoadedSpec spec) {
        this.spec = spec;
        definitions = Stream.of(spec.tool.getRootModule().getOpDefs())
                .filter(one -> one.getArity() == 0 && !SpecTree.isStandard(one) && Property.isConstant(one))
                .toList();
    }

    /** Reads the assumptions, without choosing any values. */
    static Constants of(LoadedSpec spec) {
        Constants constants = new Constants(spec);
        Stream.of(spec.tool.getAssumptions()).forEach(constants::addAssumption);
        if (spec.hasMembership()) {
            Stream.of(spec.protocol.getAssumptions()).forEach(one -> constants.addAssumption(one.getAssume()));
        }
        constants.findRanges();
        return constants;
    }

    private void addAssumption(SemanticNode assumption) {
        Subformulas.conjuncts(assumption).forEach(assumptions::add);
    }

    private void findRanges() {
        List<OpDeclNode> open =
                new ArrayList<>(List.of(spec.tool.getRootModule().getConstantDecls()));
        open.sort(Comparator.comparing((OpDeclNode one) -> !one.getName().equals("Server"))
                .thenComparingInt(OpDeclNode::getUid));
        while (!open.isEmpty()) {
            OpDeclNode next = open.stream()
                    .filter(one -> range(one, open).isPresent())
                    .findFirst()
                    .orElse(open.get(0));
            range(next, open).ifPresent(range -> ranges.put(next, range));
            order.add(next);
            open.remove(next);
        }
    }

    /**
     * An assumption that gives a constant's range without mentioning any constant in {@code open}, preferably an
     * equation.
     */
    private Optional<SemanticNode> range(OpDeclNode constant, List<OpDeclNode> open) {
        List<String> names = open.stream().map(one -> one.getName().toString()).toList();
        return Stream.of("=", "\\in", "\\subseteq")
                .flatMap(relation ->
                        assumptions.stream().filter(one -> Nodes.operator(one).equals(relation)))
                .filter(one -> constant.getName().equals(Nodes.operator(Nodes.arguments(one)[0])))
                .filter(one -> !Nodes.uses(Nodes.arguments(one)[1], names))
                .findFirst();
    }

    /**
     * Makes TLC use the constants of a trace.
     *
     * @param given returns the value for a constant's name and range, or null
     * @param isValueOpen whether Value grows with the trace, so that no formula that uses Value can be evaluated yet
     * @throws NotEvaluated if a constant with a range has no value, or an assumption is false
     */
    Setting fix(BiFunction<String, @Nullable Value, @Nullable Value> given, boolean isValueOpen) {
        Predicate<SemanticNode> isClosed = node -> !isValueOpen || !TlcValueSet.mentionsValue(node);
        Attempt attempt = assign(
                constant -> fix(constant, given),
                assumptions.stream().filter(isClosed).toList());
        Setting setting = attempt.setting;
        if (setting == null) {
            throw new NotEvaluated("the ASSUME at " + attempt.rejection
                    + " does not hold for the header's \"servers\" and \"constants\"");
        }
        definitions.stream()
                .filter(isClosed)
                .filter(definition ->
                        new TlcChoices(definition.getBody()).sites().isEmpty())
                .forEach(definition -> precompute(definition, setting));
        use(setting);
        return setting;
    }

    private Value fix(OpDeclNode constant, BiFunction<String, @Nullable Value, @Nullable Value> given) {
        String name = constant.getName().toString();
        SemanticNode assumption = ranges.get(constant);
        if (assumption == null) {
            return Objects.requireNonNullElse(given.apply(name, null), atom(name));
        }
        SemanticNode expression = Nodes.arguments(assumption)[1];
        Value bound = new TlcChoices(expression)
                .steps(() -> List.of(spec.constant(expression)))
                .get(0);
        Value range = switch (Nodes.operator(assumption)) {
            case "=" -> Draws.setOf(List.of(bound));
            case "\\in" -> bound;
            default -> new SubsetValue(bound);
        };
        Value value = given.apply(name, range);
        if (value == null && !(Enumerator.canList(range) && range.size() == 1)) {
            throw new NotEvaluated(
                    name + " has several possible values (" + Nodes.place(assumption) + "): add \"constants\":{\""
                            + name + "\":...} to the trace's header, or ASSUME " + name + " = ... to the spec");
        }
        return value != null ? value : Draws.elements(range).get(0);
    }

    /** Whether an assumption has the form {@code C = e} for this constant. */
    boolean isDetermined(OpDeclNode constant) {
        return Nodes.operator(ranges.getOrDefault(constant, constant)).equals("=");
    }

    /** The names that may stand for model values. */
    Set<String> symbols() {
        return Stream.<SymbolNode>concat(order.stream(), definitions.stream().filter(one -> isOutsider(one.getBody())))
                .map(symbol -> symbol.getName().toString())
                .collect(Collectors.toSet());
    }

    /** Gives each constant its value, and checks these assumptions. */
    Attempt assign(Function<OpDeclNode, @Nullable Value> values, List<SemanticNode> checked) {
        Setting setting = new Setting();
        for (OpDefNode definition : definitions) {
            if (isOutsider(definition.getBody())) {
                setting.values.put(definition, atom(definition.getName().toString()));
            }
        }
        use(setting);
        String place = "";
        try {
            for (OpDeclNode constant : order) {
                place = Nodes.place(ranges.getOrDefault(constant, constant));
                Value value = values.apply(constant);
                if (value == null) {
                    return new Attempt(null, place);
                }
                value.deepNormalize();
                spec.define(constant, value);
                setting.values.put(constant, value);
                if (constant.getName().equals("Server")) {
                    setting.servers.addAll(Draws.elements(value));
                }
                setting.shown.put(constant.getName().toString(), TlcConversion.from(value));
            }
            spec.find("Server").ifPresent(defined -> setting.servers.addAll(Draws.elements(spec.constant(defined))));
            for (SemanticNode assumption : checked) {
                place = Nodes.place(assumption);
                if (!LoadedSpec.isTrue(spec.constant(assumption))) {
                    return new Attempt(null, place);
                }
            }
            return new Attempt(setting, "");
        } catch (NotEvaluated e) {
            throw e;
        } catch (RuntimeException e) {
            return new Attempt(null, place + " (" + LoadedSpec.reason(e) + ")");
        }
    }

    /** Whether a definition's body is {@code CHOOSE x : x \notin S}, which a model value satisfies. */
    private static boolean isOutsider(SemanticNode body) {
        return Nodes.operator(body).equals("$UnboundedChoose")
                && Nodes.operator(Nodes.arguments(body)[0]).equals("\\notin");
    }

    /** Adds the values of the definitions that depend only on constants. TLC must be using the setting. */
    void precompute(Setting setting) {
        definitions.forEach(definition -> precompute(definition, setting));
    }

    private void precompute(OpDefNode definition, Setting setting) {
        // All instances of a module share its nodes, but may substitute other constants.
        if (isInstantiated(definition) && !UsedVariables.of(definition).isEmpty()) {
            return;
        }
        try {
            Value value = spec.constant(definition.getBody());
            value.deepNormalize();
            setting.values.put(definition, value);
        } catch (RuntimeException | StackOverflowError e) {
            // The error is reported if a step needs this definition.
        }
    }

    private boolean isInstantiated(OpDefNode definition) {
        ModuleNode home = definition.getOriginallyDefinedInModuleNode();
        return Stream.of(spec.tool.getSpecProcessor().getModuleTbl().getModuleNodes())
                .anyMatch(module -> module.isInstantiated() && (module.equals(home) || module.extendsModule(home)));
    }

    static Value atom(String name) {
        return TlcConversion.of(new TlaValue.Atom(name));
    }

    /** Makes TLC evaluate with these values. */
    void use(Setting setting) {
        definitions.forEach(definition -> definition.setToolObject(spec.tool.getId(), definition));
        setting.values.forEach(spec::define);
    }
}
