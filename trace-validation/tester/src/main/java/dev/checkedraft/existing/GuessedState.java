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
 * The likely state of a server that does not report it, judged by when it writes and sends. It steers the runs, so a
 * wrong guess makes them find less. No finding rests on it.
 */
final class GuessedState {
    /** What makes a server act, unless it is a message. */
    enum Cause {
        ELECTION_TIMEOUT,
        PROPOSAL,
        OTHER
    }

    private final boolean isAlone;

    private boolean leads = false;
    /** Whether it has asked for votes without writing anything, as in a PreVote. */
    private boolean hasOnlyAsked = false;
    /** Rises in each election, and follows the terms of messages. */
    private long term = 0;

    private long lastApplied = 0;

    /** By sender, the last request that it has not answered. It may do so later, once its disk has synced. */
    private final Map<Integer, NetworkMessage> unanswered = new HashMap<>();

    GuessedState(int nodes) {
        isAlone = nodes == 1;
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

    void crashed() {
        leads = false;
        hasOnlyAsked = false;
        lastApplied = 0;
        unanswered.clear();
    }

    /** The server has acted on something other than a message. */
    void acted(Cause cause, List<Deed> deeds) {
        boolean writes = has(Written.class, deeds);
        boolean mayAnswer = cause == Cause.OTHER && !writes && !leads;
        boolean sends = deeds.stream()
                .anyMatch(deed -> deed instanceof Sent sent
                        && !(sent.is != null
                                ? sent.is.isResponse()
                                : mayAnswer && unanswered.containsKey(NodeIds.number(sent.to))));
        if (cause == Cause.PROPOSAL) {
            leads |= writes;
        } else if (isAlone) {
            leads |= writes || cause == Cause.ELECTION_TIMEOUT;
        } else if (cause == Cause.ELECTION_TIMEOUT || (sends && writes)) {
            campaigns(writes);
        } else if (sends) {
            leads = true; // only heartbeats need no write
        }
        if (sends) {
            unanswered.clear();
        }
        label(deeds, null);
        if (has(Sent.class, deeds)) {
            unanswered.clear();
        }
    }

    /** The server has acted on a message. */
    void received(NetworkMessage message, List<Deed> deeds) {
        Sent sent = (Sent) message.payload;
        if (sent.senderTerm > term) {
            term = sent.senderTerm;
            leads = false;
        } else if (isResponse(message.kind()) && has(Sent.class, deeds)) {
            if (hasOnlyAsked && !leads) {
                campaigns(true);
            } else {
                leads = true;
            }
        }
        label(deeds, message);
        if (!isResponse(message.kind()) && has(Written.class, deeds) && !has(Sent.class, deeds)) {
            unanswered.put(message.from(), message);
        }
    }

    private void campaigns(boolean writes) {
        leads = false;
        hasOnlyAsked = !writes;
        term += writes ? 1 : 0;
    }

    /** Gives each message its likely kind and term. A description takes precedence, and corrects the guesses. */
    private void label(List<Deed> deeds, @Nullable NetworkMessage handled) {
        for (Deed deed : deeds) {
            if (deed instanceof Applied applied) {
                lastApplied = Math.max(lastApplied, applied.index());
            } else if (deed instanceof Sent sent) {
                if (sent.is != null && !sent.is.isResponse()) {
                    term = sent.is.term();
                    leads = !sent.is.isOfElection();
                    hasOnlyAsked = false;
                }
                sent.senderTerm = term;
                sent.guessedKind = kind(sent, handled != null ? handled : unanswered.get(NodeIds.number(sent.to)));
            }
        }
    }

    private MessageKind kind(Sent sent, @Nullable NetworkMessage handled) {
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

    private static boolean has(Class<? extends Deed> type, List<Deed> deeds) {
        return deeds.stream().anyMatch(type::isInstance);
    }
}
