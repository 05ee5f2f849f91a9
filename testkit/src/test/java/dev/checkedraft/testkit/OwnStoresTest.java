package dev.checkedraft.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.checkedraft.embedded.RecordFiles;
import dev.checkedraft.host.disk.MemoryStore;
import dev.checkedraft.host.disk.NodeIdentity;
import dev.checkedraft.host.disk.RowChange;
import dev.checkedraft.host.disk.SqliteStore;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.server.Save;
import dev.checkedraft.server.SaveEditor;
import example.FileStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs this project's stores through {@link StorageContract}. */
class OwnStoresTest {
    private static final NodeIdentity OWNER = new NodeIdentity("workload", "a", List.of("a"));

    @TempDir
    Path scratch;

    @Test
    void passAWorkloadWithEveryStep() throws Exception {
        passGeneratedWorkloads(StorageContractTest.EVERY_STEP);
    }

    @ParameterizedTest
    @MethodSource("dev.checkedraft.testkit.StorageContractTest#hundredWorkloads")
    @Tag("long") // real files
    void passGeneratedWorkloads(String workload) throws Exception {
        FileStore example = new FileStore();
        StorageContract.check(workload, example::write, example::reopen);
        try (Records records = new Records(Files.createDirectory(scratch.resolve("records")))) {
            StorageContract.check(workload, save -> records.files.write(save), records::reopen);
        }
        MemoryStore memory = new MemoryStore();
        checkHostStore(workload, () -> memory);
        checkHostStore(workload, () -> SqliteStore.open(scratch.resolve("node"), OWNER, false));
    }

    private static void checkHostStore(String workload, Callable<Store> open) throws Exception {
        try (HostStore store = new HostStore(open)) {
            StorageContract.check(workload, store::write, store::reopen);
        }
    }

    private static final class Records implements AutoCloseable {
        private static final int FILE_BYTES = 8192;

        private final Path directory;
        private RecordFiles files;

        Records(Path directory) throws IOException {
            this.directory = directory;
            files = RecordFiles.open(directory, FILE_BYTES, new ArrayList<>());
        }

        Save reopen() throws IOException {
            close();
            List<byte[]> records = new ArrayList<>();
            files = RecordFiles.open(directory, FILE_BYTES, records);
            return Save.sum(records);
        }

        @Override
        public void close() throws IOException {
            files.close();
        }
    }

    /** Uses a store as the host does: commands are nonempty text, and the rows change with each snapshot. */
    private static final class HostStore implements AutoCloseable {
        private final Callable<Store> open;
        private Store store;
        private long snapshotIndex = 0;
        private long lastIndex = 0;

        HostStore(Callable<Store> open) throws Exception {
            this.open = open;
            store = open.call();
        }

        void write(Save save) throws StoreException {
            Save text = SaveEditor.withCommands(save, bytes -> ("=" + new String(bytes, ISO_8859_1)).getBytes(UTF_8));
            store.save(new Store.Changes(text, null, save.snapshotIndex() > snapshotIndex ? rows(save) : null));
            snapshotIndex = save.snapshotIndex();
            lastIndex = save.lastIndex();
        }

        private RowChange rows(Save save) {
            long index = save.snapshotIndex();
            boolean replacesLog = save.from() == save.firstIndex() && save.from() != lastIndex + 1;
            return replacesLog
                    ? new RowChange.Install(new RowChange.Stage(index, List.of()), index, 0, 0)
                    : new RowChange.Checkpoint(index, Map.of(), 0, 0);
        }

        Save reopen() throws Exception {
            close();
            store = open.call();
            return SaveEditor.withCommands(
                    store.state(), text -> new String(text, UTF_8).substring(1).getBytes(ISO_8859_1));
        }

        @Override
        public void close() throws StoreException {
            store.close();
        }
    }
}
