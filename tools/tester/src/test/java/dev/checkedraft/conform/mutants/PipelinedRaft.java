package dev.checkedraft.conform.mutants;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * An implementation as in many libraries: it sends each entry once, has separate heartbeats, PreVote and reads at
 * followers, stores its commit index in a write of its own, and changes one voter at a time, once that is committed.
 */
public class PipelinedRaft extends MutableServer {
    private record Read(String name, String origin, int index, int round) {}

    private final Set<String> votes = new HashSet<>();
    private final Set<String> preVotes = new HashSet<>();
    private final Map<String, Integer> next = new HashMap<>();
    private final Map<String, Integer> confirmed = new HashMap<>();
    private final List<Read> reads = new ArrayList<>();
    /** The reads of this server's clients, by name, and their indexes once they are known. */
    private final Map<String, Integer> waiting = new TreeMap<>();

    private final Set<String> asked = new HashSet<>();
    private String leader = "";
    /** No change is accepted before this index is applied. */
    private int pendingChange = 0;

    private int round = 0;
    private int elapsed = 0;
    private int timeout = 0;

    @Override
    public List<String> abilities() {
        return withMembers("snapshots", "reads", "follower-reads", "prevote");
    }

    @Override
    public boolean changesVotersOnAppend() {
        return false;
    }

    @Override
    protected void recover(int storedCommit) {
        applied = snapshot.index();
        voters = snapshot.voters();
        commit = Math.max(snapshot.index(), storedCommit);
        timeout = randomTimeout();
        for (int index = snapshot.index() + 1; index <= commit; index++) {
            useVoters(index);
        }
    }

    private void useVoters(int index) {
        if (entry(index).voters() != null) {
            voters = entry(index).voters();
        }
    }

    private int changesAfter(int first) {
        int count = 0;
        for (int index = first + 1; index <= lastIndex(); index++) {
            if (entry(index).voters() != null) {
                count++;
            }
        }
        return count;
    }

    private boolean isQuorum(Set<String> servers) {
        List<String> all = voters.sets().get(0);
        int count = 0;
        for (String server : servers) {
            if (all.contains(server)) {
                count++;
            }
        }
        return count > all.size() / 2;
    }

    private void becomeFollower() {
        role = Role.Follower;
        leader = "";
        elapsed = 0;
        timeout = randomTimeout();
        preVotes.clear();
        reads.clear();
    }

    @Override
    public void tick() {
        elapsed++;
        if (role == Role.Leader && elapsed >= config.heartbeatInterval()) {
            elapsed = 0;
            for (String peer : config.peers()) {
                send(peer, term, new Heartbeat(Math.min(commit, match.getOrDefault(peer, 0))));
            }
        } else if (elapsed >= timeout) {
            electionTimeout();
        }
        finish();
    }

    @Override
    public void electionTimeout() {
        // With two changes that it does not know to be committed, its quorums need not overlap the current ones.
        if (role == Role.Leader || !voters.include(id) || changesAfter(commit) > 1) {
            leader = "";
            return;
        }
        elapsed = 0;
        timeout = randomTimeout();
        leader = "";
        if (options.contains("prevote")) {
            preVotes.clear();
            askForVotes(term + 1, true);
            countPreVote(id);
        } else {
            campaign();
        }
        finish();
    }

    private void askForVotes(long itsTerm, boolean isPreVote) {
        for (String peer : config.peers()) {
            if (voters.include(peer)) {
                send(peer, itsTerm, new Vote(lastIndex(), lastTerm(), isPreVote));
            }
        }
    }

    private void countPreVote(String voter) {
        preVotes.add(voter);
        if (isQuorum(preVotes)) {
            preVotes.clear();
            campaign();
        }
    }

    private void campaign() {
        term++;
        vote = id;
        role = Role.Candidate;
        votes.clear();
        writeTermAndVote();
        sync();
        askForVotes(term, false);
        countVote(id);
    }

