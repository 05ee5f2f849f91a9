package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.proof.translation.SpecConstants;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.ASTConstants;
import tla2sany.semantic.InstanceNode;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.Subst;
import tla2sany.semantic.SubstInNode;
import tla2sany.semantic.SymbolNode;

/** Checks that the names in a plan mean the same definitions as in the theorems, and in the proof that it builds on. */
final class ProofModules {
    private static final String PLAIN = " (use EXTENDS, or a top-level Name == INSTANCE M)";

    private ProofModules() {}

    /** Rejects constructs that could give a name two meanings, unless the proof depends on none of their text. */
    static void checkUsedText(PlanExpressions expressions, Claims known) {
        SpecTree tree = expressions.tree();
        Set<String> names = new HashSet<>(known.names());
        names.addAll(expressions.operators().values());
        if (!known.plan().history().isEmpty()) {
            names.addAll(histories(tree));
        }
        UsedText used = new UsedText(tree, names);
        tree.checkStrings(used::touchesLine);
        Set<Integer> inScope = new HashSet<>();
        Set<Integer> visited = new HashSet<>();
        for (ModuleNode module : tree.modules()) {
            if (module.getInnerModules().length > 0) {
                // A nested module could take the name of a standard or proved module, and so change what that name
                // refers to.
                throw Nodes.unknown(module.getInnerModules()[0], "a nested MODULE (move it to its own file)");
            }
            Stream.of(module.getInstances()).forEach(one -> checkIsPlain(one, module, used, known.instance()));
            Stream.of(module.getOpDefs()).forEach(definition -> inScope.add(definition.getUid()));
            Stream.of(module.getOpDefs()).filter(used::contains).forEach(one -> checkScopes(one, inScope, visited));
        }
        used.statements().forEach(statement -> checkScopes(statement, inScope, visited));
        checkNamesAreUnique(tree, used);
    }

    /**
     * The operators whose names end in {@code History}, which a plan with the {@code history} key may conjoin to
     * actions.
     */
    private static Set<String> histories(SpecTree tree) {
        return tree.definitions().stream()
                .map(definition -> definition.getName().toString())
                .filter(name -> name.endsWith("History"))
                .collect(Collectors.toSet());
    }

    /**
     * Rejects a name with two definitions if the proof depends on it. An inherited proof could otherwise have used one
     * definition, and this proof the other.
     */
    private static void checkNamesAreUnique(SpecTree tree, UsedText used) {
        Map<String, OpDefNode> seen = new HashMap<>();
        for (ModuleNode module : tree.modules()) {
            if (!tree.includes(module.getName().toString())) {
                continue;
            }
            for (OpDefNode definition : module.getOpDefs()) {
                String name = definition.getName().toString();
                boolean matters = used.contains(definition) || used.isLookedUp(name) || SpecTree.isStandard(definition);
                OpDefNode other = matters ? seen.putIfAbsent(name, definition) : null;
                if (other != null
                        && other.getUid() != definition.getUid()
                        && !(SpecTree.isStandard(other) && SpecTree.isStandard(definition))) {
                    throw new UntranslatableException(Nodes.place(definition) + ": " + name + " is also defined at "
                            + Nodes.place(other) + ": rename one of them");
                }
            }
        }
    }

    /**
     * Rejects a LOCAL or unnamed instance that supplies a name to the proof. Two modules could then supply definitions
     * under one prefix.
     *
     * @param inherited the prefix of the inherited claims; "" if they have none
     */
    private static void checkIsPlain(InstanceNode instance, ModuleNode owner, UsedText used, String inherited) {
        ModuleNode library = instance.getModule();
        String prefix = Objects.isNull(instance.getName()) ? "" : instance.getName() + "!";
        if (SpecTree.isStandard(library) || (!prefix.isEmpty() && !instance.getLocal())) {
            return;
        }
        List<SymbolNode> supplied = new ArrayList<>(List.of(library.getThmOrAssDefs()));
        Stream.of(library.getOpDefs())
                .filter(definition -> !definition.isLocal() && !SpecTree.isStandard(definition))
                .forEach(supplied::add);
        for (SymbolNode symbol : supplied) {
            String name = prefix + symbol.getName();
            OpDefNode definition = owner.getOpDef(name);
            if (used.isLookedUp(name)
                    || (!inherited.isEmpty() && name.startsWith(inherited))
                    || (definition != null && used.contains(definition))) {
                throw Nodes.unknown(instance, name + " from an INSTANCE that is LOCAL or has no name" + PLAIN);
            }
        }
    }

