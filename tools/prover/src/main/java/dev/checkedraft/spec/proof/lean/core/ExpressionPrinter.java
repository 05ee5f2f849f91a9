package dev.checkedraft.spec.proof.lean.core;

import static dev.checkedraft.spec.proof.lean.core.Symbols.erasure;
import static dev.checkedraft.spec.proof.lean.core.Symbols.nameOf;
import static dev.checkedraft.spec.proof.lean.core.Templates.fill;
import static dev.checkedraft.spec.proof.lean.core.Templates.join;
import static dev.checkedraft.spec.proof.lean.core.Unsupported.require;

import com.sun.source.tree.ArrayAccessTree;
import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.BindingPatternTree;
import com.sun.source.tree.ConditionalExpressionTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.InstanceOfTree;
import com.sun.source.tree.LambdaExpressionTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.NewArrayTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.ParenthesizedTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.TypeCastTree;
import com.sun.source.tree.UnaryTree;
import java.util.List;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.TypeKind;
import javax.lang.model.type.TypeMirror;

/**
 * Prints Java expressions as Lean terms. Anything that reads the heap, writes it or may fail becomes {@code (← ...)}.
 * Lean runs these from left to right, which is Java's order.
 */
final class ExpressionPrinter {
    /** The class whose arithmetic is meant to wrap around. Anywhere else, an overflow ends the call. */
    private static final String HASH_FUNCTION = "SplitMix64";

    private final DoBlock block;
    private final JavaSources sources;
    private final TypePrinter types;
    private final Conversions conversions;

    ExpressionPrinter(DoBlock block) {
        this.block = block;
        sources = block.translation.sources;
        types = block.translation.types;
        conversions = block.translation.conversions;
    }

    Operand print(Tree tree) {
        return sources.at(tree, () -> expression(tree));
    }

    /** Prints an expression as a non-null value that may be stored. */
    String code(Tree tree) {
        return code(tree, sources.type(tree), false);
    }

    String code(Tree tree, TypeMirror type, boolean nullable) {
        return conversions.retain(print(tree), type, nullable);
    }

    Operand content(Tree collection) {
        return conversions.content(print(collection));
    }

    /**
     * Prints an operand that must have no side effects, because it is evaluated after a collection's content has been
     * read.
     */
    Operand readOnly(Tree tree) {
        int before = block.writes;
        Operand operand = print(tree);
        require(block.writes == before, "a side effect in an index or in an argument of a JDK method");
        return operand;
    }

    private Operand expression(Tree tree) {
        if (tree instanceof ParenthesizedTree inner) {
            return print(inner.getExpression());
        } else if (tree.getKind() == Tree.Kind.NULL_LITERAL) {
            return new Operand("none", sources.type(tree), true, false);
        } else if (sources.variable(tree) != null) {
            return new VariablePrinter(block).read(tree);
        } else if (tree instanceof MethodInvocationTree call) {
            return new CallPrinter(block).invocation(call);
        } else if (tree instanceof ConditionalExpressionTree choice) {
            return conditional(choice);
        }
        return new Operand(plain(tree), sources.type(tree));
    }

    /** Prints the kinds of expression whose values are never null or borrowed. */
    private String plain(Tree tree) {
        return switch (tree) {
            case LiteralTree literal -> VariablePrinter.constant(literal.getValue());
            case BinaryTree operation -> binary(operation);
            case UnaryTree not
            when tree.getKind() == Tree.Kind.LOGICAL_COMPLEMENT -> fill("(!#)", code(not.getExpression()));
            case TypeCastTree cast
            when sources.type(tree).getKind() == TypeKind.INT -> fill("(Jdk.wrapInt #)", code(cast.getExpression()));
            case InstanceOfTree test -> instanceOf(test);
            case ArrayAccessTree cell ->
                fill(
                        "(← Jdk.get # #)",
                        content(cell.getExpression()).code(),
                        readOnly(cell.getIndex()).code());
            case NewArrayTree array
            when array.getInitializers() == null ->
                newArray(sources.type(tree), code(array.getDimensions().get(0)));
            case NewClassTree creation
            when creation.getClassBody() == null -> new CallPrinter(block).creation(creation);
            case LambdaExpressionTree lambda -> lambda(lambda);
            case MemberReferenceTree reference -> methodReference(reference);
            default -> throw Unsupported.syntax(tree);
        };
    }

