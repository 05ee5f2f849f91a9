package ratis;

import dev.checkedraft.core.Entry;
import dev.checkedraft.emit.Emitter;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.threads.Faults;
import dev.checkedraft.threads.Surroundings;
import dev.checkedraft.threads.ThreadedServer;
import dev.checkedraft.trace.StateFields;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A Ratis server. Its state is read under the lock that Ratis itself takes to change it.
 *
 * <p>Ratis writes to real files. {@code RatisRpc} replaces the transport, and therefore uses {@code
 * LogAppenderDefault}. The default gRPC transport has a different appender.
 */
@SuppressWarnings("SynchronizeOnNonFinalField") // the lock is Ratis's, which creates another one at each start
final class RatisServer implements ThreadedServer {
    private final RaftGroup group;
    private final Path disks;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();
    private final Map<String, FollowerInfo> followers = new ConcurrentHashMap<>();

    /** The terms of the entries that have been reported to the emitter. */
    private final List<Long> terms = new ArrayList<>();

    private Surroundings environment;
    private RatisStateMachine machine;
    private RaftServer server;
    private RaftServer.Division division;

    /** The state when it was last read; null before the first time. */
    private @Nullable StateFields lastState = null;

    /** The last entry of the snapshot that a leader has sent since the last start; null if there is none. */
    private volatile @Nullable TermIndex installed = null;

    RatisServer(RaftGroup group, Path disks) {
        this.group = group;
        this.disks = disks;
    }

