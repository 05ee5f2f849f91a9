package dev.checkedraft.spec.proof.code;

import static dev.checkedraft.spec.proof.code.Value.NEVER;
import static dev.checkedraft.spec.proof.code.Value.NULL;
import static dev.checkedraft.spec.proof.code.Value.UNKNOWN;

import com.sun.source.tree.ArrayAccessTree;
import com.sun.source.tree.AssignmentTree;
import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.BindingPatternTree;
import com.sun.source.tree.CompoundAssignmentTree;
import com.sun.source.tree.ConditionalExpressionTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.InstanceOfTree;
import com.sun.source.tree.LambdaExpressionTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.NewArrayTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.ParenthesizedTree;
import com.sun.source.tree.StatementTree;
import com.sun.source.tree.SwitchExpressionTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.TypeCastTree;
import com.sun.source.tree.UnaryTree;
import dev.checkedraft.spec.proof.code.SymbolicMachine.Cell;
import dev.checkedraft.spec.proof.code.Value.Keyed;
import dev.checkedraft.spec.proof.code.Value.Lambda;
import dev.checkedraft.spec.proof.code.Value.Prim;
import dev.checkedraft.spec.proof.code.Value.Rec;
import dev.checkedraft.spec.proof.smt.Term;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.TypeElement;
import javax.lang.model.element.VariableElement;
import javax.lang.model.type.TypeKind;
import javax.lang.model.type.TypeMirror;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Symbolically evaluates Java expressions, from left to right as Java does. Unsupported expressions are rejected. */
final class Expressions {
    private final Frame frame;
    private final Executor executor;
    private final Source source;
    private final SymbolicMachine machine;
    private final Operators operators;

    Expressions(Frame frame) {
        this.frame = frame;
        this.executor = frame.executor;
        this.source = executor.source;
        this.machine = executor.machine;
        this.operators = new Operators(machine);
    }

    Term condition(ExpressionTree tree) {
        return machine.term(value(tree), Term.BOOL);
    }

    Value value(ExpressionTree tree) {
        TypeMirror type = source.type(tree);
        executor.subset.checkType(type);
        Value value = evaluate(tree);
        if (value.equals(NEVER) && type.getKind() != TypeKind.VOID && !executor.refusals.isEmpty()) {
            // The value is missing because a rejected statement was skipped. Report that rejection, not a new one.
            Refusal.throwFor(executor.refusals);
        }
        machine.check(Term.bool(type.getKind() == TypeKind.VOID || !value.equals(NEVER)), "not reached");
        machine.check(Term.not(value.is(one -> isPrimitive(tree) && one.equals(NULL))), "no unboxing of null");
        return value;
    }

    private List<Value> arguments(ExecutableElement method, List<? extends ExpressionTree> trees) {
        for (int k = 0; k < Math.min(trees.size(), method.getParameters().size()); k++) {
            if (isPrimitive(trees.get(k))
                    && !method.getParameters().get(k).asType().getKind().isPrimitive()) {
                throw new Refusal("boxing a number or a boolean", "compare it with ==");
            }
        }
        return trees.stream().map(this::value).toList();
    }

    private Value evaluate(ExpressionTree tree) {
        if (tree instanceof LiteralTree literal) {
            return constant(literal.getValue());
        } else if (tree instanceof ParenthesizedTree inner) {
            return value(inner.getExpression());
        } else if (tree instanceof IdentifierTree name && name.getName().contentEquals("this")) {
            return frame.self;
        } else if (tree instanceof IdentifierTree
                || tree instanceof MemberSelectTree
                || tree instanceof ArrayAccessTree) {
            return variable(tree).read.get();
        } else if (tree instanceof AssignmentTree assignment) {
            return variable(assignment.getVariable()).assign(value(assignment.getExpression()));
        } else if (tree instanceof CompoundAssignmentTree update) {
            Variable variable = variable(update.getVariable());
            String operator = tree.getKind().name().replace("_ASSIGNMENT", "");
            return variable.assign(
                    operators.binary(operator, variable.read.get(), value(update.getExpression()), source.type(tree)));
        } else if (tree instanceof UnaryTree unary) {
            return unary(unary);
        } else if (tree instanceof BinaryTree binary) {
            return binary(binary);
        } else if (tree instanceof ConditionalExpressionTree choice) {
            return machine.choose(
                    condition(choice.getCondition()),
                    () -> value(choice.getTrueExpression()),
                    () -> value(choice.getFalseExpression()));
        } else if (tree instanceof SwitchExpressionTree choice) {
            return new Statements(frame).cases(choice.getExpression(), choice.getCases(), frame.yields);
        } else if (tree instanceof TypeCastTree cast && isPrimitive(cast)) {
            return operators.fitting(value(cast.getExpression()), source.type(cast));
        } else if (tree instanceof TypeCastTree cast) {
            Value object = value(cast.getExpression());
            Predicate<Value> fits = isInstance(cast.getType()).or(NULL::equals);
            machine.check(object.is(fits), "no ClassCastException");
            return machine.values.narrowed(object, fits);
        } else if (tree instanceof InstanceOfTree test) {
            return instanceOf(test);
        } else if (tree instanceof MethodInvocationTree call
                && source.element(call) instanceof ExecutableElement method) {
            return executor.call(owner(call.getMethodSelect(), method), method, arguments(method, call.getArguments()));
        } else if (tree instanceof NewClassTree creation) {
            ExecutableElement constructor = (ExecutableElement) source.element(creation);
            return executor.call(UNKNOWN, constructor, arguments(constructor, creation.getArguments()));
        } else if (tree instanceof NewArrayTree creation
                && creation.getDimensions().size() == 1) {
            return executor.library.newArray(
                    machine.term(value(creation.getDimensions().get(0)), Term.INT));
        } else if (tree instanceof LambdaExpressionTree lambda) {
            return lambda(lambda);
        } else if (tree instanceof MemberReferenceTree reference
                && !(source.named(reference.getQualifierExpression()) instanceof TypeElement)
                && source.element(reference) instanceof ExecutableElement method) {
            Value receiver = machine.each(value(reference.getQualifierExpression()), object -> object);
            return new Lambda(arguments -> executor.call(receiver, method, arguments));
        }
        throw new Refusal(
                "this expression (" + tree.getKind() + ")",
                "write a lambda for Type::method, and new long[size] for an array");
    }

