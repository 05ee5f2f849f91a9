package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.TlcConversion;
import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.Resources;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.SourceText;
import dev.checkedraft.spec.result.TlaValue;
import dev.checkedraft.spec.run.Literals;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.Shape;
import dev.checkedraft.spec.syntax.Subformulas;
import dev.checkedraft.spec.variant.VariantCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SubstInNode;
import tlc2.value.impl.ModelValue;
import util.UniqueString;

/**
 * Writes the TLC model for one run of {@link BoundedCheck}. The network and the bounds are in the resource
 * MCOneMessage.tla. This class adds what depends on the variant: its constants, its Init and Next, and its properties.
 */
final class BoundedModel {
    private static final String MODULE = "MCOneMessage";

    /** The shapes of {@code x >= y} and {@code commitIndex'[x] >= commitIndex'[y]}, where x is chosen. */
    private static final Set<String> GREATEST = Set.of(
            "(\\geq ($0) ($1))", "(\\geq ($FcnApply (' (commitIndex)) ($0)) ($FcnApply (' (commitIndex)) ($1)))");

    /** The constants and bounds of one search. */
    record Scope(Constants.Setting setting, int maxTerm, int maxLog) {}

    /** The file in the model's folder in which TLC lists all states within the bounds. */
    static final String STATES = "states.dump";

    private final Variant variant;
    private final LoadedSpec spec;
    private final Path folder;
    private final SourceText sources;
    private final StringBuilder definitions = new StringBuilder();
    private final StringBuilder config = new StringBuilder("INIT Init_ NEXT Next_ CHECK_DEADLOCK FALSE\n");

    private BoundedModel(Variant variant, Path folder) {
        this.variant = variant;
        this.folder = folder;
        spec = variant.spec();
        sources = new SourceText(SpecFiles.in(folder).folders());
    }

    /**
     * Writes a model that checks these properties, except those that it {@link #leavesOut}.
     *
     * @param folder has the variant's modules, and receives the model's files
     */
    static Model checking(Variant variant, Path folder, Scope scope, List<Property> properties) throws IOException {
        return new BoundedModel(variant, folder).write(scope, properties, Map.of());
    }

    /** Writes a model in which TLC stops at the state with these variables, to give a run to that state. */
    static Model reaching(Variant variant, Path folder, Scope scope, Map<String, TlaValue> target) throws IOException {
        return new BoundedModel(variant, folder).write(scope, List.of(), target);
    }

    private Model write(Scope scope, List<Property> properties, Map<String, TlaValue> target) throws IOException {
        addConstants(scope.setting, target);
        addBehaviors();
        if (!target.isEmpty()) {
            List<String> differences = target.keySet().stream()
                    .map(name -> name + " # Target_" + name)
                    .toList();
            define("NotTarget_", String.join(" \\/ ", differences));
            config.append("INVARIANT NotTarget_\n");
        }
        define("MaxTerm_", String.valueOf(scope.maxTerm));
        define("MaxLog_", String.valueOf(scope.maxLog));
        config.append("CONSTRAINT Within_ "
                + (spec.find(VariantCheck.CONSTRAINT).isPresent() ? VariantCheck.CONSTRAINT : "") + "\n");
        for (int k = 0; k < properties.size(); k++) {
            addProperty("Property" + k + "_", properties.get(k));
        }
        if (spec.find("Send").isPresent() && variant.text().isOriginal("Send")) {
            config.append("CONSTANT Send <- KeepOne_\n");
        }
        if (target.isEmpty() && hasAnonymousServers(scope.setting) && choosesSymmetrically(properties)) {
            config.append("SYMMETRY Symmetry_\n");
        }
        return writeFiles();
    }

    private Model writeFiles() throws IOException {
        SpecFiles.writeModule(
                folder, "BoundedVariant", "EXTENDS RaftProperties, BoundedBehaviors, BoundedConstants\n" + definitions);
        Files.write(folder.resolve(MODULE + ".tla"), Resources.bytes(VariantCheck.class, MODULE + ".tla"));
        Files.writeString(folder.resolve(MODULE + ".cfg"), config);
        return Model.of(MODULE, MODULE + ".cfg", List.of(), Model.Expectation.ok())
                .withArguments(List.of("-dump", folder.resolve(STATES).toString()));
    }

