package dev.checkedraft.host.crash;

import dev.checkedraft.host.crash.FileOperation.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Cuts the power in a recording, and starts a real node on what is left. */
public final class PowerFailures {
    private static final Set<String> CHECKED = new HashSet<>();

    private PowerFailures() {}

    /** Cuts the power during each fsync of a workload, and after it. */
    public static void check(Workload workload) throws IOException {
        List<Event> setup = Recording.of(List.of(), workload.setup());
        List<Event> events = Recording.of(setup, workload.body());
        checkAt(events, crashPoints(events, setup.size()), Harness.IS_LONG ? 20 : 1, workload.name());

        // Directory changes can survive in few combinations, so even the short run can afford nearly all of them.
        List<Integer> afterRenames = IntStream.range(setup.size(), events.size())
                .filter(at -> FileOperation.is(events.get(at), Kind.RENAME))
                .mapToObj(at -> crashPoints(events, at).get(0))
                .toList();
        checkAt(events, afterRenames, 40, workload.name());
    }

    /** Kills the process before an operation, restarts the node, and cuts the power in that second run. */
    static void checkAfterKill(Workload workload) throws IOException {
        List<Event> setup = Recording.of(List.of(), workload.setup());
        List<Event> events = Recording.of(setup, workload.body());
        List<Integer> kills = IntStream.range(setup.size() + 1, events.size())
                .filter(at -> FileOperation.is(events.get(at), Kind.FSYNC)
                        || followsMetadataChange(events, at)
                        || Harness.RANDOM.nextInt(20) == 0)
                .boxed()
                .toList();
        for (int kill : Harness.sample(kills, 4)) {
            List<Event> both = Recording.of(events.subList(0, kill), workload.restart());
            checkAt(both, crashPoints(both, kill), 1, workload.name() + ", killed before " + describe(events, kill));
            Harness.count("kills");
        }
    }

    private static boolean followsMetadataChange(List<Event> events, int position) {
        return Stream.of(Kind.TRUNCATE, Kind.REMOVE, Kind.RENAME)
                .anyMatch(kind -> FileOperation.is(events.get(position - 1), kind));
    }

    /**
     * The positions of the fsyncs, and the end. Any state that a power failure can leave between two of them, it can also
     * leave at the second, when more has been promised.
     */
    static List<Integer> crashPoints(List<Event> events, int from) {
        return IntStream.rangeClosed(from, events.size())
                .filter(at -> at == events.size() || FileOperation.is(events.get(at), Kind.FSYNC))
                .boxed()
                .toList();
    }

    /** Before each of these positions, checks the state without any unsynced change, and some random states. */
    static void checkAt(List<Event> events, List<Integer> points, int randomStates, String context) {
        DiskModel disk = new DiskModel();
        Map<String, Promise> promises = new TreeMap<>();
        int next = 0;
        for (int point : new TreeSet<>(points)) {
            for (; next < point; next++) {
                disk.apply(events.get(next));
                if (events.get(next) instanceof Promise promise) {
                    promises.put(promise.path(), promise);
                }
            }
            for (int state = 0; state <= randomStates; state++) {
                Image image = state == 0 ? disk.durable() : disk.afterPowerFailure();
                for (Promise promise : promises.values()) {
                    assertKeeps(promise, image, context + ", power failure before " + describe(events, point));
                }
            }
        }
    }

    static void assertKeeps(Promise promise, Image image, String context) {
        String state = promise + " in " + image.only(promise.path()).fingerprint();
        try {
            if (!CHECKED.contains(state)) {
                startOn(image, promise);
                CHECKED.add(state);
                Harness.count("crash states");
            }
        } catch (IOException | RuntimeException | AssertionError e) {
            throw new AssertionError(context + ": " + state + ": " + e, e);
        }
    }

    /** Throws as {@link Promise#check} does. */
    static void startOn(Image image, Promise promise) throws IOException {
        Path copy = Harness.WORK.resolve("copy");
        image.only(promise.path()).writeTo(copy);
        promise.check(Path.of(copy + promise.path()));
    }

    private static String describe(List<Event> events, int position) {
        return position == events.size() ? "the end" : "event " + position + " (" + events.get(position) + ")";
    }
}
