package dev.checkedraft.spec.proof.lean.core;

import static dev.checkedraft.spec.proof.lean.core.Symbols.isNullable;
import static dev.checkedraft.spec.proof.lean.core.Symbols.present;
import static dev.checkedraft.spec.proof.lean.core.Templates.fill;
import static dev.checkedraft.spec.proof.lean.core.Unsupported.require;

import com.sun.source.tree.ArrayAccessTree;
import com.sun.source.tree.AssignmentTree;
import com.sun.source.tree.CompoundAssignmentTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.UnaryTree;
import java.util.function.UnaryOperator;
import javax.lang.model.element.VariableElement;

/** Prints expression statements, the only place where a variable may be assigned or a collection modified. */
final class WritePrinter {
    private final DoBlock block;
    private final JavaSources sources;
    private final Mutability mutability;
    private final ExpressionPrinter expressions;
    private final CallPrinter calls;

    WritePrinter(DoBlock block) {
        this.block = block;
        sources = block.translation.sources;
        mutability = block.translation.mutability;
        expressions = new ExpressionPrinter(block);
        calls = new CallPrinter(block);
    }

    void print(Tree tree) {
        switch (tree) {
            case AssignmentTree assignment
            when assignment.getVariable() instanceof ArrayAccessTree cell -> {
                require(block.local(target(cell.getExpression())) != null, "modifying an array in a field");
                String index = expressions.code(cell.getIndex());
                String value = expressions.code(assignment.getExpression());
                update(cell.getExpression(), array -> fill("(← Jdk.set # # #)", array, index, value));
            }
            case AssignmentTree assignment -> assign(assignment.getVariable(), assignment.getExpression());
            case CompoundAssignmentTree assignment -> {
                String old = expressions.code(assignment.getVariable());
                store(
                        assignment.getVariable(),
                        expressions.arithmetic(tree, old, expressions.code(assignment.getExpression())));
            }
            case UnaryTree step ->
                store(step.getExpression(), expressions.arithmetic(tree, expressions.code(step.getExpression()), "1"));
            case MethodInvocationTree call -> call(call);
            default -> throw Unsupported.syntax(tree);
        }
    }

    void assign(Tree tree, Tree value) {
        VariableElement variable = target(tree);
        require(
                !mutability.isOwner(variable) || mutability.isFresh(value),
                "assigning an aliased list to a variable that is modified in place");
        Operand local = block.local(variable);
        boolean nullable = local == null ? isNullable(variable.asType()) : local.nullable();
        store(tree, expressions.code(value, variable.asType(), nullable));
    }

    private void call(MethodInvocationTree call) {
        String signature = sources.jdkSignature(call);
        String template = Templates.UPDATES.get(signature);
        Tree receiver = calls.receiver(call);
        if (signature.equals("List.clear()")
                && receiver instanceof MethodInvocationTree range
                && sources.jdkSignature(range).equals("List.subList(int,int)")) {
            update(
                    present(calls.receiver(range)),
                    list -> calls.jdk("(← Jdk.removeRange # # #)", list, range, range.getArguments()));
        } else if (signature.equals("List.sort(Comparator)")
                && comparesText(call.getArguments().get(0))) {
            update(present(receiver), list -> fill("(Jdk.sortBy Jdk.listToString #)", list));
        } else if (template == null) {
            block.discard(expressions.print(call));
        } else if (receiver == null) {
            update(call.getArguments().get(0), array -> fill(template, array));
        } else {
            update(receiver, content -> calls.jdk(template, content, call, call.getArguments()));
        }
    }

    /** Whether this is {@code Comparator.comparing(List::toString)}. Lean's types admit only lists of strings. */
    private boolean comparesText(Tree comparator) {
        return comparator instanceof MethodInvocationTree call
                && sources.jdkSignature(call).equals("Comparator.comparing(function.Function)")
                && call.getArguments().get(0) instanceof MemberReferenceTree key
                && sources.jdkSignature(key).equals("Object.toString()");
    }

    /**
     * Prints an in-place change to a collection. {@code change} maps the Lean term for the old content to the term for
     * the new content.
     */
    private void update(Tree collection, UnaryOperator<String> change) {
        String store = block.translation.types.store(sources.type(collection));
        if (store == null) {
            require(mutability.isOwner(target(collection)), "modifying a list that may be aliased");
            store(collection, change.apply(expressions.content(collection).code()));
        } else {
            block.emit("let ref := " + expressions.code(collection));
            block.emitWrite(fill("set_# ref #", store, change.apply(fill("(← get_# ref)", store))));
        }
    }

    private void store(Tree tree, String code) {
        VariableElement variable = target(tree);
        Operand local = block.local(variable);
        if (local != null) {
            block.emit(local.code() + " := " + code);
            return;
        }
        block.emitWrite(fill("set_# #", new VariablePrinter(block).field(tree), code));
        if (block.isUnconditional()) {
            block.unassigned.remove(variable);
        }
    }

    private VariableElement target(Tree tree) {
        VariableElement variable = sources.variable(tree);
        if (variable == null) {
            throw new Unsupported("modifying anything but a variable");
        }
        return variable;
    }
}
