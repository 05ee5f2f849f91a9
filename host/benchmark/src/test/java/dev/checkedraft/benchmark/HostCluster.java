package dev.checkedraft.benchmark;

import dev.checkedraft.host.RaftHost;
import dev.checkedraft.host.service.StateMachine;
import dev.checkedraft.host.service.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** The store on {@link RaftHost}, with its default settings. */
final class HostCluster implements KeyValueCluster {
    private final RaftHost leader;

    private static final class Store implements StateMachine {
        @Override
        public String apply(String command, Table table) {
            int equals = command.indexOf('=');
            table.put(command.substring(0, equals), command.substring(equals + 1));
            return "";
        }

        @Override
        public String query(String key, Table table) {
            return Objects.requireNonNullElse(table.get(key), "");
        }
    }

    HostCluster(Path directory, int firstPort) throws IOException {
        leader = Hosts.start(directory, firstPort, new Store(), UnaryOperator.identity())
                .leader();
    }

    @Override
    public CompletableFuture<String> write(String command) {
        return leader.write(command);
    }

    @Override
    public CompletableFuture<String> read(String key) {
        return leader.read(key);
    }
}
