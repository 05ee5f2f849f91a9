package dev.checkedraft.sim;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.Message.RequestVoteResponse;
import dev.checkedraft.core.RaftState;
import dev.checkedraft.core.Ready;
import dev.checkedraft.core.Voters;
import dev.checkedraft.safety.SafetyViolation;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Decision.Append;
import dev.checkedraft.schedule.Decision.ChangeVoters;
import dev.checkedraft.schedule.Decision.CrashDuring;
import dev.checkedraft.schedule.Decision.Deliver;
import dev.checkedraft.schedule.Decision.Drop;
import dev.checkedraft.schedule.Decision.Duplicate;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.schedule.Decision.Restart;
import dev.checkedraft.schedule.Decision.Timeout;
import dev.checkedraft.schedule.Envelope;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.sim.StepEffects.NodeState;
import dev.checkedraft.text.EntryText;
import dev.checkedraft.text.Plurals;
import dev.checkedraft.trace.Fork;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A readable transcript of a run: a numbered list of the decisions, with what the node did and how its state changed.
 *
 * <pre>
 *   2  n2 handles RequestVote{term 1 from n1, log ends 0/0}
 *         -> term 1; votes for n1; sends RequestVoteResponse{term 1, granted} to n1
 * </pre>
 *
 * <p>Log positions are written as index/term, entries as value@term.
 */
public final class Transcript {
    private static final String ARROW = "\n        -> ";

    /** The maximum number of entries of a log that are shown. */
    private static final int MAX_ENTRIES = 100;

    private static final Transcript FOR_USERS = new Transcript(false, true);

    /** Whether to use the frozen wording. Saved schedules contain a checksum of that text, so it must never change. */
    private final boolean isForChecksum;

    private final boolean hasErrorMessages;

    private Transcript(boolean isForChecksum, boolean hasErrorMessages) {
        this.hasErrorMessages = hasErrorMessages;
        this.isForChecksum = isForChecksum;
    }

    private String wording(String forUsers, String forChecksum) {
        return isForChecksum ? forChecksum : forUsers;
    }

    /** Runs a schedule, and returns its transcript up to the end or a failure, followed by the nodes' final states. */
    public static String of(Schedule schedule) {
        return FOR_USERS.run(schedule);
    }

    /** The transcript in the fixed wording that {@link RunChecksum} hashes. */
    static String forChecksum(Schedule schedule, boolean hasErrorMessages) {
        return new Transcript(true, hasErrorMessages).run(schedule);
    }

    private String run(Schedule schedule) {
        StringBuilder text = new StringBuilder();
        try (Simulation simulation = new Simulation(schedule.setup())) {
            SafetyViolation failure = null;
            for (int k = 0; k < schedule.size() && failure == null; k++) {
                Decision decision = schedule.decisions().get(k);
                NodeState before = stateOf(simulation, decision.node());
                boolean applied = true;
                try {
                    applied = simulation.step(decision);
                } catch (SafetyViolation e) {
                    failure = e;
                }
                StepEffects step = simulation.effects();
                NodeState after = step.crashed == null ? stateOf(simulation, decision.node()) : step.crashed;
                String effects = applied ? effects(decision, step, before, after) : "skipped: does not apply";
                text.append(String.format("%4d  %s", k + 1, narrate(decision, step.packet)));
                text.append(effects.isEmpty() ? "" : ARROW + effects).append('\n');
            }
            text.append('\n');
            for (int node = 1; node <= schedule.setup().nodes(); node++) {
                text.append(state(node, stateOf(simulation, node))).append('\n');
            }
            if (failure != null) {
                String end = hasErrorMessages
                        ? failure.getMessage()
                        : failure.property().name() + " " + failure.step();
                text.append('\n').append(end).append('\n');
            }
        }
        return text.toString();
    }

    private static @Nullable NodeState stateOf(Simulation simulation, int node) {
        RaftState state = simulation.state(node);
        return state == null ? null : NodeState.of(state);
    }

    /** Describes a decision, and the message that it refers to. */
    static String input(Decision decision, @Nullable Envelope<?> packet) {
        return FOR_USERS.narrate(decision, packet);
    }

    private String narrate(Decision decision, @Nullable Envelope<?> packet) {
        if (decision instanceof CrashDuring crash) {
            boolean isEarly = crash.sent() == CrashDuring.BEFORE_PERSISTING;
            return narrate(crash.input(), packet) + ", and crashes "
                    + (isEarly ? "before persisting anything" : "after sending " + crash.sent());
        } else if (packet == null) {
            if (decision instanceof Timeout timeout) {
                return NodeIds.name(timeout.node()) + " times out";
            } else if (decision instanceof ChangeVoters change) {
                return NodeIds.name(change.node())
                        + wording(" is asked to change the voters to ", " is asked for the voters ")
                        + String.join(", ", change.names());
            } else if (decision instanceof Propose propose) {
                return NodeIds.name(propose.node())
                        + wording(" receives the proposal ", " is proposed ")
                        + propose.value();
            } else if (decision instanceof Append append) {
                return NodeIds.name(append.node()) + wording(" receives the proposal ", " is proposed ")
                        + append.value() + " " + Plurals.of(append.count(), "times") + " and sends nothing yet";
            }
        } else if (decision instanceof Deliver) {
            return NodeIds.name(packet.to()) + " handles " + describe(packet);
        } else if (decision instanceof Drop) {
            return wording("the network drops a message to ", "lost on the way to ") + NodeIds.name(packet.to()) + ": "
                    + describe(packet);
        } else if (decision instanceof Duplicate) {
            return wording("the network duplicates a message to ", "once more on the way to ")
                    + NodeIds.name(packet.to()) + ": " + describe(packet);
        }
        return decision.text();
    }

