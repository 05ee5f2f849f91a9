package dev.checkedraft.spec.proof.code;

import dev.checkedraft.spec.proof.translation.Environment;
import dev.checkedraft.spec.proof.translation.Environment.Lazy;
import dev.checkedraft.spec.proof.translation.Environment.Moment;
import dev.checkedraft.spec.proof.translation.Translation;
import dev.checkedraft.spec.syntax.Nodes;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.StringNode;
import tla2sany.semantic.SubstInNode;

/**
 * Finds the Java fields that a formula in RaftCode.tla refers to. The result only explains a failed proof, and does not
 * affect the verdict.
 */
final class Mentions {
    /** A TLA+ expression, with the environment that gives its names their meanings. */
    record Expression(SemanticNode node, Environment env) {}

    /**
     * The Java values that are passed to formulas, with their names in a report, such as {@code node} and
     * {@code result}.
     */
    private final IdentityHashMap<Translation, String> roots = new IdentityHashMap<>();

    /** For each spec variable, the expression that reads its next value from the Java objects after a call. */
    private Map<String, SemanticNode> readings = Map.of();

    private Environment readingsEnv = Environment.of(Moment.BEFORE);

    void name(Translation value, String name) {
        roots.put(value, name);
    }

    /**
     * Sets {@link #readings} from the body of {@code After} in RaftCode.tla, a record with one field per spec variable.
     */
    void readBy(Expression after) {
        Expression record = resolved(after);
        if (Nodes.operator(record.node).equals("$RcdConstructor")) {
            readings = Nodes.fields(record.node);
            readingsEnv = record.env;
        }
    }

    /**
     * The paths of the Java fields that a formula refers to, such as {@code result.log.from}, in order of occurrence.
     */
    Set<String> in(SemanticNode formula, Environment env) {
        Set<String> paths = new LinkedHashSet<>();
        visit(new Expression(formula, env), env.moment() == Moment.AFTER, paths);
        return paths;
    }

    private void visit(Expression whole, boolean isPrimed, Set<String> paths) {
        Expression expression = resolved(whole);
        String path = path(expression);
        SemanticNode reading = readings.get(String.valueOf(Nodes.variable(expression.node)));
        if (path != null) {
            paths.add(path);
        } else if (reading != null && isPrimed) {
            visit(new Expression(reading, readingsEnv), false, paths);
        } else if (expression.node instanceof OpApplNode application) {
            boolean primes = List.of("'", "UNCHANGED").contains(Nodes.operator(application));
            for (SemanticNode part : Nodes.children(application)) {
                visit(new Expression(part, expression.env), isPrimed || primes, paths);
            }
        }
    }

    /** The field path of an expression that selects part of a Java value; null for any other expression. */
    private @Nullable String path(Expression expression) {
        if (!(expression.node instanceof OpApplNode application)) {
            return null;
        }
        String operator = Nodes.operator(application);
        if (operator.equals("$RcdSelect") || operator.equals("$FcnApply")) {
            String base = path(resolved(new Expression(application.getArgs()[0], expression.env)));
            return base == null || operator.equals("$FcnApply") ? base : base + "." + selected(application);
        }
        return expression.env.find(application.getOperator()) instanceof Translation value ? roots.get(value) : null;
    }

    private static String selected(SemanticNode selection) {
        return ((StringNode) Nodes.arguments(selection)[1]).getRep().toString();
    }

    /**
     * Expands LETs, instances, parameters and definitions at the top of an expression. A selection from a record
     * constructor is replaced by the selected field's expression.
     */
    private static Expression resolved(Expression expression) {
        SemanticNode node = expression.node;
        Environment env = expression.env;
        if (node instanceof LetInNode let) {
            return resolved(new Expression(let.getBody(), Environment.let(let, env)));
        } else if (node instanceof SubstInNode instance) {
            return resolved(new Expression(instance.getBody(), Environment.substituted(instance, env)));
        }
        if (!(node instanceof OpApplNode application)) {
            return expression;
        }
        SemanticNode[] args = application.getArgs();
        OpDefNode definition = Nodes.ownDefinition(node);
        if (env.find(application.getOperator()) instanceof Lazy lazy) {
            return resolved(new Expression(lazy.node, Environment.parameters(lazy.parameters, args, lazy.env, env)));
        } else if (definition != null && !definition.getInRecursive()) {
            Environment inner = Environment.parameters(definition.getParams(), args, env, env);
            return resolved(new Expression(definition.getBody(), inner));
        } else if (Nodes.operator(node).equals("$RcdSelect")) {
            Expression record = resolved(new Expression(args[0], env));
            SemanticNode field = Nodes.operator(record.node).equals("$RcdConstructor")
                    ? Nodes.fields(record.node).get(selected(node))
                    : null;
            return field == null ? expression : resolved(new Expression(field, record.env));
        }
        return expression;
    }
}
