package dev.checkedraft.host.crash;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.crash.FileOperation.Kind;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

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
    public void failFsyncs(int inShortRun) throws IOException {
        for (int skip : Harness.sample(positions(FSYNCS), inShortRun)) {
            for (boolean evicts : Harness.sample(List.of(false, true), 1)) {
                inject(fault(FSYNCS, skip), evicts);
            }
        }
    }

    /** Fails each write, truncation and directory change. */
    public void failWrites(int inShortRun) throws IOException {
        for (int skip : Harness.sample(positions(OTHERS), inShortRun)) {
            inject(fault(OTHERS, skip), true);
        }
    }

    /** A few more than there are, since opening a file counts only if that creates it. */
    private List<Integer> positions(Set<Kind> kinds) {
        long count = body.stream()
                .filter(event -> event instanceof FileOperation operation && kinds.contains(operation.kind()))
                .count();
        assertTrue(count > 0, workload.name() + " has no " + kinds);
        return IntStream.range(0, (int) count).boxed().toList();
    }

    private static Shim.Fault fault(Set<Kind> kinds, int skip) {
        return new Shim.Fault(kinds, skip, Harness.any(List.of(Shim.EIO, Shim.ENOSPC)), Harness.RANDOM.nextInt(4) == 0);
    }

    private void inject(Shim.Fault fault, boolean evicts) {
        String context = workload.name() + ", " + fault + (evicts ? ", pages evicted" : "");
        try (Recording recording = new Recording(setup)) {
            IOException reported = runBody(recording, fault);
            List<Event> untilStop = recording.events();
            int failure = (int) untilStop.stream()
                    .takeWhile(event -> !(event instanceof FileOperation operation && operation.failed()))
                    .count();
            if (failure == untilStop.size()) {
                assertNull(reported, "nothing has failed");
                return;
            }
            context += ", " + untilStop.get(failure);
            Harness.count(reported == null ? "errors survived" : "errors reported");
            assertHasStopped(untilStop, failure, reported);

            if (evicts) {
                recording.evictCleanPages();
            }
            recording.run(workload.restart());
            List<Event> events = recording.events();
            List<Integer> later = PowerFailures.crashPoints(events, failure + 1);
            PowerFailures.checkAt(events, List.of(untilStop.size(), events.size()), 0, "after the error");
            PowerFailures.checkAt(
                    events,
                    Harness.atMost(later, Harness.IS_LONG && fault.kinds().equals(FSYNCS) ? 6 : 1),
                    1,
                    "after the error");
        } catch (IOException | RuntimeException | AssertionError e) {
            throw new AssertionError(context + ": " + e.getMessage(), e);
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

    /** After a failed write or fsync of one of its files, a node must report it, and change none of them again. */
    private static void assertHasStopped(List<Event> events, int failure, IOException reported) {
        FileOperation failed = (FileOperation) events.get(failure);
        if (!isOfNode(failed) || (failed.kind() != Kind.WRITE && failed.kind() != Kind.FSYNC)) {
            return;
        }
        assertNotNull(reported, "the error was ignored");
        // SQLite itself rolls back a change of the journal mode.
        if (!DiskModel.after(events.subList(0, failure)).exists(Workload.NODE + "/raft.db-journal")) {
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
