package dev.checkedraft.spec.substitute;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.checkedraft.spec.syntax.Nodes;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpArgNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;

/** A race on SANY's lazy getters is too rare to provoke, so this checks that none of them has anything left to compute. */
class SpecTextTest {
    private static final String MODULE = """
        ---- MODULE M ----
        CONSTANT C
        Apply(F(_)) == F(C)
        Plain == LET a == C IN a
        InLambda == Apply(LAMBDA x : LET b == x IN b)
        THEOREM LET c == C IN c = C
        ====
        """;

    @Test
    void treesAreCompleteBeforeThreadsShareThem() throws ReflectiveOperationException {
        ModuleNode module = new SpecText(Map.of("M.tla", MODULE)::get).module("M");
        assertComplete(module);
        OpArgNode lambda =
                (OpArgNode) Nodes.arguments(module.getOpDef("InLambda").getBody())[0];
        for (SemanticNode let : List.of(
                module.getOpDef("Plain").getBody(),
                ((OpDefNode) lambda.getOp()).getBody(),
                module.getTheorems()[0].getTheorem())) {
            assertEquals(LetInNode.class, let.getClass());
            assertComplete(let);
        }
    }

    /** SANY keeps the results of its lazy getters in arrays. */
    private static void assertComplete(SemanticNode node) throws ReflectiveOperationException {
        for (Field field : node.getClass().getDeclaredFields()) {
            if (field.getType().isArray()) {
                field.setAccessible(true);
                assertNotNull(field.get(node), field + " at " + node.getLocation());
            }
        }
    }
}
