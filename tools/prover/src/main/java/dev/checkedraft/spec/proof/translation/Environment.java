package dev.checkedraft.spec.proof.translation;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.LevelNode;
import tla2sany.semantic.OpDeclNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.Subst;
import tla2sany.semantic.SubstInNode;
import tla2sany.semantic.SymbolNode;

/**
 * The context in which an expression is translated: an immutable linked list of name bindings, and the state that the
 * expression's variables refer to.
 *
 * @param at the value of {@code @} inside an EXCEPT; otherwise null
 */
public record Environment(
        @Nullable Environment outer,
        @Nullable SymbolNode name,
        @Nullable Object value,
        Moment moment,
        @Nullable Translation at) {
    /** The state before a step, or the one after it. */
    public enum Moment {
        BEFORE,
        AFTER
    }

    /** A LET definition, operator argument or instance substitution, which is translated only when it is used. */
    public static final class Lazy {
        public final SemanticNode node;
        public final Environment env;
        public final SymbolNode[] parameters;
        /** The name of the LET definition; null for an argument or a substitution. */
        final @Nullable String name;

        final Map<Moment, Translation> known = new EnumMap<>(Moment.class);
        /** The variables whose next-state values this expression reads. */
        final Set<String> read = new HashSet<>();

        Lazy(SemanticNode node, Environment env, SymbolNode[] parameters, @Nullable String name) {
            this.node = node;
            this.env = env;
            this.parameters = parameters;
            this.name = name;
        }
    }

    public static Environment of(Moment moment) {
        return new Environment(null, null, null, moment, null);
    }

    public Environment with(SymbolNode symbol, Object meaning) {
        return new Environment(this, symbol, meaning, moment, at);
    }

    /**
     * This environment with its variables referring to the given state. Changing the state drops the value of
     * {@code @}, so a primed {@code @} is rejected.
     */
    public Environment at(Moment other) {
        return other == moment ? this : new Environment(outer, name, value, other, null);
    }

    public Environment withAt(Translation old) {
        return new Environment(outer, name, value, moment, old);
    }

    /** The meaning of a symbol, a {@link Translation} or a {@link Lazy}; null if the environment does not define it. */
    public @Nullable Object find(SymbolNode symbol) {
        for (Environment env = this; env != null; env = env.outer) {
            // Compare SANY's nodes by identity, since different symbols can have the same name.
            if (env.name != null && env.name.getUid() == symbol.getUid()) {
                return env.value;
            }
        }
        return null;
    }

    /**
     * A cache key for the INSTANCE substitutions in effect: the SANY node IDs of each replaced symbol and its
     * replacement. Null if a replacement depends on a parameter, because its node ID then does not determine its value.
     */
    @Nullable
    List<Integer> substitutions() {
        List<Integer> all = new ArrayList<>();
        for (Environment env = this; env != null; env = env.outer) {
            if (env.name instanceof OpDeclNode replaced) {
                if (!(env.value instanceof Lazy lazy && lazy.node instanceof LevelNode expression)
                        || expression.getAllParams().stream().anyMatch(FormalParamNode.class::isInstance)) {
                    return null;
                }
                all.addAll(List.of(replaced.getUid(), expression.getUid()));
            }
        }
        return all;
    }

    /** The environment inside a LET. */
    public static Environment let(LetInNode let, Environment env) {
        Environment inner = env;
        for (OpDefNode definition : let.getLets()) {
            String name = definition.getName().toString();
            inner = inner.with(definition, new Lazy(definition.getBody(), inner, definition.getParams(), name));
        }
        return inner;
    }

    /** The environment inside an instance of a module. */
    public static Environment substituted(SubstInNode instance, Environment env) {
        return substituted(instance.getSubsts(), env);
    }

    static Environment substituted(Subst[] substitutions, Environment env) {
        Environment inner = env;
        for (Subst subst : substitutions) {
            inner = inner.with(subst.getOp(), new Lazy(subst.getExpr(), env, new SymbolNode[0], null));
        }
        return inner;
    }

    /**
     * Binds an operator's parameters to its arguments, which are translated lazily.
     *
     * @param definition the environment in which the operator is defined
     * @param use the environment in which the arguments are written
     */
    public static Environment parameters(
            SymbolNode[] parameters, SemanticNode[] arguments, Environment definition, Environment use) {
        Environment inner = definition;
        for (int k = 0; k < parameters.length; k++) {
            inner = inner.with(parameters[k], new Lazy(arguments[k], use, new SymbolNode[0], null));
        }
        return inner;
    }
}