    /**
     * Writes the values of the constants and of the target state. They need a module of their own, since they use the
     * standard modules, whose names may clash with the variant's.
     */
    private void addConstants(Constants.Setting setting, Map<String, TlaValue> target) throws IOException {
        Literals literals = new Literals();
        StringBuilder values = new StringBuilder("Permutations_(set_) == Permutations(set_)\n");
        for (String name : variant.constants().symbols()) {
            TlaValue value = setting.shown.get(name);
            if (value != null) {
                values.append("Constant_" + name + " == " + literals.of(value) + "\n");
                config.append("CONSTANT " + name + " <- Constant_" + name + "\n");
            } else {
                config.append("CONSTANT " + name + " = " + name + "\n");
            }
        }
        target.forEach((name, value) -> values.append("Target_" + name + " == " + literals.of(value) + "\n"));
        config.append(literals.assignments());
        SpecFiles.writeModule(
                folder,
                "BoundedConstants",
                "LOCAL INSTANCE Integers\nLOCAL INSTANCE TLC\n" + literals.declarations() + values);
    }

    /** Writes Init and Next. Those of Raft.tla get a module that sees no other names, which could clash with bound ones. */
    private void addBehaviors() throws IOException {
        Stepper stepper = variant.stepper();
        List<String> init = quoteAll(stepper.raft.init());
        List<String> next = quoteAll(stepper.raft.next());
        for (SemanticNode constraint : stepper.raft.constraints()) {
            if (isAboutSteps(constraint)) {
                next.add(withoutAlways(constraint));
            } else {
                init.add(withoutAlways(constraint));
                next.add(withoutAlways(constraint) + "'");
            }
        }
        SpecFiles.writeModule(
                folder,
                "BoundedBehaviors",
                "EXTENDS Raft\nRaftInit_ == TRUE" + conjoined(init) + "\nRaftNext_ == TRUE" + conjoined(next) + "\n");
        define("Init_", "RaftInit_" + conjoined(quoteAll(stepper.history.formulas.init())));
        define("VariantNext_", "RaftNext_" + conjoined(quoteAll(stepper.history.formulas.next())));
        define(
                "AllButMessages_",
                spec.variables.stream()
                        .filter(name -> !name.equals(MessageUses.MESSAGES))
                        .map(UniqueString::toString)
                        .collect(Collectors.joining(", ", "<<", ">>")));
    }

    /** Whether the caller must check a property on TLC's states, because the model cannot give it to TLC. */
    static boolean leavesOut(Variant variant, Property property) {
        SemanticNode formula = property.formula;
        // TLC gets a property by its name. A copy of its text, or another Nat, could change what the spec means.
        boolean isNamed =
                variant.spec().find(property.name).filter(formula::equals).isPresent();
        boolean hasOtherForm = Nodes.isTemporal(formula) && (property.isAlways || !isPlainSafety(formula));
        return !isAboutStart(property) && (!isNamed || variant.isBounded(property) || hasOtherForm);
    }

    /** Whether a property is about the constants or the initial states, on which {@link BoundedCheck} evaluates it. */
    private static boolean isAboutStart(Property property) {
        return Property.isConstant(property.formula) || (!Nodes.isTemporal(property.formula) && !property.isAlways);
    }

    private void addProperty(String name, Property property) {
        if (isAboutStart(property) || leavesOut(variant, property)) {
            return;
        }
        String text = spec.module.nameOf(property.name);
        boolean isInvariant = Nodes.level(property.formula) < LevelConstants.ActionLevel;
        boolean isAction = !isInvariant && !Nodes.isTemporal(property.formula);
        define(name, isAction ? "[][" + text + "]_<<messages, AllButMessages_>>" : text);
        config.append((isInvariant ? "INVARIANT " : "PROPERTY ") + name + "\n");
    }