    private String effects(Decision decision, StepEffects step, @Nullable NodeState before, @Nullable NodeState after) {
        List<String> effects = new ArrayList<>();
        if (decision instanceof Restart && after != null) {
            effects.add(
                    "Follower, term " + after.currentTerm() + ", vote " + vote(after) + ", log " + log(after.log()));
        } else if (before != null && after != null) {
            Action action = step.ready == null ? null : step.ready.action();
            if (action != null && Fork.NEW_ACTIONS.contains(action)) {
                effects.add(action.label());
            }
            changes(before, after, step.ready, effects);
        }
        effects.addAll(sends(step.sent));
        return String.join("; ", effects);
    }

    /**
     * Formats messages, those of one kind together: requests with their recipients only, responses with their content
     * too.
     */
    private List<String> sends(List<Envelope<?>> sent) {
        Map<String, StringJoiner> recipients = new LinkedHashMap<>();
        for (Envelope<?> packet : sent) {
            Message message = OpaqueMessage.inSpec(packet);
            String what = message instanceof RequestVoteResponse || message instanceof AppendEntriesResponse
                    ? packet.kind().label() + "{term " + message.term() + ", " + content(message) + "}"
                    : packet.kind().label();
            recipients
                    .computeIfAbsent(what, to -> new StringJoiner(", ", "sends " + what + " to ", ""))
                    .add(NodeIds.name(packet.to()));
        }
        return recipients.values().stream().map(StringJoiner::toString).toList();
    }

    private void changes(NodeState before, NodeState after, @Nullable Ready ready, List<String> effects) {
        if (after.currentTerm() != before.currentTerm()) {
            effects.add("term " + after.currentTerm());
        }
        if (!after.role().equals(before.role())) {
            effects.add(after.role());
        }
        if (after.votedFor() != null
                && (!Objects.equals(after.votedFor(), before.votedFor())
                        || after.currentTerm() != before.currentTerm())) {
            effects.add(wording("votes for ", "votes ") + after.votedFor());
        }
        LogChange change = ready == null ? null : ready.log();
        if (change != null) {
            int kept = (int) Math.min(change.from() - 1, before.log().size());
            if (kept < before.log().size()) {
                effects.add(
                        "removes " + log(before.log().subList(kept, before.log().size())));
            }
            effects.add("appends " + log(change.entries()) + " at " + change.from());
        }
        if (after.commitIndex() != before.commitIndex()) {
            effects.add("commits up to " + after.commitIndex());
        }
    }

    private String state(int node, @Nullable NodeState state) {
        if (state == null) {
            return NodeIds.name(node) + " is down";
        }
        return NodeIds.name(node) + " " + state.role() + ", term " + state.currentTerm() + ", vote " + vote(state)
                + ", log " + log(state.log()) + ", commit index " + state.commitIndex();
    }

    private static String vote(NodeState state) {
        return Objects.requireNonNullElse(state.votedFor(), "nobody");
    }

    /** Formats the last {@link #MAX_ENTRIES} entries, and the number of any earlier ones. */
    private String log(List<Entry> entries) {
        int omitted = Math.max(0, entries.size() - MAX_ENTRIES);
        return (omitted == 0 ? "" : omitted + " more and ")
                + entries.subList(omitted, entries.size()).stream()
                        .map(entry -> wording(EntryText.whole(entry), entry.term() + ":" + content(entry)))
                        .collect(Collectors.joining(wording(", ", " "), "[", "]"));
    }

    private static String content(Entry entry) {
        Voters voters = entry.voters();
        return voters != null ? voters.toString() : entry.isNoOp() ? "no-op" : entry.value();
    }

    /** Describes a message in the spec's terms, or by its own text if the spec has no equivalent. */
    private String describe(Envelope<?> packet) {
        Message message = OpaqueMessage.inSpec(packet);
        if (message == null && !hasErrorMessages && packet.message() instanceof Server.Carrier carrier) {
            return carrier.withoutProse();
        }
        return message == null ? String.valueOf(packet.message()) : format(message);
    }

    /** Formats a message on one line: {@code RequestVote{term 1 from n1, log ends 0/0}}. */
    public static String describe(Message message) {
        return FOR_USERS.format(message);
    }

    private String format(Message message) {
        String content = content(message);
        return message.type() + "{term " + message.term() + " from " + message.from()
                + (content.isEmpty() ? "" : ", " + content) + "}";
    }

    private String content(Message message) {
        return switch (message) {
            case RequestVote m -> "log ends " + m.lastLogIndex() + "/" + m.lastLogTerm();
            case RequestVoteResponse m -> m.voteGranted() ? "granted" : "refused";
            case AppendEntries m ->
                "after " + m.prevLogIndex() + "/" + m.prevLogTerm() + " " + log(m.entries()) + ", commit index "
                        + m.leaderCommit();
            case AppendEntriesResponse m ->
                m.success() ? "matches up to " + m.matchIndex() : "refused after " + m.matchIndex();
            default ->
                message.kind().ownFields().stream()
                        .map(field -> field + " " + message.fields().get(field))
                        .collect(Collectors.joining(", "));
        };
    }
}
