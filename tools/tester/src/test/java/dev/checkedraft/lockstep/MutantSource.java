package dev.checkedraft.lockstep;

import com.sun.source.tree.AssignmentTree;
import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.BlockTree;
import com.sun.source.tree.ConditionalExpressionTree;
import com.sun.source.tree.ExpressionStatementTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IfTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.ParenthesizedTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.TreePath;
import dev.checkedraft.plantedbugs.MutationScanner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.lang.model.element.Element;
import javax.lang.model.element.Modifier;
import javax.lang.model.type.TypeKind;

/**
 * Rewrites source files so that they contain all their mutants, of which {@link MutantSwitch} selects one at run time
 * (mutant schemata). A mutant drops a condition or a part of one, moves the boundary of a comparison, ignores an argument
 * of min or max, or skips a statement.
 */
final class MutantSource extends MutationScanner {
    /** @param mutants their descriptions, by number */
    record Instrumented(Map<String, String> sources, List<String> mutants) {}

    private static final String SWITCH = MutantSwitch.class.getName();
    private static final Pattern BINDS_VARIABLE = Pattern.compile("instanceof [\\w.]+ \\w");

    private final String source;
    private final List<String> mutants;
    private final StringBuilder out = new StringBuilder();
    private int copied = 0;

    private MutantSource(Analyzed file, List<String> mutants) {
        super(file);
        this.source = file.text();
        this.mutants = mutants;
    }

    static Instrumented of(List<Path> files) throws IOException {

        Instrumented all = new Instrumented(new TreeMap<>(), new ArrayList<>());
        analyze(files, analyzed -> {
            MutantSource rewriter = new MutantSource(analyzed, all.mutants);
            rewriter.scan(analyzed.unit(), null);
            all.sources.put(analyzed.name(), rewriter.out + rewriter.source.substring(rewriter.copied));
        });
        return all;
    }

    @Override
    public Void visitIf(IfTree tree, Void unused) {
        force(((ParenthesizedTree) tree.getCondition()).getExpression(), true, false);
        scan(tree.getThenStatement(), null);
        return scan(tree.getElseStatement(), null);
    }

    @Override
    public Void visitConditionalExpression(ConditionalExpressionTree tree, Void unused) {
        force(tree.getCondition(), true, false);
        scan(tree.getTrueExpression(), null);
        return scan(tree.getFalseExpression(), null);
    }

    @Override
    public Void visitBinary(BinaryTree tree, Void unused) {
        switch (tree.getKind()) {
            case CONDITIONAL_AND, CONDITIONAL_OR -> {
                boolean neutral = tree.getKind() == Tree.Kind.CONDITIONAL_AND;
                force(tree.getLeftOperand(), neutral);
                force(tree.getRightOperand(), neutral);
            }
            case LESS_THAN, GREATER_THAN_EQUAL -> compare(tree, -1);
            case GREATER_THAN, LESS_THAN_EQUAL -> compare(tree, 1);
            case EQUAL_TO, NOT_EQUAL_TO -> compare(tree, 0);
            default -> super.visitBinary(tree, null);
        }
        return null;
    }

    @Override
    public Void visitMethodInvocation(MethodInvocationTree tree, Void unused) {
        String method = tree.getMethodSelect().toString();
        if (method.matches("Math\\.(min|max)") && isInteger(tree)) {
            int mutant = add("ignores the first argument of", tree);
            add("ignores the second argument of", tree);
            insert(start(tree), SWITCH + ".extreme(" + mutant + (method.endsWith("max") ? ", 1, " : ", -1, "));
            copied = start(tree.getArguments().get(0));
        }
        return super.visitMethodInvocation(tree, null);
    }

    @Override
    public Void visitExpressionStatement(ExpressionStatementTree tree, Void unused) {
        boolean isInBlock = getCurrentPath().getParentPath().getLeaf() instanceof BlockTree;
        if (isInBlock && end(tree) > 0 && canBeSkipped(tree.getExpression())) {
            insert(start(tree), "if (!" + SWITCH + ".on(" + add("skips", tree) + ")) ");
        }
        return super.visitExpressionStatement(tree, null);
    }

    /** Without the others, the code may not compile. Ports have no observer. */
    private boolean canBeSkipped(ExpressionTree statement) {
        if (statement instanceof AssignmentTree assignment) {
            Element target = file.trees().getElement(new TreePath(getCurrentPath(), assignment.getVariable()));
            return target == null
                    || (target.getKind().isField() && !target.getModifiers().contains(Modifier.FINAL));
        }
        return !statement.toString().matches("(?s)(this\\(|super\\(|(settings\\.)?observer).*");
    }

    /** Adds a mutant for each value that a condition is to be forced to. */
    private void force(ExpressionTree condition, boolean... values) {
        if (BINDS_VARIABLE.matcher(condition.toString()).find()) {
            scan(condition, null);
            return;
        }
        insert(start(condition), "(".repeat(values.length + 1));
        scan(condition, null);
        insert(end(condition), ")");
        for (boolean value : values) {
            int mutant = add("takes for " + value, condition);
            insert(end(condition), (value ? " || " : " && !") + SWITCH + ".on(" + mutant + "))");
        }
    }

    /** @param tie the sign that the mutant gives equal numbers; 0 for a test of equality */
    private void compare(BinaryTree tree, int tie) {
        ExpressionTree left = tree.getLeftOperand();
        ExpressionTree right = tree.getRightOperand();
        if (!isInteger(left) || !isInteger(right)) {
            super.visitBinary(tree, null);
            return;
        }
        if (tie == 0) {
            insert(start(tree), SWITCH + ".distinguish(" + add("takes less for equal in", tree) + ", ");
            add("takes greater for equal in", tree);
        } else {
            insert(start(tree), SWITCH + ".compare(" + add("moves the boundary of", tree) + ", 0, " + tie + ", ");
        }
        scan(left, null);
        insert(end(left), ", ");
        copied = start(right);
        scan(right, null);
        insert(end(right), ")" + source.substring(end(left), start(right)) + "0");
    }

    private boolean isInteger(ExpressionTree tree) {
        TypeKind kind = type(tree);
        return kind == TypeKind.INT || kind == TypeKind.LONG;
    }

    private int add(String mistake, Tree tree) {
        String code = source.substring(start(tree), end(tree)).replaceAll("\\s+", " ");
        mutants.add(file.name().replace(".java", " ") + mistake + ": " + code.replaceFirst("(.{120}).{4,}", "$1..."));
        return mutants.size() - 1;
    }

    /** Positions must not decrease from one call to the next. */
    private void insert(int position, String text) {
        out.append(source, copied, position).append(text);
        copied = position;
    }
}
