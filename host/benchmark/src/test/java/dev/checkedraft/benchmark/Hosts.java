package dev.checkedraft.benchmark;

import dev.checkedraft.host.HostBuilder;
import dev.checkedraft.host.RaftHost;
import dev.checkedraft.host.service.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Three hosts in this JVM, with the roles that they had after the first election. */
record Hosts(RaftHost leader, List<RaftHost> followers) {
    static Hosts start(Path directory, int firstPort, StateMachine machine, UnaryOperator<HostBuilder> settings)
            throws IOException {
        Map<String, String> members = new TreeMap<>();
        for (int k = 0; k < 3; k++) {
            members.put("n" + k, "127.0.0.1:" + (firstPort + k));
        }
        CompletableFuture<String> elected = new CompletableFuture<>();
        Map<String, RaftHost> hosts = new TreeMap<>();
        for (String id : members.keySet()) {
            HostBuilder builder = RaftHost.builder(id, members, directory.resolve(id))
                    .log(line -> System.err.println(id + ": " + line))
                    .onLeaderChange(status -> {
                        if (status.isLeader()) {
                            elected.complete(id);
                        }
                    });
            hosts.put(id, settings.apply(builder).start(machine));
        }
        RaftHost leader = hosts.remove(elected.orTimeout(1, TimeUnit.MINUTES).join());
        return new Hosts(leader, List.copyOf(hosts.values()));
    }

    long term() {
        return all().mapToLong(host -> host.status().server().term()).max().orElseThrow();
    }

    void checkAllRun() {
        if (all().anyMatch(host -> host.stopped().isDone())) {
            throw new IllegalStateException("a node has stopped");
        }
    }

    private Stream<RaftHost> all() {
        return Stream.concat(Stream.of(leader), followers.stream());
    }
}
