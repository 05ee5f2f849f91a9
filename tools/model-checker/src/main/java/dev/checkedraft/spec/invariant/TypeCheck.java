package dev.checkedraft.spec.invariant;

import dev.checkedraft.spec.invariant.Type.Kind;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.SpecTree;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import tla2sany.semantic.AtNode;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.LabelNode;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.NumeralNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpArgNode;
import tla2sany.semantic.OpDeclNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.StringNode;
import tla2sany.semantic.Subst;
import tla2sany.semantic.SubstInNode;
import tla2sany.semantic.SymbolNode;

/**
 * Infers the types in a user's formulas, and rejects a formula that compares values that can never be equal. TLC treats a
 * server as unequal to every string or number, so such a formula would silently hold or fail for the wrong reason.
 *
 * <p>The types of the variables, with their strings and fields, are inferred from the spec's own actions. A definition is
 * checked again at each use, so it may be polymorphic.
 *
 * <p>A <i>scope</i>, a {@code Map<Integer, Object>}, maps the SANY node ID of each bound name to its binding. A binding
 * is a {@link Type}, or a {@link Passed} if the name stands for an operator. A {@code List<Object>} holds the bindings
 * of a call's arguments.
 */
final class TypeCheck {
    /** The scope key for the type of {@code @} in an EXCEPT. No name declares {@code @}, and no node ID is negative. */
    private static final int AT = -1;

    /** The limit on expressions visited, which takes about a second. Nested definitions can expand exponentially. */
    private static final int MOST_EXPRESSIONS = 3_000_000;

    private static final String RECURSIVE_ADVICE = "give each recursive operator a separate RECURSIVE declaration";

    private static final Set<String> PRIMING = Set.of("'", "UNCHANGED", "$SquareAct", "$AngleAct");

    /** An occurrence of a string or of Nil. {@code place} is the innermost enclosing expression in the user's text. */
    private record Use(SemanticNode place, String string, Type type) {}

    /** An operator passed as an argument, with the scope in which it was written. */
    private record Passed(SymbolNode operator, Map<Integer, Object> scope) {}

    /** The parameter types and the result type of a recursive operator whose body is being checked. */
    private record Recursion(List<Object> parameters, Type result) {}

    private final SpecTree tree;
    private final FormulaText text;

    /** The operators of the spec that give the variables their values. */
    private final List<String> actions;

    private final Map<String, Type> declared = new HashMap<>();
    private final Map<Integer, Recursion> recursions = new HashMap<>();

    /** The string literals in the user's text, by node ID. Each has one type for all its uses. */
    private final Map<Integer, Use> ownStrings = new LinkedHashMap<>();

    private final List<Use> otherStrings = new ArrayList<>();
    private final List<Use> nils = new ArrayList<>();

    /** Whether an IF or CASE of the current formula has Nil as a branch. Nil may then stand for a value of any type. */
    private boolean isNilADefault;

    /** The innermost expression of the user's text that is being checked, where errors are reported. */
    private SemanticNode place;

    /** Whether the spec's own actions are being checked. Their type errors are ignored, since no formula is at fault. */
    private boolean isInSpec = true;

    private int expressions;

    /** The number of {@code @} expressions visited so far. An expression uses {@code @} if checking it raises this count. */
    private int ats;

    /** The number of {@link #PRIMING} operators visited so far. Used like {@link #ats}, to detect next-state reads. */
    private int primes;

    /** Whether this formula has an {@code ENABLED}, within which a prime says nothing about the next state. */
    private boolean hasEnabled;

    TypeCheck(SpecTree tree, FormulaText text, List<String> actions) {
        this.tree = tree;
        this.text = text;
        this.actions = actions;
        this.place = tree.definition(actions.get(0));
        Type value = Type.of(tree.constants().contains("Configurations") ? Kind.VALUE_OR_CONFIGURATION : Kind.VALUE);
        declared.put("Server", Type.set(Type.of(Kind.SERVER)));
        List.of("NoOp", "Initial").forEach(name -> declared.put(name, value));
        List.of("Value", "Configurations").forEach(name -> declared.put(name, Type.set(value)));
    }

