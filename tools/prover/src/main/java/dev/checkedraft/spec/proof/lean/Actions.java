package dev.checkedraft.spec.proof.lean;

import static dev.checkedraft.spec.syntax.Nodes.arguments;

import dev.checkedraft.spec.proof.lean.SymbolLookup.Definition;
import dev.checkedraft.spec.proof.lean.SymbolLookup.Instance;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.LevelNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.SemanticNode;

/** Finds the actions of a spec: the definitions among which its next-state relation chooses. */
final class Actions {
    private static final Set<String> CHOICES = Set.of("$DisjList", "\\lor", "$BoundedExists", "$Case");

    private final Map<String, Definition> found = new TreeMap<>();

    private Actions() {}

    /** The actions, in the order of their names. */
    static Collection<Definition> of(SemanticNode spec) {
        Actions actions = new Actions();
        actions.collect(spec, Instance.NONE, false);
        return actions.found.values();
    }

    /**
     * Collects the actions in a formula.
     *
     * @param isChosen whether the node is inside a disjunction, an existential quantifier or a CASE
     */
    private void collect(SemanticNode node, Instance instance, boolean isChosen) {
        if (!(node instanceof LevelNode formula) || formula.getLevel() < LevelConstants.ActionLevel) {
            return;
        }
        Definition definition = SymbolLookup.definition(node, instance);
        if (node instanceof LetInNode let) {
            collect(let.getBody(), instance, isChosen);
        } else if (definition == null) {
            for (SemanticNode part : arguments(node)) {
                collect(part, instance, isChosen || CHOICES.contains(SymbolLookup.builtIn(node)));
            }
        } else if (isChosen
                && !CHOICES.contains(SymbolLookup.builtIn(definition.body()))
                && !SymbolLookup.isLetDefinition((OpApplNode) node)) {
            found.put(definition.name(), definition);
        } else {
            collect(definition.body(), definition.instance(), isChosen);
        }
    }
}