    private Operand conditional(ConditionalExpressionTree tree) {
        TypeMirror type = sources.type(tree);
        String condition = code(tree.getCondition());
        Operand yes = print(tree.getTrueExpression());
        Operand no = print(tree.getFalseExpression());
        boolean nullable = yes.nullable() || no.nullable();
        String code = fill(
                "(← Jdk.cond (α := #) # (do pure #) (do pure #))",
                types.lean(type, nullable),
                condition,
                conversions.retain(yes, type, nullable),
                conversions.retain(no, type, nullable));
        return new Operand(code, type, nullable, false);
    }

    private String binary(BinaryTree tree) {
        Tree left = tree.getLeftOperand();
        Tree right = tree.getRightOperand();
        if (sources.type(tree).getKind() != TypeKind.BOOLEAN || tree.getKind() == Tree.Kind.XOR) {
            return arithmetic(tree, code(left), code(right));
        } else if (right.getKind() == Tree.Kind.NULL_LITERAL) {
            return fill(Templates.operator(tree), code(left, sources.type(left), true), "none");
        }
        require(sources.type(left).getKind().isPrimitive(), "comparing references");
        return fill(Templates.operator(tree), code(left), code(right));
    }

    String arithmetic(Tree operation, String left, String right) {
        require(
                !block.translation.requiresExactArithmetic,
                "an operator that may wrap around here, unlike Math.addExact and Math.subtractExact");
        String type = erasure(sources.type(operation));
        boolean isShift = operation.getKind() == Tree.Kind.UNSIGNED_RIGHT_SHIFT;
        require(type.equals("long") || (type.equals("int") && !isShift), "this operator on " + type);
        String exact = fill(Templates.operator(operation), left, right);
        boolean wraps =
                type.equals("long") && nameOf(Symbols.owner(block.method)).equals(HASH_FUNCTION);
        return wraps ? fill("(Jdk.wrapLong #)", exact) : fill("(← Jdk.# #)", type, exact);
    }

    /**
     * Prints {@code instanceof}. A pattern variable is bound before the enclosing statement, so the tested expression
     * must already have its value there.
     */
    private String instanceOf(InstanceOfTree test) {
        Tree operand = test.getExpression();
        TypeElement type = sources.ownType(sources.type(operand));
        require(type != null && type.getKind().isInterface(), "instanceof on anything but a sealed interface");
        String sum = types.lean(sources.type(operand));
        String record = types.lean(sources.type(test.getType()));
        if (test.getPattern() instanceof BindingPatternTree pattern) {
            require(new VariablePrinter(block).isPath(operand), "a pattern for a computed value");
            require(
                    block.writes == block.writesBeforeStatement && !block.inLambda,
                    "a pattern after a side effect or in a lambda");
            Operand variable = block.declare(sources.symbol(pattern.getVariable()), false);
            block.emit(fill("let # := #.as# #", variable.code(), sum, record, code(operand)));
        }
        return fill("(#.is# #)", sum, record, code(operand));
    }

    private String newArray(TypeMirror type, String length) {
        require(erasure(type).equals("long[]") || length.equals(VariablePrinter.constant(0)), "an array of nulls");
        return fill("((← Jdk.newArray #) : #)", length, types.lean(type));
    }

    private String lambda(LambdaExpressionTree lambda) {
        require(lambda.getBody() instanceof ExpressionTree && !block.inLambda, "a nested lambda, or one with a block");
        require(!erasure(sources.type(lambda)).equals("java.util.function.LongSupplier"), "a lambda as the clock");
        String binders = join(
                lambda.getParameters(),
                (Tree parameter) -> fill(
                        "fun # => ",
                        block.declare(sources.symbol(parameter), false).code()));
        block.inLambda = true;
        String body = code(lambda.getBody());
        block.inLambda = false;
        return fill("((#do pure #) : #)", binders, body, types.lean(sources.type(lambda)));
    }

    private String methodReference(MemberReferenceTree reference) {
        Tree object = reference.getQualifierExpression();
        require(
                erasure(sources.type(reference)).equals("java.lang.Runnable")
                        && types.isObject(sources.type(object))
                        && new VariablePrinter(block).isPath(object),
                "this method reference");
        ExecutableElement method = (ExecutableElement) sources.symbol(reference);
        return fill("(do pure #)", new CallPrinter(block).own(method, "()", List.of()));
    }
}