    /** Infers types from the spec's actions, then checks the formulas. Returns their strings that name servers or values. */
    List<Literal> check(List<OpDefNode> formulas) {
        actions.forEach(name -> type(tree.definition(name).getBody(), Map.of()));
        declared.values().forEach(Type::close);
        otherStrings.clear();
        isInSpec = false;
        formulas.forEach(this::checkFormula);
        otherStrings.forEach(use -> checkString(use, false));
        List<Literal> literals = new ArrayList<>();
        for (Use use : ownStrings.values()) {
            checkString(use, true);
            if (use.type.kind() != Kind.STRING) {
                literals.add(new Literal(Nodes.range(use.place), use.string, use.type.kind() == Kind.SERVER));
            }
        }
        return literals;
    }

    private void checkFormula(OpDefNode formula) {
        isNilADefault = false;
        nils.clear();
        hasEnabled = false;
        int primesBefore = primes;
        expect(formula.getBody(), Map.of(), Type.of(Kind.BOOLEAN));
        // SANY gives all operators of a RECURSIVE line the highest level among them.
        if (formula.getLevel() == LevelConstants.ActionLevel && hasEnabled) {
            throw errorAt(
                    formula.getBody(),
                    "if this is an action property, write it as [][...]_vars; otherwise, " + RECURSIVE_ADVICE);
        } else if (formula.getLevel() == LevelConstants.ActionLevel && primes == primesBefore) {
            throw errorAt(
                    formula.getBody(),
                    "this state predicate uses an operator that shares a RECURSIVE declaration" + " with an action: "
                            + RECURSIVE_ADVICE);
        }
        for (Use nil : nils) {
            if (!isNilADefault && !nil.type.unify(Type.of(Kind.SERVER))) {
                throw errorAt(nil.place, "Nil is only valid as a vote, but " + nil.type + " is expected here");
            }
        }
    }

    private void checkString(Use use, boolean isOwn) {
        boolean isString = use.type.kind() == Kind.STRING;
        boolean isUnknownString =
                isString && use.type.isClosed() && !use.type.names().contains(use.string);
        // Only a literal in the user's text may stand for a server or a value.
        boolean isMisusedAsName = !isString && !isOwn;
        if (isUnknownString || isMisusedAsName) {
            throw errorAt(use.place, "\"" + use.string + "\" is not a possible value here: expected " + use.type);
        } else if (isString && use.string.chars().anyMatch(c -> c < ' ' || c > '~')) {
            throw errorAt(use.place, "only server names and values may contain characters outside printable ASCII");
        }
    }

    private static IllegalArgumentException errorAt(SemanticNode node, String what) {
        return new IllegalArgumentException(Nodes.range(node) + ": " + what);
    }

    /**
     * Throws an error at the current expression of the user's text. Within the spec's actions, returns an unknown type
     * instead.
     */
    private Type rejectUnlessInSpec(String what) {
        if (!isInSpec) {
            throw errorAt(place, what);
        }
        return Type.unknown();
    }

    private static boolean isOwn(SemanticNode node) {
        return node.getLocation().source().equals(Formulas.MODULE)
                && node.getLocation().beginLine() > 1;
    }

    /** The source text of a node. In the user's text, strings have their non-ASCII characters. */
    private String quoted(SemanticNode node) {
        return isOwn(node) && text.hasNonAsciiStrings() ? text.quoted(Nodes.range(node)) : tree.text(node);
    }

    private Type expect(SemanticNode node, Map<Integer, Object> scope, Type expected) {
        return fit(node, type(node, scope), expected);
    }

    private Type fit(SemanticNode node, Type type, Type expected) {
        if (!type.unify(expected) && !isInSpec) {
            SemanticNode at = isOwn(node) ? node : place;
            throw errorAt(
                    at,
                    (isOwn(node) ? "" : "within " + quoted(at) + ", ") + quoted(node) + " is " + type + ", but "
                            + expected + " is expected here");
        }
        return expected;
    }

    private Type element(SemanticNode set, Map<Integer, Object> scope) {
        Type element = Type.unknown();
        expect(set, scope, Type.set(element));
        return element;
    }

