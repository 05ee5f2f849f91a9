package dev.checkedraft.existing;

import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.existing.Deeds.Deed;
import dev.checkedraft.existing.Deeds.Sent;
import dev.checkedraft.existing.Deeds.Stepped;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.StateFields;
import java.util.List;

/**
 * Normalizes the terms of RPC responses. An RPC caller knows which request a response belongs to, so many
 * implementations leave the response's term at 0, or set it before adopting the request's term.
 */
final class RpcResponses {
    private RpcResponses() {}

    /** Rewrites the responses among one answer's effects, given the server's term before and its state after. */
    static void correctTerms(List<Deed> effects, long termBefore, StateFields after) {
        long current = termBefore;
        for (int k = 0; k < effects.size(); k++) {
            Deed effect = effects.get(k);
            if (effect instanceof Stepped stepped) {
                current = ReportedState.of(stepped.state()).currentTerm();
            } else if (effect instanceof Sent sent && sent.requestTerm > 0 && sent.description != null) {
                StateFields next = Deeds.firstState(effects.subList(k, effects.size()), after);
                MessageFields normalized = withEffectiveTerm(sent.description, sent.requestTerm, current, next);
                Sent corrected = new Sent(sent.message, sent.to, normalized, sent.notifiesSender);
                corrected.text = sent.text;
                effects.set(k, corrected);
            }
        }
    }

    /**
     * Returns the response with its effective term: the request's term for a vote or acknowledgement, and the server's current
     * term for a rejection. A higher term in the response itself is kept.
     */
    private static MessageFields withEffectiveTerm(
            ReportedMessage response, long requestTerm, long termBefore, StateFields after) {
        boolean accepts = response.accepts();
        long adoptedTerm = Math.min(requestTerm, ReportedState.of(after).currentTerm());
        long serverTerm = Math.max(termBefore, adoptedTerm);
        long term = Math.max(response.term(), accepts ? requestTerm : serverTerm);
        return response.isOfElection()
                ? MessageFields.requestVoteResponse(term, response.from(), response.to(), accepts)
                : MessageFields.appendEntriesResponse(
                        term, response.from(), response.to(), accepts, response.matchIndex());
    }
}
