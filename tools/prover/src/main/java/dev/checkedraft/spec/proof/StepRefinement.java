package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.translation.Environment;
import dev.checkedraft.spec.proof.translation.Translation;
import dev.checkedraft.spec.proof.translation.Translator;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SubstInNode;

/**
 * Builds the goal that a step satisfies another spec's next-state relation, given the action that it takes and
 * witnesses for the existential quantifiers.
 */
final class StepRefinement {
    private final Translator translator;
    private final String action;
    private final Map<String, Translation> witnesses;
    /** The instance's definitions that are already known to hold for the step, as the SANY node IDs of their bodies. */
    private final Set<Integer> given = new HashSet<>();

    private int instances;

    /**
     * Prepares the goal for one step.
     *
     * @param next the other spec's next-state relation, with its instance prefix if it has one
     * @param passed the definitions that are known to hold for the step
     */
    StepRefinement(
            SpecTree tree,
            Translator translator,
            String action,
            Map<String, Translation> witnesses,
            String next,
            Set<String> passed) {
        this.translator = translator;
        this.action = action;
        this.witnesses = witnesses;
        String instance = next.substring(0, next.lastIndexOf('!') + 1);
        for (String name : passed) {
            if (!instance.isEmpty()
                    && name.startsWith(instance)
                    && tree.defines(name)
                    && tree.definition(name).getBody() instanceof SubstInNode body) {
                given.add(body.getBody().getUid());
            }
        }
    }

    /**
     * Returns a formula that implies the given one: it selects the first disjunct that contains the action, and
     * instantiates quantifiers with the witnesses.
     */
    Term of(SemanticNode node, Environment env) {
        if (node instanceof SubstInNode instance) {
            instances++;
            Term taken = of(instance.getBody(), Environment.substituted(instance, env));
            instances--;
            return taken;
        }
        if (node instanceof LetInNode let) {
            return of(let.getBody(), Environment.let(let, env));
        }
        OpApplNode application = (OpApplNode) node;
        SemanticNode[] args = application.getArgs();
        String name = Nodes.operator(node);
        OpDefNode definition = Nodes.ownDefinition(node);
        if (definition != null) {
            return name.equals(action)
                    ? translator.formula(application, env)
                    : of(definition.getBody(), Environment.parameters(definition.getParams(), args, env, env));
        }
        return switch (name) {
            case "$DisjList", "\\lor" -> of(firstWithAction(args), env);
            case "$ConjList", "\\land" -> {
                List<Term> parts = new ArrayList<>();
                for (SemanticNode part : args) {
                    parts.add(has(part) ? of(part, env) : isGiven(part) ? Term.TRUE : translator.formula(part, env));
                }
                yield Term.and(parts);
            }
            case "$BoundedExists" -> bound(application, env);
            case "$Case" -> {
                OpApplNode arm = (OpApplNode) firstWithAction(args);
                yield Term.and(translator.formula(arm.getArgs()[0], env), of(arm.getArgs()[1], env));
            }
            default -> throw Nodes.unknown(node, "a next-state relation that is not a disjunction of actions");
        };
    }

    private boolean isGiven(SemanticNode part) {
        OpDefNode definition = Nodes.ownDefinition(part);
        return instances == 1
                && definition != null
                && given.contains(definition.getBody().getUid());
    }

    private Term bound(OpApplNode node, Environment env) {
        List<Term> parts = new ArrayList<>();
        Environment inner = env;
        FormalParamNode[][] groups = node.getBdedQuantSymbolLists();
        for (int group = 0; group < groups.length; group++) {
            if (node.isBdedQuantATuple()[group]) {
                throw Nodes.unknown(node, "a tuple of bound names");
            }
            Translation.Set set = translator.set(node.getBdedQuantBounds()[group], env);
            for (FormalParamNode symbol : groups[group]) {
                Translation witness = witnesses.get(symbol.getName().toString());
                if (witness == null) {
                    throw new UntranslatableException(action + ": no witness is given for " + symbol.getName());
                }
                Translation value = translator.values.fixed(witness);
                parts.add(set.has(value));
                inner = inner.with(symbol, value);
            }
        }
        parts.add(of(node.getArgs()[0], inner));
        return Term.and(parts);
    }

    private SemanticNode firstWithAction(SemanticNode... parts) {
        return Stream.of(parts)
                .filter(this::has)
                .findFirst()
                .orElseThrow(() -> new UntranslatableException("unknown action " + action));
    }

    private boolean has(SemanticNode node) {
        if (node instanceof SubstInNode instance) {
            return has(instance.getBody());
        }
        if (node instanceof LetInNode let) {
            return has(let.getBody());
        }
        OpDefNode definition = Nodes.ownDefinition(node);
        if (definition != null) {
            return definition.getName().equals(action)
                    || (definition.getLevel() >= LevelConstants.ActionLevel && has(definition.getBody()));
        }
        return node instanceof OpApplNode application
                && Stream.of(application.getArgs()).anyMatch(part -> !Nodes.isOther(part) && has(part));
    }
}
