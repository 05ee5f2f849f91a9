package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.SpecTree;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;

/**
 * The parts of a spec on which a proof depends: the theorems, the assumptions, the definitions that the plans name, and
 * everything that those use.
 */
final class UsedText {
    private final Set<String> names;
    private final List<SemanticNode> statements;
    private final Map<Integer, SemanticNode> nodes = new HashMap<>();

    /**
     * Collects the syntax tree nodes that a proof depends on.
     *
     * @param names every name that the prover looks up in the tree
     */
    UsedText(SpecTree tree, Set<String> names) {
        this.names = names;
        this.statements = tree.statements(names);
        Deque<SemanticNode> todo = new ArrayDeque<>(statements);
        names.stream().filter(tree::defines).forEach(name -> todo.add(tree.definition(name)));
        while (!todo.isEmpty()) {
            SemanticNode node = todo.remove();
            if (nodes.putIfAbsent(node.getUid(), node) == null) {
                todo.addAll(Nodes.children(node));
                OpDefNode definition = Nodes.mentioned(node);
                if (definition != null) {
                    todo.add(definition);
                }
            }
        }
    }

    /** The formulas of the theorems and assumptions, without any TLAPS proofs. */
    List<SemanticNode> statements() {
        return statements;
    }

    boolean isLookedUp(String name) {
        return names.contains(name);
    }

    /**
     * Whether the proof depends on a definition. It compares bodies, so an instance's copy of a used definition counts
     * too.
     */
    boolean contains(OpDefNode definition) {
        return nodes.containsKey(definition.getBody().getUid());
    }

    boolean touchesLine(String module, int line) {
        return nodes.values().stream()
                .map(SemanticNode::getLocation)
                .anyMatch(at -> at.source().equals(module) && at.beginLine() <= line && line <= at.endLine());
    }
}