    private boolean isPrimitive(Tree tree) {
        return source.type(tree).getKind().isPrimitive();
    }

    private boolean isString(Tree tree) {
        return Source.simpleName(source.type(tree)).equals("String");
    }

    private Value constant(@Nullable Object value) {
        if (value instanceof Integer || value instanceof Long) {
            return new Prim(Arithmetic.number(BigInteger.valueOf(((Number) value).longValue())));
        } else if (value instanceof Boolean truth) {
            return new Prim(Term.bool(truth));
        }
        return value == null ? NULL : value instanceof String text ? executor.library.string(text) : UNKNOWN;
    }

    private Value lambda(LambdaExpressionTree tree) {
        // A lambda captures only effectively final variables, so copying their current values is exact.
        Map<Element, Value> captured = new LinkedHashMap<>();
        frame.locals.forEach((variable, cell) -> captured.put(variable, machine.read(cell)));
        Value self = frame.self;
        return new Lambda(arguments -> executor.enter(tree, self, captured, tree.getParameters(), arguments, callee -> {
            if (tree.getBody() instanceof ExpressionTree body) {
                machine.leave(callee.returns, new Expressions(callee).value(body));
            } else {
                new Statements(callee).run((StatementTree) tree.getBody());
            }
        }));
    }

    // ---------------------------------------------------------------------------------------------------- variables

    /**
     * An assignable location: a local variable, a field or an array element. The owning object and the index have
     * already been evaluated.
     */
    private record Variable(Supplier<Value> read, Consumer<Value> write) {
        Value assign(Value value) {
            write.accept(value);
            return value;
        }
    }

    private Variable variable(ExpressionTree tree) {
        if (tree instanceof ArrayAccessTree access) {
            Value array = value(access.getExpression());
            Term index = machine.term(value(access.getIndex()), Term.INT);
            return new Variable(
                    () -> machine.each(array, one -> executor.library.get(one, index)),
                    value -> machine.each(array, one -> executor.library.set(one, index, value)));
        }
        if (tree instanceof ParenthesizedTree || !(source.named(tree) instanceof VariableElement variable)) {
            throw new Refusal("this variable", "name it directly");
        }
        executor.subset.checkType(variable.asType());
        Cell local = frame.locals.get(variable);
        if (local != null) {
            return new Variable(() -> machine.read(local), value -> machine.write(local, value));
        }
        if (!variable.getKind().isField()) {
            throw new Refusal("a variable shared between switch cases", "wrap the case in braces");
        }
        Value owner = owner(tree, variable);
        return new Variable(() -> field(owner, variable), value -> executor.setField(owner, variable, value));
    }

    /** Evaluates the object that owns a member: {@code x} in {@code x.member}, or {@code this} for a bare name. */
    private Value owner(ExpressionTree tree, Element member) {
        if (!(tree instanceof MemberSelectTree select)) {
            return frame.self;
        } else if (!Source.isStatic(member)) {
            return value(select.getExpression());
        } else if (source.named(select.getExpression()) instanceof TypeElement) {
            return UNKNOWN;
        }
        throw new Refusal("accessing a static member through an instance", "use the class name");
    }

    private Value field(Value owner, VariableElement field) {
        if (!Source.isStatic(field) && field.getConstantValue() != null) {
            // javac inlines a constant field, even where the field is read before its initialization.
            return machine.each(owner, object -> constant(field.getConstantValue()));
        } else if (!Source.isStatic(field)) {
            return machine.opened(
                    owner,
                    object -> machine.content(object) instanceof Rec rec
                            ? rec.field(field.getSimpleName().toString())
                            : length(object, field));
        } else if (field.getKind() == ElementKind.ENUM_CONSTANT) {
            return machine.values.word(Source.name(field));
        } else if (field.getConstantValue() != null) {
            return constant(field.getConstantValue());
        } else if (executor.subset.isLogger(field)) {
            return Value.Special.LOGGER;
        }
        throw new Refusal("reading the static field " + field, "create the object where it is used");
    }