    /** Whether a formula is a conjunction of initial predicates, {@code []P} and {@code [][A]_v}, which TLC can split. */
    private static boolean isPlainSafety(SemanticNode formula) {
        OpDefNode definition = Nodes.ownDefinition(formula);
        if (!Nodes.isTemporal(formula) || isAlways(formula)) {
            return true;
        } else if (formula instanceof SubstInNode instance) {
            return isPlainSafety(instance.getBody());
        } else if (definition != null) {
            return definition.getArity() == 0 && isPlainSafety(definition.getBody());
        }
        return Nodes.isConjunction(formula) && Nodes.conjuncts(formula).stream().allMatch(BoundedModel::isPlainSafety);
    }

    /** Whether a formula is {@code []P} or {@code [][A]_v}. */
    private static boolean isAlways(SemanticNode formula) {
        return Nodes.operator(formula).equals("[]") && !Nodes.isTemporal(Nodes.arguments(formula)[0]);
    }

    private static boolean isAboutSteps(SemanticNode formula) {
        return Nodes.level(formula) >= LevelConstants.ActionLevel && Nodes.uses(formula, List.of("$SquareAct"));
    }

    /** Whether the servers are model values that no other constant mentions, as TLC's symmetry reduction requires. */
    private static boolean hasAnonymousServers(Constants.Setting setting) {
        List<String> servers = setting.servers.stream()
                .map(TlcConversion::from)
                .map(String::valueOf)
                .toList();
        return setting.servers.stream().allMatch(ModelValue.class::isInstance)
                && setting.shown.entrySet().stream()
                        .filter(constant -> !constant.getKey().equals("Server"))
                        .flatMap(constant ->
                                Stream.of(constant.getValue().toString().split("\\W+", -1)))
                        .noneMatch(servers::contains);
    }

    /**
     * Whether no CHOOSE can tell servers apart. Only the two of the shipped spec are allowed: of the greatest index, and
     * of a server with the highest commit index.
     */
    private boolean choosesSymmetrically(List<Property> properties) {
        List<SemanticNode> formulas =
                new ArrayList<>(variant.stepper().history.formulas.next());
        formulas.add(spec.behaviors());
        spec.find(VariantCheck.CONSTRAINT).ifPresent(formulas::add);
        properties.forEach(property -> formulas.add(property.formula));
        return formulas.stream()
                .flatMap(formula -> Subformulas.of(formula).stream())
                .filter(node -> Nodes.operator(node).equals("$BoundedChoose"))
                .allMatch(BoundedModel::choosesGreatest);
    }

    private static boolean choosesGreatest(SemanticNode choose) {
        SemanticNode condition = Nodes.arguments(choose)[0];
        return Nodes.operator(condition).equals("$BoundedForall")
                && GREATEST.contains(Shape.within((OpApplNode) choose, Nodes.arguments(condition)[0]));
    }

    private List<String> quoteAll(List<SemanticNode> formulas) {
        return formulas.stream().map(this::quote).collect(Collectors.toCollection(ArrayList::new));
    }

    private static String conjoined(List<String> formulas) {
        return formulas.stream().map(formula -> " /\\ " + formula).collect(Collectors.joining());
    }

    /** A formula's text in parentheses, and in its original columns, since these have a meaning in TLA+. */
    private String quote(SemanticNode formula) {
        SourceText.Place place = Nodes.range(formula);
        return "(\n" + " ".repeat(place.column() - 1) + sources.text(place) + ")";
    }

    /** Like {@link #quote}, but leaves out the formula's first {@code []}. */
    private String withoutAlways(SemanticNode formula) {
        String[] lines = quote(formula).split("\n", -1);
        Optional<SemanticNode> always =
                nodesIn(formula).filter(BoundedModel::isAlways).findFirst();
        if (always.isPresent()) {
            SourceText.Place at = Nodes.range(always.get());
            int k = at.line() - Nodes.range(formula).line() + 1;
            lines[k] = new StringBuilder(lines[k])
                    .replace(at.column() - 1, at.column() + 1, "  ")
                    .toString();
        }
        return String.join("\n", lines);
    }

    private static Stream<SemanticNode> nodesIn(SemanticNode formula) {
        return Stream.concat(
                Stream.of(formula), Nodes.children(formula).stream().flatMap(BoundedModel::nodesIn));
    }

    private void define(String name, String body) {
        definitions.append(name + " == " + body + "\n");
    }
}
