package dev.checkedraft.benchmark;

import com.alipay.remoting.rpc.RpcServer;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** The store on sofa-jraft, with its default storage and transport: RocksDB with fsync, and Bolt. */
final class JRaftCluster implements KeyValueCluster {
    /** Three times the default, so that a JVM that is still warming up keeps its leader. */
    private static final int ELECTION_TIMEOUT_MILLIS = 3000;

    private final Node leader;
    private final Map<String, String> leaderRows;

    private static final class Store extends StateMachineAdapter {
        private final Map<String, String> rows = new ConcurrentHashMap<>();
        private final CompletableFuture<Store> elected;

        Store(CompletableFuture<Store> elected) {
            this.elected = elected;
        }

        @Override
        public void onApply(Iterator entries) {
            for (; entries.hasNext(); entries.next()) {
                byte[] bytes = new byte[entries.getData().remaining()];
                entries.getData().duplicate().get(bytes);
                String command = new String(bytes, StandardCharsets.UTF_8);
                int equals = command.indexOf('=');
                rows.put(command.substring(0, equals), command.substring(equals + 1));
                if (entries.done() != null) {
                    entries.done().run(Status.OK());
                }
            }
        }

        @Override
        public void onLeaderStart(long term) {
            elected.complete(this);
        }
    }

    JRaftCluster(Path directory, int firstPort) throws IOException {
        RpcFactoryHelper.rpcFactory().ensurePipeline();
        List<PeerId> peers = IntStream.range(0, 3)
                .mapToObj(k -> new PeerId("127.0.0.1", firstPort + k))
                .toList();
        CompletableFuture<Store> elected = new CompletableFuture<>();
        Map<Store, Node> nodes = new HashMap<>();
        for (PeerId peer : peers) {
            Path data = Files.createDirectories(directory.resolve("n" + peer.getPort()));
            Store store = new Store(elected);
            NodeOptions options = new NodeOptions();
            options.setElectionTimeoutMs(ELECTION_TIMEOUT_MILLIS);
            options.setInitialConf(new Configuration(peers));
            options.setFsm(store);
            options.setLogUri(data.resolve("log").toString());
            options.setRaftMetaUri(data.resolve("meta").toString());
            // The library's own factory would listen on all addresses.
            BoltRpcServer server = new BoltRpcServer(new RpcServer(peer.getIp(), peer.getPort(), true));
            RaftRpcServerFactory.addRaftRequestProcessors(server);
            nodes.put(store, new RaftGroupService("benchmark", peer, options, server).start());
        }
        Store leading = elected.orTimeout(1, TimeUnit.MINUTES).join();
        leader = nodes.get(leading);
        leaderRows = leading.rows;
    }

    @Override
    public CompletableFuture<String> write(String command) {
        CompletableFuture<String> done = new CompletableFuture<>();
        ByteBuffer bytes = ByteBuffer.wrap(command.getBytes(StandardCharsets.UTF_8));
        leader.apply(new Task(bytes, status -> complete(done, status, "")));
        return done;
    }

    @Override
    public CompletableFuture<String> read(String key) {
        CompletableFuture<String> done = new CompletableFuture<>();
        leader.readIndex(new byte[0], new ReadIndexClosure() {
            @Override
            public void run(Status status, long index, byte[] context) {
                complete(done, status, leaderRows.getOrDefault(key, ""));
            }
        });
        return done;
    }

    private static void complete(CompletableFuture<String> done, Status status, String reply) {
        if (status.isOk()) {
            done.complete(reply);
        } else {
            done.completeExceptionally(new IllegalStateException(status.toString()));
        }
    }
}
