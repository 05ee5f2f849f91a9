package dev.checkedraft.spec.proof.code;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.proof.syntax.Nodes;
import dev.checkedraft.spec.proof.syntax.SpecTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import tla2sany.semantic.SemanticNode;

/**
 * The formulas that the plan brings to the statement: policies, and invariants of loops. The plan is not trusted, so it
 * must not be able to define or assume anything by them.
 */
final class PlanFormulas {
    private static final String MODULE = "LoopsOfThePlan";

    private PlanFormulas() {}

    /**
     * Reads the statement, and each invariant of the plan as an operator of a module that extends it.
     *
     * @throws Refusal if an invariant is more than a formula, or a policy is not one of the statement's
     */
    static SpecTree readWithStatement(Path folder, CodePlan plan) throws IOException {
        SpecTree tree = plan.loops().isEmpty() ? SpecTree.read(folder, CodeProof.MODULE) : withInvariants(folder, plan);
        for (String policy : plan.policies()) {
            List<String> allowed = policies(tree);
            if (!allowed.contains(policy)) {
                String expected = "expected one of Policies in RaftCode.tla, " + allowed;
                throw new Refusal("proof/RaftCode.json: " + policy + " is not a policy: " + expected);
            }
        }
        return tree;
    }

    private static List<String> policies(SpecTree tree) {
        SemanticNode set = tree.definition("Policies").getBody();
        return Nodes.children(set).stream().map(Nodes::operator).toList();
    }

    private static SpecTree withInvariants(Path folder, CodePlan plan) throws IOException {
        StringBuilder text = new StringBuilder("---- MODULE " + MODULE + " ----\nEXTENDS " + CodeProof.MODULE + "\n");
        plan.loops()
                .forEach((loop, formula) ->
                        text.append(plan.operatorOf(loop) + "(done, old, new) ==\n" + formula.indent(4)));
        Path file = Cleanup.temporaryDirectory("loops").resolve(MODULE + ".tla");
        SpecTree tree = SpecTree.read(folder, Files.writeString(file, text + "====\n"));
        if (!tree.addsOnly(plan.loops().keySet().stream().map(plan::operatorOf).toList())) {
            String expected = "expected one formula for each loop, and no definition or assumption after it";
            throw new Refusal("proof/RaftCode.json: \"loops\": " + expected + "; use LET to name a subexpression");
        }
        return tree;
    }
}
