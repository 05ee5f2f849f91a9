package dev.checkedraft.cause;

import dev.checkedraft.drive.RunHistory.FalseAnswer;
import dev.checkedraft.schedule.NodeIds;

/** Names the reply or the read result behind a finding about what a client got. */
final class AnswerAnalyzer {
    private AnswerAnalyzer() {}

    static Cause cause(FalseAnswer found) {
        String request = found.problem().request() + ", which " + NodeIds.name(found.request().node) + " got in step "
                + found.request().step();
        return switch (found.problem().claim()) {
            case COMMITTED ->
                cause(
                        found,
                        "replies \"committed\" to the proposal " + request,
                        "A server acknowledges a write only once that proposal's own entry is committed. Until then, and after"
                                + " a leader change, the outcome is unknown (5.3, 8).");
            case REJECTED ->
                cause(
                        found,
                        "replies \"rejected\" to the proposal " + request,
                        "A server rejects a write only if it can never be committed. After a timeout or a leader change, the"
                                + " outcome is unknown, and a command that the state machine refuses was committed (8).");
            case READ_RESULT ->
                cause(
                        found,
                        "answers the read " + request,
                        "A read returns only committed contents, which reflect every write and read that was completed before"
                                + " it began (8). An adapter reports them in the same form as those of an applied entry.");
        };
    }

    private static Cause cause(FalseAnswer found, String text, String rule) {
        int node = found.answer().node;
        int step = found.answer().step();
        return new Cause(node, step, NodeIds.name(node) + " " + text, rule, step);
    }
}
