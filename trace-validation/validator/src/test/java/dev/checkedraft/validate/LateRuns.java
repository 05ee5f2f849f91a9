package dev.checkedraft.validate;

import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** Changes traces to what a multi-threaded server writes, which reads some fields before the event is over. */
final class LateRuns {
    private LateRuns() {}

    /**
     * The events with every late field in each, with its value after the event or after the server's previous event.
     *
     * @param kept the index of an event whose fields remain unchanged; -1 for none
     */
    static List<TraceEvent> of(List<TraceEvent> events, Set<String> late, Random random, int kept) {
        Map<String, Map<String, Object>> states = new HashMap<>();
        List<TraceEvent> reported = new ArrayList<>();
        for (int k = 0; k < events.size(); k++) {
            TraceEvent event = events.get(k);
            Map<String, Object> before =
                    states.getOrDefault(event.node(), StateFields.initial().map());
            Map<String, Object> after = new HashMap<>(before);
            event.state().forEach((field, value) -> after.put(field, whole(field, before.get(field), value)));
            states.put(event.node(), after);
            Map<String, Object> state = new LinkedHashMap<>(event.state());
            for (String field : late) {
                state.put(field, (k != kept && random.nextBoolean() ? before : after).get(field));
            }
            TraceEvent reads =
                    new TraceEvent(event.action(), event.node(), event.msg(), event.sent(), event.value(), state);
            reported.add(event.voters() == null ? reads : reads.withVoters(event.voters()));
        }
        return reported;
    }

    /** The complete value of a field of which an event may report only the changes. */
    private static Object whole(String field, Object before, Object reported) {
        if (field.equals("matchIndex") && before instanceof Map<?, ?> was && reported instanceof Map<?, ?> changed) {
            Map<Object, Object> all = new LinkedHashMap<>(was);
            all.putAll(changed);
            return all;
        }
        return reported;
    }
}
