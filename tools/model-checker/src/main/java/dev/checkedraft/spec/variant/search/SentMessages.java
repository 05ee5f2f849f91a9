package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.TlcFormulas;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.spec.syntax.Nodes;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SubstInNode;
import tla2sany.semantic.SymbolNode;
import tlc2.util.Context;
import tlc2.value.impl.LazyValue;
import tlc2.value.impl.Value;

/**
 * Reads from the text of {@code messages' = e} which messages a step sends. Comparing the two sets would miss a message
 * that is sent again.
 *
 * <p>A filter such as {@code {m \in messages : P}} can mean two things. On its own, it is what the network keeps. In a
 * union with all of {@code messages}, it is a retransmission.
 */
final class SentMessages {
    /**
     * What a set expression does with the messages.
     *
     * @param keepsAll whether it has the whole of {@code messages}
     * @param kept otherwise, the old messages that it keeps
     */
    private record Effect(boolean keepsAll, List<Value> kept, List<Value> sent) {
        static Effect sending(List<Value> messages) {
            return new Effect(false, List.of(), messages);
        }
    }

    private final Solver step;
    private final Value old;
    private final boolean isReported;

    /**
     * @param old the value of {@code messages} before the step
     * @param isReported whether the event says what was sent, so that an unclear text matters
     */
    SentMessages(Solver step, Value old, boolean isReported) {
        this.step = step;
        this.old = old;
        this.isReported = isReported;
    }

    static boolean isMessages(@Nullable SymbolNode variable) {
        return variable != null && variable.getName().equals(MessageUses.MESSAGES);
    }

    /** @throws NotEvaluated if the text does not say whether an old message is kept or sent again */
    List<Value> of(SemanticNode set, Context context) {
        return effect(set, context, true).sent;
    }

    /** @param isAlone whether the set is not part of a union */
    private Effect effect(SemanticNode set, Context context, boolean isAlone) {
        OpDefNode definition = Nodes.ownDefinition(set);
        Object bound = set instanceof OpApplNode name ? context.lookup(name.getOperator()) : null;
        if (isMessages(step.variable(set, context))) {
            return new Effect(true, List.of(), List.of());
        } else if (set instanceof SubstInNode instance) {
            return effect(instance.getBody(), TlcFormulas.within(step.spec.tool, instance, context), isAlone);
        } else if (set instanceof LetInNode let) {
            return effect(let.getBody(), context, isAlone);
        } else if (bound instanceof LazyValue argument) {
            return effect(argument.expr, argument.con, isAlone);
        } else if (bound instanceof Value chosen && isAlone) {
            // As in \E rest \in SUBSET messages : messages' = rest.
            return Effect.sending(only(Values.elements(chosen), message -> !Values.isIn(message, old)));
        } else if (definition != null) {
            Context inner = step.spec.tool.getOpContext(definition, ((OpApplNode) set).getArgs(), context, false);
            return effect(definition.getBody(), inner, isAlone);
        }
        return ofOperator(set, context, isAlone);
    }

    /** The effect of an expression that {@link #effect} cannot unfold further. */
    private Effect ofOperator(SemanticNode set, Context context, boolean isAlone) {
        List<SemanticNode> parts = Nodes.children(set);
        if (Nodes.operator(set).equals("UNION") && Nodes.operator(parts.get(0)).equals("$SetEnumerate")) {
            return union(set, Nodes.children(parts.get(0)), context);
        }
        return switch (Nodes.operator(set)) {
            case "\\union" -> union(set, parts, context);
            case "$IfThenElse" ->
                effect(parts.get(LoadedSpec.isTrue(step.value(parts.get(0), context)) ? 1 : 2), context, isAlone);
            case "$Case" -> effect(step.arm((OpApplNode) set, context), context, isAlone);
            case "\\", "\\intersect", "$SubsetOf" -> {
                Value result = step.value(set, context);
                Predicate<Value> remains = message -> Values.isIn(message, result);
                Effect whole = effect(parts.get(0), context, isAlone);
                List<Value> kept = whole.keepsAll ? Draws.elements(old) : whole.kept;
                yield new Effect(false, only(kept, remains), only(whole.sent, remains));
            }
            case "$SetEnumerate" -> Effect.sending(Values.elements(step.value(set, context)));
            default -> {
                List<Value> elements = Values.elements(step.value(set, context));
                boolean mayKeep = MessageUses.mentions(set) && elements.stream().anyMatch(old::member);
                if (isReported && mayKeep) {
                    throw unclear(set);
                }
                yield Effect.sending(elements);
            }
        };
    }

    private Effect union(SemanticNode set, List<SemanticNode> parts, Context context) {
        List<Effect> effects =
                parts.stream().map(part -> effect(part, context, false)).toList();
        List<Value> kept = effects.stream().flatMap(one -> one.kept.stream()).toList();
        List<Value> sent = effects.stream().flatMap(one -> one.sent.stream()).toList();
        long copies = effects.stream().filter(Effect::keepsAll).count();
        if (copies > 0) {
            List<Value> repeated = copies > 1 ? Draws.elements(old) : kept;
            return new Effect(
                    true,
                    List.of(),
                    Stream.concat(sent.stream(), repeated.stream()).toList());
        } else if (isReported && Draws.setOf(kept).size() < kept.size()) {
            throw unclear(set);
        }
        return new Effect(false, kept, sent);
    }

    private static NotEvaluated unclear(SemanticNode set) {
        return new NotEvaluated("the set at " + Nodes.place(set)
                + " may keep a message or send it again: omit \"sent\" from this event");
    }

    private static List<Value> only(List<Value> messages, Predicate<Value> condition) {
        return messages.stream().filter(condition).toList();
    }
}
