package dev.checkedraft.host.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.HardState;
import dev.checkedraft.host.RaftHost;
import dev.checkedraft.host.crash.FileOperation.Kind;
import dev.checkedraft.host.disk.DataDirectory;
import dev.checkedraft.host.disk.NodeIdentity;
import dev.checkedraft.host.disk.SqliteStore;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;

/** With any one block damaged or stale, a node is correct or refuses to start, unless the damage looks like a crash. */
@Tag("disk") // needs a C compiler
@EnabledOnOs(OS.LINUX)
@ExtendWith(Preloaded.class)
class CorruptionTest {
    private static final int BLOCK = FileModel.PAGE;
    private static final String WAL = Workloads.DATABASE + "-wal";

    /** The position of the page with the table {@code hard_state}. */
    private static final int TERM_BLOCK = 2 * BLOCK;

    private enum Way {
        ZEROS,
        ZERO_SECTOR,
        GARBAGE,
        FLIPPED_BIT,
        MISDIRECTED_WRITE,
        TRUNCATION,
        STALE
    }

    private record Damage(String path, int at, Way way) {}

    /** What the disk had after each fsync, oldest first. */
    private final List<Image> history = new ArrayList<>();

    private final DiskModel disk = new DiskModel();
    private SingleNode.Acknowledged acknowledged;

    @Test
    void detectsDamageAfterCloseAndInBackup() throws IOException {
        record(recording -> {
            Workloads.prepareBackups(recording);
            Workloads.run(recording, 24);
            RaftHost.backup(recording.resolve(Workload.NODE), recording.resolve(Workloads.BACKUP));
            Workloads.run(recording, 5);
            RaftHost.backup(recording.resolve(Workload.NODE), recording.resolve(Workloads.BACKUP));
        });
        check(disk.durable(), acknowledged, damage -> false);
        check(disk.durable(), new SingleNode.Copied(Workloads.BACKUP, acknowledged.commands(), true), damage -> false);
    }

    @Test
    void detectsDamageAfterKill() throws IOException {
        record(CorruptionTest::leaveWal);
        check(disk.cached(), acknowledged, damage -> false);
    }

    /** The transaction count on the disk is then out of date, so nothing shows where the WAL should end. */
    @Test
    void detectsDamageAfterPowerFailure() throws IOException {
        record(CorruptionTest::leaveWal);
        List<Integer> ends = transactionEnds(disk.durable().files().get(WAL));
        int lastTwo = ends.get(ends.size() - 3);
        check(
                disk.durable(),
                acknowledged,
                damage -> damage.path.equals(WAL) && (damage.way == Way.TRUNCATION || damage.at + BLOCK > lastTwo));
    }

    /** Right after a WAL checkpoint, only the database file has the term, and nothing else need have changed with it. */
    @Test
    void detectsStaleTermAfterWalCheckpointAndClose() throws IOException {
        NodeIdentity owner = new NodeIdentity("c", "a", List.of("a"));
        record(recording -> {
            try (Store store = Harness.openWithShortWal(DataDirectory.check(recording.resolve(Workload.NODE), owner))) {
                for (int term = 1; term <= 70; term++) {
                    store.save(new Store.Changes(
                            owner.stateOf(new DurableState(new HardState(term, "a"), List.of())), null, null));
                }
            } catch (StoreException e) {
                throw new IOException(e);
            }
        });
        Path copy = Harness.WORK.resolve("copy");
        byte[] older = null;
        for (Image image : history.subList(history.size() / 3, history.size())) {
            byte[] wal = image.files().get(WAL);
            byte[] database = image.files().get(Workloads.DATABASE);
            if (wal != null && transactionEnds(wal).size() == 1) {
                older = database;
            } else if (older != null && (wal == null || transactionEnds(wal).isEmpty())) {
                image.with(Workloads.DATABASE, withBlockOf(older, TERM_BLOCK, database, TERM_BLOCK))
                        .writeTo(copy);
                assertThrows(
                        StoreException.class,
                        () -> SqliteStore.open(Path.of(copy + Workload.NODE), owner)
                                .close());
                Harness.count(wal == null ? "refused after close" : "refused after WAL checkpoint");
            }
        }
        assertEquals(2, Harness.COUNTS.size(), Harness.COUNTS::toString);
    }

    /** Kills the node when its WAL has been reused, and has several transactions again. */
    private static void leaveWal(Recording recording) throws IOException {
        try (SingleNode node = new SingleNode(recording.resolve(Workload.NODE), SingleNode.Settings.SMALL)) {
            node.write(recording, 60, 0);
            do {
                node.write(recording, 1, 0);
            } while (transactionEnds(DiskModel.after(recording.events())
                                    .durable()
                                    .files()
                                    .get(WAL))
                            .size()
                    < 6);
        }
        recording.killAtLastPromise();
    }

