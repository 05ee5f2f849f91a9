package dev.checkedraft.spec.proof.lean.core;

import static dev.checkedraft.spec.proof.lean.core.Symbols.erasure;
import static dev.checkedraft.spec.proof.lean.core.Symbols.isNullable;
import static dev.checkedraft.spec.proof.lean.core.Templates.fill;
import static dev.checkedraft.spec.proof.lean.core.Unsupported.require;

import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.BlockTree;
import com.sun.source.tree.ConditionalExpressionTree;
import com.sun.source.tree.EnhancedForLoopTree;
import com.sun.source.tree.ExpressionStatementTree;
import com.sun.source.tree.ForLoopTree;
import com.sun.source.tree.IfTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.ParenthesizedTree;
import com.sun.source.tree.ReturnTree;
import com.sun.source.tree.StatementTree;
import com.sun.source.tree.ThrowTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.tree.WhileLoopTree;
import java.util.List;
import javax.lang.model.element.Element;
import javax.lang.model.type.TypeMirror;

/** Prints each Java statement as the corresponding statement of a Lean {@code do} block. */
final class StatementPrinter {
    private static final String INVALID_INPUT = "dev.checkedraft.core.InvalidInputException";

    private final DoBlock block;
    private final JavaSources sources;
    private final TypePrinter types;
    private final ExpressionPrinter expressions;

    StatementPrinter(DoBlock block) {
        this.block = block;
        sources = block.translation.sources;
        types = block.translation.types;
        expressions = new ExpressionPrinter(block);
    }

    void print(StatementTree tree) {
        block.writesBeforeStatement = block.writes;
        sources.at(tree, () -> {
            statement(tree);
            return tree;
        });
    }

    private void statement(StatementTree tree) {
        switch (tree) {
            case BlockTree statements -> statements.getStatements().forEach(this::print);
            case VariableTree variable -> declaration(variable);
            case ExpressionStatementTree statement -> new WritePrinter(block).print(statement.getExpression());
            case IfTree branch -> {
                block.nest(
                        "if " + expressions.code(branch.getCondition()) + " then",
                        () -> print(branch.getThenStatement()));
                StatementTree otherwise = branch.getElseStatement();
                if (otherwise != null) {
                    block.nest("else", () -> print(otherwise));
                }
            }
            case ReturnTree exit
            when !block.isConstructor() -> {
                TypeMirror type = block.method.getReturnType();
                Tree result = exit.getExpression();
                block.emit("return " + (result == null ? "()" : expressions.code(result, type, isNullable(type))));
            }
            case ThrowTree exit when exit.getExpression() instanceof NewClassTree exception -> throwing(exception);
            case EnhancedForLoopTree loop -> forEach(loop);
            case ForLoopTree loop
            when loop.getCondition() != null -> {
                loop.getInitializer().forEach(this::print);
                loop(loop.getCondition(), loop.getStatement(), loop.getUpdate());
            }
            case WhileLoopTree loop -> loop(loop.getCondition(), loop.getStatement(), List.of());
            default -> throw Unsupported.syntax(tree);
        }
    }

    private void declaration(VariableTree tree) {
        require(tree.getInitializer() != null, "a local variable without an initializer");
        Element variable = sources.symbol(tree);
        Operand value = expressions.print(tree.getInitializer());
        Operand local = block.declare(variable, value.nullable());
        boolean changes = block.translation.mutability.isAssigned(variable) || local.borrowed();
        block.emit(fill(
                changes ? "let mut # : # := #" : "let # : # := #",
                local.code(),
                types.lean(local.type(), local.nullable()),
                block.translation.conversions.retain(value, local.type(), local.nullable())));
    }

    private void forEach(EnhancedForLoopTree loop) {
        Operand list = expressions.content(loop.getExpression());
        require(!list.borrowed(), "a loop over a mutable collection");
        Operand item = block.declare(sources.symbol(loop.getVariable()), false);
        block.nest(
                fill("for # in (# : List #) do", item.code(), list.code(), types.lean(item.type())),
                () -> print(loop.getStatement()));
    }

    /**
     * Prints a {@code while} or {@code for} loop. The update can simply follow the body, because {@code continue} is
     * not supported.
     */
    private void loop(Tree condition, StatementTree body, List<? extends StatementTree> update) {
        block.nest("for _ in Jdk.Loop.mk do", () -> {
            block.emit("if !" + expressions.code(condition) + " then break");
            print(body);
            update.forEach(this::print);
        });
    }

    private void throwing(NewClassTree exception) {
        String type = erasure(sources.type(exception));
        require(type.equals(INVALID_INPUT) || type.startsWith("java.lang."), "the exception " + type);
        exception.getArguments().forEach(this::message);
        block.emit(type.equals(INVALID_INPUT) ? "Jdk.throw .invalidInput" : "Jdk.throw .other");
    }

    /**
     * Evaluates the parts of an exception's message, and drops the text. The parts are values, so their {@code
     * toString} cannot reach the heap. It could throw, which is one reason for the {@link Checksums}.
     */
    private void message(Tree tree) {
        switch (tree) {
            case ParenthesizedTree inner -> message(inner.getExpression());
            case BinaryTree concatenation
            when !sources.type(tree).getKind().isPrimitive() -> {
                message(concatenation.getLeftOperand());
                message(concatenation.getRightOperand());
            }
            case ConditionalExpressionTree choice -> {
                block.nest(
                        "if " + expressions.code(choice.getCondition()) + " then",
                        () -> message(choice.getTrueExpression()));
                block.nest("else", () -> message(choice.getFalseExpression()));
            }
            default -> {
                types.value(sources.type(tree));
                block.discard(expressions.print(tree));
            }
        }
    }
}
