package dev.checkedraft.existing;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.Entry;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceAction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A small course-style implementation with separate heartbeats, and optional quirks from student solutions. */
final class QuirkServer implements RaftServer {
    enum Quirk {
        /** Its no-op rejects all other candidates of its term anyway. */
        LEADER_FORGETS_VOTE(true),
        KEEPS_VOTE_IN_NEWER_TERM(true),
        FORGETS_VOTE_AFTER_ENTRY(true),
        HEARTBEAT_RESPONSE_WITHOUT_TERM(true),
        REFUSAL_REPEATS_TERM(true),
        /** No follower reads it. */
        COMMIT_IN_HEARTBEAT(true),
        STORES_COMMIT(true),
        /** The leader goes by its own request. */
        UNUSED_LENGTH_IN_RESPONSE(true),
        /** The candidate goes by its own request. */
        VOTE_WITHOUT_TERM(true),
        /** All servers count alike. */
        ADVERTISES_NEXT_INDEX(true),
        COUNTS_OLD_VOTES(false),
        FORGETS_VOTE(false),
        KEEPS_MATCH_INDEX(false),
        /** A leader that has heard nothing for twenty election timeouts commits alone. */
        DROPS_SILENT_PEERS(false),
        NEVER_SYNCS(false),
        READS_WITHOUT_QUORUM(false);

        final boolean isHarmless;

        Quirk(boolean isHarmless) {
            this.isHarmless = isHarmless;
        }
    }

    private record Stored(long term, @Nullable String vote, List<Entry> log, int commit) {}

    /** A native message. As in an RPC, a response carries the term of its request. */
    private record Wire(
            String type,
            String from,
            long term,
            long requestTerm,
            int index,
            long logTerm,
            List<Entry> entries,
            int commit,
            boolean success) {}

    private final Set<Quirk> quirks;
    private final List<Entry> log = new ArrayList<>();
    private final Set<String> votes = new HashSet<>();
    private final Map<String, Long> matchIndex = new LinkedHashMap<>();
    private final Map<String, Integer> nextIndex = new LinkedHashMap<>();
    /** What the server does once it has stored its state. */
    private final List<Runnable> sends = new ArrayList<>();

    private Deeds did = new Deeds();
    private Random random = new Random(0);
    private String id = "";
    private List<String> peers = List.of();
    private Stored stored = new Stored(0, null, List.of(), 0);
    private String role = "Follower";
    private long term = 0;
    private @Nullable String vote = null;
    private int commit = 0;
    private int applied = 0;
    private int ticksLeft = 0;
    private int silentTicks = 0;

    QuirkServer(Quirk... quirks) {
        this.quirks = Set.of(quirks);
    }

    private boolean has(Quirk quirk) {
        return quirks.contains(quirk);
    }

    @Override
    public List<String> abilities() {
        return has(Quirk.READS_WITHOUT_QUORUM) ? List.of("reads") : List.of();
    }

    @Override
    public void start(Config config, List<String> with, List<?> disk, Deeds effects) {
        did = effects;
        id = config.id();
        peers = config.peers();
        random = new Random(new Random(config.seed() + 31L * id.hashCode() + disk.size()).nextLong());
        stored = disk.isEmpty() ? stored : (Stored) disk.get(disk.size() - 1);
        term = stored.term;
        vote = stored.vote;
        log.addAll(stored.log);
        commit = stored.commit;
        resetTimer();
    }

    private void resetTimer() {
        ticksLeft = 10 + random.nextInt(10);
    }

    private boolean leads() {
        return role.equals("Leader");
    }

    private long termAt(int index) {
        return index == 0 ? 0 : log.get(index - 1).term();
    }

    private int advertisedIndex() {
        return log.size() + (has(Quirk.ADVERTISES_NEXT_INDEX) ? 1 : 0);
    }

    @Override
    public void tick() {
        silentTicks++;
        if (--ticksLeft > 0) {
            return;
        } else if (!leads()) {
            electionTimeout();
            return;
        }
        ticksLeft = 2;
        int announced = has(Quirk.COMMIT_IN_HEARTBEAT) ? commit : 0;
        for (String to : peers) {
            send(
                    new Wire("Heartbeat", id, term, term, 0, 0, List.of(), announced, false),
                    MessageFields.heartbeat(term, id, to, announced));
        }
        finish();
    }

    @Override
    public void electionTimeout() {
        term++;
        vote = id;
        role = "Candidate";
        votes.clear();
        resetTimer();
        long lastTerm = termAt(log.size());
        for (String to : peers) {
            send(
                    new Wire("RequestVote", id, term, term, advertisedIndex(), lastTerm, List.of(), 0, false),
                    MessageFields.requestVote(term, id, to, advertisedIndex(), lastTerm));
        }
        countVote(id);
        finish();
    }

    private void countVote(String voter) {
        votes.add(voter);
        if (2 * votes.size() <= peers.size() + 1) {
            return;
        }
        role = "Leader";
        ticksLeft = 2;
        for (String peer : peers) {
            nextIndex.put(peer, log.size() + 1);
            matchIndex.put(peer, has(Quirk.KEEPS_MATCH_INDEX) ? matchIndex.getOrDefault(peer, 0L) : 0);
        }
        vote = has(Quirk.LEADER_FORGETS_VOTE) && !peers.isEmpty() ? null : vote;
        append(Entry.NO_OP);
    }

    @Override
    public void propose(String value) {
        if (leads()) {
            append(value);
            finish();
        }
    }

    @Override
    public void read(String name) {
        did.read(TraceAction.START_READ, name);
        did.read(TraceAction.ANSWER_READ, name);
    }