    // --------------------------------------------------------------------------------------------------- expressions

    private Type type(SemanticNode node, Map<Integer, Object> scope) {
        SemanticNode outer = place;
        place = isOwn(node) ? node : place;
        if (++expressions > MOST_EXPRESSIONS) {
            throw errorAt(
                    place, "the formulas are too large after expanding definitions: use fewer nested definitions");
        }
        Type type = typeByNodeKind(node, scope);
        place = outer;
        return type;
    }

    private Type typeByNodeKind(SemanticNode node, Map<Integer, Object> scope) {
        return switch (node) {
            case NumeralNode _ -> Type.of(Kind.NUMBER);
            case StringNode string -> string(string);
            case AtNode _
            when scope.get(AT) instanceof Type old -> {
                ats++;
                yield old;
            }
            case LetInNode let -> type(let.getBody(), scope);
            case LabelNode label -> type(label.getBody(), scope);
            case SubstInNode instance -> {
                Map<Integer, Object> inner = new HashMap<>(scope);
                for (Subst substitution : instance.getSubsts()) {
                    inner.put(substitution.getOp().getUid(), argument(substitution.getExpr(), scope));
                }
                yield type(instance.getBody(), inner);
            }
            case OpApplNode application -> application(application, scope);
            default ->
                rejectUnlessInSpec(quoted(node) + " is not supported: see the formula language in docs/INVARIANTS.md");
        };
    }

    private Type string(StringNode node) {
        if (isOwn(node)) {
            String string = text.string(node);
            return ownStrings.computeIfAbsent(
                            node.getUid(), first -> new Use(node, string, Type.string(Set.of(string))))
                    .type;
        }
        String string = node.getRep().toString();
        otherStrings.add(new Use(place, string, Type.string(Set.of(string))));
        return otherStrings.getLast().type;
    }

    /** What a parameter is bound to: the argument's {@link Type}, or a {@link Passed} if the argument is an operator. */
    private Object argument(SemanticNode node, Map<Integer, Object> scope) {
        return node instanceof OpArgNode operator ? new Passed(operator.getOp(), scope) : type(node, scope);
    }

    private Type application(OpApplNode node, Map<Integer, Object> scope) {
        SymbolNode operator = node.getOperator();
        if (Nodes.operator(node).equals("Nil") && operator instanceof OpDeclNode) {
            nils.add(new Use(place, "Nil", isInSpec ? Type.of(Kind.SERVER) : Type.unknown()));
            return nils.getLast().type;
        } else if (scope.get(operator.getUid()) instanceof Type bound) {
            return bound;
        } else if (operator instanceof OpDeclNode) {
            return declared.computeIfAbsent(Nodes.operator(node), name -> Type.unknown());
        } else if (operator instanceof OpDefNode && Nodes.ownDefinition(node) == null) {
            return builtIn(node, scope);
        }
        return call(
                new Passed(operator, scope),
                Stream.of(node.getArgs()).map(arg -> argument(arg, scope)).toList());
    }

    private Type call(Passed operator, List<Object> arguments) {
        if (operator.scope.get(operator.operator.getUid()) instanceof Passed passed) {
            return call(passed, arguments);
        }
        if (!(operator.operator instanceof OpDefNode definition)
                || Nodes.isBuiltIn(definition)
                || SpecTree.isStandard(definition)) {
            return rejectUnlessInSpec("use LAMBDA to pass " + operator.operator.getName() + " as an argument");
        }
        Recursion running = recursions.get(definition.getUid());
        if (running != null) {
            for (int k = 0; k < arguments.size(); k++) {
                if (arguments.get(k) instanceof Type type && running.parameters.get(k) instanceof Type first) {
                    fit(place, type, first);
                }
            }
            return running.result;
        }
        Map<Integer, Object> inner = new HashMap<>(operator.scope);
        for (int k = 0; k < arguments.size(); k++) {
            inner.put(definition.getParams()[k].getUid(), arguments.get(k));
        }
        Type result = Type.unknown();
        if (definition.getInRecursive()) {
            recursions.put(definition.getUid(), new Recursion(arguments, result));
        }
        expect(definition.getBody(), inner, result);
        recursions.remove(definition.getUid());
        return result;
    }

