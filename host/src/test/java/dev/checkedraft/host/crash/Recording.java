package dev.checkedraft.host.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The file operations under one directory and the promises made meanwhile, in their order. One is open at a time. */
public final class Recording implements Closeable {
    private static final Path ROOT = Harness.WORK.resolve("live");

    private final List<Event> events;

    /** Continues as if the process had been killed after these events. What they left unsynced stays so. */
    Recording(List<Event> earlier) throws IOException {
        events = new ArrayList<>(earlier);
        DiskModel.after(events).cached().writeTo(ROOT);
    }

    /** Returns the earlier events, followed by those of a step. */
    static List<Event> of(List<Event> earlier, Workload.Step step) throws IOException {
        try (Recording recording = new Recording(earlier)) {
            recording.run(step);
            return recording.events();
        }
    }

    void run(Workload.Step step) throws IOException {
        Shim.start(ROOT.toString());
        try {
            step.run(this);
        } finally {
            Shim.stop();
            events.addAll(Shim.take());
        }
        assertEquals(
                Image.readFrom(ROOT).fingerprint(),
                DiskModel.after(events).cached().fingerprint(),
                "an operation was not recorded");
    }

    /** The real location of a path such as {@code /data/a}. */
    public Path resolve(String path) {
        return Path.of(ROOT + path);
    }

    public synchronized void add(Promise promise) {
        events.addAll(Shim.take());
        events.add(promise);
    }

    void evictCleanPages() throws IOException {
        events.add(new Event.Eviction());
        DiskModel.after(events).cached().overwrite(ROOT);
    }

    /** Forgets what has happened after the last promise, as if the process had been killed then. */
    void killAtLastPromise() throws IOException {
        Shim.stop();
        events.addAll(Shim.take());
        while (!(events.get(events.size() - 1) instanceof Promise)) {
            events.remove(events.size() - 1);
        }
        DiskModel.after(events).cached().writeTo(ROOT);
        Shim.start(ROOT.toString());
    }

    List<Event> events() {
        return List.copyOf(events);
    }

    @Override
    public void close() throws IOException {
        OtherProcess.disconnect();
    }
}
