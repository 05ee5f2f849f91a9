package dev.checkedraft.replay;

import dev.checkedraft.replay.anyraft.Ambiguity;
import dev.checkedraft.replay.anyraft.AnyStep;
import dev.checkedraft.replay.anyraft.ChoiceText;
import dev.checkedraft.replay.anyraft.EarlierStates;
import dev.checkedraft.replay.anyraft.RareSteps;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.TraceLocation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.Value;

/**
 * Finds the best states after one event of the witness search. Every state is reached by a step that the spec has evaluated,
 * and that handles a message which was sent on the way to that state.
 *
 * <p>Steps that differ only in their reply become one state, in which the reply stays open:
 *
 * <ol>
 *   <li>A follower with five entries handles some AppendEntries that changes nothing. It may acknowledge 3, 4 or 5.
 *   <li>The leader commits index 4, so the follower is taken to have acknowledged 4, and no longer 3 or 5.
 * </ol>
 */
final class WitnessTrial {
    /** The penalty for a design choice that no earlier event has needed. It outweighs every other consideration. */
    private static final int NEW_CHOICE = 1 << 20;

    private final WitnessReplay witness;
    private final EventTrial.Inputs inputs;
    private final MessageSources sources;
    private final EventValues values;
    private final TraceLocation where;
    private final EventSteps steps;
    private final @Nullable LikelyMessages likely;

    /** The best successor for each {@link StateRanking#signature}. */
    private final Map<Long, Ranked> best = new LinkedHashMap<>();

    /**
     * Steps from one state that differ only in the request and its reply.
     *
     * @param choice how the steps differ from Raft.tla; null if they do not
     * @param closes the position of the open replies of which the step handles one; -1 if it handles none
     * @param ways for each step, the message handled and the messages sent; only one if it handles an open reply
     */
    record Move(SpecState from, TLCState after, @Nullable String choice, int closes, List<Way> ways) {}

    record Way(@Nullable PackedMessage handled, List<PackedMessage> sent) {}

    private record Ranked(Move move, SpecState state, long score) {}

    WitnessTrial(WitnessReplay witness, EventValues values, TraceLocation where) {
        this.witness = witness;
        this.values = values;
        this.where = where;
        inputs = witness.inputs;
        sources = inputs.messages();
        steps = new EventSteps(inputs, where);
        likely = values.handled == null ? null : new LikelyMessages(witness, values, values.handled);
    }

    /** The best states after the event, best first; empty if no step that was tried explains the event. */
    List<SpecState> run(List<SpecState> frontier, EarlierStates earlier) {
        if (values.isAmbiguousSend() && (inputs.options().strict() || !Ambiguity.isSendDetermined(values))) {
            return List.of();
        }
        boolean triesAnyRaft = !inputs.options().strict()
                && (witness.effort().triesAnyRaft()
                        || values.handled == null
                        || values.event.action().raft() == null);
        for (SpecState state : frontier) {
            addSteps(state, triesAnyRaft);
            if (witness.needsBest && best.isEmpty()) {
                return List.of();
            }
        }
        for (int k = 0; k < frontier.size() && best.isEmpty() && triesAnyRaft; k++) {
            addRareSteps(frontier.get(k), earlier);
        }
        List<Ranked> kept = best.values().stream()
                .sorted(Comparator.comparingLong(Ranked::score).reversed())
                .limit(witness.effort().width())
                .toList();
        kept.forEach(each -> witness.listener.accept(each.move, each.state));
        return kept.stream().map(Ranked::state).toList();
    }

    private List<? extends @Nullable PackedMessage> candidates(SpecState state) {
        return likely == null ? EventTrial.NO_MESSAGE : likely.in(state);
    }

    private void addSteps(SpecState from, boolean triesAnyRaft) {
        EventValues event = inputs.lateFields().withoutStale(values, from.vars());
        List<Move> moves = new ArrayList<>();
        for (PackedMessage handled : candidates(from)) {
            RecordValue message = sources.record(values, handled);
            List<AnyStep> found = values.isAmbiguousSend()
                    ? List.of()
                    : steps.byRaft(event, from.vars(), message).steps();
            found.forEach(step -> group(moves, from, handled, step, null));
            if (found.isEmpty() && triesAnyRaft) {
                addAnySteps(moves, from, event, handled);
            }
        }
        if (moves.isEmpty() && triesAnyRaft && values.mayHandleNoMessage()) {
            addAnySteps(moves, from, event, null);
        }
        moves.forEach(this::rank);
    }

    private void addAnySteps(List<Move> moves, SpecState from, EventValues event, @Nullable PackedMessage handled) {
        RecordValue message = sources.record(values, handled);
        for (AnyStep step : steps.byAnyRaft(event, from.vars(), message).steps()) {
            ChoiceText.Described choice = steps.choice(event, from.vars(), message, step);
            group(moves, from, handled, step, choice == null ? null : choice.text());
        }
    }

    private void addRareSteps(SpecState from, EarlierStates earlier) {
        EventValues event = inputs.lateFields().withoutStale(values, from.vars());
        List<Move> moves = new ArrayList<>();
        for (PackedMessage handled : candidates(from)) {
            RecordValue message = sources.record(values, handled);
            for (RareSteps.RareStep rare :
                    steps.byRareSteps(event, from.vars(), message, earlier, sources::acknowledgements)) {
                group(moves, from, handled, rare.step(), rare.choice());
            }
        }
        moves.forEach(this::rank);
    }