    private void countVote(String voter) {
        votes.add(voter);
        if (isQuorum(votes)) {
            role = Role.Leader;
            leader = id;
            confirmed.clear();
            elapsed = 0;
            preVotes.clear();
            for (String peer : config.peers()) {
                next.put(peer, lastIndex() + 1);
                match.put(peer, 0);
            }
            pendingChange = lastIndex() + 1;
            append(Entry.noOp(term));
        }
    }

    @Override
    public void propose(String value) {
        if (role == Role.Leader) {
            append(new Entry(term, value));
            finish();
        }
    }

    @Override
    public void changeVoters(Voters wanted) {
        if (role == Role.Leader && applied >= pendingChange && wanted.sets().size() == 1) {
            pendingChange = lastIndex() + 1;
            append(Entry.of(term, wanted));
            finish();
        }
    }

    private void append(Entry entry) {
        writeLog(lastIndex() + 1, List.of(entry));
        sync();
        config.peers().forEach(this::replicate);
        advanceCommit();
    }

    private void replicate(String peer) {
        int before = next.get(peer) - 1;
        if (before < snapshot.index()) {
            send(peer, term, new Install(snapshot));
            next.put(peer, snapshot.index() + 1);
        } else {
            List<Entry> entries = entriesAfter(before);
            send(peer, term, new Append(before, termAt(before), entries, commit));
            next.put(peer, before + entries.size() + 1);
        }
    }

    private void advanceCommit() {
        List<Integer> held = new ArrayList<>();
        for (String voter : voters.sets().get(0)) {
            held.add(voter.equals(id) ? lastIndex() : match.get(voter));
        }
        held.sort(null);
        int index = held.get((held.size() - 1) / 2);
        if (index > commit && termAt(index) == term) {
            commitUpTo(index);
            config.peers().forEach(this::replicate);
        }
        if (!voters.include(id)) {
            becomeFollower();
        }
    }

    private void commitUpTo(int index) {
        if (index > commit) {
            for (int k = commit + 1; k <= index; k++) {
                useVoters(k);
            }
            commit = index;
            writeCommit();
        }
    }

    @Override
    protected void handle(Message m) {
        boolean isTrial = (m.body() instanceof Vote request && request.isPreVote())
                || (m.body() instanceof Voted response && response.isPreVote() && response.granted());
        if (m.term() > term && !isTrial) {
            term = m.term();
            vote = null;
            becomeFollower();
            writeTermAndVote();
            sync();
        }
        if (m.body() instanceof Vote request) {
            handleVote(m, request);
        } else if (m.term() < term) {
            if (m.body() instanceof Append || m.body() instanceof Heartbeat) {
                send(m.from(), term, new Appended(false, Integer.MAX_VALUE));
            }
        } else {
            handleCurrent(m);
        }
        finish();
    }

    private void handleVote(Message m, Vote request) {
        boolean isBehind = request.lastTerm() < lastTerm()
                || (request.lastTerm() == lastTerm() && request.lastIndex() < lastIndex());
        if (request.isPreVote()) {
            boolean hasLeader = !leader.isEmpty() && elapsed < config.minElectionTimeout();
            boolean grants = m.term() > term && !isBehind && !hasLeader;
            send(m.from(), grants ? m.term() : term, new Voted(grants, true));
        } else if (m.term() < term || isBehind || (vote != null && !vote.equals(m.from()))) {
            send(m.from(), term, new Voted(false, false));
        } else {
            vote = m.from();
            elapsed = 0;
            writeTermAndVote();
            sync();
            send(m.from(), term, new Voted(true, false));
        }
    }

    private void handleCurrent(Message m) {
        switch (m.body()) {
            case Voted response -> {
                if (response.granted() && response.isPreVote() && m.term() == term + 1 && !preVotes.isEmpty()) {
                    countPreVote(m.from());
                } else if (response.granted() && !response.isPreVote() && role == Role.Candidate) {
                    countVote(m.from());
                }
            }
            case Appended response -> {
                if (role == Role.Leader) {
                    handleAppended(m.from(), response);
                }
            }
            case Confirm request -> {
                confirms(request.read());
                send(m.from(), term, new Confirmed(request.round()));
            }
            case Confirmed response -> confirmed.merge(m.from(), response.round(), Math::max);
            case AskIndex request -> {
                if (asked.add(request.read())) {
                    beginRead(request.read(), m.from());
                }
            }
            case ReadIndex response -> waiting.replace(response.read(), response.index());
            default -> follow(m);
        }
    }