    @Override
    public void start(Surroundings newEnvironment) throws IOException {
        environment = newEnvironment;
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, new RatisRpc());
        RaftServerConfigKeys.setStorageDir(
                properties, List.of(disks.resolve(newEnvironment.name()).toFile()));
        TimeDuration shortest = TimeDuration.valueOf(newEnvironment.timeout(), TimeUnit.MILLISECONDS);
        TimeDuration longest = shortest.multiply(2);
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, shortest);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, longest);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, shortest);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, longest);
        RaftServerConfigKeys.Rpc.setSleepTime(properties, TimeDuration.valueOf(20, TimeUnit.MILLISECONDS));
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        if (newEnvironment.faults() == Faults.SNAPSHOTS) {
            RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
            RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, 20);
            RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
            RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
            RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("1KB"));
        }
        Parameters parameters = new Parameters();
        parameters.put(RatisRpc.KEY, this, RatisServer.class);
        followers.clear();
        installed = null;
        machine = new RatisStateMachine(newEnvironment);
        server = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(newEnvironment.name()))
                .setGroup(group)
                .setStateMachine(machine)
                .setProperties(properties)
                .setParameters(parameters)
                .setOption(lastState == null ? RaftStorage.StartupOption.FORMAT : RaftStorage.StartupOption.RECOVER)
                .build();
        server.start();
        division = server.getDivision(group.getGroupId());
        if (lastState != null) {
            synchronized (division) {
                // Ratis stops without writing its queued entries. Their loss belongs to the Restart event, which
                // follows; only entries that were added since the log was last read belong before it.
                if (logLength(snapshotEnd()) >= terms.size()) {
                    readLog();
                }
            }
            // The last steps before the crash were taken in this state.
            newEnvironment.emitter().observed(lastState);
        }
    }

    @Override
    public void stop() throws IOException {
        server.close();
        lastState.commitIndex(commitIndex()).matchIndex(matches());
    }

    /** Adds a follower whose progress this server tracks as the leader. */
    void addFollower(FollowerInfo follower) {
        followers.put(follower.getId().toString(), follower);
    }

    // Clients ---------------------------------------------------------------------------------------------------------

    private RaftClientRequest.Builder request() {
        return RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(RaftPeerId.valueOf(environment.name()))
                .setGroupId(group.getGroupId())
                .setCallId(calls.incrementAndGet());
    }

    private CompletableFuture<RaftClientReply> ask(RaftClientRequest request) throws IOException {
        return server.submitClientRequestAsync(request)
                .thenCompose(reply -> reply.isSuccess()
                        ? CompletableFuture.completedFuture(reply)
                        : CompletableFuture.failedFuture(new IOException(reply.toString())));
    }

    @Override
    public CompletableFuture<?> write(String value) throws IOException {
        return ask(request()
                .setMessage(Message.valueOf(value))
                .setType(RaftClientRequest.writeRequestType())
                .build());
    }

    @Override
    public CompletableFuture<Long> read() throws IOException {
        return ask(request()
                        .setMessage(Message.EMPTY)
                        .setType(RaftClientRequest.readRequestType())
                        .build())
                .thenApply(reply -> Long.valueOf(reply.getMessage().getContent().toStringUtf8()));
    }

    @Override
    public void transfer(String to) throws IOException {
        var _ = server.transferLeadershipAsync(new TransferLeadershipRequest(
                client,
                RaftPeerId.valueOf(environment.name()),
                group.getGroupId(),
                calls.incrementAndGet(),
                RaftPeerId.valueOf(to),
                1000));
    }

    // Messages --------------------------------------------------------------------------------------------------------

    /** Sends a request of this server to another. */
    CompletableFuture<Object> send(Object request) {
        if (request instanceof AppendEntriesRequestProto append) {
            MessageFields fields = RatisMessages.append(append, term(RatisMessages.previous(append)));
            return environment.send(RatisMessages.to(append.getServerRequest()), request, fields);
        } else if (request instanceof InstallSnapshotRequestProto snapshot) {
            String to = RatisMessages.to(snapshot.getServerRequest());
            return environment.send(to, request, RatisMessages.snapshot(snapshot));
        } else if (request instanceof RequestVoteRequestProto vote) {
            String to = RatisMessages.to(vote.getServerRequest());
            return environment.send(to, request, vote.getPreVote() ? null : RatisMessages.vote(vote));
        }
        StartLeaderElectionRequestProto start = (StartLeaderElectionRequestProto) request;
        return environment.send(RatisMessages.to(start.getServerRequest()), request, null);
    }

    @Override
    public Reply receive(Object request) throws IOException {
        return switch (request) {
            case AppendEntriesRequestProto append -> {
                AppendEntriesReplyProto reply = server.appendEntries(append);
                yield new Reply(reply, RatisMessages.answer(append, reply));
            }
            case InstallSnapshotRequestProto snapshot -> {
                InstallSnapshotReplyProto reply = server.installSnapshot(snapshot);
                if (snapshot.getSnapshotChunk().getDone() && reply.getResult() == InstallSnapshotResult.SUCCESS) {
                    installed = TermIndex.valueOf(snapshot.getSnapshotChunk().getTermIndex());
                }
                yield new Reply(reply, RatisMessages.answer(snapshot, reply));
            }
            case RequestVoteRequestProto vote -> {
                RequestVoteReplyProto reply = server.requestVote(vote);
                yield new Reply(reply, vote.getPreVote() ? null : RatisMessages.answer(vote, reply));
            }
            default -> new Reply(server.startLeaderElection((StartLeaderElectionRequestProto) request), null);
        };
    }

    // State -----------------------------------------------------------------------------------------------------------

    @Override
    public StateFields state() {
        synchronized (division) {
            StateFields now = readState();
            lastState = now;
            return now;
        }
    }

    private long commitIndex() {
        return division.getRaftLog().getLastCommittedIndex() + 1;
    }

    private Map<String, Long> matches() {
        Map<String, Long> matches = new LinkedHashMap<>();
        followers.forEach((name, follower) -> matches.put(name, follower.getMatchIndex() + 1));
        return matches;
    }

    private StateFields readState() {
        // Read the commit index first: other threads may advance it later, beyond what the other fields explain.
        long commit = commitIndex();
        RaftPeerRole role = division.getInfo().getCurrentRole();
        Map<String, Long> matches = matches();
        readLog();
        try {
            RaftStorageMetadata stored =
                    division.getRaftStorage().getMetadataFile().getMetadata();
            String voted = stored.getVotedFor().toString();
            return new StateFields()
                    .currentTerm(stored.getTerm())
                    .votedFor(voted.isEmpty() ? null : voted)
                    .role(
                            switch (role) {
                                case LEADER -> "Leader";
                                case CANDIDATE -> "Candidate";
                                default -> "Follower";
                            })
                    .commitIndex(commit)
                    .matchIndex(matches);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The term of an entry; 0 for none. */
    long term(long index) {
        synchronized (division) {
            return index == 0 ? 0 : terms.get((int) index - 1);
        }
    }

    /**
     * The last entry of the newest snapshot; null if there is none. Ratis acknowledges a snapshot before another thread
     * has loaded it into the state machine.
     */
    private @Nullable TermIndex snapshotEnd() {
        SnapshotInfo loaded = machine.getLatestSnapshot();
        TermIndex received = installed;
        return loaded == null || (received != null && received.getIndex() > loaded.getIndex())
                ? received
                : loaded.getTermIndex();
    }

    private long logLength(@Nullable TermIndex snapshot) {
        return Math.max(division.getRaftLog().getNextIndex(), snapshot == null ? 0 : snapshot.getIndex() + 1);
    }

    private void readLog() {
        Emitter emitter = environment.emitter();
        RaftLog log = division.getRaftLog();
        TermIndex snapshot = snapshotEnd();
        if (snapshot != null) {
            install((int) snapshot.getIndex() + 1, snapshot.getTerm());
        }
        long next = logLength(snapshot);
        int same = (int) Math.min(next, terms.size());
        for (TermIndex at = same == 0 ? null : log.getTermIndex(same - 1);
                at != null && at.getTerm() != terms.get(same - 1);
                at = same == 0 ? null : log.getTermIndex(same - 1)) {
            same--;
        }
        if (same < terms.size()) {
            emitter.truncated(same + 1L);
            terms.subList(same, terms.size()).clear();
        }
        List<Entry> more = new ArrayList<>();
        try {
            for (long index = same; index < next; index++) {
                LogEntryProto entry = log.get(index);
                if (entry == null) {
                    break;
                }
                more.add(RatisMessages.entry(entry));
                terms.add(entry.getTerm());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        emitter.appended(more);
        TermIndex newest = snapshotEnd();
        if (terms.size() < next && newest != null && newest.getIndex() >= terms.size()) {
            // Another thread has compacted the log while it was read.
            install((int) newest.getIndex() + 1, newest.getTerm());
            readLog();
        }
        emitter.flushed();
    }

    /**
     * Reports an installed snapshot, which replaces the log up to its last entry. Does nothing if the log already has
     * that entry, or has grown up to it since it was last read.
     */
    private void install(int index, long term) {
        boolean has = terms.size() >= index
                ? terms.get(index - 1) == term
                : division.getRaftLog().getTermIndex(terms.size()) != null;
        if (has) {
            return;
        }
        environment.emitter().installed(index, term);
        while (terms.size() < index) {
            terms.add(term);
        }
        for (int k = 0; k < index; k++) {
            terms.set(k, term);
        }
    }
}