    /** Adds a step to the move that differs from it only in the reply, or else as a new move. */
    private void group(
            List<Move> moves, SpecState from, @Nullable PackedMessage handled, AnyStep step, @Nullable String choice) {
        if (choice != null && isGuessed() && !witness.mayChoose(choice)) {
            return;
        }
        Way way = new Way(handled, step.sent());
        int closes = handled == null ? -1 : openPosition(from, handled);
        for (Move move : moves) {
            if (way.sent.size() == 1
                    && move.ways.get(0).sent.size() == 1
                    && closes < 0
                    && move.closes < 0
                    && Objects.equals(move.choice, choice)
                    && move.after.equals(step.after())) {
                move.ways.add(way);
                return;
            }
        }
        moves.add(new Move(from, step.after(), choice, closes, new ArrayList<>(List.of(way))));
    }

    /** The position of the oldest open replies that include a message; -1 if there are none, or the message was sent anyway. */
    private int openPosition(SpecState state, PackedMessage message) {
        List<List<PackedMessage>> open = state.guesses().openReplies();
        for (int k = 0; k < open.size(); k++) {
            if (open.get(k).contains(message)) {
                return sources.isSent(state, message) ? -1 : k;
            }
        }
        return -1;
    }

    /** Whether a design choice in this event may be due to a wrong guess. It is not if Raft.tla lacks the action. */
    private boolean isGuessed() {
        return values.event.action().raft() != null;
    }

    private void rank(Move move) {
        inputs.budget().spend(WorkBudget.STEP + Successors.cost(move.from));
        SpecState state = successor(move);
        StateRanking ranking = new StateRanking(witness, state).rank();
        // An open reply can still become whatever a later event needs.
        long score = ranking.score * (Replay.LIKELY + 1)
                + state.guesses().openReplies().size();
        best.merge(
                ranking.signature, new Ranked(move, state, score), (old, next) -> next.score > old.score ? next : old);
    }

    private SpecState successor(Move move) {
        SpecState from = move.from;
        Set<PackedMessage> sent = new HashSet<>(from.onlyHere());
        List<List<PackedMessage>> open = new ArrayList<>(from.guesses().openReplies());
        PackedMessage handled = move.ways.get(0).handled;
        if (handled != null && move.closes >= 0) {
            open.remove(move.closes);
            sent.add(handled);
        }
        List<PackedMessage> fresh = move.ways.stream()
                .flatMap(way -> way.sent.stream())
                .filter(message -> !sources.isSent(from, message))
                .distinct()
                .toList();
        if (move.ways.size() > 1 && fresh.size() > 1) {
            open.add(fresh);
        } else {
            sent.addAll(fresh);
        }
        forgetOldReplies(move.after, sent, open);
        return new SpecState(
                move.after,
                sent,
                sources.unlogged().leadershipsAfter(from.leaderships(), values.node, from.vars(), move.after),
                guesses(move, open));
    }

    /** Bounds the size of a state. Forgetting that a reply was sent can only make fewer later events possible. */
    private void forgetOldReplies(TLCState vars, Set<PackedMessage> sent, List<List<PackedMessage>> open) {
        if (sent.size() > Replay.LIKELY) {
            sent.removeIf(message -> isSpent(vars, message));
        }
        if (open.size() > Replay.LIKELY) {
            open.remove(open.stream()
                    .filter(replies -> replies.stream().allMatch(reply -> isSpent(vars, reply)))
                    .findFirst()
                    .orElse(open.get(0)));
        }
    }

    /** Whether a message is an append response that can no longer change its receiver's term or commit index. */
    private boolean isSpent(TLCState vars, PackedMessage message) {
        Value receiver = sources.cluster().name(message.get(PackedMessage.TO));
        int age = Variables.term(vars, receiver) - message.get(PackedMessage.TERM);
        return message.kind == PackedMessage.Kind.APPEND_ENTRIES_RESPONSE
                && (age > 0
                        || (age == 0
                                && message.get(PackedMessage.MATCH_INDEX) <= Variables.commitIndex(vars, receiver)));
    }

    private Guesses guesses(Move move, List<List<PackedMessage>> open) {
        Guesses before = move.from.guesses();
        Map<String, Choice> choices = before.choices();
        long penalty = before.penalty();
        String choice = move.choice;
        if (choice != null) {
            choices = new LinkedHashMap<>(choices);
            choices.merge(isGuessed() ? Evidence.ASSUMED + choice : choice, new Choice(1, where), Choice::plus);
            penalty += isGuessed() && !witness.hasChosen(choice) ? NEW_CHOICE : 1;
        }
        Outlook.Hint hint = witness.outlook.hint(values);
        if (hint.isLastAppend) {
            int excess =
                    LogValue.length(Variables.log(move.after, values.node)) - witness.outlook.inherited(hint.nextLed);
            penalty += excess < 0 ? -excess * 8L * StateRanking.UNIT : excess;
        }
        return new Guesses(open, choices, penalty);
    }
}
