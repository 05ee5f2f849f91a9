package dev.checkedraft.host.crash;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.crash.FileOperation.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Fails the operations of a workload in turn. The disk then works again, the node restarts, and the power fails. */
public final class IoErrors {
    private static final Set<Kind> FSYNCS = EnumSet.of(Kind.FSYNC);
    private static final Set<Kind> OTHERS = EnumSet.complementOf(EnumSet.of(Kind.FSYNC));

    private final Workload workload;
    private final List<Event> setup;

    /** The events of the body when nothing fails. */
    private final List<Event> body;

    public IoErrors(Workload workload) throws IOException {
        this.workload = workload;
        setup = Recording.of(List.of(), workload.setup());
        List<Event> all = Recording.of(setup, workload.body());
        body = all.subList(setup.size(), all.size());
    }

    /** Fails each fsync, and restarts the node both while the unwritten pages are cached and after they are dropped. */
    public void failFsyncs(int inShortRun) {
        failEach(FSYNCS, Harness.sample(positions(FSYNCS), inShortRun), List.of(false, true));
    }

    /** Fails each write, truncation and directory change. */
    public void failWrites(int inShortRun) {
        failEach(OTHERS, Harness.sample(positions(OTHERS), inShortRun), List.of(true));
    }

    private void failEach(Set<Kind> kinds, List<Integer> positions, List<Boolean> evictions) {
        int injected = 0;
        for (int skip : positions) {
            for (boolean evicts : evictions) {
                injected += inject(fault(kinds, skip), evicts) ? 1 : 0;
            }
        }
        // Group commit can make a run a little shorter than the one that was counted.
        assertTrue(injected >= positions.size() * evictions.size() / 2, "only " + injected + " faults were injected");
    }

    private List<Integer> positions(Set<Kind> kinds) {
        DiskModel disk = DiskModel.after(setup);
        List<Integer> positions = new ArrayList<>();
        for (Event event : body) {
            if (event instanceof FileOperation operation
                    && kinds.contains(operation.kind())
                    && !(operation.kind() == Kind.OPEN && disk.exists(operation.path()))) {
                positions.add(positions.size());
            }
            disk.apply(event);
        }
        assertFalse(positions.isEmpty(), workload.name() + " has no " + kinds);
        return positions;
    }

    private static Shim.Fault fault(Set<Kind> kinds, int skip) {
        return new Shim.Fault(kinds, skip, Harness.any(List.of(Shim.EIO, Shim.ENOSPC)), Harness.RANDOM.nextInt(4) == 0);
    }

    /** Returns false if the workload has ended before the fault. */
    private boolean inject(Shim.Fault fault, boolean evicts) {
        String context = workload.name() + ", " + fault + (evicts ? ", pages evicted" : "");
        try (Recording recording = new Recording(setup)) {
            IOException reported = runBody(recording, fault);
            List<Event> untilStop = recording.events();
            int failure = (int) untilStop.stream()
                    .takeWhile(event -> !(event instanceof FileOperation operation && operation.failed()))
                    .count();
            if (failure == untilStop.size()) {
                assertNull(reported, "nothing has failed");
                return false;
            }
            context += ", " + untilStop.get(failure);
            Harness.count(reported == null ? "errors survived" : "errors reported");
            boolean skipsCompaction = workload.equals(Workloads.VACUUM)
                    && fault.errno() == Shim.ENOSPC
                    && fault.kinds().equals(OTHERS);
            if (!skipsCompaction) {
                assertHasStopped(untilStop, failure, reported);
            }

            if (evicts) {
                recording.evictCleanPages();
            }
            recording.run(workload.restart());
            cutPower(recording.events(), failure, untilStop.size());
            return true;
        } catch (IOException | RuntimeException | AssertionError e) {
            throw new AssertionError(context + ": " + e.getMessage(), e);
        }
    }

    private static void cutPower(List<Event> events, int failure, int restart) {
        String context = "after the error";
        List<Integer> later = PowerFailures.crashPoints(events, failure + 1);
        PowerFailures.checkAt(events, List.of(restart, events.size()), 0, context);
        PowerFailures.checkAt(events, Harness.atMost(later, 1), 1, context);
        if (FileOperation.is(events.get(failure), Kind.FSYNC)) {
            // The next change of the database file relies most on what the fsync should have made durable.
            List<Integer> next = later.stream()
                    .filter(at -> at < events.size()
                            && ((FileOperation) events.get(at)).path().equals(Workloads.DATABASE))
                    .limit(1)
                    .toList();
            PowerFailures.checkAt(events, next, Harness.IS_LONG ? 12 : 3, context);
        }
    }

    /** Returns how the node has reported the error; null if it has not. */
    private IOException runBody(Recording recording, Shim.Fault fault) {
        try {
            fault.arm();
            recording.run(workload.body());
            return null;
        } catch (IOException e) {
            return e;
        }
    }

    /** A failed write or fsync of a file must be reported. If that is one of the node's, none of them may change again. */
    private static void assertHasStopped(List<Event> events, int failure, IOException reported) {
        FileOperation failed = (FileOperation) events.get(failure);
        DiskModel disk = DiskModel.after(events.subList(0, failure));
        if ((failed.kind() != Kind.WRITE && failed.kind() != Kind.FSYNC)
                || Image.isMapped(failed.path())
                || disk.isDirectory(failed.path())) {
            return;
        }
        assertNotNull(reported, "the error was ignored");
        // SQLite itself rolls back a change of the journal mode.
        if (isOfNode(failed) && !disk.exists(Workload.NODE + "/raft.db-journal")) {
            for (Event event : events.subList(failure + 1, events.size())) {
                assertFalse(
                        event instanceof FileOperation later && isOfNode(later) && later.kind() != Kind.OPEN,
                        () -> event + " follows the error");
            }
        }
    }

    private static boolean isOfNode(FileOperation operation) {
        return operation.path().startsWith(Workload.NODE + "/") && !Image.isMapped(operation.path());
    }
}
