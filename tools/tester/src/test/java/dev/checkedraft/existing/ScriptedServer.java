package dev.checkedraft.existing;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.Message.RequestVoteResponse;
import dev.checkedraft.core.Voters;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.trace.StateFields;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A minimal server for tests to override, without conflicts or crashes. Membership changes apply on commit. */
class ScriptedServer implements RaftServer {
    final List<Entry> log = new ArrayList<>();
    final Map<String, Long> matchIndex = new HashMap<>();
    Voters voters = Scripts.THREE;
    long commitIndex = 0;
    String role = "Follower";
    long term = 0;
    String id = "";
    private List<String> peers = List.of();
    Deeds did = new Deeds();

    @Override
    public List<String> abilities() {
        return List.of("members");
    }

    @Override
    public boolean changesVotersOnAppend() {
        return false;
    }

    @Override
    public void start(Config config, List<String> with, List<?> disk, Deeds effects) {
        id = config.id();
        peers = config.peers();
        did = effects;
        peers.forEach(peer -> matchIndex.put(peer, 0L));
    }

    @Override
    public void tick() {}

    @Override
    public void electionTimeout() {
        role = "Candidate";
        enterTerm(term + 1, id);
        long lastTerm = log.isEmpty() ? 0 : 1;
        peers.forEach(peer -> send(new RequestVote(term, id, peer, log.size(), lastTerm)));
    }

    @Override
    public void propose(String value) {
        append(new Entry(term, value));
    }

    @Override
    public void changeVoters(Voters next) {
        append(Entry.of(term, next));
    }

    @Override
    public void receive(Object message) {
        if (message instanceof RequestVote request) {
            enterTerm(request.term(), request.from());
            send(new RequestVoteResponse(term, id, request.from(), true));
        } else if (message instanceof RequestVoteResponse) {
            role = "Leader";
            elected();
        } else if (message instanceof AppendEntries request) {
            if (term == 0) {
                enterTerm(1, null);
            }
            request.entries().stream().skip(log.size()).toList().forEach(this::store);
            commitIndex = request.leaderCommit();
            followerCommitted();
            send(new AppendEntriesResponse(term, id, request.from(), true, log.size()));
        } else if (message instanceof AppendEntriesResponse response) {
            matchIndex.put(response.from(), response.matchIndex());
            while (commitIndex < log.size() && isHeldByQuorum(commitIndex + 1)) {
                commitIndex++;
                applyVoters();
            }
            counted();
        }
    }

    boolean isHeldByQuorum(long index) {
        return voters.quorumIndex(server -> server.equals(id) ? log.size() : matchIndex.get(server)) >= index;
    }

    void elected() {}

    void counted() {}

    void followerCommitted() {
        applyVoters();
    }

    void applyVoters() {
        log.stream()
                .limit(commitIndex)
                .filter(entry -> entry.voters() != null)
                .forEach(entry -> voters = entry.voters());
    }

    void enterTerm(long next, String vote) {
        term = next;
        did.wrote("term").term(term, vote);
        did.synced();
    }

    void store(Entry entry) {
        log.add(entry);
        did.wrote(entry).log(log.size(), List.of(entry));
        did.synced();
    }

    void append(Entry entry) {
        store(entry);
        peers.forEach(peer -> send(new AppendEntries(term, id, peer, 0, 0, log, commitIndex)));
    }

    void send(Message message) {
        did.sent(message, MessageFields.of(message));
    }

    @Override
    public StateFields state() {
        return new StateFields()
                .currentTerm(term)
                .role(role)
                .commitIndex(commitIndex)
                .matchIndex(matchIndex)
                .voters(voters);
    }
}
