package dev.checkedraft.replay;

import dev.checkedraft.core.Action;
import dev.checkedraft.replay.anyraft.ForgottenMatches;
import dev.checkedraft.replay.tlc.Agreement;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.StateField;
import dev.checkedraft.trace.TraceHeader;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Corrects assumed values of {@code matchIndex}. If the trace does not report a leader's {@code matchIndex} after each
 * response, the leader is assumed to have recorded everything that was acknowledged, until an event reports a lower
 * index.
 */
final class AssumedMatches implements Assumption {
    private final SpecEvaluator spec;
    private final Agreement agreement;
    /** Whether the trace header lists {@code matchIndex} as late: an event may report its previous value. */
    private final boolean isLate;

    /** For each leader, the servers whose {@code matchIndex} is only assumed. */
    private Map<String, Set<String>> assumed = new HashMap<>();

    AssumedMatches(SpecEvaluator spec, Agreement agreement, TraceHeader header) {
        this.spec = spec;
        this.agreement = agreement;
        isLate = header.late().contains("matchIndex");
        for (String leader : header.initial().keySet()) {
            List<String> followers = GuessedMatches.followersOf(header, leader);
            if (!followers.isEmpty()) {
                assumed.put(leader, new HashSet<>(followers));
            }
        }
    }

    @Override
    public Runnable mark() {
        Map<String, Set<String>> now = new HashMap<>(assumed);
        now.replaceAll((leader, servers) -> new HashSet<>(servers));
        return () -> assumed = now;
    }

    @Override
    public List<SpecState> correct(EventValues values, List<SpecState> states) {
        Set<String> servers = assumed.isEmpty() ? null : assumed.get(values.event.node());
        if (servers == null || !values.reported().reports(StateField.MATCH_INDEX)) {
            return states;
        }
        return SpecState.map(
                states,
                vars -> ForgottenMatches.lower(values, spec, vars, server -> servers.contains(Variables.text(server))));
    }

    @Override
    public void record(EventValues values, List<SpecState> before, List<SpecState> after) {
        PackedMessage answer = values.handled;
        if (answer == null
                || !values.event.action().is(Action.HANDLE_APPEND_ENTRIES_RESPONSE)
                || agreement.knowsOmittedMatches(values)) {
            return;
        }
        int from = answer.get(PackedMessage.FROM);
        Map<String, Long> reported = values.reported().state().matchIndex();
        Set<String> servers = assumed.computeIfAbsent(values.event.node(), node -> new HashSet<>());
        for (String server : spec.cluster().servers()) {
            if (from == PackedMessage.UNKNOWN || from == spec.cluster().indexOf(server)) {
                if (reported.containsKey(server) && !isLate) {
                    servers.remove(server);
                } else {
                    servers.add(server);
                }
            }
        }
    }
}
