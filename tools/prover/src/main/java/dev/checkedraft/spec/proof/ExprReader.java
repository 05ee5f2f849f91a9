package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.proof.expression.Expr;
import dev.checkedraft.spec.proof.expression.ExprText;
import dev.checkedraft.spec.syntax.Nodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tla2sany.semantic.AtNode;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.LabelNode;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.NumeralNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.StringNode;
import tla2sany.semantic.SymbolNode;

/** Turns SANY's syntax tree into an {@link Expr}. It expands each LET, and the definitions that the caller selects. */
public final class ExprReader {
    private static final Set<String> BINDERS =
            Set.of(Expr.FORALL, Expr.EXISTS, "$BoundedChoose", "$SubsetOf", "$SetOfAll", "$FcnConstructor");

    private static final Set<String> PLAIN =
            Set.of(Expr.APPLY, Expr.IF, "$SetEnumerate", "$Tuple", "$SetOfFcns", "$CartesianProd");

    private final Predicate<Definition> isExpanded;

    /** The definitions of the LETs read so far, which have no name outside. */
    private final Set<OpDefNode> local = new HashSet<>();

    private int binders;

    /**
     * The meaning of the names in scope.
     *
     * @param old the value of {@code @}
     */
    private record Scope(Map<SymbolNode, Expr> names, Expr old) {
        Scope with(List<? extends SymbolNode> more, List<Expr> values) {
            Map<SymbolNode, Expr> all = new HashMap<>(names);
            for (int k = 0; k < more.size(); k++) {
                all.put(more.get(k), values.get(k));
            }
            return new Scope(all, old);
        }
    }

    public ExprReader(Predicate<Definition> isExpanded) {
        this.isExpanded = isExpanded;
    }

    /** The body of a definition, in which its parameters are leaves. */
    public Expr body(Definition definition) {
        return read(definition.node().getBody(), new Scope(Map.of(), Expr.UNKNOWN));
    }

    private Expr read(SemanticNode node, Scope scope) {
        return switch (node) {
            case NumeralNode number -> Expr.leaf(number.toString());
            case StringNode string -> Expr.string(string.getRep().toString());
            case AtNode _ -> scope.old;
            case LabelNode label -> read(label.getBody(), scope);
            case LetInNode let -> {
                local.addAll(List.of(let.getLets()));
                yield read(let.getBody(), scope);
            }
            case OpApplNode application -> application(application, scope);
            default -> Expr.UNKNOWN;
        };
    }

    private List<Expr> all(List<SemanticNode> nodes, Scope scope) {
        return nodes.stream().map(node -> read(node, scope)).toList();
    }

    private Expr application(OpApplNode node, Scope scope) {
        String name = Nodes.operator(node);
        List<SemanticNode> args = List.of(Nodes.arguments(node));
        OpDefNode definition = Nodes.ownDefinition(node);
        Expr known = scope.names.get(node.getOperator());
        if (known != null) {
            return args.isEmpty() ? known : Expr.UNKNOWN;
        } else if (definition != null && (local.contains(definition) || isExpanded.test(new Definition(definition)))) {
            return definition.getInRecursive()
                    ? Expr.UNKNOWN
                    : read(definition.getBody(), scope.with(List.of(definition.getParams()), all(args, scope)));
        } else if (BINDERS.contains(name)) {
            return binding(name, node, scope);
        } else if (Nodes.isConjunction(node)) {
            return Expr.and(all(args, scope));
        } else if (Nodes.isDisjunction(node)) {
            return args.size() == 1 ? read(args.getFirst(), scope) : new Expr(Expr.OR, all(args, scope), List.of());
        }
        return switch (name) {
            case Expr.APPLY -> read(args.get(0), scope).at(read(args.get(1), scope));
            case Expr.FIELD ->
                read(args.get(0), scope)
                        .field(((StringNode) args.get(1)).getRep().toString());
            case Expr.RECORD, Expr.RECORDS ->
                new Expr(
                        name,
                        Nodes.fields(node).entrySet().stream()
                                .flatMap(field -> Stream.of(Expr.leaf(field.getKey()), read(field.getValue(), scope)))
                                .toList(),
                        List.of());
            case Expr.EXCEPT -> except(args, scope);
            case "$Case" -> cases(args, scope);
            default ->
                name.startsWith("$") && !PLAIN.contains(name)
                        ? Expr.UNKNOWN
                        : new Expr(name, all(args, scope), List.of());
        };
    }

    private Expr binding(String operator, OpApplNode node, Scope scope) {
        List<FormalParamNode> symbols = new ArrayList<>();
        List<String> names = new ArrayList<>();
        List<Expr> arguments = new ArrayList<>();
        for (int k = 0; k < node.getBdedQuantBounds().length; k++) {
            if (node.isBdedQuantATuple()[k]) {
                return Expr.UNKNOWN;
            }
            for (FormalParamNode symbol : node.getBdedQuantSymbolLists()[k]) {
                symbols.add(symbol);
                names.add(symbol.getName() + ExprText.NUMBERED + binders++);
                arguments.add(read(node.getBdedQuantBounds()[k], scope));
            }
        }
        arguments.add(read(
                Nodes.arguments(node)[0],
                scope.with(symbols, names.stream().map(Expr::leaf).toList())));
        return new Expr(operator, arguments, names);
    }

    /** A CASE as nested IFs. Without OTHER, the last is followed by {@link Expr#UNKNOWN}. */
    private Expr cases(List<SemanticNode> arms, Scope scope) {
        Expr rest = Expr.UNKNOWN;
        for (SemanticNode arm : arms.reversed()) {
            SemanticNode[] pair = Nodes.arguments(arm);
            Expr value = read(pair[1], scope);
            rest = Nodes.isOther(pair[0]) ? value : Expr.of(Expr.IF, read(pair[0], scope), value, rest);
        }
        return rest;
    }

    private Expr except(List<SemanticNode> args, Scope scope) {
        Expr function = read(args.getFirst(), scope);
        for (SemanticNode change : args.subList(1, args.size())) {
            SemanticNode[] pair = Nodes.arguments(change);
            function = changed(function, all(List.of(Nodes.arguments(pair[0])), scope), pair[1], scope);
        }
        return function;
    }

    private Expr changed(Expr old, List<Expr> path, SemanticNode value, Scope scope) {
        if (path.isEmpty()) {
            return read(value, new Scope(scope.names, old));
        }
        Expr index = path.getFirst();
        return Expr.of(Expr.EXCEPT, old, index, changed(old.at(index), path.subList(1, path.size()), value, scope));
    }
}
