package dev.checkedraft.spec.proof.lean.core;

import static dev.checkedraft.spec.proof.lean.core.Symbols.erasure;
import static dev.checkedraft.spec.proof.lean.core.Symbols.isNullable;
import static dev.checkedraft.spec.proof.lean.core.Symbols.isStatic;
import static dev.checkedraft.spec.proof.lean.core.Symbols.nameOf;
import static dev.checkedraft.spec.proof.lean.core.Templates.fill;
import static dev.checkedraft.spec.proof.lean.core.Templates.join;
import static dev.checkedraft.spec.proof.lean.core.Unsupported.require;

import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.RecordComponentElement;
import javax.lang.model.type.ArrayType;
import javax.lang.model.type.ExecutableType;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.type.TypeVariable;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Prints calls of methods and constructors, both the core's and the JDK's. */
final class CallPrinter {
    private static final Set<String> LAMBDA_CALLS =
            Set.of("Runnable.run()", "function.ToLongFunction.applyAsLong(Object)");

    private final DoBlock block;
    private final JavaSources sources;
    private final TypePrinter types;
    private final Conversions conversions;
    private final ExpressionPrinter expressions;

    CallPrinter(DoBlock block) {
        this.block = block;
        sources = block.translation.sources;
        types = block.translation.types;
        conversions = block.translation.conversions;
        expressions = new ExpressionPrinter(block);
    }

    Operand invocation(MethodInvocationTree call) {
        ExecutableElement method = (ExecutableElement) sources.symbol(call);
        String signature = sources.jdkSignature(call);
        TypeMirror type = sources.type(call);
        Tree receiver = receiver(call);
        List<? extends Tree> arguments = call.getArguments();
        if (signature.equals("Objects.equals(Object,Object)")) {
            return new Operand(equality(arguments.get(0), true, arguments.get(1)), type);
        } else if (receiver != null && Symbols.signature(method).endsWith(".equals(Object)")) {
            return new Operand(equality(receiver, false, arguments.get(0)), type);
        } else if (signature.isEmpty()) {
            return new Operand(
                    own(method, self(method, receiver), arguments), type, isNullable(method.getReturnType()), false);
        } else if (receiver == null) {
            return new Operand(jdk(Templates.query(signature), null, call, arguments), type);
        } else if (LAMBDA_CALLS.contains(signature)) {
            block.writes++;
            return new Operand(
                    fill(
                            "(← ##)",
                            expressions.code(receiver),
                            join(arguments, (Tree one) -> " " + expressions.code(one))),
                    type);
        }
        String template = Templates.query(signature);
        Operand content = expressions.content(receiver);
        boolean isView = signature.equals("List.subList(int,int)") && content.borrowed();
        return new Operand(
                jdk(template, content.code(), call, arguments), type, signature.equals("Map.get(Object)"), isView);
    }

    String creation(NewClassTree creation) {
        String signature = sources.jdkSignature(creation);
        if (signature.isEmpty()) {
            return own((ExecutableElement) sources.symbol(creation), "", creation.getArguments());
        }
        String content = jdk(Templates.query(signature), null, creation, creation.getArguments());
        String store = types.store(sources.type(creation));
        if (store == null) {
            return content;
        }
        block.writes++;
        return fill("(← new_# #)", store, content);
    }

    /** The receiver of a call; null if it is implicit or the method is static. */
    @Nullable
    Tree receiver(MethodInvocationTree call) {
        if (isStatic(sources.symbol(call))) {
            new VariablePrinter(block).requireStaticAccess(call.getMethodSelect());
            return null;
        }
        return call.getMethodSelect() instanceof MemberSelectTree select ? select.getExpression() : null;
    }

    private String self(ExecutableElement method, @Nullable Tree receiver) {
        if (isStatic(method)) {
            return "";
        }
        Operand self = receiver == null ? block.self() : expressions.print(receiver);
        return conversions.retain(self, Symbols.owner(method).asType(), false);
    }

    /**
     * Prints a call of a method or constructor in the translated sources. A mutable list may be passed only if the call
     * writes nothing and returns a primitive, so that it can neither change nor retain the list.
     *
     * @param self the receiver; empty for a static method or a constructor
     */
    String own(ExecutableElement method, String self, List<? extends Tree> arguments) {
        for (RecordComponentElement component : Symbols.owner(method).getRecordComponents()) {
            if (component.getAccessor().equals(method)) {
                return fill("#.«#»", self, nameOf(component));
            }
        }
        Translation.Definition callee = block.translation.define(method);
        int writesBefore = block.writes;
        boolean lends = false;
        StringBuilder operands = new StringBuilder(self.isEmpty() ? "" : " " + self);
        for (int k = 0; k < arguments.size(); k++) {
            TypeMirror type = method.getParameters().get(k).asType();
            Operand argument = conversions.convert(expressions.print(arguments.get(k)), type, isNullable(type));
            lends |= argument.borrowed();
            operands.append(' ').append(argument.code());
        }
        if (callee.writes()) {
            block.writes++;
        }
        require(
                !lends
                        || (block.writes == writesBefore
                                && method.getReturnType().getKind().isPrimitive()),
                "passing a mutable collection to a call that may change or retain it");
        return "(← " + callee.name() + operands + ")";
    }

    /**
     * Prints a call of a JDK method by filling in its template. The methods in {@link Templates} copy their collection
     * arguments, but may retain an argument that is an element.
     */
    String jdk(String template, @Nullable String receiver, Tree call, List<? extends Tree> arguments) {
        ExecutableElement method = (ExecutableElement) sources.symbol(call);
        require(
                !method.isVarArgs() || (arguments.size() == 1 && sources.type(arguments.get(0)) instanceof ArrayType),
                "a variadic call");
        List<String> operands = new ArrayList<>();
        if (receiver != null) {
            operands.add(receiver);
        }
        for (int k = 0; k < arguments.size(); k++) {
            Operand argument = expressions.readOnly(arguments.get(k));
            TypeMirror declared = method.getParameters().get(k).asType();
            if (declared instanceof TypeVariable) {
                var instantiated = (ExecutableType) sources.type(((MethodInvocationTree) call).getMethodSelect());
                operands.add(element(argument, instantiated.getParameterTypes().get(k)));
            } else if (erasure(declared).equals("java.lang.Object")) {
                operands.add(element(argument, argument.type()));
            } else {
                operands.add(conversions.content(argument).code());
            }
        }
        return fill(template, operands.toArray(String[]::new));
    }

    /**
     * Prints an argument that a collection may store or compare, with a type ascription. Lean would otherwise infer any
     * type that fits, and could take an empty list for an empty string.
     */
    private String element(Operand argument, TypeMirror type) {
        require(!type.getKind().isPrimitive(), "boxing");
        return fill("(# : #)", conversions.retain(argument, type, false), types.value(type));
    }

    private String equality(Tree left, boolean leftMayBeNull, Tree right) {
        TypeMirror type = sources.type(left);
        require(!type.getKind().isPrimitive(), "boxing");
        require(types.value(type).equals(types.value(sources.type(right))), "equals between different types");
        return fill(
                leftMayBeNull ? "(decide (# = #))" : "(decide (some # = #))",
                expressions.code(left, type, leftMayBeNull),
                expressions.code(right, type, true));
    }
}
