package dev.checkedraft.existing;

import dev.checkedraft.core.MessageKind;
import dev.checkedraft.drive.NetworkMessage;
import dev.checkedraft.existing.Deeds.Applied;
import dev.checkedraft.existing.Deeds.Deed;
import dev.checkedraft.existing.Deeds.Sent;
import dev.checkedraft.existing.Deeds.Written;
import dev.checkedraft.schedule.NodeIds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Estimates the role and term of a server that reports no state, from the pattern of its writes and sends. The estimate
 * guides the generation of workloads and faults. The checks use only the last applied index, which is observed.
 */
final class StateEstimate {
    /** The kind of an input other than a message. */
    enum InputKind {
        ELECTION_TIMEOUT,
        PROPOSAL,
        OTHER
    }

    private final boolean isSingleNode;

    private boolean leads = false;
    /** Whether the server's last campaign began without a write, as a PreVote does. */
    private boolean isPreCandidate = false;
    /** The estimated term. Each election increments it, and a message from a later term raises it. */
    private long term = 0;

    private long lastApplied = 0;

    /** The last unanswered request from each sender. The server may respond after a later fsync. */
    private final Map<Integer, NetworkMessage> unanswered = new HashMap<>();

    StateEstimate(int nodes) {
        isSingleNode = nodes == 1;
    }

    boolean leads() {
        return leads;
    }

    long term() {
        return term;
    }

    long lastApplied() {
        return lastApplied;
    }

    void onCrash() {
        leads = false;
        isPreCandidate = false;
        lastApplied = 0;
        unanswered.clear();
    }

    /** Updates the estimate after an input other than a message, such as a tick or a proposal. */
    void onLocalInput(InputKind kind, List<Deed> effects) {
        boolean writes = has(Written.class, effects);
        boolean maySendResponse = kind == InputKind.OTHER && !writes && !leads;
        boolean sendsRequest =
                effects.stream().anyMatch(effect -> effect instanceof Sent sent && isRequest(sent, maySendResponse));
        if (kind == InputKind.PROPOSAL) {
            leads |= writes;
        } else if (isSingleNode) {
            leads |= writes || kind == InputKind.ELECTION_TIMEOUT;
        } else if (kind == InputKind.ELECTION_TIMEOUT || (sendsRequest && writes)) {
            campaign(writes);
        } else if (sendsRequest) {
            leads = true; // a request that needs no write is a heartbeat
        }
        if (sendsRequest) {
            unanswered.clear(); // so that none of these messages is classified as a response
        }
        observeEffects(effects, null);
        if (has(Sent.class, effects)) {
            unanswered.clear();
        }
    }

    /** Whether a sent message is a request. An undescribed message counts as one, unless it may be a late response. */
    private boolean isRequest(Sent sent, boolean maySendResponse) {
        return sent.description != null
                ? !sent.description.isResponse()
                : !(maySendResponse && unanswered.containsKey(NodeIds.number(sent.to)));
    }

    void onMessage(NetworkMessage message, List<Deed> effects) {
        Sent sent = (Sent) message.payload;
        if (sent.senderTerm > term) {
            term = sent.senderTerm;
            leads = false;
        } else if (isResponse(message.kind()) && has(Sent.class, effects)) {
            if (isPreCandidate && !leads) {
                campaign(/* persistsTerm= */ true); // the PreVote has succeeded
            } else {
                leads = true; // only a leader reacts to a response by sending
            }
        }
        observeEffects(effects, message);
        if (!isResponse(message.kind()) && has(Written.class, effects) && !has(Sent.class, effects)) {
            unanswered.put(message.from(), message);
        }
    }

    private void campaign(boolean persistsTerm) {
        leads = false;
        isPreCandidate = !persistsTerm;
        term += persistsTerm ? 1 : 0;
    }

    /**
     * Labels each sent message with an estimated kind and term, and updates the estimate from applied entries and
     * described requests. {@code handled} is the message being handled, or null.
     */
    private void observeEffects(List<Deed> effects, @Nullable NetworkMessage handled) {
        for (Deed effect : effects) {
            if (effect instanceof Applied applied) {
                lastApplied = Math.max(lastApplied, applied.index());
            } else if (effect instanceof Sent sent) {
                if (sent.description != null && !sent.description.isResponse()) {
                    term = sent.description.term();
                    leads = !sent.description.isOfElection();
                    isPreCandidate = false;
                }
                sent.senderTerm = term;
                sent.estimatedKind =
                        estimateKind(sent, handled != null ? handled : unanswered.get(NodeIds.number(sent.to)));
            }
        }
    }

    private MessageKind estimateKind(Sent sent, @Nullable NetworkMessage handled) {
        if (handled != null && !isResponse(handled.kind()) && handled.from() == NodeIds.number(sent.to)) {
            return handled.kind() == MessageKind.REQUEST_VOTE
                    ? MessageKind.REQUEST_VOTE_RESPONSE
                    : MessageKind.APPEND_ENTRIES_RESPONSE;
        }
        return leads ? MessageKind.APPEND_ENTRIES : MessageKind.REQUEST_VOTE;
    }

    private static boolean isResponse(MessageKind kind) {
        return kind == MessageKind.REQUEST_VOTE_RESPONSE || kind == MessageKind.APPEND_ENTRIES_RESPONSE;
    }

    private static boolean has(Class<? extends Deed> type, List<Deed> effects) {
        return effects.stream().anyMatch(type::isInstance);
    }
}
