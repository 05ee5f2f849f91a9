package dev.checkedraft.conform.mutants;

import com.sun.source.tree.AssignmentTree;
import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.BlockTree;
import com.sun.source.tree.ExpressionStatementTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IfTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.ParenthesizedTree;
import com.sun.source.tree.ReturnTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.Tree.Kind;
import dev.checkedraft.existing.RaftServer;
import dev.checkedraft.mutation.EditedClasses;
import dev.checkedraft.plantedbugs.MutationScanner;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import javax.lang.model.type.TypeKind;

/**
 * Generates the mutants of an implementation mechanically: each drops a statement or a condition, or changes a
 * comparison or an operand. All are compiled into one class, in which a number switches one of them on.
 */
public final class Mutants {
    private static final Map<Kind, List<String>> OTHER_OPERATORS = Map.of(
            Kind.LESS_THAN, List.of("<=", "!="),
            Kind.LESS_THAN_EQUAL, List.of("<"),
            Kind.GREATER_THAN, List.of(">=", "!="),
            Kind.GREATER_THAN_EQUAL, List.of(">"),
            Kind.EQUAL_TO, List.of("<=", ">="),
            Kind.NOT_EQUAL_TO, List.of("<", ">"));

    /** What may replace an index, and a term. */
    private static final Map<TypeKind, List<String>> OTHER_OPERANDS = Map.of(
            TypeKind.INT, List.of("commit", "lastIndex()", "snapshot.index()"),
            TypeKind.LONG, List.of("term", "lastTerm()", "snapshot.term()"));

    /** One mutant. Its name describes the mutation, such as {@code JointRaft.compact: drop sync();} */
    public record Mutant(String name, int number, Constructor<? extends MutableServer> raft) {
        /** Whether it belongs to the half with which the search may be tuned. */
        public boolean isForTuning() {
            return Integer.bitCount(name.hashCode()) % 2 == 0;
        }

        public Supplier<RaftServer> servers(boolean withDescriptions) {
            return () -> {
                try {
                    return raft.newInstance().as(number, withDescriptions);
                } catch (ReflectiveOperationException e) {
                    throw new LinkageError(e.getMessage(), e);
                }
            };
        }
    }

    private final String raft;
    private final String source;
    private final List<String> names = new ArrayList<>();
    private final Map<String, Integer> timesNamed = new HashMap<>();
    /** The text to insert at each position of the source. */
    private final TreeMap<Integer, String> insertions = new TreeMap<>();

    private Mutants(String raft, String source) {
        this.raft = raft;
        this.source = source;
    }

    /**
     * Generates and compiles the mutants of an implementation in this package. Call it only once for each
     * implementation.
     *
     * @param file the source of the implementation
     * @param folder for temporary files
     */
    public static List<Mutant> of(Path file, Path folder) throws IOException, ReflectiveOperationException {
        String raft = file.getFileName().toString().replace(".java", "");
        Mutants mutants = new Mutants(raft, Files.readString(file));
        MutationScanner.analyze(
                List.of(file), analyzed -> mutants.new MutationPoints(analyzed).scan(analyzed.unit(), null));
        EditedClasses.compile(Map.of(raft + "Mutants.java", mutants.changedSource()), folder);
        Constructor<? extends MutableServer> constructor =
                load(raft + "Mutants", folder).asSubclass(MutableServer.class).getConstructor();
        List<Mutant> all = new ArrayList<>();
        mutants.names.forEach(name -> all.add(new Mutant(name, all.size(), constructor)));
        return all;
    }

    /** Defines a class and its nested classes in this package. */
    private static Class<?> load(String name, Path folder) throws IOException, ReflectiveOperationException {
        String here = Mutants.class.getPackageName();
        try (var files = Files.newDirectoryStream(folder.resolve(here.replace('.', '/')), name + "*.class")) {
            for (Path file : files) {
                MethodHandles.lookup().defineClass(Files.readAllBytes(file));
            }
        }
        return Class.forName(here + "." + name);
    }

    private String changedSource() {
        StringBuilder text = new StringBuilder(source);
        insertions.descendingMap().forEach((position, inserted) -> text.insert(position.intValue(), inserted));
        return text.toString().replace("class " + raft, "class " + raft + "Mutants");
    }

    /** Finds the places to change. */
    private final class MutationPoints extends MutationScanner {
        private String method = "";

        MutationPoints(Analyzed file) {
            super(file);
        }

        @Override
        public Void visitMethod(MethodTree tree, Void nothing) {
            method = tree.getName().toString();
            // The compiler adds constructors and the methods of records, which have no source.
            return end(tree) < 0 ? null : super.visitMethod(tree, null);
        }

