package dev.checkedraft.drive.port;

import static dev.checkedraft.drive.RunAborted.misbehaved;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.MessageKind;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.RunAborted;
import dev.checkedraft.port.Answer;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.OptionMessages;
import dev.checkedraft.port.PortMessage;
import dev.checkedraft.port.PortText;
import dev.checkedraft.port.ShortText;
import dev.checkedraft.replay.safety.EditedChecks;
import dev.checkedraft.schedule.Decision.ChangeVoters;
import dev.checkedraft.schedule.Decision.Compact;
import dev.checkedraft.schedule.Decision.Deliver;
import dev.checkedraft.schedule.Decision.ForPorts;
import dev.checkedraft.schedule.Decision.Heartbeat;
import dev.checkedraft.schedule.Decision.Input;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.schedule.Decision.Tick;
import dev.checkedraft.schedule.Decision.Timeout;
import dev.checkedraft.schedule.NodeIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Checks that a port's answer has the action and messages that its input calls for. Trace validation checks the values
 * in them.
 *
 * @param sentBefore the messages that all nodes have sent so far
 */
record AnswerChecks(ClusterRun run, String name, PortState state, Set<PortMessage> sentBefore) {
    /**
     * Checks the answer to {@code start}.
     *
     * @param requested the optional features that were requested
     */
    void checkStart(Answer answer, List<String> requested) {
        String error = answer.error();
        String errorSuffix = error == null ? "" : ": " + ShortText.of(error);
        List<String> missing = new ArrayList<>(requested);
        missing.removeAll(Extra.names(answer.with()));
        Action action = answer.action();
        if (!missing.isEmpty()) {
            throw new RunAborted(
                    Failure.Kind.UNDECIDED,
                    "does not support " + String.join(", ", missing)
                            + ": its start response does not list it in \"with\""
                            + (error == null ? "" : "; it refused to start" + errorSuffix));
        } else if (error != null) {
            throw misbehaved("refused to start" + errorSuffix);
        } else if (action != null && action != Action.RESTART) {
            throw misbehaved("answered start with the action " + action.label() + "; only Restart or none is allowed");
        } else if (hasEffects(answer)) {
            throw misbehaved("answered start with \"persist\", \"send\" or \"apply\"; a start response may"
                    + " contain only state");
        }
    }

    private boolean hasEffects(Answer answer) {
        return state.isChangedBy(answer.persist()) || !answer.send().isEmpty() || answer.apply() != null;
    }

    /** Checks that the node was allowed to reject the input, and that the rejection had no effects. */
    void checkRejection(Exchange exchange) {
        Input input = exchange.input();
        if (exchange.isTick()
                || input instanceof Heartbeat
                || input instanceof Compact
                || !exchange.received().isNone()) {
            throw misbehaved("rejected an input that it must handle: "
                    + PortText.value(exchange.answer().error()));
        }
        checkUnchanged(exchange.answer(), "rejected an input");
    }

    /** Checks that an answer changes no state, and a rejection has no effects. {@code event} starts the message. */
    void checkUnchanged(Answer answer, String event) {
        if (state.isChangedBy(answer.persist())) {
            throw misbehaved(event + ", but persisted something");
        } else if (answer.error() != null && (hasEffects(answer) || answer.action() != null)) {
            throw misbehaved(event + ", but its answer also has \"action\", \"send\" or \"apply\"");
        }
        state.checkUnchanged(answer, event);
    }

    /** Checks the answer to an input that was not rejected, and returns the node's action; null if it took none. */
    @Nullable
    Action checkAction(Exchange exchange) {
        Answer answer = exchange.answer();
        Action action = resolveAction(exchange);
        for (PortMessage message : exchange.optionMessages()) {
            OptionMessages kind = OptionMessages.named(message.type());
            if (kind != null && !run.hasOption(kind.extra())) {
                throw misbehaved("sent a " + kind.label() + ", but \"with\" in start did not enable "
                        + kind.extra().label());
            }
        }
        if (action == Action.RESTART && hasEffects(answer)) {
            throw misbehaved("answered with the action Restart, but also with \"persist\", \"send\" or \"apply\"");
        } else if (exchange.input() instanceof Compact) {
            checkCompacted(answer.persist());
        } else if (action == null) {
            checkUnchanged(answer, "took no action");
        }
        return action;
    }

    /** The action that an answer names or, if it names none, implies. Throws if the input does not allow it. */
    private @Nullable Action resolveAction(Exchange exchange) {
        Input input = exchange.input();
        Action expected = switch (input) {
            case Deliver _ -> exchange.received().kind().handledBy();
            case Propose _ -> Action.PROPOSE;
            case ChangeVoters _ -> Action.CHANGE_VOTERS;
            case Heartbeat _, ForPorts _ -> null;
            case Tick _, Timeout _ -> Action.START_ELECTION;
            default -> throw new IllegalStateException("no action for " + input);
        };
        boolean isOptionMessage =
                exchange.kind() == null && !exchange.received().isNone();
        boolean isElectionOptional = exchange.isTick() || isOptionMessage;
        Action action = exchange.answer().action();
        if (!exchange.answer().saysAction()) {
            return (isElectionOptional && !startsElection(exchange.answer())) ? null : expected;
        }
        boolean mayReportNull = isElectionOptional || (input instanceof Timeout && !state.isKnownNotToLead());
        boolean mayStepDown = exchange.isTick() && run.hasOption(Extra.CHECK_QUORUM); // a Restart in the spec
        if (action == expected || (action == null && mayReportNull) || (action == Action.RESTART && mayStepDown)) {
            return action;
        }
        throw misbehaved("answered with the action " + (action == null ? "null" : action.label()) + ", not "
                + (expected == null ? "null" : expected.label()));
    }

