package jraft;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RaftRpcFactory;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.SPI;
import com.google.protobuf.Message;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The transport, found by sofa-jraft's service loader. It hands each request to the {@link JRaftServer} that sends
 * it.
 */
@SPI(priority = 1)
public final class JRaftRpc implements RaftRpcFactory {
    @Override
    public void registerProtobufSerializer(String className, Object... arguments) {}

    @Override
    public RpcClient createRpcClient(@Nullable ConfigHelper<RpcClient> helper) {
        return new Client(JRaftServer.starting());
    }

    @Override
    public RpcServer createRpcServer(Endpoint endpoint, @Nullable ConfigHelper<RpcServer> helper) {
        throw new UnsupportedOperationException("requests are handed to the node directly");
    }

    /** A client that is always connected. The simulated network may still lose its messages. */
    private record Client(JRaftServer server) implements RpcClient {
        @Override
        public boolean init(RpcOptions options) {
            return true;
        }

        @Override
        public void shutdown() {}

        @Override
        public boolean checkConnection(Endpoint endpoint) {
            return true;
        }

        @Override
        public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
            return true;
        }

        @Override
        public void closeConnection(Endpoint endpoint) {}

        @Override
        public void registerConnectEventListener(ReplicatorGroup replicators) {}

        @Override
        public Object invokeSync(Endpoint to, Object request, @Nullable InvokeContext context, long timeout) {
            throw new UnsupportedOperationException("sofa-jraft makes synchronous calls only to connect");
        }

        @Override
        public void invokeAsync(
                Endpoint to, Object request, @Nullable InvokeContext context, InvokeCallback callback, long timeout) {
            server.send(to, (Message) request, callback);
        }
    }
}
