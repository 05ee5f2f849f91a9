package dev.checkedraft.replay;

import static dev.checkedraft.replay.tlc.PackedMessage.FLAG;
import static dev.checkedraft.replay.tlc.PackedMessage.FROM;
import static dev.checkedraft.replay.tlc.PackedMessage.MATCH_INDEX;
import static dev.checkedraft.replay.tlc.PackedMessage.TERM;
import static dev.checkedraft.replay.tlc.PackedMessage.UNKNOWN;

import dev.checkedraft.replay.messages.UnloggedSends;
import dev.checkedraft.replay.messages.UnloggedSends.Sender;
import dev.checkedraft.replay.tlc.Agreement;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.StateField;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import tlc2.tool.TLCState;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.Value;

/**
 * Selects the few messages that the witness search tries for one event, out of all that the event may have handled. It
 * keeps one message for each effect that later events can need, such as an acknowledgement of the leader's next commit index.
 */
final class LikelyMessages {
    private final MessageSources sources;
    private final Agreement agreement;
    private final Outlook outlook;
    private final WitnessReplay.Effort effort;
    private final EventValues values;
    private final PackedMessage pattern;

    /** The most recent matching messages that were sent in every state. */
    private final List<PackedMessage> stored;

    /** The responses that later events need from this server, if the event does not say what it responds. */
    private final List<PackedMessage> awaited;

    /** @param pattern the known fields of the message that the event handled */
    LikelyMessages(WitnessReplay witness, EventValues values, PackedMessage pattern) {
        sources = witness.inputs.messages();
        agreement = witness.inputs.agreement();
        outlook = witness.outlook;
        effort = witness.effort();
        this.values = values;
        this.pattern = pattern;
        awaited = values.determinesSentMessages() ? List.of() : witness.awaitedFrom(values.nodeIndex);
        stored = pattern.isComplete()
                ? Stream.ofNullable(sources.store().find(pattern)).toList()
                : sources.store().matching(pattern, Replay.LIKELY * effort.depth());
    }

    /** The messages to try in a state. Each was sent, is an open reply, or is one that a leader could have sent. */
    List<PackedMessage> in(SpecState state) {
        if (pattern.get(PackedMessage.TO) != values.nodeIndex) {
            return List.of();
        }
        List<PackedMessage> sent = new ArrayList<>(stored);
        MessageSources.sentOnlyIn(state, pattern).forEach(sent::add);
        for (List<PackedMessage> replies : state.guesses().openReplies()) {
            replies.stream().filter(reply -> reply.agreesWith(pattern)).forEach(sent::add);
        }
        sent.addAll(sources.guesses(values, state));
        TLCState vars = state.vars();
        int termAfter = known(vars, StateField.CURRENT_TERM);
        if (!effort.triesAnyRaft()) {
            sent.removeIf(message -> message.get(TERM) > termAfter);
        }
        List<PackedMessage> selected = pattern.isResponse() ? responses(vars, sent) : requests(vars, sent);
        Set<Value> staleLeaders = new HashSet<>();
        List<Sender> senders = sources.unlogged().senders(vars, state.leaderships(), pattern);
        for (Sender sender : senders) {
            if (sender.term() <= termAfter) {
                addAwaited(selected, state, sender);
            }
            if (sender.term() < Variables.term(vars, values.node)) {
                if (staleLeaders.add(sender.leader())) {
                    int index = values.sent == null ? 0 : Math.max(0, values.sent.get(MATCH_INDEX));
                    sources.unlogged().addNearest(selected, sender, pattern, index, index, 0);
                }
            } else if (sender.term() <= termAfter || effort.triesAnyRaft()) {
                addUnlogged(selected, state, sender);
            }
        }
        return selected;
    }

    /** The value of a field after the event; {@link Integer#MAX_VALUE} if the trace does not determine it. */
    private int known(TLCState vars, StateField field) {
        return agreement.known(values, vars, field.label()) instanceof IntValue number ? number.val : Integer.MAX_VALUE;
    }