    /**
     * Rejects constructs that make a module-level definition depend on a bound name: a subexpression selector such as
     * {@code F(0)!:!Op}, an INSTANCE with parameters, or an INSTANCE in a LET.
     */
    private static void checkScopes(SemanticNode node, Set<Integer> inScope, Set<Integer> seen) {
        OpDefNode applied = Nodes.ownDefinition(node);
        if (applied != null && !inScope.contains(applied.getSource().getUid())) {
            throw Nodes.unknown(node, "a subexpression selector (give the subexpression a name)");
        }
        if (applied != null && applied.getArity() != applied.getSource().getArity()) {
            throw Nodes.unknown(node, "an INSTANCE with parameters" + PLAIN);
        }
        if (seen.add(node.getUid())) {
            List<OpDefNode> local = node instanceof LetInNode let ? List.of(let.getLets()) : List.of();
            if (node instanceof LetInNode && Nodes.children(node).stream().anyMatch(InstanceNode.class::isInstance)) {
                throw Nodes.unknown(node, "an INSTANCE in a LET" + PLAIN);
            }
            local.forEach(definition -> inScope.add(definition.getUid()));
            Nodes.children(node).forEach(child -> checkScopes(child, inScope, seen));
            local.forEach(definition -> inScope.remove(definition.getUid()));
        }
    }

    /**
     * Checks that an INSTANCE directly instantiates the base plan's module, and leaves its constants unchanged. Only
     * {@code OnAppend} may be set to TRUE or FALSE.
     *
     * @param instance the name of the instance, followed by "!"
     */
    static void checkInstance(SpecTree tree, String instance, Plan base) {
        checkHasNoParameters(tree.definition(instance + base.next()));
        if (tree.definition(instance + base.next()).getBody() instanceof SubstInNode body
                && body.getInstantiatedModule().getName().equals(base.root())
                && instance.indexOf('!') == instance.length() - 1
                && isBodyOf(body.getInstantiatedModule().getOpDef(base.next()), body.getBody())) {
            List.of(body.getSubsts()).forEach(substitution -> checkKept(substitution, instance));
            checkBuiltInsAreKept(tree, body, instance);
        } else {
            throw new UntranslatableException(instance + " is not an INSTANCE of " + base.root()
                    + ", so it cannot inherit the claims of that module");
        }
    }

    /** Rejects a definition with parameters, where the plan uses its name as a complete formula. */
    static void checkHasNoParameters(OpDefNode definition) {
        if (definition.getArity() > 0) {
            throw new UntranslatableException(Nodes.place(definition) + ": " + definition.getName()
                    + " has parameters, but the plan uses it as a formula: remove them");
        }
    }

    private static boolean isBodyOf(@Nullable OpDefNode definition, SemanticNode node) {
        return definition != null && definition.getBody().getUid() == node.getUid();
    }

    private static void checkKept(Subst substitution, String instance) {
        String name = substitution.getOp().getName().toString();
        String value = Nodes.operator(substitution.getExpr());
        boolean isKept = value.equals(name) && isConstant(((OpApplNode) substitution.getExpr()).getOperator());
        boolean isChosen = name.equals("OnAppend") && Set.of("TRUE", "FALSE").contains(value);
        if (isConstant(substitution.getOp()) && !isKept && !isChosen) {
            throw new UntranslatableException(instance + " replaces the constant " + name
                    + ", about which the inherited proof makes assumptions: remove this substitution");
        }
    }

    /** Checks that a constant that is built in for the inherited proof is built in here too, and so has the same type. */
    private static void checkBuiltInsAreKept(SpecTree tree, SubstInNode body, String instance) {
        SpecConstants inherited = SpecConstants.of(tree, body.getInstantiatedModule());
        SpecConstants own = SpecConstants.of(tree);
        for (Subst substitution : body.getSubsts()) {
            String name = substitution.getOp().getName().toString();
            if (Nodes.operator(substitution.getExpr()).equals(name)
                    && inherited.isBuiltIn(name)
                    && !own.isBuiltIn(name)) {
                throw new UntranslatableException("the proof that " + instance + " inherits needs the built-in type of "
                        + name + ": make the same ASSUMEs about that constant");
            }
        }
    }

    private static boolean isConstant(SymbolNode symbol) {
        return symbol.getKind() == ASTConstants.ConstantDeclKind;
    }
}
