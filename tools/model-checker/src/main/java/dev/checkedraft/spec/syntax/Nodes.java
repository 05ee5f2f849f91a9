package dev.checkedraft.spec.syntax;

import dev.checkedraft.spec.result.SourceText;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.ASTConstants;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.LevelNode;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpArgNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.StringNode;
import tla2sany.semantic.SymbolNode;
import tla2sany.st.Location;

/** Helpers for inspecting the nodes of SANY's syntax tree. */
public final class Nodes {
    /** For error messages, the TLA+ notation of operators that have internal names in SANY. */
    private static final Map<String, String> NOTATION = Map.ofEntries(
            Map.entry("$UnboundedExists", "\\E without a set"),
            Map.entry("$UnboundedForall", "\\A without a set"),
            Map.entry("$UnboundedChoose", "CHOOSE without a set"),
            Map.entry("$TemporalExists", "\\EE"),
            Map.entry("$TemporalForall", "\\AA"),
            Map.entry("$BoundedChoose", "CHOOSE"),
            Map.entry("$SubsetOf", "{x \\in S : P}"),
            Map.entry("$SetOfAll", "{e : x \\in S}"),
            Map.entry("$FcnConstructor", "[x \\in S |-> e]"),
            Map.entry("$NonRecursiveFcnSpec", "f[x \\in S] == e"),
            Map.entry("$RecursiveFcnSpec", "a recursive function"),
            Map.entry("$AngleAct", "<<A>>_v"),
            Map.entry("$WF", "WF_v(A)"),
            Map.entry("$SF", "SF_v(A)"),
            Map.entry("-.", "unary -"));

    private Nodes() {}

    /** The name of the operator that a node applies; "" if the node is not an application. */
    public static String operator(SemanticNode node) {
        return node instanceof OpApplNode application
                ? application.getOperator().getName().toString()
                : "";
    }

    /** An operator as it is written in TLA+. */
    public static String notation(String operator) {
        return NOTATION.getOrDefault(operator, operator);
    }

    /** The level of an expression: one of {@link LevelConstants}. */
    public static int level(SemanticNode node) {
        return ((LevelNode) node).getLevel();
    }

    public static boolean isTemporal(SemanticNode node) {
        return node instanceof LevelNode formula && formula.getLevel() == LevelConstants.TemporalLevel;
    }

    /** The name of the spec variable that a node refers to; null for any other node. */
    public static @Nullable String variable(SemanticNode node) {
        return node instanceof OpApplNode application
                        && application.getOperator().getKind() == ASTConstants.VariableDeclKind
                ? operator(node)
                : null;
    }

    /** The names of the variables that a module declares or inherits. */
    public static List<String> variables(ModuleNode module) {
        return Stream.of(module.getVariableDecls())
                .map(variable -> variable.getName().toString())
                .toList();
    }

    /** Whether a node is just this name, without arguments. */
    public static boolean isName(SemanticNode node, SymbolNode name) {
        return node instanceof OpApplNode use
                && use.getArgs().length == 0
                && use.getOperator().equals(name);
    }

    /** The arguments of a node that is an application. */
    public static SemanticNode[] arguments(SemanticNode application) {
        return ((OpApplNode) application).getArgs();
    }

    /** A node's direct children: arguments, quantifier bounds, and the parts of a LET or a definition. */
    public static List<SemanticNode> children(SemanticNode node) {
        SemanticNode[] children = node.getChildren();
        return children == null
                ? List.of()
                : Stream.of(children).filter(child -> !isOther(child)).toList();
    }

    /** The definition that a node applies; null if it applies none, or a built-in operator. */
    public static @Nullable OpDefNode definition(SemanticNode node) {
        return node instanceof OpApplNode application
                        && application.getOperator() instanceof OpDefNode definition
                        && !isBuiltIn(definition)
                ? definition
                : null;
    }

    /** Like {@link #definition}, but also null for an operator from a standard module. */
    public static @Nullable OpDefNode ownDefinition(SemanticNode node) {
        OpDefNode definition = definition(node);
        return definition == null || SpecTree.isStandard(definition) ? null : definition;
    }