    /** The most recent requests. A stale request is rejected whatever it holds, so one for each sender is enough. */
    private List<PackedMessage> requests(TLCState vars, List<PackedMessage> sent) {
        int term = Variables.term(vars, values.node);
        Set<Integer> staleSenders = new HashSet<>();
        List<PackedMessage> selected = new ArrayList<>(sent);
        selected.removeIf(
                request -> request.get(TERM) < term && values.sent == null && !staleSenders.add(request.get(FROM)));
        return selected;
    }

    /** One response that changes nothing, and those that change the term, count as a vote or help toward a commit. */
    private List<PackedMessage> responses(TLCState vars, List<PackedMessage> sent) {
        int term = Variables.term(vars, values.node);
        Value role = Variables.role(vars, values.node);
        boolean isVote = pattern.kind != PackedMessage.Kind.APPEND_ENTRIES_RESPONSE;
        boolean counts = role.equals(isVote ? Variables.CANDIDATE : Variables.LEADER);
        Map<Object, PackedMessage> byEffect = new LinkedHashMap<>();
        Map<Integer, NavigableMap<Integer, PackedMessage>> acknowledgements = new TreeMap<>();
        for (PackedMessage response : sent) {
            int from = response.get(FROM);
            if (response.get(TERM) != term || !counts) {
                byEffect.putIfAbsent(Math.max(term, response.get(TERM)), response);
            } else if (isVote) {
                byEffect.putIfAbsent(response, response);
            } else if (response.get(FLAG) == 0
                    || response.get(MATCH_INDEX)
                            <= Variables.matchIndex(
                                    vars, values.node, sources.cluster().name(from))) {
                byEffect.putIfAbsent(term, response);
            } else {
                acknowledgements
                        .computeIfAbsent(from, k -> new TreeMap<>())
                        .putIfAbsent(response.get(MATCH_INDEX), response);
            }
        }
        Set<PackedMessage> selected = new LinkedHashSet<>(byEffect.values());
        List<Integer> targets = acknowledgements.isEmpty() ? List.of() : targetsOfResponse(vars, term);
        for (NavigableMap<Integer, PackedMessage> byIndex : acknowledgements.values()) {
            List<Integer> indexes = new ArrayList<>(targets);
            if (!byEffect.containsKey(term)) {
                indexes.add(0);
            }
            for (int index : indexes) {
                // The lowest acknowledgement that reaches the index, or else the highest.
                selected.add(byIndex.tailMap(Math.min(index, byIndex.lastKey()))
                        .values()
                        .iterator()
                        .next());
            }
        }
        return new ArrayList<>(selected);
    }

    /** The indexes whose acknowledgement the leader may need from this event. */
    private List<Integer> targetsOfResponse(TLCState vars, int term) {
        List<Integer> indexes = new ArrayList<>();
        values.reported().state().matchIndex().values().forEach(index -> indexes.add(index.intValue()));
        int commit = Variables.commitIndex(vars, values.node);
        int reach = outlook.hint(values).reach;
        if (reach > commit) {
            indexes.addAll(nearest(outlook.term(term).targets.subSet(commit, false, reach, true)));
        }
        if (reach == Integer.MAX_VALUE || known(vars, StateField.COMMIT_INDEX) == Integer.MAX_VALUE) {
            indexes.add(Integer.MAX_VALUE);
        }
        return indexes;
    }

    /** The first few of these indexes, and the last. */
    private List<Integer> nearest(NavigableSet<Integer> targets) {
        List<Integer> indexes = new ArrayList<>();
        for (int index : targets) {
            if (indexes.size() == effort.depth()) {
                indexes.add(targets.last());
                break;
            }
            indexes.add(index);
        }
        return indexes;
    }

