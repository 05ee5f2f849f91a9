package dev.checkedraft.spec.syntax;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tla2sany.semantic.DecimalNode;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.NumeralNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpArgNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.StringNode;
import tla2sany.semantic.SubstInNode;
import tla2sany.semantic.SymbolNode;

/**
 * Prints a syntax tree in a form for comparisons, in which layout, parentheses and bound names do not count. For example,
 * {@code \A y \in S : x >= y} is {@code ($BoundedForall [$0] (S) (\geq ($1) ($0)))}.
 */
public final class Shape {
    private final List<SymbolNode> bound = new ArrayList<>();
    private final StringBuilder text = new StringBuilder();

    private Shape() {}

    public static String of(SemanticNode node) {
        return new Shape().add(node).text.toString().strip();
    }

    /** The shape of a formula within a quantifier or CHOOSE, whose names get the first numbers. */
    public static String within(OpApplNode binder, SemanticNode formula) {
        Shape shape = new Shape();
        Stream.of(binder.getBdedQuantSymbolLists()).flatMap(Stream::of).forEach(shape.bound::add);
        return shape.add(formula).text.toString().strip();
    }

    /** The arms of an IF or CASE, or the new values of an EXCEPT, each with a shape that includes its condition or path. */
    public static Map<SemanticNode, String> ofArms(SemanticNode node) {
        Map<SemanticNode, String> arms = new LinkedHashMap<>();
        if (Nodes.operator(node).equals("$IfThenElse")) {
            SemanticNode[] parts = Nodes.arguments(node);
            arms.put(parts[1], "THEN" + new Shape().add(parts[0]).add(parts[1]).text);
            arms.put(parts[2], "ELSE" + new Shape().add(parts[0]).add(parts[2]).text);
        } else if (Nodes.operator(node).equals("$Case")) {
            Nodes.children(node).forEach(pair -> arms.put(Nodes.arguments(pair)[1], of(pair)));
        } else if (Nodes.operator(node).equals("$Except")) {
            String function = of(Nodes.arguments(node)[0]);
            Nodes.children(node).stream()
                    .skip(1)
                    .forEach(pair -> arms.put(Nodes.arguments(pair)[1], function + of(pair)));
        }
        return arms;
    }

    private Shape add(SemanticNode node) {
        text.append(" (");
        switch (node) {
            case OpApplNode application -> {
                addSymbol(application.getOperator());
                addBoundNames(application);
            }
            case OpArgNode argument -> addSymbol(argument.getOp());
            case OpDefNode definition -> addNames(" ==", List.of(definition.getParams()));
            case LetInNode let -> addNames("LET", List.of(let.getLets()));
            case SubstInNode instance -> {
                text.append("WITH");
                Stream.of(instance.getSubsts())
                        .forEach(one -> text.append(' ').append(one.getOp().getName()));
            }
            case DecimalNode decimal -> text.append(decimal);
            case StringNode string -> text.append('"').append(string.getRep()).append('"');
            default ->
                text.append(
                        node instanceof NumeralNode
                                ? node.getTreeNode().heirs()[0].getImage()
                                : node.getKind());
        }
        Nodes.children(node).forEach(this::add);
        text.append(')');
        return this;
    }

    private void addBoundNames(OpApplNode node) {
        for (int k = 0; k < Nodes.bounds(node).size(); k++) {
            addNames(node.isBdedQuantATuple()[k] ? " <<>>" : " ", List.of(node.getBdedQuantSymbolLists()[k]));
        }
        if (!Nodes.unbounded(node).isEmpty()) {
            addNames(" ", Nodes.unbounded(node));
        }
    }

    private void addNames(String keyword, List<? extends SymbolNode> names) {
        text.append(keyword).append(names.stream().map(this::number).toList());
    }

    private void addSymbol(SymbolNode symbol) {
        boolean isLocal = symbol instanceof FormalParamNode || bound.contains(symbol);
        if (!isLocal && symbol instanceof OpDefNode definition && isNested(definition)) {
            // This LAMBDA or LET definition is outside the printed tree, so its text stands for its name.
            number(definition);
            add(definition);
        } else {
            text.append(isLocal ? number(symbol) : symbol.getName());
        }
    }

    private static boolean isNested(OpDefNode definition) {
        return !Nodes.isBuiltIn(definition)
                && definition.getOriginallyDefinedInModuleNode().getOpDef(definition.getName()) == null;
    }

    private String number(SymbolNode name) {
        if (!bound.contains(name)) {
            bound.add(name);
        }
        return "$" + bound.indexOf(name);
    }
}