        @Override
        public Void visitExpressionStatement(ExpressionStatementTree tree, Void nothing) {
            if (getCurrentPath().getParentPath().getLeaf() instanceof BlockTree) {
                drop(tree);
            }
            return super.visitExpressionStatement(tree, null);
        }

        @Override
        public Void visitReturn(ReturnTree tree, Void nothing) {
            if (tree.getExpression() == null) {
                drop(tree);
            }
            return super.visitReturn(tree, null);
        }

        @Override
        public Void visitIf(IfTree tree, Void nothing) {
            ExpressionTree condition = ((ParenthesizedTree) tree.getCondition()).getExpression();
            replaceCondition(condition, "true");
            replaceCondition(condition, "false");
            return super.visitIf(tree, null);
        }

        @Override
        public Void visitBinary(BinaryTree tree, Void nothing) {
            List<ExpressionTree> operands = List.of(tree.getLeftOperand(), tree.getRightOperand());
            if (tree.getKind() == Kind.CONDITIONAL_AND || tree.getKind() == Kind.CONDITIONAL_OR) {
                String neutral = String.valueOf(tree.getKind() == Kind.CONDITIONAL_AND);
                operands.stream()
                        .filter(operand -> operand.getKind() != tree.getKind())
                        .forEach(operand -> replaceCondition(operand, neutral));
            } else if (OTHER_OPERATORS.containsKey(tree.getKind())
                    && OTHER_OPERANDS.containsKey(type(operands.get(1)))) {
                for (String operator : OTHER_OPERATORS.get(tree.getKind())) {
                    replace(tree, text(operands.get(0)) + " " + operator + " " + text(operands.get(1)), tree);
                }
                operands.forEach(operand -> replaceOperand(operand, tree));
            } else if (tree.getKind() == Kind.PLUS || tree.getKind() == Kind.MINUS) {
                replace(tree, text(operands.get(0)), tree);
            }
            return super.visitBinary(tree, null);
        }

        @Override
        public Void visitMethodInvocation(MethodInvocationTree tree, Void nothing) {
            if (text(tree.getMethodSelect()).startsWith("Math.")) {
                tree.getArguments().forEach(argument -> replace(tree, text(argument), tree));
            }
            tree.getArguments().forEach(argument -> replaceOperand(argument, tree));
            return super.visitMethodInvocation(tree, null);
        }

        @Override
        public Void visitNewClass(NewClassTree tree, Void nothing) {
            tree.getArguments().forEach(argument -> replaceOperand(argument, tree));
            return super.visitNewClass(tree, null);
        }

        @Override
        public Void visitAssignment(AssignmentTree tree, Void nothing) {
            replaceOperand(tree.getExpression(), tree);
            return super.visitAssignment(tree, null);
        }

        private void drop(Tree statement) {
            wrap(statement, "if (!" + switchFor("drop " + text(statement)) + ") ", "");
        }

        /** Leaves conditions alone that declare a variable, which the code after them needs. */
        private void replaceCondition(Tree condition, String value) {
            if (!text(condition).contains("instanceof")) {
                replace(condition, value, condition);
            }
        }

        /** Replaces an index or a term by another one, which the text of the place selects. */
        private void replaceOperand(Tree operand, Tree place) {
            List<String> others = OTHER_OPERANDS.getOrDefault(type(operand), List.of()).stream()
                    .filter(other -> !other.equals(text(operand)))
                    .toList();
            boolean isAboutTime = text(place).matches(".*(ticksLeft|elapsed|[tT]imeout).*");
            if (!others.isEmpty() && operand.getKind() != Kind.INT_LITERAL && !isAboutTime) {
                replace(
                        operand,
                        others.get(Math.floorMod((text(place) + text(operand)).hashCode(), others.size())),
                        place);
            }
        }

        private void replace(Tree tree, String by, Tree place) {
            String where = place == tree ? "" : " in " + text(place);
            wrap(tree, "(" + switchFor(text(tree) + " -> " + by + where) + " ? " + by + " : ", ")");
        }

        /** Adds a mutant, and returns the condition that switches it on. */
        private String switchFor(String change) {
            String name = raft + "." + method + ": " + change;
            int times = timesNamed.merge(name, 1, Integer::sum);
            names.add(times == 1 ? name : name + " (" + times + ")");
            return "isMutant(" + (names.size() - 1) + ")";
        }

        private void wrap(Tree tree, String before, String after) {
            insertions.merge(start(tree), before, String::concat);
            insertions.merge(end(tree), after, String::concat);
        }

        private String text(Tree tree) {
            return source.substring(start(tree), end(tree))
                    .replaceAll("\\s*\n\\s*(\\.)|\\s+", " $1")
                    .replace(" .", ".");
        }
    }
}
