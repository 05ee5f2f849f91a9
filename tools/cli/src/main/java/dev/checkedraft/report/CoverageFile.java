package dev.checkedraft.report;

import dev.checkedraft.replay.Evidence;
import dev.checkedraft.replay.tlc.Branch;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.trace.TraceHeader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The file of {@code validate --coverage}: the sum of several runs' {@link Evidence}, as one line of JSON. */
public final class CoverageFile {
    /** The maximum size, far above that of any coverage file. */
    private static final int MAX_BYTES = 1 << 20;

    private static final String NOT_COVERAGE = ": not a file written by --coverage: choose another file, or remove it";

    /** The branches, as operator and text, that earlier releases of Raft.tla had and this one lacks. Their counts are dropped. */
    private static final Set<String> REMOVED = Set.of(
            "HandleAppendEntries!HasTerm log[i][index].term = t",
            "HandleAppendEntries!HasTerm FALSE",
            "HandleAppendEntries!matches TRUE");

    private CoverageFile() {}

    /**
     * Adds evidence to the totals in the file, which may be missing or empty. A file lock serializes parallel calls, also
     * across processes.
     *
     * @param spec the spec that the traces were validated against
     * @return the new totals
     * @throws IllegalArgumentException if the file does not contain evidence, or is for another version of the spec
     */
    public static synchronized Evidence add(Path file, Evidence evidence, TraceSpec spec) throws IOException {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            return write(file, Evidence.NONE, evidence, spec);
        }
        while (true) {
            // Keep both channels open until the write is done: closing any channel of a file releases the lock.
            try (FileChannel locked = open(file)) {
                locked.lock();
                try (FileChannel current = open(file)) {
                    if (isLockedHere(current)) {
                        return write(file, read(file, Channels.newInputStream(locked)), evidence, spec);
                    }
                }
            }
        }
    }

    /** Checks that evidence can be added to a file, before the validation. Does nothing for null. */
    public static synchronized void check(@Nullable Path file) throws IOException {
        AtomicFile.check(file);
        if (file != null && Files.isRegularFile(file)) {
            try (InputStream in = Files.newInputStream(file)) {
                read(file, in);
            }
        }
    }

    private static FileChannel open(Path file) throws IOException {
        return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    /**
     * Whether this JVM holds the lock on the file. False if the previous lock holder replaced the file while this JVM was
     * waiting, so that the lock is on the old file.
     */
    private static boolean isLockedHere(FileChannel file) throws IOException {
        try {
            file.tryLock();
            return false;
        } catch (OverlappingFileLockException e) {
            return true;
        }
    }

    private static Evidence read(Path file, InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(MAX_BYTES + 1);
        if (bytes.length > MAX_BYTES) {
            throw new IllegalArgumentException(file + NOT_COVERAGE);
        }
        try {
            return bytes.length == 0 ? Evidence.NONE : Evidence.parse(new String(bytes, StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new IllegalArgumentException(file + NOT_COVERAGE, e);
        }
    }

    private static Evidence write(Path file, Evidence before, Evidence added, TraceSpec spec) throws IOException {
        Set<Branch> branches = added.branches().keySet();
        Evidence current = before;
        if (before.events() > 0 && added.events() > 0 && !branches.isEmpty()) {
            current = relocated(before, branches);
        }
        if (current == null) {
            // Only traces without membership changes count all branches, so match against the branches of such a trace.
            TraceHeader fixed = new TraceHeader(List.of("n1"), Set.of(), Map.of());
            current = relocated(before, SpecEvaluator.of(fixed, spec).branches());
        }
        if (current == null) {
            throw new IllegalArgumentException(
                    file + ": written for a version of Raft.tla with different branches: remove the file first");
        }
        Evidence all = current.plus(added);
        AtomicFile.writeString(file, all.json() + "\n");
        return all;
    }

    /**
     * Returns the evidence with the current locations of its branches in the spec. Branches are identified by their
     * text, because their lines may have moved, and old files lack the end of each branch. A branch that the file
     * lacks has not been taken yet.
     *
     * @return null if the evidence has a branch that is not among the current ones
     */
    private static @Nullable Evidence relocated(Evidence before, Collection<Branch> current) {
        if (before.branches().keySet().equals(Set.copyOf(current))) {
            return before;
        }
        Map<Branch, Long> counts = new LinkedHashMap<>();
        List<Map.Entry<Branch, Long>> left = new ArrayList<>(before.branches().entrySet());
        for (Branch branch : current) {
            counts.put(branch, 0L);
            for (Map.Entry<Branch, Long> old : left) {
                Branch then = old.getKey();
                if (then.operator().equals(branch.operator()) && then.text().equals(branch.text())) {
                    counts.put(branch, old.getValue());
                    left.remove(old);
                    break;
                }
            }
        }
        left.removeIf(old ->
                REMOVED.contains(old.getKey().operator() + " " + old.getKey().text()));
        if (!left.isEmpty()) {
            return null;
        }
        return new Evidence(
                before.events(),
                before.safe(),
                before.byAction(),
                before.checked(),
                counts,
                before.choices(),
                before.shares(),
                before.ofNext());
    }
}
