package dev.checkedraft.syntax;

import dev.checkedraft.smt.UntranslatableException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.ASTConstants;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.StringNode;
import tla2sany.st.Location;

/** Reads the nodes of SANY's syntax tree. */
public final class Nodes {
    private Nodes() {}

    /** The name of the operator that a node applies; "" if it is no application. */
    public static String operator(SemanticNode node) {
        return node instanceof OpApplNode application
                ? application.getOperator().getName().toString()
                : "";
    }

    /** The arguments of a node that is an application. */
    public static SemanticNode[] arguments(SemanticNode application) {
        return ((OpApplNode) application).getArgs();
    }

    /** The definition that a node applies; null if it applies none, or a built-in operator. */
    public static @Nullable OpDefNode definition(SemanticNode node) {
        return node instanceof OpApplNode application
                        && application.getOperator() instanceof OpDefNode definition
                        && definition.getKind() != ASTConstants.BuiltInKind
                ? definition
                : null;
    }

    /** The same, but null for a definition of a standard module, too. */
    public static @Nullable OpDefNode ownDefinition(SemanticNode node) {
        OpDefNode definition = definition(node);
        return definition == null || SpecTree.isStandard(definition) ? null : definition;
    }

    public static boolean isConjunction(SemanticNode node) {
        return operator(node).equals("$ConjList") || operator(node).equals("\\land");
    }

    /** The parts of nested conjunctions; the node itself if it is none. */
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

    /** The error that the translator does not support what is said, at this place in the spec. */
    public static UntranslatableException unknown(SemanticNode node, String what) {
        return new UntranslatableException(what).at(place(node));
    }

    /** The file and line of a node, such as {@code Raft.tla:67}. */
    public static String place(SemanticNode node) {
        Location at = node.getLocation();
        return at.source() + ".tla:" + at.beginLine();
    }
}
