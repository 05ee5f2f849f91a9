package dev.checkedraft.conform;

import dev.checkedraft.port.*;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;

/** Tests a port with the vectors, as {@code ports/python/run_vectors.py} does. */
final class Vectors {
    private record Vector(String title, List<JsonFields> steps) {}

    /** The durable state according to a vector, or of the port. */
    private static final class Durable {
        private Object term;
        private Object vote;

        /** The entries after the snapshot. */
        private final List<Object> log;

        private Object snapshot;

        Durable(Map<?, ?> durable) {
            term = durable.get("currentTerm");
            vote = durable.get("votedFor");
            log = new ArrayList<>((List<?>) durable.get("log"));
            snapshot = durable.containsKey("snapshot") ? durable.get("snapshot") : Map.of("index", 0L, "term", 0L);
        }

        private int snapshotIndex() {
            return number(((Map<?, ?>) snapshot).get("index"));
        }

        /** The term at an index; null if there is no entry. */
        Object termAt(int index) {
            int after = index - snapshotIndex();
            return after == 0
                    ? ((Map<?, ?>) snapshot).get("term")
                    : after > 0 && after <= log.size() ? ((Map<?, ?>) log.get(after - 1)).get("term") : null;
        }

        boolean has(int prev, List<?> entries) {
            int from = prev - snapshotIndex();
            int to = from + entries.size();
            return from >= 0 && to <= log.size() && log.subList(from, to).equals(entries);
        }

        void apply(Map<?, ?> answer) {
            Map<?, ?> persist = answer.get("persist") instanceof Map<?, ?> stored ? stored : Map.of();
            term = persist.containsKey("currentTerm") ? persist.get("currentTerm") : term;
            vote = persist.containsKey("votedFor") ? persist.get("votedFor") : vote;
            if (persist.get("snapshot") instanceof Map<?, ?> next) {
                log.subList(0, Math.min(log.size(), number(next.get("index")) - snapshotIndex()))
                        .clear();
                snapshot = next;
            }
            if (persist.get("log") instanceof Map<?, ?> change) {
                int from = number(change.get("from")) - snapshotIndex();
                log.subList(Math.min(from - 1, log.size()), log.size()).clear();
                log.addAll((List<?>) change.get("entries"));
            }
        }

        boolean isLike(Durable other) {
            return Objects.equals(term, other.term)
                    && Objects.equals(vote, other.vote)
                    && log.equals(other.log)
                    && snapshot.equals(other.snapshot);
        }
    }

    private Vectors() {}

    /** The titles of the vectors that fail; only of the first one if {@code first}. */
    static List<String> failing(Pipe.Launcher launcher, boolean first)
            throws IOException, ProtocolException, InterruptedException {
        return failing(launcher, PortingKit.VECTORS, first);
    }

    /** The titles of the vectors in a folder that fail; only of the first one if {@code first}. */
    static List<String> failing(Pipe.Launcher launcher, Path folder, boolean first)
            throws IOException, ProtocolException, InterruptedException {
        List<String> failing = new ArrayList<>();
        Pipe port = launcher.launch();
        for (Vector vector : all(folder)) {
            boolean passes;
            try {
                passes = passes(vector, port);
            } catch (PortException | ProtocolException | ClassCastException e) {
                passes = false; // the port ended, or its answer is malformed
            }
            if (!passes) {
                failing.add(vector.title());
                port.kill();
                if (first) {
                    return failing;
                }
                port = launcher.launch();
            }
        }
        port.close();
        return failing;
    }

    private static List<Vector> all(Path folder) throws IOException, ProtocolException {
        List<Vector> vectors = new ArrayList<>();
        TreeSet<Path> files = new TreeSet<>();
        try (var found = Files.newDirectoryStream(folder, "*.jsonl")) {
            found.forEach(files::add);
        }
        for (Path file : files) {
            List<String> lines = Files.readAllLines(file);
            for (String line : lines.subList(1, lines.size())) {
                JsonFields vector = JsonFields.of(PortJson.read(line), "");
                vectors.add(new Vector(vector.string("vector"), vector.objects("steps")));
            }
        }
        return vectors;
    }

