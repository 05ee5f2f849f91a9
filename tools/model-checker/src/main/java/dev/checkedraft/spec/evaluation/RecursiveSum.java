package dev.checkedraft.spec.evaluation;

import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.Subformulas;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SymbolNode;

/**
 * Recognizes the usual way to sum over a set. Its CHOOSE only orders the summands, so {@link TlcChoices} need not try all
 * orders, of which eight servers already have too many.
 *
 * <pre>{@code
 * Sum(f, S) == IF S = {} THEN 0 ELSE LET x == CHOOSE y \in S : TRUE IN f[x] + Sum(f, S \ {x})
 * }</pre>
 */
final class RecursiveSum {
    private RecursiveSum() {}

    /** Whether {@code call} applies a recursive sum, and {@code choose} picks the next summand of that sum. */
    static boolean isOrderedBy(SemanticNode call, SemanticNode choose) {
        OpDefNode sum = Nodes.ownDefinition(call);
        if (sum == null
                || !Nodes.operator(sum.getBody()).equals("$IfThenElse")
                || !(Nodes.arguments(sum.getBody())[2] instanceof LetInNode let)
                || let.getLets().length != 1
                || !let.getLets()[0].getBody().equals(choose)
                || !(Nodes.bounds((OpApplNode) choose).get(0) instanceof OpApplNode set)) {
            return false;
        }
        SymbolNode rest = set.getOperator();
        SemanticNode test = Nodes.arguments(sum.getBody())[0];
        if (!List.<SymbolNode>of(sum.getParams()).contains(rest)
                || !Nodes.operator(test).equals("=")
                || !Nodes.isName(Nodes.arguments(test)[0], rest)
                || !isSetOf(Nodes.arguments(test)[1], 0)
                || !Nodes.operator(let.getBody()).equals("+")
                || Nodes.ownDefinition(let.getBody()) != null) {
            return false;
        }
        OpDefNode next = let.getLets()[0];
        SemanticNode[] sides = Nodes.arguments(let.getBody());
        return IntStream.of(0, 1)
                .anyMatch(k -> isRecursion(sides[k], sum, rest, next) && !mentions(sides[1 - k], rest, next));
    }

    /** Whether a node calls the sum with the same arguments, except that the picked element is removed from the set. */
    private static boolean isRecursion(SemanticNode node, OpDefNode sum, SymbolNode rest, OpDefNode next) {
        return Objects.equals(sum, Nodes.definition(node))
                && IntStream.range(0, sum.getArity()).allMatch(k -> {
                    SemanticNode argument = Nodes.arguments(node)[k];
                    return sum.getParams()[k].equals(rest)
                            ? Nodes.operator(argument).equals("\\")
                                    && Nodes.isName(Nodes.arguments(argument)[0], rest)
                                    && isSetOf(Nodes.arguments(argument)[1], 1)
                                    && Nodes.isName(Nodes.arguments(Nodes.arguments(argument)[1])[0], next)
                            : Nodes.isName(argument, sum.getParams()[k]);
                });
    }

    /** Whether a summand uses the remaining set other than through the picked element. */
    private static boolean mentions(SemanticNode node, SymbolNode rest, OpDefNode next) {
        OpDefNode definition = Nodes.mentioned(node);
        if (Objects.equals(next, definition)) {
            return false;
        }
        return Nodes.isName(node, rest)
                || (definition != null
                        && Subformulas.of(definition.getBody()).stream().anyMatch(part -> Nodes.isName(part, rest)))
                || Nodes.children(node).stream().anyMatch(child -> mentions(child, rest, next));
    }

    private static boolean isSetOf(SemanticNode node, int size) {
        return Nodes.operator(node).equals("$SetEnumerate") && Nodes.arguments(node).length == size;
    }
}
