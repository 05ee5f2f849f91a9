package dev.checkedraft.spec.proof.code;

import dev.checkedraft.spec.proof.smt.Kinds;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.syntax.Nodes;
import dev.checkedraft.spec.proof.syntax.SpecTree;
import dev.checkedraft.spec.proof.translation.Conjunct;
import dev.checkedraft.spec.proof.translation.Environment;
import dev.checkedraft.spec.proof.translation.Environment.Moment;
import dev.checkedraft.spec.proof.translation.Translation;
import dev.checkedraft.spec.proof.translation.Translator;
import java.util.List;
import tla2sany.semantic.OpDefNode;

/** The operators of RaftCode.tla, the module that says what is to be proved. */
record CodeSpec(SpecTree tree, Translator tla) {
    Translation value(String operator, Moment moment, List<Translation> arguments) {
        return tla.eval(tree.definition(operator).getBody(), environment(operator, moment, arguments));
    }

    Translation value(String operator) {
        return value(operator, Moment.BEFORE, List.of());
    }

    Term formula(String operator, List<Translation> arguments) {
        return tla.values.term(value(operator, Moment.BEFORE, arguments), Kinds.BOOL);
    }

    /** A formula that is TRUE unless the module defines it. */
    Term optional(String operator) {
        return tree.knows(operator) ? formula(operator, List.of()) : Term.TRUE;
    }

    List<Conjunct> conjuncts(String operator, Moment moment, List<Translation> arguments) {
        return Conjunct.of(tla, tree.definition(operator).getBody(), environment(operator, moment, arguments));
    }

    /** Demands a formula, each conjunct under its own name. */
    void demand(Machine machine, String operator, Moment moment, List<Translation> arguments) {
        for (Conjunct part : conjuncts(operator, moment, arguments)) {
            machine.place = Nodes.place(part.node());
            machine.demand(part.formula(tla), tree.text(part.node()));
        }
    }

    private Environment environment(String operator, Moment moment, List<Translation> arguments) {
        OpDefNode definition = tree.definition(operator);
        if (definition.getParams().length != arguments.size()) {
            throw new Refusal("RaftCode.tla: expected " + arguments.size() + " parameters of " + operator);
        }
        Environment env = Environment.of(moment);
        for (int k = 0; k < arguments.size(); k++) {
            env = env.with(definition.getParams()[k], arguments.get(k));
        }
        return env;
    }
}
