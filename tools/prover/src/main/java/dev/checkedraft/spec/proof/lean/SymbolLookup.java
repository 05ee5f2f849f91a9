package dev.checkedraft.spec.proof.lean;

import dev.checkedraft.spec.syntax.Nodes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.ASTConstants;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.LevelNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDeclNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.Subst;
import tla2sany.semantic.SubstInNode;
import tla2sany.semantic.SymbolNode;

/**
 * Resolves a use of a TLA+ symbol to its meaning, from SANY's node for the symbol and the substitutions of the
 * enclosing INSTANCEs.
 */
final class SymbolLookup {
    static final Set<String> STANDARD = Set.of("Naturals", "Sequences", "FiniteSets");

    /**
     * An INSTANCE's name prefix, and its substitutions for constants and variables. Identity substitutions are omitted,
     * because Lean has one constant or variable per name, whichever module declares it.
     */
    record Instance(String prefix, Map<SymbolNode, Definition> replaced) {
        static final Instance NONE = new Instance("", Map.of());
    }

    /** A definition with its Lean name, and the instance whose substitutions apply to its body. */
    record Definition(String name, List<FormalParamNode> parameters, LevelNode body, Instance instance) {}

    private SymbolLookup() {}

    /** The operator of TLA+ or of a standard module that a node applies; "" if there is none. */
    static String builtIn(SemanticNode node) {
        return node instanceof OpApplNode use
                        && use.getOperator() instanceof OpDefNode symbol
                        && (symbol.getKind() == ASTConstants.BuiltInKind || STANDARD.contains(module(symbol)))
                ? symbol.getSource().getName().toString()
                : "";
    }

    /**
     * The name of the constant or variable that a node refers to, if it has SANY's declaration kind {@code kind} and
     * the instance does not replace it; otherwise "".
     */
    static String declared(SemanticNode node, int kind, Instance instance) {
        return node instanceof OpApplNode use
                        && use.getOperator() instanceof OpDeclNode symbol
                        && symbol.getKind() == kind
                        && symbol.getArity() == 0
                        && !instance.replaced.containsKey(symbol)
                ? symbol.getName().toString()
                : "";
    }

    /**
     * The definition that a node applies or, for a constant or variable, the expression that the instance substitutes;
     * null if there is none.
     */
    static @Nullable Definition definition(SemanticNode node, Instance around) {
        if (!(node instanceof OpApplNode use) || !builtIn(node).isEmpty()) {
            return null;
        }
        if (!(use.getOperator() instanceof OpDefNode symbol)) {
            return around.replaced.get(use.getOperator());
        }
        OpDefNode source = symbol.getSource();
        if (source.getInRecursive() || symbol.getArity() != source.getArity()) {
            throw Nodes.unknown(use, "RECURSIVE, or an INSTANCE with parameters");
        }
        String name = symbol.getName().toString();
        String prefix = around.prefix + name.substring(0, name.lastIndexOf('!') + 1);
        Instance instance = around;
        LevelNode body = symbol.getBody();
        while (body instanceof SubstInNode inner) {
            instance = instance(inner, prefix.isEmpty() ? module(symbol) + "!" : prefix, instance);
            body = inner.getBody();
        }
        String owner = instance.replaced.isEmpty() ? module(symbol) + "!" : instance.prefix;
        return new Definition(owner + source.getName(), List.of(source.getParams()), body, instance);
    }

    /** Whether a node applies a LET definition, rather than a definition at a module's top level. */
    @SuppressWarnings("ReferenceEquality") // a symbol is known by its node
    static boolean isLetDefinition(OpApplNode use) {
        if (!(use.getOperator() instanceof OpDefNode symbol)) {
            return false;
        }
        OpDefNode source = symbol.getSource();
        return source.getOriginallyDefinedInModuleNode().getOpDef(source.getName()) != source;
    }

    private static Instance instance(SubstInNode node, String prefix, Instance around) {
        Map<SymbolNode, Definition> replaced = new HashMap<>();
        for (Subst one : node.getSubsts()) {
            String name = one.getOp().getName().toString();
            if (!declared(one.getExpr(), one.getOp().getKind(), around).equals(name)) {
                replaced.put(one.getOp(), new Definition(prefix + name, List.of(), one.getExpr(), around));
            }
        }
        return replaced.isEmpty() ? Instance.NONE : new Instance(prefix, replaced);
    }

    private static String module(OpDefNode symbol) {
        return symbol.getSource().getOriginallyDefinedInModuleNode().getName().toString();
    }
}