    private void append(String value) {
        log.add(new Entry(term, value));
        advanceCommit();
        peers.forEach(this::replicate);
    }

    private void advanceCommit() {
        long[] held = LongStream.concat(
                        LongStream.of(log.size()), matchIndex.values().stream().mapToLong(index -> index))
                .sorted()
                .toArray();
        int index = has(Quirk.DROPS_SILENT_PEERS) && silentTicks > 400 ? log.size() : (int) held[peers.size() / 2];
        if (commit < index && index <= log.size() && termAt(index) == term) {
            commit = index;
        }
    }

    private void replicate(String to) {
        int before = Math.min(nextIndex.get(to) - 1, log.size());
        List<Entry> entries = List.copyOf(log.subList(before, log.size()));
        send(
                new Wire("AppendEntries", id, term, term, before, termAt(before), entries, commit, false),
                MessageFields.appendEntries(term, id, to, before, termAt(before), entries, commit));
    }

    @Override
    public void receive(Object message) {
        Wire m = (Wire) message;
        silentTicks = 0;
        if (m.term > term) {
            if (leads()) {
                resetTimer();
            }
            term = m.term;
            role = "Follower";
            vote = has(Quirk.KEEPS_VOTE_IN_NEWER_TERM) && !m.type.equals("RequestVote") ? vote : null;
        }
        switch (m.type) {
            case "RequestVote" -> handleRequestVote(m);
            case "RequestVoteResponse" -> {
                if (role.equals("Candidate") && m.success && (m.requestTerm == term || has(Quirk.COUNTS_OLD_VOTES))) {
                    countVote(m.from);
                }
            }
            case "AppendEntriesResponse" -> handleResponse(m);
            default -> follow(m);
        }
        finish();
    }

    private void handleRequestVote(Wire m) {
        long lastTerm = termAt(log.size());
        boolean isUpToDate = m.logTerm == lastTerm ? m.index >= advertisedIndex() : m.logTerm > lastTerm;
        boolean grants = m.term == term && isUpToDate && (vote == null || vote.equals(m.from));
        long sentTerm = has(Quirk.REFUSAL_REPEATS_TERM) ? m.term : term;
        if (grants) {
            vote = m.from;
            sentTerm = has(Quirk.VOTE_WITHOUT_TERM) ? 0 : term;
            resetTimer();
        }
        send(
                new Wire("RequestVoteResponse", id, sentTerm, m.term, 0, 0, List.of(), 0, grants),
                MessageFields.requestVoteResponse(sentTerm, id, m.from, grants));
    }

    private void handleResponse(Wire m) {
        if (leads() && m.success && m.term == term) {
            matchIndex.merge(m.from, (long) m.index, Math::max);
            nextIndex.put(m.from, matchIndex.get(m.from).intValue() + 1);
            advanceCommit();
        } else if (leads() && !m.success) {
            nextIndex.merge(m.from, m.index == 0 ? Integer.MAX_VALUE : m.index, Math::min);
            replicate(m.from);
        }
    }

    private void follow(Wire m) {
        boolean isCurrent = m.term == term;
        if (isCurrent) {
            role = "Follower";
            resetTimer();
        }
        if (m.type.equals("Heartbeat")) {
            respond(m, has(Quirk.HEARTBEAT_RESPONSE_WITHOUT_TERM) ? 0 : term, false, 0);
        } else if (!isCurrent || m.index > log.size() || termAt(m.index) != m.logTerm) {
            respond(m, term, false, Math.min(m.index, log.size() + 1));
        } else {
            int last = m.index;
            for (Entry entry : m.entries) {
                if (++last > log.size() || termAt(last) != entry.term()) {
                    log.subList(last - 1, log.size()).clear();
                    log.add(entry);
                }
            }
            commit = Math.max(commit, Math.min(last, m.commit));
            respond(m, term, true, last);
        }
        boolean hasEntry = termAt(log.size()) == term;
        if (isCurrent && (has(Quirk.FORGETS_VOTE) || (hasEntry && has(Quirk.FORGETS_VOTE_AFTER_ENTRY)))) {
            vote = null;
        }
    }

    private void respond(Wire request, long sentTerm, boolean success, int index) {
        int described = success && has(Quirk.UNUSED_LENGTH_IN_RESPONSE) ? log.size() : index;
        send(
                new Wire("AppendEntriesResponse", id, sentTerm, request.term, index, 0, List.of(), 0, success),
                MessageFields.appendEntriesResponse(sentTerm, id, request.from, success, described));
    }

    private void send(Wire message, MessageFields description) {
        sends.add(() -> did.sent(message, description));
    }

    /** Stores, sends and applies. */
    private void finish() {
        Stored now = new Stored(term, vote, List.copyOf(log), has(Quirk.STORES_COMMIT) ? commit : 0);
        if (!now.equals(stored)) {
            Deeds.Written written = did.wrote(now).term(term, vote);
            if (!now.log.equals(stored.log)) {
                written.log(1, now.log);
            }
            if (!has(Quirk.NEVER_SYNCS)) {
                did.synced();
            }
        }
        stored = now;
        sends.forEach(Runnable::run);
        sends.clear();
        for (; applied < Math.min(commit, log.size()); applied++) {
            did.applied(applied + 1L, log.get(applied).value());
        }
    }

    @Override
    public StateFields state() {
        StateFields state =
                new StateFields().currentTerm(term).votedFor(vote).role(role).commitIndex(commit);
        return leads() ? state.matchIndex(matchIndex) : state;
    }
}
