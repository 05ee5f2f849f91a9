package dev.checkedraft.safety.recorded;

import dev.checkedraft.trace.Quorums;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceHeader;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Finds signs that a trace does not begin in its initial states: events rest on an election that it lacks. */
final class TraceBeginning {
    /** A server that may be a candidate at the start, with the votes that it is seen to get. */
    private record Candidate(long term, Set<String> votes) {}

    private final Map<String, Candidate> candidates = new HashMap<>();
    private final int quorum;

    /** The term of the first election after the initial states. */
    private long nextTerm = 1;

    private long highestTerm;
    private boolean mayHaveFirstElection;
    /** Whether one of the candidates answers a read in its term, without being seen to win it. */
    private boolean hasUnseenWinner;

    TraceBeginning(TraceHeader header) {
        for (String server : header.servers()) {
            ReportedState state = ReportedState.of(header.initial().getOrDefault(server, Map.of()));
            nextTerm = Math.max(nextTerm, state.currentTerm() + 1);
            if (server.equals(state.votedFor()) && state.role().isEmpty()) {
                candidates.put(server, new Candidate(state.currentTerm(), new HashSet<>(Set.of(server))));
            }
        }
        Quorums given = header.quorums();
        quorum = (given == null ? Quorums.majorities(header.servers().size()) : given).election();
        mayHaveFirstElection = header.omits().contains("StartElection");
    }

    /** @param before the server before the event */
    void add(TraceStep step, TracedServer before) {
        long term = Math.max(step.state().currentTerm(), step.sentTerm());
        highestTerm = Math.max(highestTerm, term);
        mayHaveFirstElection |= step.action() == TraceAction.START_ELECTION && term <= nextTerm;
        Candidate candidate = candidates.get(before.name());
        if (candidate != null && before.highestTerm() <= candidate.term) {
            ReportedMessage in = step.received();
            if (in != null && in.isOfElection() && in.accepts() && in.term() == candidate.term) {
                candidate.votes.add(in.from());
            }
            hasUnseenWinner |=
                    step.action() == TraceAction.ANSWER_READ && !before.leads() && candidate.votes.size() < quorum;
        }
    }

    boolean isMissing() {
        return hasUnseenWinner || (highestTerm >= nextTerm && !mayHaveFirstElection);
    }
}
