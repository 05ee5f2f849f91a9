package ratis;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A transport for Ratis. Leaders use Ratis's default LogAppender, as with its Netty transport. */
public final class RatisRpc implements RpcType {
    static final String KEY = "checkedraft.server";

    @Override
    public String name() {
        return getClass().getName();
    }

    @Override
    public ServerFactory newFactory(Parameters parameters) {
        RatisServer sender = parameters.getNonNull(KEY, RatisServer.class);
        return new ServerFactory() {
            @Override
            public RpcType getRpcType() {
                return RatisRpc.this;
            }

            @Override
            public LogAppender newLogAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
                sender.addFollower(follower);
                return LogAppender.newLogAppenderDefault(server, state, follower);
            }

            @Override
            public RaftServerRpc newRaftServerRpc(RaftServer server) {
                return new Rpc(sender);
            }
        };
    }

    private final class Rpc implements RaftServerRpc {
        private final RatisServer sender;

        Rpc(RatisServer sender) {
            this.sender = sender;
        }

        /** Sends a request and waits for the reply. Ratis interrupts the thread if it no longer needs a vote. */
        private <R> R call(Object request, Class<R> answer) throws IOException {
            try {
                return answer.cast(sender.send(request).get());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException();
            } catch (ExecutionException e) {
                throw new IOException(e.getCause());
            }
        }

        @Override
        public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
            return call(request, RequestVoteReplyProto.class);
        }

        @Override
        public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
            return call(request, AppendEntriesReplyProto.class);
        }

        @Override
        public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
            return call(request, InstallSnapshotReplyProto.class);
        }

        @Override
        public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
                throws IOException {
            return call(request, StartLeaderElectionReplyProto.class);
        }

        @Override
        public void start() {}

        @Override
        public void close() {}

        @Override
        public @Nullable InetSocketAddress getInetSocketAddress() {
            return null;
        }

        @Override
        public void addRaftPeers(Collection<RaftPeer> peers) {}

        @Override
        public void handleException(RaftPeerId id, Exception e, boolean reconnect) {}

        @Override
        public RpcType getRpcType() {
            return RatisRpc.this;
        }
    }
}