    private Value length(Value array, VariableElement field) {
        if (!(array instanceof Value.Ref) || !field.getSimpleName().contentEquals("length")) {
            throw new Refusal("the field " + field + " of an enum or of the JDK", "use a switch, or a record");
        }
        return executor.library.size(array);
    }

    // ---------------------------------------------------------------------------------------------------- operators

    private Predicate<Value> isInstance(Tree name) {
        TypeElement type = source.ownClass(source.type(name));
        return one -> {
            TypeElement actual = machine.content(one) instanceof Rec rec
                    ? rec.type()
                    : one instanceof Keyed keyed ? keyed.type() : null;
            if (type == null || (actual == null && !one.equals(NULL))) {
                throw new Refusal("this instanceof or cast", "use it only on records and classes of the core");
            }
            return actual != null && source.types.isSubtype(actual.asType(), type.asType());
        };
    }

    private Value instanceOf(InstanceOfTree test) {
        Value value = value(test.getExpression());
        Predicate<Value> fits = isInstance(test.getType());
        if (test.getPattern() instanceof BindingPatternTree pattern) {
            frame.declare(source.element(pattern.getVariable()), machine.values.narrowed(value, fits));
        }
        return new Prim(value.is(fits));
    }

    private Value unary(UnaryTree tree) {
        String kind = tree.getKind().name();
        if (!kind.endsWith("CREMENT")) {
            return operators.unary(kind, value(tree.getExpression()), source.type(tree));
        }
        Variable variable = variable(tree.getExpression());
        Value old = variable.read.get();
        String operator = kind.endsWith("INCREMENT") ? "PLUS" : "MINUS";
        Value changed = variable.assign(operators.binary(operator, old, new Prim(Arithmetic.ONE), source.type(tree)));
        return kind.startsWith("PREFIX") ? changed : old;
    }

    private Value binary(BinaryTree tree) {
        String kind = tree.getKind().name();
        ExpressionTree left = tree.getLeftOperand();
        ExpressionTree right = tree.getRightOperand();
        if (kind.startsWith("CONDITIONAL_")) {
            boolean isAnd = kind.endsWith("AND");
            Term a = machine.values.named(condition(left));
            Value second = machine.under(isAnd ? a : Term.not(a), () -> new Prim(condition(right)));
            Term b = second.equals(NEVER) ? Term.bool(isAnd) : ((Prim) second).term();
            return new Prim(isAnd ? Term.and(a, b) : Term.or(a, b));
        } else if (!isPrimitive(tree)) {
            text(left);
            return text(right);
        } else if (!isPrimitive(left) || !isPrimitive(right)) {
            Term same = identical(left, right);
            return new Prim(kind.equals("EQUAL_TO") ? same : Term.not(same));
        }
        boolean isNumeric = source.type(tree).getKind() != TypeKind.BOOLEAN;
        return operators.binary(kind, value(left), value(right), source.type(isNumeric ? tree : left));
    }

    private Term identical(ExpressionTree left, ExpressionTree right) {
        boolean isComparable = left.getKind() == Tree.Kind.NULL_LITERAL
                || right.getKind() == Tree.Kind.NULL_LITERAL
                || (isEnum(left) && isEnum(right));
        if (!isComparable) {
            throw new Refusal("== or != on objects", "use equals");
        }
        return executor.library.areEqual(value(left), value(right));
    }

    private boolean isEnum(ExpressionTree tree) {
        TypeElement type = source.ownClass(source.type(tree));
        return type != null && type.getKind() == ElementKind.ENUM;
    }

    /**
     * Evaluates a string concatenation's operand or an exception's argument for its side effects, and returns an
     * unknown value. The operand's {@code toString} is not executed. The core's implementations are checksummed, and
     * the JDK's change nothing and throw only for a stale {@code subList}; list views are rejected here.
     */
    Value text(ExpressionTree tree) {
        if (tree instanceof ParenthesizedTree inner) {
            return text(inner.getExpression());
        } else if (tree instanceof ConditionalExpressionTree choice
                && (isString(choice.getTrueExpression()) || isString(choice.getFalseExpression()))) {
            // The conditional's own type may be outside the subset, but with a String branch nothing is unboxed.
            return machine.choose(
                    condition(choice.getCondition()),
                    () -> text(choice.getTrueExpression()),
                    () -> text(choice.getFalseExpression()));
        }
        Value part = value(tree);
        if (part.mayBe(one -> !(one instanceof Value.Ref) && !Heap.isImmutable(one, source.type(tree)))) {
            throw new Refusal(
                    "converting this " + source.type(tree) + " to a string", "copy a view, or use individual fields");
        }
        return UNKNOWN;
    }
}
