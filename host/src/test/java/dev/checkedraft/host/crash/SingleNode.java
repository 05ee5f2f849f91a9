package dev.checkedraft.host.crash;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.HostBuilder;
import dev.checkedraft.host.Hosts;
import dev.checkedraft.host.RaftHost;
import dev.checkedraft.host.disk.DataDirectory;
import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.net.HostEnvironment;
import dev.checkedraft.host.service.RaftException;
import dev.checkedraft.host.snapshot.MemoryLimits;
import dev.checkedraft.server.ServerBuilder;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** A real host that is a cluster by itself, and its client. Its clock stands still, and it ticks only until it leads. */
final class SingleNode implements Closeable {
    private static final long PID = ProcessHandle.current().pid();

    /** A loopback address of this process alone, so that no other test takes the port between two starts. */
    private static final Map<String, String> MEMBERS =
            Map.of("a", "127.1." + PID / 256 % 256 + "." + PID % 256 + ":" + Hosts.freePort());

    enum Settings {
        /** The default store and limits. */
        DEFAULT,
        /** Checkpoints of the rows and of the WAL after a few writes. */
        SMALL,
        /** The same, with a trace. */
        TRACED
    }

    /** The node has acknowledged this many commands. */
    record Acknowledged(String path, int commands) implements Promise {
        @Override
        public void check(Path copy) throws IOException {
            try (SingleNode node = new SingleNode(copy, Settings.DEFAULT)) {
                int found = node.count();
                assertTrue(found >= commands, "has only " + found + " commands");
                await(node.host.write(Integer.toString(found)));
            }
        }
    }

    /** A backup or a restored directory has this many commands. While it is being made, it may be missing. */
    record Copied(String path, int commands, boolean mustExist) implements Promise {
        @Override
        public void check(Path copy) throws IOException {
            if (!Files.exists(copy)) {
                assertFalse(mustExist, "is missing");
            } else if (Files.isDirectory(copy)) {
                new Acknowledged(path, commands).check(copy);
            } else {
                RaftHost.restore(copy, copy.resolveSibling("check"), List.of("a"), new Commands());
                check(copy.resolveSibling("check/a"));
            }
        }
    }

    private record Environment(Settings settings, CompletableFuture<Boolean> elected) implements HostEnvironment {
        @Override
        public long nanoTime() {
            return 0;
        }

        @Override
        public long supervisionTime() {
            return 0;
        }

        @Override
        public long tickDelay(long nanos) {
            return elected.isDone() ? TimeUnit.DAYS.toNanos(1) : TimeUnit.MILLISECONDS.toNanos(1);
        }

        @Override
        public void adjust(ServerBuilder builder) {
            builder.heartbeatInterval(1).electionTimeout(2, 3);
        }

        @Override
        public MemoryLimits limits(long memory) {
            return settings == Settings.DEFAULT
                    ? MemoryLimits.of(memory)
                    : new MemoryLimits(3, 100, 1 << 24, 1 << 24, 8);
        }

        @Override
        public Store openStore(DataDirectory directory) throws StoreException {
            return settings == Settings.DEFAULT
                    ? HostEnvironment.super.openStore(directory)
                    : Harness.openWithShortWal(directory);
        }
    }

    private final RaftHost host;

    SingleNode(Path directory, Settings settings) throws IOException {
        CompletableFuture<Boolean> elected = new CompletableFuture<>();
        HostBuilder builder = RaftHost.builder("a", MEMBERS, directory)
                .environment(new Environment(settings, elected))
                .executor(Runnable::run)
                .log(line -> {})
                .onLeaderChange(status -> {
                    if (status.isLeader()) {
                        elected.complete(true);
                    }
                });
        host = (settings == Settings.TRACED ? builder.trace(1 << 24) : builder).start(new Commands());
        await(CompletableFuture.anyOf(elected, host.stopped()));
    }

    /** The number of commands in the rows, which must be right. */
    private int count() throws IOException {
        int count = Integer.parseInt(await(host.read("")));
        assertTrue(count >= 0, "has wrong rows");
        return count;
    }

    /** Writes the next commands one by one, and records each reply as a promise. Returns how many the node then has. */
    int write(Recording recording, int commands, int padding) throws IOException {
        int before = count();
        for (Event event : recording.events()) {
            assertFalse(event instanceof Acknowledged earlier && earlier.commands > before, () -> "has lost " + event);
        }
        recording.add(new Acknowledged(Workload.NODE, before));
        for (int number = before; number < before + commands; number++) {
            Promise promise = new Acknowledged(Workload.NODE, number + 1);
            await(host.write(number + " ".repeat(padding)).thenRun(() -> recording.add(promise)));
        }
        return before + commands;
    }

    private static <T> T await(CompletableFuture<T> future) throws IOException {
        try {
            return future.orTimeout(5, TimeUnit.MINUTES).join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof IOException || e.getCause() instanceof RaftException) {
                throw new IOException(e.getCause());
            }
            throw e;
        }
    }

    /** Also throws if the node has stopped by itself. */
    @Override
    public void close() throws IOException {
        host.close();
        await(host.stopped());
    }
}