    /** Whether a formula uses no operators but standard ones, so that its text determines its meaning. */
    public static boolean isStandard(SemanticNode node) {
        boolean isDeclared = node instanceof OpApplNode application
                && application.getArgs().length > 0
                && !(application.getOperator() instanceof OpDefNode);
        return !isDeclared
                && ownDefinition(node) == null
                && children(node).stream().allMatch(Nodes::isStandard);
    }

    public static boolean isBuiltIn(OpDefNode definition) {
        return definition.getKind() == ASTConstants.BuiltInKind;
    }

    /** The definition that a node applies, or passes as an argument; null if none, or a built-in or standard one. */
    public static @Nullable OpDefNode mentioned(SemanticNode node) {
        return node instanceof OpArgNode argument
                        && argument.getOp() instanceof OpDefNode passed
                        && !isBuiltIn(passed)
                        && !SpecTree.isStandard(passed)
                ? passed
                : ownDefinition(node);
    }

    /** The definitions of a module, and of the modules that are nested in it. */
    public static List<OpDefNode> definitions(ModuleNode module) {
        return Stream.concat(
                        Stream.of(module.getOpDefs()),
                        Stream.of(module.getInnerModules()).flatMap(inner -> definitions(inner).stream()))
                .toList();
    }

    /**
     * The names that a node binds without a bounding set, as in {@code \E x : P}. They include a recursive function's
     * own name.
     */
    public static List<FormalParamNode> unbounded(OpApplNode node) {
        FormalParamNode[] names = node.getUnbdedQuantSymbols();
        return names == null ? List.of() : List.of(names);
    }

    /** The sets that bound a node's quantified names, such as {@code S} in {@code \A x \in S : P}. */
    public static List<SemanticNode> bounds(OpApplNode node) {
        SemanticNode[] sets = node.getBdedQuantBounds();
        return sets == null ? List.of() : List.of(sets);
    }

    public static boolean isConjunction(SemanticNode node) {
        return operator(node).equals("$ConjList") || operator(node).equals("\\land");
    }

    public static boolean isDisjunction(SemanticNode node) {
        return operator(node).equals("$DisjList") || operator(node).equals("\\lor");
    }

    /** Flattens nested conjunctions into a list. Any other node is its own only conjunct. */
    public static List<SemanticNode> conjuncts(SemanticNode node) {
        return isConjunction(node)
                ? Stream.of(arguments(node))
                        .flatMap(part -> conjuncts(part).stream())
                        .toList()
                : List.of(node);
    }

    @SuppressWarnings("nullness:redundantNullnessComparison") // SANY represents OTHER as null
    public static boolean isOther(SemanticNode guard) {
        return guard == null;
    }

    /** The fields of a record or of a set of records, in the order in which they are written. */
    public static Map<String, SemanticNode> fields(SemanticNode record) {
        Map<String, SemanticNode> fields = new LinkedHashMap<>();
        for (SemanticNode pair : arguments(record)) {
            fields.put(((StringNode) arguments(pair)[0]).getRep().toString(), arguments(pair)[1]);
        }
        return fields;
    }

    /** Creates the error for an unsupported construct, which {@code what} describes, at this node's position. */
    public static UntranslatableException unknown(SemanticNode node, String what) {
        return new UntranslatableException(what).at(place(node));
    }

    /** Where a node begins and ends. */
    public static SourceText.Place range(SemanticNode node) {
        Location at = node.getLocation();
        return new SourceText.Place(at.source(), at.beginLine(), at.beginColumn(), at.endLine(), at.endColumn());
    }

    /** The file and line of a node, such as {@code Raft.tla:67}. */
    public static String place(SemanticNode node) {
        Location at = node.getLocation();
        return at.source() + ".tla:" + at.beginLine();
    }

    /** Whether a formula applies one of these operators, also within the definitions that it uses. */
    public static boolean uses(SemanticNode node, List<String> operators) {
        return uses(node, operators, new HashSet<>());
    }

    private static boolean uses(SemanticNode node, List<String> operators, Set<Integer> seen) {
        if (!seen.add(node.getUid())) {
            return false;
        }
        OpDefNode definition = ownDefinition(node);
        return operators.contains(operator(node))
                || (definition != null && uses(definition, operators, seen))
                || children(node).stream().anyMatch(child -> uses(child, operators, seen));
    }
}
