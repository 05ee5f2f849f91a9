package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.proof.smt.UntranslatableException;
import dev.checkedraft.spec.proof.syntax.Nodes;
import dev.checkedraft.spec.proof.syntax.SpecTree;
import dev.checkedraft.spec.proof.translation.TranslatedSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDeclNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.Subst;
import tla2sany.semantic.SubstInNode;

/** Checks that the names in a plan mean the same definitions as in the theorems, and in the proof that it builds on. */
final class ProofModules {
    private ProofModules() {}

    /** Rejects two definitions with one name, which LOCAL makes possible. */
    static void checkNamesAreUnique(SpecTree tree) {
        Map<String, OpDefNode> seen = new HashMap<>();
        for (ModuleNode module : tree.modules()) {
            if (!tree.includes(module.getName().toString())) {
                continue;
            }
            for (OpDefNode definition : module.getOpDefs()) {
                String name = definition.getName().toString();
                OpDefNode other = seen.putIfAbsent(name, definition);
                if (other != null
                        && other.getUid() != definition.getUid()
                        && !(SpecTree.isStandard(other.getSource()) && SpecTree.isStandard(definition.getSource()))) {
                    throw new UntranslatableException(Nodes.place(definition) + ": " + name + " is also defined at "
                            + Nodes.place(other) + ": rename one of them");
                }
            }
        }
    }

    /**
     * Checks that an instance is directly of the module whose claims are inherited, and keeps the constants for which the
     * translation has built-in assumptions.
     *
     * @param instance its name, with a "!"
     */
    static void checkInstance(SpecTree tree, String instance, Plan base) {
        if (tree.definition(instance + base.next()).getBody() instanceof SubstInNode body
                && body.getInstantiatedModule().getName().equals(base.module())
                && instance.indexOf('!') == instance.length() - 1) {
            List.of(body.getSubsts()).forEach(substitution -> checkKept(substitution, instance));
        } else {
            throw new UntranslatableException(instance + " is not an INSTANCE of " + base.module()
                    + ", so it cannot inherit the claims of that module");
        }
    }

    private static void checkKept(Subst substitution, String instance) {
        String name = substitution.getOp().getName().toString();
        boolean isKept = substitution.getExpr() instanceof OpApplNode value
                && value.getOperator() instanceof OpDeclNode constant
                && constant.getName().equals(name);
        if (TranslatedSpec.ASSUMED.containsKey(name) && !isKept) {
            throw new UntranslatableException(instance + " replaces the constant " + name
                    + ", about which the inherited proof makes assumptions: leave it as it is");
        }
    }
}