    /** Adds a request for each response to this leader that a later event needs. */
    private void addAwaited(List<PackedMessage> selected, SpecState state, Sender sender) {
        TLCState vars = state.vars();
        int common =
                LogValue.commonPrefix(Variables.log(sender.state(), sender.leader()), Variables.log(vars, values.node));
        int commit = Math.min(sender.commitIndex(), known(vars, StateField.COMMIT_INDEX));
        int term = Math.max(sender.term(), Variables.term(vars, values.node));
        for (PackedMessage reply : awaited) {
            int index = reply.get(MATCH_INDEX);
            boolean isToSender =
                    reply.get(PackedMessage.TO) == sources.cluster().indexOf(sender.leader());
            if (reply.kind == PackedMessage.Kind.APPEND_ENTRIES_RESPONSE
                    && isToSender
                    && reply.get(TERM) == term
                    && !sources.isSent(state, reply)) {
                sources.unlogged()
                        .addNearest(
                                selected,
                                sender,
                                pattern,
                                reply.get(FLAG) == 0 ? index : Math.min(common, index),
                                index,
                                commit);
            }
        }
    }

    /** Derives a leader's requests from the two logs: one for each index that is worth reaching or acknowledging. */
    private void addUnlogged(List<PackedMessage> selected, SpecState state, Sender sender) {
        TLCState vars = state.vars();
        Value own = Variables.log(vars, values.node);
        int common = LogValue.commonPrefix(Variables.log(sender.state(), sender.leader()), own);
        int commit = Math.min(sender.commitIndex(), known(vars, StateField.COMMIT_INDEX));
        Integer reported = values.logLength();
        boolean isLogKnown = agreement.determines(values, StateField.LOG.label());
        int top = Math.min(sender.logLength(), reported != null ? reported : isLogKnown ? common : Integer.MAX_VALUE);
        Set<Integer> lasts = new LinkedHashSet<>();
        if (isLogKnown) {
            lasts.add(top);
            lasts.add(Math.min(top, common));
        } else {
            lasts.add(Math.max(common, known(vars, StateField.COMMIT_INDEX) == Integer.MAX_VALUE ? top : commit));
            addLengths(lasts, sender, common);
        }
        if (!isLogKnown || top <= common) {
            lasts.addAll(unacknowledged(state, sender, top));
        }
        UnloggedSends unlogged = sources.unlogged();
        PackedMessage reply = values.sent;
        if (reply != null && reply.get(MATCH_INDEX) != UNKNOWN) {
            int index = reply.get(MATCH_INDEX);
            lasts.add(index);
            unlogged.addNearest(selected, sender, pattern, index, index, commit);
        } else if (common < sender.logLength() && (reply != null || effort.isThorough())) {
            unlogged.addNearest(
                    selected, sender, pattern, sender.logLength(), sender.logLength(), commit); // is rejected
        }
        lasts.forEach(last -> unlogged.addNearest(selected, sender, pattern, Math.min(common, last), last, commit));
    }

    /** Adds the lengths that an unreported log may need after this event, apart from the leader's commit indexes. */
    private void addLengths(Set<Integer> lengths, Sender sender, int common) {
        int most = sender.logLength();
        int nextLed = outlook.hint(values).nextLed;
        if (nextLed > 0) {
            int needed = Math.min(most, Math.max(common, outlook.inherited(nextLed)));
            for (int more = 0; more < (effort.isThorough() ? effort.depth() : 1); more++) {
                lengths.add(Math.min(most, needed + more));
            }
        }
        if (outlook.mayContinue(sender.term()) || effort.isThorough()) {
            lengths.add(most);
        }
    }

    /** The leader's next commit indexes, up to {@code top}, that this follower has not acknowledged exactly. */
    private List<Integer> unacknowledged(SpecState state, Sender sender, int top) {
        int leader = sources.cluster().indexOf(sender.leader());
        int settled = agreement.knowsOmittedMatches(values)
                ? Variables.matchIndex(sender.state(), sender.leader(), values.node)
                : sender.commitIndex();
        NavigableSet<Integer> open = new TreeSet<>();
        for (int index : outlook.term(sender.term()).targets.subSet(Math.min(settled, top), false, top, true)) {
            if (!sources.isSent(state, PackedMessage.acknowledgement(sender.term(), values.nodeIndex, leader, index))) {
                open.add(index);
            }
        }
        return nearest(open);
    }
}