    /** The positions after the commit frames that have the header's salts. */
    private static List<Integer> transactionEnds(byte[] wal) {
        ByteBuffer bytes = ByteBuffer.wrap(wal);
        int frame = 24 + BLOCK;
        List<Integer> ends = new ArrayList<>();
        for (int at = 32; at + frame <= wal.length && bytes.getLong(at + 8) == bytes.getLong(16); at += frame) {
            if (bytes.getInt(at + 4) != 0) {
                ends.add(at + frame);
            }
        }
        return ends;
    }

    private void record(Workload.Step step) throws IOException {
        for (Event event : Recording.of(List.of(), step)) {
            disk.apply(event);
            if (FileOperation.is(event, Kind.FSYNC)) {
                history.add(disk.durable());
            } else if (event instanceof SingleNode.Acknowledged promise) {
                acknowledged = promise;
            }
        }
    }

    private void check(Image intact, Promise promise, Predicate<Damage> looksLikeCrash) throws IOException {
        PowerFailures.startOn(intact, promise);
        int refused = 0;
        for (Damage damage : damages(intact.only(promise.path()))) {
            for (byte[] content : damaged(intact.files().get(damage.path), damage)) {
                Image image = intact.with(damage.path, content);
                try {
                    PowerFailures.startOn(image, promise);
                    Harness.count("harmless");
                } catch (IOException e) {
                    Harness.count("refused");
                    refused++;
                } catch (AssertionError e) {
                    assertTrue(looksLikeCrash.test(damage), damage + ": " + e);
                    // The node has lost the last writes, but its rows must be those of the earlier ones.
                    PowerFailures.startOn(image, new SingleNode.Acknowledged(promise.path(), 0));
                    Harness.count(damage.way == Way.TRUNCATION ? "undetected truncations" : "undetected at the end");
                }
            }
        }
        assertTrue(refused > 20, Harness.COUNTS::toString);
    }

    private static List<Damage> damages(Image image) {
        List<Damage> damages = new ArrayList<>();
        image.files().forEach((path, content) -> {
            for (int at = 0; at < content.length && !Image.isMapped(path); at += BLOCK) {
                for (Way way : Way.values()) {
                    boolean isSampled = path.equals(WAL) && at > 0 && !Harness.IS_LONG;
                    if (!isSampled || Harness.RANDOM.nextInt(5) == 0) {
                        damages.add(new Damage(path, at, way));
                    }
                }
            }
        });
        return damages;
    }

    /** The distinct contents that a file can have after a damage: all stale versions, or a few random ones. */
    private List<byte[]> damaged(byte[] intact, Damage damage) {
        Stream<byte[]> contents = damage.way == Way.STALE
                ? history.stream()
                        .map(image -> withBlockOf(image.files().get(damage.path), damage.at, intact, damage.at))
                : Stream.generate(() -> corrupt(intact, damage)).limit(Harness.IS_LONG ? 5 : 1);
        Set<ByteBuffer> seen = new HashSet<>(Set.of(ByteBuffer.wrap(intact)));
        return contents.filter(content -> seen.add(ByteBuffer.wrap(content))).toList();
    }

    private static byte[] corrupt(byte[] intact, Damage damage) {
        int at = damage.at;
        int length = Math.min(BLOCK, intact.length - at);
        byte[] block = Arrays.copyOfRange(intact, at, at + length);
        switch (damage.way) {
            case ZEROS -> Arrays.fill(block, (byte) 0);
            case ZERO_SECTOR -> Arrays.fill(block, 0, Math.min(length, FileModel.SECTOR), (byte) 0);
            case GARBAGE -> Harness.RANDOM.nextBytes(block);
            case FLIPPED_BIT -> {
                List<Integer> used = IntStream.range(0, length)
                        .filter(k -> k == 0 || block[k] != 0)
                        .boxed()
                        .toList();
                block[Harness.any(used)] ^= (byte) (1 << Harness.RANDOM.nextInt(8));
            }
            case MISDIRECTED_WRITE -> {
                return withBlockOf(intact, Harness.RANDOM.nextInt(intact.length) / BLOCK * BLOCK, intact, at);
            }
            default -> {
                return Arrays.copyOf(intact, at);
            }
        }
        return withBlockOf(block, 0, intact, at);
    }

    /** A copy of a file, with one block taken from a source. What the source lacks is zero. */
    private static byte[] withBlockOf(byte[] source, int from, byte[] file, int at) {
        byte[] changed = file.clone();
        if (source != null && from < source.length) {
            System.arraycopy(
                    Arrays.copyOfRange(source, from, from + BLOCK), 0, changed, at, Math.min(BLOCK, file.length - at));
        }
        return changed;
    }
}
