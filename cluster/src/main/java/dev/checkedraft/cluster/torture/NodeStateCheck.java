package dev.checkedraft.cluster.torture;

import dev.checkedraft.cluster.KvClient;
import dev.checkedraft.cluster.torture.ProcessFaults.Violation;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeoutException;
import tools.jackson.databind.JsonNode;

/**
 * Checks the nodes' reported status: those that have applied the same entries have equal rows, and the leader has the
 * expected voters.
 */
final class NodeStateCheck {
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);

    private final HttpClient http = KvClient.http();
    private final List<String> urls;

    /** By the index of the last applied entry, the status of the first node that reached it. */
    private final Map<Long, JsonNode> seen = new HashMap<>();

    NodeStateCheck(List<String> urls) {
        this.urls = urls;
    }

    /**
     * Fetches the status of each node that answers, and checks it against all earlier statuses with the same applied
     * index.
     */
    List<JsonNode> fetchAndCheck() throws InterruptedException, Violation {
        List<JsonNode> states = new ArrayList<>();
        for (String url : urls) {
            KvClient.KvResponse status = KvClient.getFrom(http, url + "/status", STATUS_TIMEOUT);
            // A node may not answer because of a fault.
            if (status != null) {
                check(status.body());
                states.add(status.body());
            }
        }
        return states;
    }

    private void check(JsonNode state) throws Violation {
        long applied = state.path("applied").asLong(0);
        JsonNode other = seen.putIfAbsent(applied, state);
        if (other != null && !other.path("digest").equals(state.path("digest"))) {
            throw new Violation(state.path("id").asString("") + " and "
                    + other.path("id").asString("") + " have applied the same " + applied
                    + " entries, and their keys or sessions differ");
        }
    }

    /** Waits until all nodes have applied the same entries, once no client writes. */
    void awaitEqual(Duration timeout) throws InterruptedException, Violation, TimeoutException {
        long end = System.nanoTime() + timeout.toNanos();
        while (true) {
            List<JsonNode> states = fetchAndCheck();
            long different = states.stream()
                    .map(state -> state.path("applied").asLong(0))
                    .distinct()
                    .count();
            if (states.size() == urls.size() && different == 1) {
                return;
            }
            if (System.nanoTime() > end) {
                throw new TimeoutException("the nodes have not all applied the same entries in " + timeout.toSeconds()
                        + " s, although no client writes");
            }
            Thread.sleep(50);
        }
    }

    /** Checks that the leader, if there is one, has these voters. */
    void checkVoters(Set<String> expected) throws InterruptedException, Violation {
        JsonNode leader = fetchAndCheck().stream()
                .filter(state -> state.path("role").asString("").equals("Leader"))
                .max(Comparator.comparingLong(state -> state.path("currentTerm").asLong(0)))
                .orElse(null);
        if (leader == null) {
            return;
        }
        Set<String> voters = new TreeSet<>();
        leader.path("voters").forEach(set -> set.forEach(voter -> voters.add(voter.asString(""))));
        if (!voters.equals(expected)) {
            throw new Violation(leader.path("id").asString("") + " has the voters " + voters + ", but " + expected
                    + " were requested last");
        }
    }
}
