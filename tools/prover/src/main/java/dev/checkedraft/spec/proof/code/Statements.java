package dev.checkedraft.spec.proof.code;

import static dev.checkedraft.spec.proof.code.Value.NEVER;
import static dev.checkedraft.spec.proof.code.Value.UNKNOWN;

import com.sun.source.tree.BlockTree;
import com.sun.source.tree.BreakTree;
import com.sun.source.tree.CaseTree;
import com.sun.source.tree.ContinueTree;
import com.sun.source.tree.EmptyStatementTree;
import com.sun.source.tree.EnhancedForLoopTree;
import com.sun.source.tree.ExpressionStatementTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.ForLoopTree;
import com.sun.source.tree.IfTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.ReturnTree;
import com.sun.source.tree.StatementTree;
import com.sun.source.tree.SwitchTree;
import com.sun.source.tree.ThrowTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.tree.WhileLoopTree;
import com.sun.source.tree.YieldTree;
import dev.checkedraft.spec.proof.code.SymbolicMachine.Exit;
import dev.checkedraft.spec.proof.smt.Term;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Symbolically executes Java statements. Unsupported statements are rejected. */
final class Statements {
    private final Frame frame;
    private final Source source;
    private final SymbolicMachine machine;
    private final Library library;
    private final Expressions expressions;

    Statements(Frame frame) {
        this.frame = frame;
        this.source = frame.executor.source;
        this.machine = frame.executor.machine;
        this.library = frame.executor.library;
        this.expressions = new Expressions(frame);
    }

    Value run(@Nullable StatementTree tree) {
        if (tree != null && !(tree instanceof EmptyStatementTree)) {
            machine.place = source.place(tree);
            machine.site = new Site(frame, tree);
            frame.executor.origins.executed(tree);
            try {
                execute(tree);
            } catch (Refusal e) {
                String fields = frame.executor.origins.undescribedIn(tree);
                frame.executor.refusals.addAll(e.about(fields).at(machine.place).reasons());
            }
        }
        return NEVER;
    }

    private void execute(StatementTree tree) {
        switch (tree) {
            case BlockTree block -> block.getStatements().forEach(this::run);
            case ExpressionStatementTree statement -> expressions.value(statement.getExpression());
            case VariableTree local -> {
                // Declare the variable before evaluating its initializer, which may assign to it.
                frame.declare(source.element(local), NEVER);
                frame.declare(source.element(local), valueOr(NEVER, local.getInitializer()));
            }
            case IfTree choice ->
                machine.choose(
                        expressions.condition(choice.getCondition()),
                        () -> run(choice.getThenStatement()),
                        () -> run(choice.getElseStatement()));
            case SwitchTree choice -> cases(choice.getExpression(), choice.getCases(), frame.breaks);
            case WhileLoopTree loop -> loop(loop, loop.getCondition(), loop.getStatement(), List.of());
            case ForLoopTree loop -> {
                loop.getInitializer().forEach(this::run);
                loop(loop, loop.getCondition(), loop.getStatement(), loop.getUpdate());
            }
            case EnhancedForLoopTree loop -> forEach(loop);
            case ReturnTree jump ->
                machine.leave(frame.returns, valueOr(frame.isConstructor ? frame.self : UNKNOWN, jump.getExpression()));
            case BreakTree jump when jump.getLabel() == null -> machine.leave(frame.breaks.element(), NEVER);
            case ContinueTree jump when jump.getLabel() == null -> machine.leave(frame.continues.element(), NEVER);
            case YieldTree jump -> machine.leave(frame.yields.element(), expressions.value(jump.getValue()));
            case ThrowTree error
            when error.getExpression() instanceof NewClassTree creation
                    && creation.getEnclosingExpression() == null -> {
                creation.getArguments().forEach(expressions::text);
                machine.throwing(source.type(creation).toString());
            }
            default ->
                throw new Refusal(
                        "this statement (" + tree.getKind() + ")",
                        "use if, switch, while, for, break and continue without a label, return, throw new");
        }
    }

    private Value valueOr(Value otherwise, @Nullable ExpressionTree tree) {
        return tree == null ? otherwise : expressions.value(tree);
    }

    private void loop(
            StatementTree tree,
            @Nullable ExpressionTree test,
            StatementTree body,
            List<? extends StatementTree> updates) {
        Consumer<Term> iteration = number -> {
            frame.within(frame.continues, end -> run(body));
            updates.forEach(this::run);
        };
        machine.site = new Site(frame, tree);
        Loop loop = new Loop(machine, number -> test == null ? Term.TRUE : expressions.condition(test), iteration);
        boolean isEndless = test == null || source.tokens(test).matches("[( ]*true[) ]*");
        frame.within(frame.breaks, end -> loop.run(!isEndless));
    }

    private void forEach(EnhancedForLoopTree loop) {
        Consumer<Value> iteration = element -> {
            frame.declare(source.element(loop.getVariable()), element);
            frame.within(frame.continues, end -> run(loop.getStatement()));
        };
        machine.each(
                expressions.value(loop.getExpression()),
                collection -> frame.within(frame.breaks, end -> library.forEach(collection, iteration)));
    }

    /**
     * Executes a switch statement or expression.
     *
     * @param targets the frame's targets for the jump that ends the switch: {@code break} in a statement, and
     *     {@code yield} in an expression
     */
    Value cases(ExpressionTree selector, List<? extends CaseTree> cases, Deque<Exit> targets) {
        Value selected = expressions.value(selector);
        Value key = source.type(selector).getKind().isPrimitive()
                ? new Value.Prim(machine.term(selected, Term.INT))
                : machine.each(selected, one -> one);
        List<Term> matches = cases.stream()
                .map(one -> Term.or(one.getExpressions().stream()
                        .map(label -> library.areEqual(key, expressions.value(label)))
                        .toList()))
                .toList();
        return frame.within(targets, end -> {
            Term fallsThrough = Term.FALSE;
            for (int k = 0; k < cases.size(); k++) {
                CaseTree one = cases.get(k);
                Term match = one.getExpressions().isEmpty() ? Term.not(Term.or(matches)) : matches.get(k);
                Term enters = machine.values.named(Term.or(fallsThrough, match));
                machine.under(enters, () -> oneCase(one, end));
                fallsThrough = one.getCaseKind() == CaseTree.CaseKind.RULE ? Term.FALSE : enters;
            }
        });
    }

    private Value oneCase(CaseTree tree, Exit end) {
        Tree body = tree.getBody();
        if (body instanceof ExpressionTree result) {
            machine.leave(end, expressions.value(result));
        } else if (body instanceof StatementTree statement) {
            run(statement);
        } else if (tree.getStatements().stream().anyMatch(VariableTree.class::isInstance)) {
            throw new Refusal("a variable shared between switch cases", "wrap the case in braces");
        } else {
            tree.getStatements().forEach(this::run);
        }
        return NEVER;
    }
}