    /** Whether an answer to a timer starts an election, whether or not it names its action. */
    boolean startsElection(Answer answer) {
        Long term = answer.persist().currentTerm();
        return (term != null && term > state.currentTerm())
                || PortMessage.all(answer.messages()).stream()
                        .anyMatch(message -> message.kind() == MessageKind.REQUEST_VOTE);
    }

    /** Checks an answer to {@code compact}: it may persist a snapshot of all applied entries, and no other change. */
    private void checkCompacted(Answer.Persist persist) {
        Snapshot snapshot = persist.snapshot();
        if (snapshot != null && snapshot.index() != state.applied()) {
            throw misbehaved("was asked to compact its log up to index " + state.applied() + ", but persisted "
                    + PortText.value(snapshot));
        } else if (state.isChangedBy(
                new Answer.Persist(persist.currentTerm(), persist.saysVote(), persist.votedFor(), persist.log()))) {
            throw misbehaved("was asked to compact its log, but also had other effects");
        }
    }

    /**
     * Checks the types and recipients of the messages sent. A node may resend messages.
     *
     * @return the fields shared by all messages that the action sends; null if there are none
     */
    @Nullable
    PortMessage checkSent(Exchange exchange, @Nullable Action action) {
        MessageKind expected = action == null ? null : action.sends();
        if (action != null && EditedChecks.SENDERS.contains(action.label())) {
            // The spec's Send is edited, so any message may be right. Trace validation rejects a wrong one on receipt.
            List<PortMessage> sent = exchange.messages();
            return sent.size() == 1 && sent.get(0).kind() == expected
                    ? sent.get(0).contents()
                    : null;
        }
        String actionName = action == null ? "nothing" : action.label();
        List<String> required = new ArrayList<>(
                exchange.kind() == null ? NodeIds.names(run.setup().nodes()) : List.of(exchange.from()));
        required.remove(name);
        List<Object> sentTo = new ArrayList<>();
        PortMessage sharedFields = null;
        for (PortMessage message : exchange.messages()) {
            MessageKind kind = message.kind();
            String to = message.to();
            if (!name.equals(message.from())) {
                throw misbehaved("sent a " + kind.label() + " whose \"from\" is " + message.from());
            } else if (to.equals(name)) {
                throw misbehaved("sent a " + kind.label() + " to itself");
            } else if (kind == expected && required.contains(to) && !sentTo.contains(to)) {
                sentTo.add(to);
                PortMessage contents = message.contents();
                if (sharedFields != null && !sharedFields.equals(contents)) {
                    throw misbehaved("sent " + kind.label() + "s with different contents: " + sharedFields.text()
                            + " and " + contents.text());
                }
                sharedFields = contents;
            } else if (kind != MessageKind.APPEND_ENTRIES && !sentBefore.contains(message)) {
                if (kind == expected && sentTo.contains(to)) {
                    throw misbehaved("performed " + actionName + " and sent a " + kind.label() + " twice to " + to
                            + missingReceivers(required, kind, exchange.answer()));
                }
                String why = action == null
                        ? ", but took no action"
                        : ", which " + actionName + " does not send to that server";
                throw misbehaved("sent a " + kind.label() + " to " + to + why);
            }
        }
        if (expected != null && sentTo.size() < required.size()) {
            throw misbehaved("performed " + actionName + " and sent " + sentTo.size() + " " + expected.label()
                    + ", not " + required.size() + missingReceivers(required, expected, exchange.answer()));
        }
        return sharedFields;
    }

    /** Lists the servers that should have been sent a message of this kind, but were not. */
    private static String missingReceivers(List<String> required, MessageKind kind, Answer answer) {
        List<String> missing = new ArrayList<>(required);
        PortMessage.all(answer.messages()).stream()
                .filter(message -> message.kind() == kind)
                .forEach(message -> missing.remove(message.to()));
        return missing.isEmpty() ? "" : " and none to " + String.join(", none to ", missing);
    }

    /** Checks that a snapshot that a node sends matches the entries that it has applied. */
    void checkSentSnapshot(Snapshot snapshot) {
        if (!run.hasOption(Extra.SNAPSHOTS)) {
            throw misbehaved("sent an InstallSnapshot, but \"with\" in start did not enable snapshots");
        }
        state.checkSnapshot("sent", snapshot);
        if (snapshot.index() > state.applied()) {
            throw misbehaved(
                    "sent " + PortText.value(snapshot) + ", but it has applied only " + state.applied() + " entries");
        }
    }
}