    // ------------------------------------------------------------------------------------------------------ built-ins

    private Type builtIn(OpApplNode node, Map<Integer, Object> scope) {
        SemanticNode[] args = node.getArgs();
        primes += PRIMING.contains(Nodes.operator(node)) ? 1 : 0;
        hasEnabled |= Nodes.operator(node).equals("ENABLED");
        Signature signature = Signature.of(Nodes.operator(node), args.length);
        if (signature != null) {
            for (int k = 0; k < args.length; k++) {
                expect(args[k], scope, signature.parameters().get(k));
            }
            return signature.result();
        }
        return switch (Nodes.operator(node)) {
            case "$IfThenElse" -> {
                expect(args[0], scope, Type.of(Kind.BOOLEAN));
                yield branch(args[2], scope, branch(args[1], scope, Type.unknown()));
            }
            case "$Case" -> cases(args, scope);
            case "$Tuple" ->
                Type.tuple(Stream.of(args).map(arg -> type(arg, scope)).toList());
            case "$CartesianProd" ->
                Type.set(Type.tuple(
                        Stream.of(args).map(arg -> element(arg, scope)).toList()));
            case "$RcdConstructor" -> record(node, field -> type(field, scope));
            case "$SetOfRcds" -> Type.set(record(node, field -> element(field, scope)));
            case "$RcdSelect" -> field(args[0], type(args[0], scope), args[1]);
            case "$FcnApply" -> applied(args[0], type(args[0], scope), args[1], scope);
            case "$Except" -> except(args, scope);
            case "DOMAIN" -> domain(args[0], type(args[0], scope));
            case "SelectSeq" -> selected(args, scope);
            default -> binding(node, scope);
        };
    }

    private Type branch(SemanticNode node, Map<Integer, Object> scope, Type expected) {
        isNilADefault |= isOwn(node) && Nodes.operator(node).equals("Nil");
        return expect(node, scope, expected);
    }

    private Type cases(SemanticNode[] arms, Map<Integer, Object> scope) {
        Type result = Type.unknown();
        for (SemanticNode pair : arms) {
            SemanticNode[] arm = Nodes.arguments(pair);
            if (!Nodes.isOther(arm[0])) {
                expect(arm[0], scope, Type.of(Kind.BOOLEAN));
            }
            branch(arm[1], scope, result);
        }
        return result;
    }

    private Type selected(SemanticNode[] args, Map<Integer, Object> scope) {
        Type element = Type.unknown();
        Type sequence = expect(args[0], scope, Type.sequence(element));
        if (argument(args[1], scope) instanceof Passed test) {
            fit(args[1], call(test, List.of(element)), Type.of(Kind.BOOLEAN));
        }
        return sequence;
    }

    // ------------------------------------------------------------------------------------------ functions and records

    private static Type record(SemanticNode node, Function<SemanticNode, Type> types) {
        Map<String, Type> fields = new HashMap<>();
        Nodes.fields(node).forEach((name, field) -> fields.put(name, types.apply(field)));
        return Type.record(fields);
    }

    private Type field(SemanticNode node, Type record, SemanticNode name) {
        if (!(name instanceof StringNode string)) {
            return rejectUnlessInSpec("expected a field name, as in m.term");
        }
        Type field =
                fit(node, record, Type.record(Map.of())).field(string.getRep().toString());
        return field != null
                ? field
                : rejectUnlessInSpec(quoted(node) + " has no field " + string.getRep() + ": it is " + record);
    }

    private Type applied(SemanticNode node, Type function, SemanticNode argument, Map<Integer, Object> scope) {
        if (function.kind() == Kind.RECORD || (function.kind() == Kind.UNKNOWN && argument instanceof StringNode)) {
            return field(node, function, argument);
        } else if (function.kind() == Kind.TUPLE
                && argument instanceof NumeralNode number
                && number.val() >= 1
                && number.val() <= function.parts().size()) {
            return function.parts().get(number.val() - 1);
        }
        Type from = Type.unknown();
        Type to = Type.unknown();
        fit(node, function, Type.of(Kind.FUNCTION, from, to));
        expect(argument, scope, from);
        return to;
    }

