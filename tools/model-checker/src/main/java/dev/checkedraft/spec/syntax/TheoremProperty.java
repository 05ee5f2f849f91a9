package dev.checkedraft.spec.syntax;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.ExprNode;
import tla2sany.semantic.InstanceNode;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.LevelNode;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SubstInNode;
import tla2sany.semantic.TheoremNode;

/**
 * A property that a module's THEOREM claims for all behaviors. A conjunct such as {@code Init /\ [][Next]_v} gives
 * several properties with one name.
 *
 * @param module the module whose {@link #statements} include the theorem
 * @param conjunct the conjunct of the theorem's conclusion that contains the property
 * @param formula the formula to evaluate: P for {@code []P}
 * @param instances the INSTANCE substitutions around {@code formula}, outermost first
 */
public record TheoremProperty(
        String module, SemanticNode conjunct, Kind kind, SemanticNode formula, List<SubstInNode> instances) {

    /** The names of the operators that stand for all behaviors of a spec, and so may be a theorem's hypothesis. */
    private static final Set<String> SPECS = Set.of("Spec", "HistorySpec", "MembersSpec", "Members!Spec");

    /** The shipped modules whose theorems are checked separately from those of the modules that extend them. */
    private static final Pattern OWNERS = Pattern.compile(String.join(
            "|",
            // The specs that state a theorem themselves.
            "Raft|RaftMembership",
            // The safety properties of each spec.
            "(Raft|RaftMembership|AnyRaft|Cluster)Properties",
            // Further claims about a spec: message rules, lemmas for users' invariants, and the core proof's premises.
            "AnyRaftMessages|Cluster(Facts|Premises)",
            // The inductive invariants of the proofs, such as RaftSnapshotsInduction.
            "(Raft|AnyRaft|Cluster|Reads|GuardedReads|Positions|Rejoin|SendingEarly)\\w*Induction"));

    /** Where the formula must hold. */
    public enum Kind {
        INITIAL_STATE,
        EVERY_STATE,
        EVERY_STEP,
        /** The formula cannot be checked on single states and steps, or the theorem has an unsupported hypothesis. */
        UNSUPPORTED
    }

    /**
     * Whether a module's theorems are checked on their own, and so are left out of the {@link #statements} of modules
     * that extend it.
     */
    public static boolean ownsTheorems(ModuleNode module) {
        return ownsTheorems(module.getName().toString());
    }

    public static boolean ownsTheorems(String module) {
        return OWNERS.matcher(module).matches();
    }

    /** The theorems of a module, and of the user's modules that it extends. Every command finds theorems here. */
    public static List<LevelNode> statements(ModuleNode module) {
        return withoutInherited(module, each -> Stream.of(each.getTheorems()).map(TheoremNode::getTheorem));
    }

    /** The nodes of a module, without those that it inherits from a module that {@link #ownsTheorems owns its theorems}. */
    private static <T extends SemanticNode> List<T> withoutInherited(
            ModuleNode module, Function<ModuleNode, Stream<T>> nodes) {
        Set<T> found = new LinkedHashSet<>(nodes.apply(module).toList());
        for (Object extended : module.getExtendedModuleSet()) {
            if (extended instanceof ModuleNode other && ownsTheorems(other)) {
                nodes.apply(other).forEach(found::remove);
            }
        }
        return List.copyOf(found);
    }

    /** The theorems that yield no property, because they are constant-level or action-level formulas. */
    public static List<LevelNode> nonPropertyStatements(ModuleNode module) {
        return statements(module).stream()
                .filter(statement -> !Nodes.isTemporal(statement) && !isAboutStates(statement))
                .toList();
    }

    private static boolean isAboutStates(LevelNode statement) {
        return statement instanceof ExprNode && Nodes.level(statement) == LevelConstants.VariableLevel;
    }

    /** The properties of a module's {@link #statements}, in order. */
    public static List<TheoremProperty> of(ModuleNode module) {
        String name = module.getName().toString();
        List<TheoremProperty> properties = new ArrayList<>();
        for (LevelNode statement : statements(module)) {
            if (isAboutStates(statement)) {
                properties.add(new TheoremProperty(name, statement, Kind.EVERY_STATE, statement, List.of()));
            } else if (isAboutRuns(statement, module)) {
                Nodes.conjuncts(Nodes.arguments(statement)[1]).forEach(one -> addConjunct(name, one, properties));
            } else if (Nodes.isTemporal(statement)) {
                properties.add(new TheoremProperty(name, statement, Kind.UNSUPPORTED, statement, List.of()));
            }
        }
        for (InstanceNode instance : withoutInherited(module, TheoremProperty::instances)) {
            // An instantiated module's theorem may be about other constants or variables, so report it as unsupported.
            if (!ownsTheorems(instance.getModule())) {
                statements(instance.getModule()).stream()
                        .filter(one -> Nodes.level(one) > LevelConstants.ConstantLevel
                                && instance.getModule().getVariableDecls().length > 0)
                        .forEach(one ->
                                properties.add(new TheoremProperty(name, one, Kind.UNSUPPORTED, one, List.of())));
            }
        }
        return properties;
    }

    private static Stream<InstanceNode> instances(ModuleNode module) {
        return Stream.of(module.getTopLevel())
                .filter(node -> node instanceof InstanceNode)
                .map(node -> (InstanceNode) node);
    }

    /**
     * Whether a theorem has the form {@code Spec => P}, where {@code Spec} is the behavior spec that is checked for
     * this module, and mentions every variable in {@code P}.
     */
    private static boolean isAboutRuns(LevelNode statement, ModuleNode module) {
        if (!Nodes.operator(statement).equals("=>")) {
            return false;
        }
        SemanticNode hypothesis = Nodes.arguments(statement)[0];
        Set<String> free = new HashSet<>(UsedVariables.of(Nodes.arguments(statement)[1]));
        free.retainAll(Nodes.variables(module));
        free.removeAll(UsedVariables.of(hypothesis));
        return isCheckedSpec(Nodes.operator(hypothesis), module) && free.isEmpty();
    }

    /**
     * Whether an operator is the behavior spec that is checked for a module. RaftMembershipProperties is checked with
     * membership changes, so only {@code MembersSpec} and {@code Members!Spec} count there: the {@code Spec} that it
     * inherits has fixed voters. In every other module, only {@code Spec} and {@code HistorySpec} count.
     */
    private static boolean isCheckedSpec(String operator, ModuleNode module) {
        return SPECS.contains(operator)
                && operator.startsWith("Members") == module.getName().equals("RaftMembershipProperties");
    }

    private static void addConjunct(String module, SemanticNode conjunct, List<TheoremProperty> properties) {
        if (kind(conjunct) == Kind.EVERY_STATE) {
            for (SemanticNode invariant : Nodes.conjuncts(Nodes.arguments(conjunct)[0])) {
                properties.add(new TheoremProperty(module, invariant, Kind.EVERY_STATE, invariant, List.of()));
            }
        } else {
            addParts(module, conjunct, conjunct, List.of(), properties);
        }
    }

    private static void addParts(
            String module,
            SemanticNode conjunct,
            SemanticNode node,
            List<SubstInNode> instances,
            List<TheoremProperty> properties) {
        Kind kind = kind(node);
        OpDefNode definition = Nodes.ownDefinition(node);
        if (kind != Kind.UNSUPPORTED) {
            SemanticNode formula = kind == Kind.INITIAL_STATE ? node : Nodes.arguments(node)[0];
            properties.add(new TheoremProperty(module, conjunct, kind, formula, instances));
        } else if (Nodes.isConjunction(node)) {
            Nodes.conjuncts(node).forEach(part -> addParts(module, conjunct, part, instances, properties));
        } else if (definition != null && definition.getArity() == 0 && !definition.getInRecursive()) {
            addParts(module, conjunct, definition.getBody(), instances, properties);
        } else if (node instanceof LetInNode let) {
            addParts(module, conjunct, let.getBody(), instances, properties);
        } else if (node instanceof SubstInNode instance) {
            List<SubstInNode> inner = new ArrayList<>(instances);
            inner.add(instance);
            addParts(module, conjunct, instance.getBody(), inner, properties);
        } else {
            properties.add(new TheoremProperty(module, conjunct, kind, node, instances));
        }
    }

    private static Kind kind(SemanticNode node) {
        if (Nodes.level(node) <= LevelConstants.VariableLevel) {
            return Kind.INITIAL_STATE;
        } else if (!Nodes.operator(node).equals("[]") || Nodes.isTemporal(Nodes.arguments(node)[0])) {
            return Kind.UNSUPPORTED;
        }
        return Nodes.level(Nodes.arguments(node)[0]) == LevelConstants.ActionLevel ? Kind.EVERY_STEP : Kind.EVERY_STATE;
    }

    /**
     * The name of the parameterless definition that the conjunct refers to, without any instance prefix; null if there
     * is none.
     */
    public @Nullable String definition() {
        OpDefNode definition = Nodes.ownDefinition(conjunct);
        return definition == null || definition.getArity() > 0
                ? null
                : definition.getName().toString().replaceFirst(".*!", "");
    }

    /** This property as seen through an instance of its module. */
    public TheoremProperty within(SubstInNode instance) {
        List<SubstInNode> outer =
                Stream.concat(Stream.of(instance), instances.stream()).toList();
        return new TheoremProperty(module, conjunct, kind, formula, outer);
    }

    /** The name for reports. */
    public String name() {
        String definition = definition();
        return definition != null ? definition : "the property at " + Nodes.range(conjunct);
    }
}