    private void handleAppended(String peer, Appended response) {
        if (response.success() && response.index() > match.get(peer)) {
            match.put(peer, response.index());
            next.put(peer, Math.max(next.get(peer), response.index() + 1));
            advanceCommit();
            if (role == Role.Leader && next.get(peer) <= lastIndex()) {
                replicate(peer);
            }
        } else if (!response.success() && match.get(peer) < lastIndex()) {
            int retry = Math.max(match.get(peer) + 1, Math.min(response.index(), lastIndex() + 1));
            // Entries that were sent after the rejected ones are rejected, too.
            if (retry < next.get(peer) || response.index() == Integer.MAX_VALUE) {
                next.put(peer, retry);
                replicate(peer);
            }
        }
    }

    private void follow(Message m) {
        role = Role.Follower;
        leader = m.from();
        elapsed = 0;
        preVotes.clear();
        if (m.body() instanceof Heartbeat heartbeat) {
            commitUpTo(heartbeat.commit());
            send(leader, term, new Appended(false, Integer.MAX_VALUE));
        } else if (m.body() instanceof Append request) {
            handleAppend(request);
        } else if (m.body() instanceof Install request) {
            handleInstall(request.snapshot());
        }
    }

    private void handleAppend(Append request) {
        if (request.prevIndex() < commit) {
            send(leader, term, new Appended(true, commit));
            return;
        }
        if (request.prevIndex() > lastIndex() || termAt(request.prevIndex()) != request.prevTerm()) {
            send(leader, term, new Appended(false, Math.min(request.prevIndex(), lastIndex() + 1)));
            return;
        }
        int index = request.prevIndex();
        for (Entry entry : request.entries()) {
            index++;
            if (termAt(index) != entry.term()) {
                writeLog(index, List.of(entry));
            }
        }
        commitUpTo(Math.min(request.commit(), index));
        sync();
        send(leader, term, new Appended(true, index));
    }

    private void handleInstall(Snapshot offered) {
        if (offered.index() > commit) {
            if (termAt(offered.index()) == offered.term()) {
                commitUpTo(offered.index());
            } else {
                writeSnapshot(offered);
                commit = offered.index();
                applied = offered.index();
                voters = offered.voters();
            }
        }
        sync();
        send(leader, term, new Appended(true, commit));
    }

    @Override
    public void compact() {
        finish();
        if (applied > snapshot.index()) {
            writeCompacted(new Snapshot(applied, termAt(applied), voters));
            sync();
        }
    }

    @Override
    public void read(String name) {
        readStarts(name);
        waiting.put(name, Integer.MAX_VALUE);
        if (role == Role.Leader) {
            beginRead(name, id);
        } else if (!leader.isEmpty()) {
            send(leader, term, new AskIndex(name));
        }
        finish();
    }

    private void beginRead(String name, String origin) {
        if (role == Role.Leader && termAt(commit) == term) {
            if (!origin.equals(id)) {
                readStarts(name);
            }
            round++;
            reads.add(new Read(name, origin, commit, round));
            for (String peer : config.peers()) {
                send(peer, term, new Confirm(name, round));
            }
        }
    }

    /** Applies entries, and answers reads. */
    private void finish() {
        while (applied < commit) {
            applyNext();
        }
        for (Read read : List.copyOf(reads)) {
            Set<String> heard = new HashSet<>(Set.of(id));
            for (String peer : config.peers()) {
                if (confirmed.getOrDefault(peer, 0) >= read.round()) {
                    heard.add(peer);
                }
            }
            if (isQuorum(heard)) {
                reads.remove(read);
                if (read.origin().equals(id)) {
                    waiting.replace(read.name(), read.index());
                } else {
                    tellIndex(read.origin(), read.name(), read.index());
                }
            }
        }
        for (String name : List.copyOf(waiting.keySet())) {
            if (applied >= waiting.get(name)) {
                waiting.remove(name);
                answer(name);
            }
        }
    }
}
