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
 * Gives the responses to calls the terms that they stand for. A caller knows which request a response belongs to, so many
 * Rafts leave its term 0, or fill it in before they adopt the request's.
 */
final class Calls {
    private Calls() {}

    /** Replaces the responses among the actions of one answer, which leads from one state to another. */
    static void correctTerms(List<Deed> deeds, StateFields before, StateFields after) {
        StateFields last = before;
        for (int k = 0; k < deeds.size(); k++) {
            Deed deed = deeds.get(k);
            if (deed instanceof Stepped stepped) {
                last = stepped.state();
            } else if (deed instanceof Sent sent && sent.requestTerm > 0) {
                ReportedMessage is = sent.is;
                if (is != null) {
                    MessageFields meant = meant(is, sent.requestTerm, last, nextState(deeds, k, after));
                    Sent corrected = new Sent(sent.message, sent.to, meant, sent.notifiesSender);
                    corrected.text = sent.text;
                    deeds.set(k, corrected);
                }
            }
        }
    }

    private static StateFields nextState(List<Deed> deeds, int from, StateFields last) {
        for (Deed deed : deeds.subList(from, deeds.size())) {
            if (deed instanceof Stepped stepped) {
                return stepped.state();
            }
        }
        return last;
    }

    /** A vote or an acknowledgement counts in the request's term. A refusal is of the term that the server is in. */
    private static MessageFields meant(
            ReportedMessage response, long requestTerm, StateFields before, StateFields after) {
        boolean agrees = response.accepts();
        long adopted = Math.min(requestTerm, ReportedState.of(after).currentTerm());
        long own = Math.max(ReportedState.of(before).currentTerm(), adopted);
        long term = Math.max(response.term(), agrees ? requestTerm : own);
        return response.isOfElection()
                ? MessageFields.requestVoteResponse(term, response.from(), response.to(), agrees)
                : MessageFields.appendEntriesResponse(
                        term, response.from(), response.to(), agrees, response.matchIndex());
    }
}
