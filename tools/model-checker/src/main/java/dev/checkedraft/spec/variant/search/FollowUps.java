package dev.checkedraft.spec.variant.search;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.SemanticNode;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;

/**
 * Learns which actions of a variant are <i>follow-ups</i>: actions that finish the work of a server's earlier step, such
 * as an fsync, sending an outbox, or appending a batch. An election needs each of them in turn on several servers, so a
 * walk that leaves them to chance rarely elects a leader. {@link Backlog} therefore takes them right away.
 *
 * <p>Names say nothing about a variant's actions, so this class watches the steps of the walks. An action is a follow-up
 * unless it behaves like an input:
 *
 * <ul>
 *   <li>It receives a message.
 *   <li>It is possible in an initial state, where no work is pending, like an election timeout.
 *   <li>It chooses an element of a constant set, like a client's request.
 *   <li>It usually ends a leadership or a candidacy, like a restart.
 *   <li>It has many parameters or can be repeated without end, like sending any slice of a log.
 * </ul>
 *
 * <p>Raft.tla has no follow-ups. A wrong guess makes the walks less effective, but cannot make a verdict wrong.
 */
final class FollowUps {
    /** The number of steps of an action to watch before it can count as a follow-up. */
    private static final int MIN_STEPS = 20;

    private static final int MAX_PARAMETERS = 3;

    /** What the walks have seen of one disjunct of Next. */
    static final class Action {
        final Disjunct disjunct;

        /** The action's first parameter, if that is a server. */
        private @Nullable SemanticNode serverParameter;

        private boolean isInput;
        private int steps;
        private int stepsOfNonFollowers;

        /** The steps that made a leader or candidate a follower. */
        private int demotions;

        private int termRaises;
        private int backlogs;
        private int endlessBacklogs;

        private Action(Disjunct disjunct) {
            this.disjunct = disjunct;
        }

        /** A step of this action by the given server, with any other parameters. */
        Move by(Value server) {
            SemanticNode parameter = serverParameter;
            return new Move(
                    disjunct,
                    null,
                    List.of(),
                    parameter == null ? List.of() : List.of(new Solver.Choice(parameter, server)));
        }

        /** Counts how a server's backlog went: whether the action ran out of work, or had to be cut off. */
        void countBacklog(boolean wasEndless) {
            backlogs++;
            endlessBacklogs += wasEndless ? 1 : 0;
        }

        private boolean isRestart() {
            return 2 * demotions > stepsOfNonFollowers;
        }

        private boolean isFollowUp() {
            return !isInput && steps >= MIN_STEPS && !isRestart() && 2 * endlessBacklogs <= backlogs + MIN_STEPS;
        }
    }

    private final List<Action> actions = new ArrayList<>();
    private final IdentityHashMap<Disjunct, Action> byDisjunct = new IdentityHashMap<>();

    FollowUps(List<Disjunct> disjuncts) {
        for (Disjunct disjunct : disjuncts) {
            if (disjunct.receiver() == null) {
                Action action = new Action(disjunct);
                actions.add(action);
                byDisjunct.put(disjunct, action);
            }
        }
    }

    /** The actions that count as follow-ups so far. */
    List<Action> known() {
        return actions.stream().filter(Action::isFollowUp).toList();
    }

    /** The actions that behave like a restart so far. */
    List<Action> restarts() {
        return actions.stream().filter(Action::isRestart).toList();
    }

    /** The actions that behave like an election timeout so far. */
    List<Action> timeouts() {
        return actions.stream()
                .filter(action -> 2 * action.termRaises > action.steps)
                .toList();
    }

    /** Learns from the last step of a run. */
    void watch(Run run) {
        Action action = byDisjunct.get(run.disjunct);
        if (action == null) {
            return;
        }
        List<Solver.Choice> parameters = run.step.choices.stream()
                .filter(choice -> choice.site() instanceof FormalParamNode)
                .toList();
        action.steps++;
        action.isInput = action.isInput
                || run.length == 1
                || parameters.size() > MAX_PARAMETERS
                || parameters.stream().anyMatch(choice -> isRequest(choice.value(), run.setting));
        List<Value> actors = run.setting.servers;
        if (!parameters.isEmpty() && Values.hasSame(actors, parameters.get(0).value())) {
            action.serverParameter = parameters.get(0).site();
            actors = List.of(parameters.get(0).value());
        }
        for (Value actor : actors) {
            Outline.Server before = run.outlineBefore().server(actor);
            Outline.Server after = run.outline().server(actor);
            // Without roles, a restart cannot be told from a follow-up.
            action.isInput |= before.role().isEmpty();
            action.termRaises += after.term() > before.term() ? 1 : 0;
            if (!before.follows()) {
                action.stepsOfNonFollowers++;
                action.demotions += after.follows() ? 1 : 0;
            }
        }
    }

    private static boolean isRequest(Value parameter, Constants.Setting setting) {
        return !Values.hasSame(setting.servers, parameter)
                && setting.constants().anyMatch(set -> set instanceof SetEnumValue && Values.isIn(parameter, set));
    }
}
