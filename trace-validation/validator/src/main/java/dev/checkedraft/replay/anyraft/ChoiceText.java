package dev.checkedraft.replay.anyraft;

import dev.checkedraft.core.Action;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.TraceAction;
import java.util.ArrayList;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.Value;

/** Describes how a step that {@code AnyRaft.tla} allows differs from what {@code Raft.tla} would do. */
public final class ChoiceText {
    /**
     * The description of a choice.
     *
     * @param refusesAppend whether the server rejects an AppendEntries that Raft.tla accepts
     */
    public record Described(String text, boolean refusesAppend) {}

    private final EventValues values;
    private final TraceAction action;
    private final TLCState before;
    private final TLCState after;
    private final List<PackedMessage> sent;
    private final List<String> differences = new ArrayList<>();

    private ChoiceText(EventValues values, TLCState before, AnyStep step) {
        this.values = values;
        this.before = before;
        action = values.event.action();
        after = step.after();
        sent = step.sent();
    }

    /**
     * Describes how a step differs from Raft.tla; null if it does not.
     *
     * @param raft the state after Raft.tla's action of the same name; empty if that action is not enabled
     * @param raftSent the messages sent by that action
     */
    public static @Nullable Described of(
            EventValues values, TLCState before, AnyStep step, List<TLCState> raft, List<PackedMessage> raftSent) {
        ChoiceText choice = new ChoiceText(values, before, step);
        String text = choice.describe(raft, raftSent);
        return text == null ? null : new Described(text, choice.refusesAppend(raftSent));
    }

    private @Nullable String describe(List<TLCState> raft, List<PackedMessage> raftSent) {
        boolean raisesTerm = number(after, "currentTerm") > number(before, "currentTerm");
        if (raisesTerm && (values.mayHandleNoMessage() || action == TraceAction.IGNORE)) {
            return "a server enters a newer term without becoming a candidate";
        }
        return switch (action) {
            case STEP_DOWN -> "a leader or candidate steps down in its term";
            case LEAD -> "a candidate leads by its own vote, counted last";
            case ADVANCE_COMMIT_INDEX -> "a leader commits in a step of its own";
            case SEND_HEARTBEAT, HANDLE_HEARTBEAT -> "a heartbeat without a check of the log";
            case FLUSH -> null;
            case IGNORE -> ofIgnore();
            default -> raft.isEmpty() ? withoutStepOfRaft() : comparedWith(raft.get(0), raftSent);
        };
    }

    private @Nullable String ofIgnore() {
        if (differs("matchIndex", before)) {
            return "a leader lowers a matchIndex";
        }
        return values.handled == null ? null : "a message is ignored";
    }

    private boolean refusesAppend(List<PackedMessage> raftSent) {
        boolean bothReply = action.is(Action.HANDLE_APPEND_ENTRIES) && !sent.isEmpty() && !raftSent.isEmpty();
        return bothReply && !agrees(sent.get(0)) && agrees(raftSent.get(0)) && !staysCandidate();
    }

    private static boolean agrees(PackedMessage response) {
        return response.get(PackedMessage.FLAG) == 1;
    }

    private boolean staysCandidate() {
        return at(after, "role").equals(Variables.CANDIDATE);
    }

    private @Nullable String withoutStepOfRaft() {
        if (action.is(Action.HANDLE_APPEND_ENTRIES) && values.mayHandleNoMessage()) {
            return "a follower reports its log without a request";
        }
        return switch (action) {
            case PROPOSE -> null; // Raft.tla cannot be evaluated if the value is unknown
            case START_ELECTION ->
                at(before, "role").equals(Variables.LEADER)
                        ? "a leader starts an election"
                        : "an election that Raft.tla does not allow here";
            default -> action.label() + ", which Raft.tla does not allow here";
        };
    }

    private @Nullable String comparedWith(TLCState raft, List<PackedMessage> raftSent) {
        if (action.is(Action.HANDLE_APPEND_ENTRIES) && staysCandidate() && differs("role", raft)) {
            return "a candidate refuses the leader of its own term, which costs an election";
        }
        compare(raft);
        compareLogs(raft);
        if (!raftSent.isEmpty()) {
            compareReplies(raftSent.get(0));
        }
        return differences.isEmpty() ? null : action.label() + ": " + String.join(", ", differences);
    }

    private void compare(TLCState raft) {
        if (number(after, "currentTerm") < number(raft, "currentTerm")) {
            differences.add("a newer term is not adopted");
        } else if (number(after, "currentTerm") > number(raft, "currentTerm")) {
            differences.add("after a crash, the new term is on disk without the vote");
        }
        if (differs("role", raft)) {
            differences.add("the role " + (differs("role", before) ? "becomes " : "stays ")
                    + Variables.text(at(after, "role")) + ", not " + Variables.text(at(raft, "role")));
        }
        int commit = number(after, "commitIndex") - number(raft, "commitIndex");
        boolean isCommitKnown = values.handled == null
                || values.handled.kind != PackedMessage.Kind.APPEND_ENTRIES
                || values.handled.get(PackedMessage.LEADER_COMMIT) != PackedMessage.UNKNOWN;
        if (commit != 0 && isCommitKnown) {
            String change = commit < 0 ? "less is committed" : "more is committed";
            differences.add(action.is(Action.RESTART) ? "a commit index is remembered" : change);
        }
        if (differs("matchIndex", raft) && !differs("role", raft)) {
            differences.add("matchIndex is lower");
        }
    }

    private void compareLogs(TLCState raft) {
        if (!differs("log", raft)) {
            return;
        }
        if (action.is(Action.RESTART)) {
            differences.add("entries that were not on the disk are lost");
        } else if (action.is(Action.HANDLE_APPEND_ENTRIES)) {
            differences.add(
                    isLogShorter(before)
                            ? "conflicting entries are removed before new ones arrive"
                            : "entries are not taken");
        } else if (isLogShorter(raft) && !differs("role", raft)) {
            differences.add("a leader begins without a no-op");
        }
    }

    private void compareReplies(PackedMessage ofRaft) {
        if (sent.isEmpty()) {
            differences.add("no reply");
            return;
        }
        PackedMessage own = sent.get(0);
        int more = own.get(PackedMessage.MATCH_INDEX) - ofRaft.get(PackedMessage.MATCH_INDEX);
        if (agrees(own) != agrees(ofRaft) && action.is(Action.HANDLE_REQUEST_VOTE)) {
            differences.add(agrees(own) ? "a vote is granted again" : "a vote is refused");
        } else if (agrees(own) != agrees(ofRaft)) {
            differences.add(agrees(own) ? "accepted" : "refused");
        } else if (more != 0 && action.is(Action.HANDLE_APPEND_ENTRIES)) {
            String change = more < 0 ? "less is acknowledged" : "more is acknowledged";
            differences.add(agrees(own) ? change : "a refusal with another index");
        }
    }

    /** Whether the server's value of a variable after the step differs from its value in {@code other}. */
    private boolean differs(String variable, TLCState other) {
        return !at(after, variable).equals(at(other, variable));
    }

    private boolean isLogShorter(TLCState other) {
        return LogValue.length(at(after, "log")) < LogValue.length(at(other, "log"));
    }

    private Value at(TLCState state, String variable) {
        return Variables.valueAt(state, variable, values.node);
    }

    private int number(TLCState state, String variable) {
        return Variables.numberAt(state, variable, values.node);
    }
}