    private static boolean passes(Vector vector, Pipe port)
            throws PortException, ProtocolException, InterruptedException {
        Durable wanted = new Durable(Map.of("log", List.of()));
        Durable actual = wanted;
        String node = "";
        Map<?, ?> state = Map.of();
        for (JsonFields step : vector.steps()) {
            Map<?, ?> in = (Map<?, ?>) step.value("in");
            Map<?, ?> expected = (Map<?, ?>) step.value("out");
            Map<?, ?> answer = (Map<?, ?>) PortJson.read(port.ask(PortJson.write(in), PortingKit.PATIENCE));
            if (in.get("start") instanceof Map<?, ?> start && start.get("durable") instanceof Map<?, ?> durable) {
                wanted = new Durable(durable);
                actual = new Durable(durable);
                node = String.valueOf(start.get("id"));
            }
            if (expected.containsKey("error")) {
                if (answer.containsKey("error")) {
                    continue;
                }
                // A leader may also ignore the end of its timeout.
                if (!in.containsKey("electionTimeout")
                        || answer.get("action") != null
                        || !sent(answer).isEmpty()) {
                    return false;
                }
                expected = Map.of("state", state);
            }
            wanted.apply(expected);
            actual.apply(answer);
            if (answer.containsKey("error") || !wanted.isLike(actual) || !agrees(node, expected, answer, wanted)) {
                return false;
            }
            state = (Map<?, ?>) expected.get("state");
        }
        return true;
    }

    /** Compares an answer with the expected one. Fields that it omits are not compared. */
    private static boolean agrees(String node, Map<?, ?> expected, Map<?, ?> answer, Durable stored) {
        Map<?, ?> wanted = (Map<?, ?>) expected.get("state");
        Map<?, ?> state = answer.get("state") instanceof Map<?, ?> reported ? reported : Map.of();
        return List.of("action", "apply", "reads").stream()
                        .allMatch(field ->
                                !answer.containsKey(field) || Objects.equals(expected.get(field), answer.get(field)))
                && state.entrySet().stream()
                        .allMatch(field -> field.getKey().equals("log")
                                || alike(node, field.getValue(), wanted.get(field.getKey())))
                && answers(expected).equals(answers(answer))
                && appends(answer).stream().allMatch(m -> isSlice(m, wanted, stored));
    }

    /** Compares lists of names as sets, and ignores a node's own matchIndex and those that the answer omits. */
    private static boolean alike(String node, Object actual, Object wanted) {
        if (actual instanceof List<?> one && wanted instanceof List<?> other) {
            return new HashSet<>(one).equals(new HashSet<>(other));
        }
        if (actual instanceof Map<?, ?> indexes && wanted instanceof Map<?, ?> others) {
            return indexes.entrySet().stream()
                    .allMatch(index -> index.getKey().equals(node)
                            || Objects.equals(index.getValue(), others.get(index.getKey())));
        }
        return Objects.equals(actual, wanted);
    }

    private static List<?> sent(Map<?, ?> answer) {
        return answer.get("send") instanceof List<?> list ? list : List.of();
    }

    private static List<?> answers(Map<?, ?> answer) {
        return sent(answer).stream()
                .filter(m -> !isAppend(m))
                .sorted(Comparator.comparing(m -> String.valueOf(((Map<?, ?>) m).get("to"))))
                .toList();
    }

    private static List<Map<?, ?>> appends(Map<?, ?> answer) {
        List<Map<?, ?>> appends = new ArrayList<>();
        sent(answer).stream().filter(Vectors::isAppend).forEach(m -> appends.add((Map<?, ?>) m));
        return appends;
    }

    private static boolean isAppend(Object message) {
        return List.of("AppendEntries", "InstallSnapshot").contains(((Map<?, ?>) message).get("type"));
    }

    /** Whether a message is a slice of the leader's log, or a snapshot of its beginning. */
    private static boolean isSlice(Map<?, ?> m, Map<?, ?> state, Durable stored) {
        boolean fits = m.get("snapshot") instanceof Map<?, ?> snapshot
                ? Objects.equals(snapshot.get("term"), stored.termAt(number(snapshot.get("index"))))
                : stored.has(number(m.get("prevLogIndex")), (List<?>) m.get("entries"))
                        && Objects.equals(m.get("prevLogTerm"), stored.termAt(number(m.get("prevLogIndex"))));
        return fits
                && state.get("role").equals("Leader")
                && m.get("term").equals(state.get("currentTerm"))
                && number(m.get("leaderCommit")) <= number(state.get("commitIndex"));
    }

    private static int number(Object value) {
        return ((Number) value).intValue();
    }
}
