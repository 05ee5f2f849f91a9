package dev.checkedraft.spec.proof.lean.core;

import static dev.checkedraft.spec.proof.lean.core.Symbols.fields;
import static dev.checkedraft.spec.proof.lean.core.Symbols.isNullable;
import static dev.checkedraft.spec.proof.lean.core.Symbols.isRecord;
import static dev.checkedraft.spec.proof.lean.core.Symbols.isStatic;
import static dev.checkedraft.spec.proof.lean.core.Symbols.nameOf;
import static dev.checkedraft.spec.proof.lean.core.Symbols.present;
import static dev.checkedraft.spec.proof.lean.core.Templates.fill;
import static dev.checkedraft.spec.proof.lean.core.Templates.join;
import static dev.checkedraft.spec.proof.lean.core.Unsupported.require;

import com.sun.source.tree.ExpressionStatementTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.StatementTree;
import com.sun.source.tree.VariableTree;
import java.util.List;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.TypeElement;
import javax.lang.model.element.VariableElement;
import javax.lang.model.type.TypeMirror;

/** Prints a method's signature and body, including what Java leaves implicit in constructors and interface methods. */
final class MethodPrinter {
    private final DoBlock block;
    private final MethodTree tree;
    private final ExecutableElement method;
    private final TypeElement owner;
    private final JavaSources sources;
    private final TypePrinter types;

    MethodPrinter(DoBlock block, MethodTree tree) {
        this.block = block;
        this.tree = tree;
        method = block.method;
        owner = Symbols.owner(method);
        sources = block.translation.sources;
        types = block.translation.types;
    }

    /** The text of the method's Lean definition that follows its name: parameters, result type and body. */
    String print() {
        require(!method.isVarArgs(), "a variadic method");
        require(owner.getKind() != ElementKind.ENUM, "a method of an enum");
        String self = isStatic(method) || block.isConstructor() ? "" : " (self : " + types.lean(owner.asType()) + ")";
        String parameters = Templates.<VariableElement>join(method.getParameters(), this::parameter);
        TypeMirror result = block.isConstructor() ? owner.asType() : method.getReturnType();
        block.nest(self + parameters + " : M " + types.lean(result, isNullable(result)) + " := do", this::body);
        return block.text();
    }

    private String parameter(VariableElement parameter) {
        Operand local = block.declare(parameter, isNullable(parameter.asType()));
        return fill(" (# : #)", local.code(), types.lean(local.type(), local.nullable()));
    }

    private String local(VariableElement parameter) {
        return present(block.local(parameter)).code();
    }

    private void body() {
        for (VariableElement parameter : method.getParameters()) {
            if (block.translation.mutability.isAssigned(parameter)) {
                block.emit(fill("let mut # := #", local(parameter), local(parameter)));
            }
        }
        if (block.isConstructor()) {
            constructor(tree.getBody().getStatements());
        } else if (owner.getKind().isInterface() && !isStatic(method)) {
            dispatch();
        } else {
            require(tree.getBody() != null, "a native method");
            new StatementPrinter(block).print(tree.getBody());
        }
    }

    /**
     * Prints a constructor's body. javac has already made its first statement a call of {@code this} or {@code super}.
     */
    private void constructor(List<? extends StatementTree> statements) {
        var first = (MethodInvocationTree) ((ExpressionStatementTree) statements.get(0)).getExpression();
        var delegate = (ExecutableElement) sources.symbol(first);
        if (Symbols.owner(delegate).equals(owner)) {
            require(statements.size() == 1, "statements after this(...)");
            block.emit("pure " + new CallPrinter(block).own(delegate, "", first.getArguments()));
            return;
        }
        block.unassigned.addAll(fields(owner));
        if (!isRecord(owner)) {
            block.emitWrite("new_" + nameOf(owner));
            fields(owner).forEach(this::initialize);
        }
        statements.stream().skip(1).forEach(new StatementPrinter(block)::print);
        if (isRecord(owner)) {
            block.emit(fill(
                    "pure (#.mk#)",
                    nameOf(owner),
                    join(method.getParameters(), (VariableElement one) -> " " + local(one))));
        } else {
            block.emit("pure " + block.self().code());
        }
    }

    private void initialize(VariableElement field) {
        if (sources.declaration(field) instanceof VariableTree variable && variable.getInitializer() != null) {
            new WritePrinter(block).assign(variable, variable.getInitializer());
        } else if (field.asType().getKind().isPrimitive() || isNullable(field.asType())) {
            // Lean's default value is Java's: 0, false or null.
            block.unassigned.remove(field);
        }
    }

    /**
     * Prints an abstract interface method as a match on the implementing records, each of which must have a component
     * with the method's name.
     */
    private void dispatch() {
        require(
                tree.getBody() == null && method.getParameters().isEmpty(),
                "an interface method with a body or parameters");
        block.emit("match self with");
        for (TypeElement record : types.cases(owner)) {
            require(
                    fields(record).stream().anyMatch(field -> nameOf(field).equals(nameOf(method))),
                    "an interface method that is not a component of " + nameOf(record));
            block.emit(fill("| .of# value => pure value.«#»", nameOf(record), nameOf(method)));
        }
    }
}
