package dev.checkedraft.spec.proof.code;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.SpecTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import tla2sany.semantic.SemanticNode;

/**
 * Reads RaftCode.tla together with the plan's loop invariants, and validates the plan's policies. The plan is not
 * trusted, so neither may add a definition or an assumption to the statement.
 */
final class PlanFormulas {
    private static final String MODULE = "LoopsOfThePlan";

    private PlanFormulas() {}

    /**
     * Parses RaftCode.tla. The plan's loop invariants become operators in a generated module that extends it.
     *
     * @throws Refusal if an invariant contains more than one formula, or a policy is not in {@code Policies}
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
        StringBuilder text = new StringBuilder("EXTENDS " + CodeProof.MODULE + "\n");
        plan.loops()
                .forEach((loop, formula) ->
                        text.append(plan.operatorOf(loop) + "(done, old, new) ==\n" + formula.indent(4)));
        Path file = SpecFiles.writeModule(Cleanup.temporaryDirectory("loops"), MODULE, text.toString());
        SpecTree tree = SpecTree.read(folder, file);
        if (!tree.addsOnly(plan.loops().keySet().stream().map(plan::operatorOf).toList())) {
            String expected = "expected one formula for each loop, and no definition or assumption after it";
            throw new Refusal("proof/RaftCode.json: \"loops\": " + expected + "; use LET to name a subexpression");
        }
        return tree;
    }
}
