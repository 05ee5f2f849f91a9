package dev.checkedraft.spec.substitute;

import dev.checkedraft.spec.syntax.Nodes;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpArgNode;
import tla2sany.semantic.SemanticNode;

/**
 * Prepares syntax trees for readers on several threads. Some of SANY's getters compute their result on first use, and
 * store the array before they fill it, so a second thread could see null elements. After one call, they only read.
 */
final class SharedTrees {
    private SharedTrees() {}

    /** Calls each such getter. This must finish before another thread can reach the modules. */
    static void prepare(List<ModuleNode> modules) {
        Set<SemanticNode> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        modules.forEach(module -> prepare(module, seen));
    }

    private static void prepare(SemanticNode node, Set<SemanticNode> seen) {
        if (!seen.add(node)) {
            return;
        } else if (node instanceof LetInNode let) {
            let.getLets();
        } else if (node instanceof OpArgNode argument) {
            prepare(argument.getOp(), seen); // A LAMBDA is not among the children.
        } else if (node instanceof ModuleNode module) {
            prepareLists(module);
            List.of(module.getInnerModules()).forEach(inner -> prepare(inner, seen));
        }
        for (SemanticNode child : Nodes.children(node)) {
            prepare(child, seen);
        }
    }

    private static void prepareLists(ModuleNode module) {
        module.getAssumptions();
        module.getConstantDecls();
        module.getExtendedModuleSet();
        module.getInstances();
        module.getOpDefs();
        module.getTheorems();
        module.getThmOrAssDefs();
        module.getTopLevel();
        module.getVariableDecls();
    }
}