    private Type domain(SemanticNode node, Type function) {
        if (function.kind() == Kind.RECORD) {
            return Type.set(Type.string(function.names()).close());
        } else if (function.kind() == Kind.TUPLE) {
            return Type.set(Type.of(Kind.NUMBER));
        }
        Type from = Type.unknown();
        fit(node, function, Type.of(Kind.FUNCTION, from, Type.unknown()));
        return Type.set(from);
    }

    private Type except(SemanticNode[] args, Map<Integer, Object> scope) {
        Type function = type(args[0], scope);
        for (int k = 1; k < args.length; k++) {
            SemanticNode[] change = Nodes.arguments(args[k]);
            Type old = function;
            for (SemanticNode step : Nodes.arguments(change[0])) {
                if (step instanceof StringNode && !quoted(step).startsWith("\"") && old.kind() == Kind.FUNCTION) {
                    rejectUnlessInSpec("only a record has fields: write ![\"" + quoted(step) + "\"]");
                }
                old = applied(args[0], old, step, scope);
            }
            Map<Integer, Object> inner = new HashMap<>(scope);
            inner.put(AT, old);
            int atsBefore = ats;
            int primesBefore = primes;
            expect(change[1], inner, old);
            // TLC drops a prime on @, even through a parameter.
            if (ats > atsBefore && primes > primesBefore && isOwn(change[1])) {
                throw errorAt(change[1], "@ cannot be combined with a prime: replace it with the full expression");
            }
        }
        return function;
    }

    // -------------------------------------------------------------------------------------------------------- binding

    private Type binding(OpApplNode node, Map<Integer, Object> scope) {
        Map<Integer, Object> inner = new HashMap<>(scope);
        List<Type> bound = bind(node, scope, inner);
        Type all = bound.size() == 1 ? bound.get(0) : Type.tuple(bound);
        return switch (Nodes.operator(node)) {
            case "$BoundedForall", "$BoundedExists", "$UnboundedForall", "$UnboundedExists" ->
                expect(node.getArgs()[0], inner, Type.of(Kind.BOOLEAN));
            case "$BoundedChoose", "$UnboundedChoose", "$SubsetOf" -> {
                expect(node.getArgs()[0], inner, Type.of(Kind.BOOLEAN));
                yield Nodes.operator(node).equals("$SubsetOf") ? Type.set(all) : all;
            }
            case "$SetOfAll" -> Type.set(type(node.getArgs()[0], inner));
            case "$FcnConstructor", "$NonRecursiveFcnSpec", "$RecursiveFcnSpec" -> {
                Type result = Type.unknown();
                Type function = Type.of(Kind.FUNCTION, all, result);
                Nodes.unbounded(node).forEach(itself -> inner.put(itself.getUid(), function));
                expect(node.getArgs()[0], inner, result);
                yield function;
            }
            default ->
                rejectUnlessInSpec(Nodes.notation(Nodes.operator(node))
                        + " is not supported: see the formula language in docs/INVARIANTS.md");
        };
    }

    /** Adds the names that a node binds to {@code inner}; returns the type of each name, or tuple of names. */
    private List<Type> bind(OpApplNode node, Map<Integer, Object> scope, Map<Integer, Object> inner) {
        List<Type> bound = new ArrayList<>();
        for (int group = 0; group < Nodes.bounds(node).size(); group++) {
            SemanticNode set = node.getBdedQuantBounds()[group];
            Type element = element(set, scope);
            List<Type> parts = new ArrayList<>();
            for (FormalParamNode name : node.getBdedQuantSymbolLists()[group]) {
                parts.add(node.isBdedQuantATuple()[group] ? Type.unknown() : element);
                inner.put(name.getUid(), parts.getLast());
            }
            bound.addAll(node.isBdedQuantATuple()[group] ? List.of(fit(set, element, Type.tuple(parts))) : parts);
        }
        if (bound.isEmpty()) {
            for (FormalParamNode name : Nodes.unbounded(node)) {
                bound.add(Type.unknown());
                inner.put(name.getUid(), bound.getLast());
            }
        }
        return bound;
    }
}
