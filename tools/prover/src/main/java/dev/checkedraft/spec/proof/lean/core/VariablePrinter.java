package dev.checkedraft.spec.proof.lean.core;

import static dev.checkedraft.spec.proof.lean.core.Symbols.fields;
import static dev.checkedraft.spec.proof.lean.core.Symbols.isNullable;
import static dev.checkedraft.spec.proof.lean.core.Symbols.isRecord;
import static dev.checkedraft.spec.proof.lean.core.Symbols.isStatic;
import static dev.checkedraft.spec.proof.lean.core.Symbols.nameOf;
import static dev.checkedraft.spec.proof.lean.core.Templates.fill;
import static dev.checkedraft.spec.proof.lean.core.Unsupported.require;

import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ReturnTree;
import com.sun.source.tree.Tree;
import java.util.Arrays;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.TypeElement;
import javax.lang.model.element.VariableElement;
import javax.lang.model.type.ArrayType;
import javax.lang.model.type.TypeMirror;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Prints reads of constants, local variables and fields. */
final class VariablePrinter {
    private final DoBlock block;
    private final JavaSources sources;
    private final ExpressionPrinter expressions;

    VariablePrinter(DoBlock block) {
        this.block = block;
        sources = block.translation.sources;
        expressions = new ExpressionPrinter(block);
    }

    Operand read(Tree tree) {
        if (isThis(tree)) {
            return block.self();
        }
        Element variable = sources.symbol(tree);
        Operand local = block.local(variable);
        if (local != null) {
            require(!block.inLambda || !local.borrowed(), "a lambda that captures a mutable list");
            return local;
        }
        TypeMirror type = variable.asType();
        Tree qualifier = tree instanceof MemberSelectTree select ? select.getExpression() : null;
        if (isStatic(variable)) {
            requireStaticAccess(tree);
            String code = variable.getKind() == ElementKind.ENUM_CONSTANT
                    ? block.translation.types.lean(type) + ".«" + variable + "»"
                    : constant(((VariableElement) variable).getConstantValue());
            return new Operand(code, type);
        }
        if (qualifier != null && sources.type(qualifier) instanceof ArrayType) {
            return new Operand(
                    fill("(Jdk.size #)", expressions.content(qualifier).code()), type);
        }
        require(!block.unassigned.contains(variable), "reading a field before it is assigned");
        String code = isRecord(Symbols.owner(variable))
                ? fill("#.«#»", qualifier == null ? block.self().code() : expressions.code(qualifier), nameOf(variable))
                : fill("(← get_#)", field(tree));
        return new Operand(code, type, isNullable(type), block.translation.mutability.isOwner(variable));
    }

    /**
     * The suffix of a field's Lean getter and setter, such as {@code Raft_log}. The heap has one object per class, so
     * the expression's qualifier is dropped.
     */
    String field(Tree tree) {
        Element field = sources.symbol(tree);
        TypeElement owner = Symbols.owner(field);
        require(
                block.translation.types.isObject(owner.asType())
                        && fields(owner).contains(field),
                "this use of " + field);
        if (tree instanceof MemberSelectTree select) {
            require(isThis(select.getExpression()) || isPath(select.getExpression()), "a field of a computed object");
        }
        return nameOf(owner) + "_" + nameOf(field);
    }

    /**
     * Rejects a static member that is qualified by anything but a simple class name. Java would evaluate a qualifying
     * expression and ignore its result.
     */
    void requireStaticAccess(Tree member) {
        if (member instanceof MemberSelectTree select) {
            Tree qualifier = select.getExpression();
            require(
                    qualifier instanceof IdentifierTree && sources.symbol(qualifier) instanceof TypeElement,
                    "a static member qualified by anything but a simple class name");
        }
    }

    /** Whether an expression only follows non-null variables and getters, and so can neither fail nor write. */
    boolean isPath(Tree tree) {
        if (expressions.print(tree).nullable()) {
            return false;
        }
        if (tree instanceof MethodInvocationTree call) {
            Tree receiver = new CallPrinter(block).receiver(call);
            return isGetter(sources.symbol(call)) && (receiver == null || isPath(receiver));
        }
        return tree instanceof IdentifierTree
                || (tree instanceof MemberSelectTree select && isPath(select.getExpression()));
    }

    private boolean isGetter(Element method) {
        return sources.declaration(method) instanceof MethodTree getter
                && getter.getParameters().isEmpty()
                && getter.getBody() != null
                && getter.getBody().getStatements().get(0) instanceof ReturnTree exit
                && exit.getExpression() instanceof IdentifierTree field
                && !isNullable(sources.symbol(field).asType());
    }

    static String constant(@Nullable Object value) {
        return switch (value) {
            case String text -> "(" + Arrays.toString(text.chars().toArray()) + " : Jdk.Str)";
            case Integer _, Long _ -> "(" + value + " : Int)";
            case Boolean _ -> value.toString();
            case null, default ->
                throw new Unsupported(
                        value == null ? "a static field that is not a constant" : "a constant of this type");
        };
    }

    private static boolean isThis(Tree tree) {
        return tree instanceof IdentifierTree name && name.getName().contentEquals("this");
    }
}
