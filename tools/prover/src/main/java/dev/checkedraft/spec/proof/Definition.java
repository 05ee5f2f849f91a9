package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.proof.expression.Expr;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.SpecTree;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;

/** A definition of a spec, for code that does not depend on SANY. {@link ExprReader} reads its body. */
public record Definition(OpDefNode node) {
    public static Definition of(SpecTree tree, String name) {
        return new Definition(tree.definition(name));
    }

    /** The definitions in the text of one module, in their order. */
    public static List<Definition> in(SpecTree tree, String module) {
        return tree.definitions().stream()
                .map(Definition::new)
                .filter(definition -> definition.module().equals(module))
                .sorted(Comparator.comparingInt(Definition::firstLine))
                .toList();
    }

    /** The places of the THEOREMs and ASSUMEs in the text of one module. */
    public static List<String> statementsIn(SpecTree tree, String module) {
        return tree.statements(Set.of()).stream()
                .filter(statement -> statement.getLocation().source().equals(module))
                .map(Nodes::place)
                .toList();
    }

    public String name() {
        return node.getName().toString();
    }

    public String module() {
        return node.getLocation().source();
    }

    public int firstLine() {
        return node.getLocation().beginLine();
    }

    public int lastLine() {
        return node.getLocation().endLine();
    }

    public List<String> parameters() {
        return Stream.of(node.getParams())
                .map(parameter -> parameter.getName().toString())
                .toList();
    }

    /** The body as it is written, on one line. */
    public String text(SpecTree tree) {
        return tree.text(node.getBody());
    }

    /** Whether the definition is from a standard module. */
    public boolean isStandard() {
        return SpecTree.isStandard(node);
    }

    /** Whether the definition has no parameters, and reads one state. */
    public boolean isOfState() {
        return node.getArity() == 0 && Nodes.level(node.getBody()) == LevelConstants.VariableLevel;
    }

    public boolean isAction() {
        return Nodes.level(node.getBody()) >= LevelConstants.ActionLevel;
    }

    public boolean isRecord() {
        return Nodes.operator(node.getBody()).equals(Expr.RECORD);
    }

    /** Whether the definition only chooses among actions, as {@code Receive} does. */
    public boolean dispatches() {
        return dispatches(node.getBody());
    }

    private static boolean dispatches(SemanticNode body) {
        String operator = Nodes.operator(body);
        Stream<SemanticNode> arms;
        if (operator.equals("$Case")) {
            arms = Stream.of(Nodes.arguments(body)).map(arm -> Nodes.arguments(arm)[1]);
        } else if (operator.equals(Expr.EXISTS) || Nodes.isDisjunction(body)) {
            arms = Stream.of(Nodes.arguments(body));
        } else {
            return false;
        }
        return Nodes.level(body) >= LevelConstants.ActionLevel
                && arms.allMatch(arm -> Nodes.ownDefinition(arm) != null || dispatches(arm));
    }
}
