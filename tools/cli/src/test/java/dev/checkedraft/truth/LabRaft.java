package dev.checkedraft.truth;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A small Raft with members, snapshots and reads, and some {@link Trait}s. Each input leaves its effects in lists. */
final class LabRaft {
    /** All that a server stores. The entries of its snapshot stay in the log, but are never sent alone. */
    record Disk(long term, @Nullable String vote, List<Entry> log, int snapshot, int applied) {}

    /**
     * A message. A snapshot is an AppendEntries with all its entries.
     *
     * @param index the index that a request names, or up to which a response acknowledges
     * @param shown the matchIndex of a response as the Raft fills it in
     */
    record Wire(
            String type,
            String from,
            String to,
            long term,
            int index,
            long logTerm,
            List<Entry> entries,
            int commit,
            boolean flag,
            int shown,
            String read) {
        boolean isSnapshot() {
            return type.equals("AppendEntries") && flag;
        }
    }

    record Applied(int index, String value) {}

    record ReadEvent(String event, String name) {}

    private record Read(int index, Set<String> confirmed) {}

    final String id;
    private final List<String> peers;
    private final Voters firstVoters;
    private final Set<Trait> traits;

    long term;

    @Nullable
    String vote;

    final List<Entry> log;
    int snapshot;
    int commit;
    int applied;
    String role = "Follower";
    private final Set<String> votes = new HashSet<>();
    private final Map<String, Integer> match = new HashMap<>();
    private final Map<String, Integer> next = new HashMap<>();
    private final Map<String, Read> reads = new LinkedHashMap<>();

    // The effects of the last input.
    final List<Wire> sent = new ArrayList<>();
    final List<Applied> values = new ArrayList<>();
    final List<ReadEvent> readEvents = new ArrayList<>();
    /** The end of the snapshot that it has accepted, whether or not it needed it; 0 if there is none. */
    int acceptedSnapshot;

    boolean hasInstalled;
    boolean syncs;

    LabRaft(String id, List<String> servers, Voters firstVoters, Set<Trait> traits, @Nullable Disk stored) {
        this.id = id;
        this.peers = servers.stream().filter(server -> !server.equals(id)).toList();
        this.firstVoters = firstVoters;
        this.traits = traits;
        Disk disk = stored == null ? firstDisk(id, traits) : stored;
        term = has(Trait.RESTART_LOSES_TERM) && disk.term > 1 ? disk.term - 1 : disk.term;
        vote = has(Trait.RESTART_LOSES_VOTE) || term < disk.term ? null : disk.vote;
        log = new ArrayList<>(disk.log);
        if (has(Trait.RESTART_LOSES_ENTRY) && stored != null && log.size() > disk.snapshot) {
            log.remove(log.size() - 1);
        }
        snapshot = disk.snapshot;
        commit = snapshot;
        applied = has(Trait.RESTART_SKIPS_LOG) && stored != null ? log.size() : Math.max(snapshot, disk.applied);
    }

    static Disk firstDisk(String id, Set<Trait> traits) {
        boolean hasEntry = traits.contains(Trait.FIRST_SERVER_STARTS_WITH_ENTRY);
        long term = hasEntry || traits.contains(Trait.STARTS_IN_TERM_ONE) ? 1 : 0;
        return new Disk(term, null, hasEntry && id.equals("n1") ? List.of(Entry.noOp(1)) : List.of(), 0, 0);
    }

    private boolean has(Trait trait) {
        return traits.contains(trait);
    }

    Disk disk() {
        return new Disk(term, vote, List.copyOf(log), snapshot, has(Trait.DURABLE_STATE_MACHINE) ? applied : 0);
    }

    /** Handles one of the inputs below. */
    void handle(Runnable input) {
        sent.clear();
        values.clear();
        readEvents.clear();
        acceptedSnapshot = 0;
        hasInstalled = false;
        syncs = true;
        input.run();
        if (!has(Trait.APPLIES_AT_TICKS)) {
            apply();
        }
        reads.entrySet().removeIf(read -> {
            boolean isConfirmed = has(Trait.READS_UNCONFIRMED) || voters().isQuorum(read.getValue().confirmed);
            return leads()
                    && isConfirmed
                    && applied >= read.getValue().index
                    && readEvents.add(new ReadEvent("AnswerRead", read.getKey()));
        });
    }

    private void apply() {
        if (has(Trait.SKIPS_AFTER_COMPACTION) && snapshot == applied && applied > 0 && commit > applied + 1) {
            applied++;
        }
        for (; applied < Math.min(commit, log.size()); applied++) {
            values.add(new Applied(applied + 1, log.get(applied).value()));
        }
    }

    boolean leads() {
        return role.equals("Leader");
    }

    long termAt(int index) {
        return index == 0 || index > log.size() ? 0 : log.get(index - 1).term();
    }

    private int lastChange() {
        int index = log.size();
        while (index > 0 && log.get(index - 1).voters() == null) {
            index--;
        }
        return index;
    }

    Voters voters() {
        return lastChange() == 0 ? firstVoters : log.get(lastChange() - 1).voters();
    }

    boolean mayStand() {
        return !leads() && voters().include(id);
    }

    /** Whether it leads, and has committed an entry of its term and its last change of voters. */
    boolean isSettled() {
        return leads() && termAt(commit) == term && lastChange() <= commit;
    }

    private void send(String type, String to, long itsTerm, int index, boolean flag, int shown, String read) {
        sent.add(new Wire(type, id, to, itsTerm, index, 0, List.of(), 0, flag, shown, read));
    }

    // Inputs ----------------------------------------------------------------------------------------------------------

    void tick() {
        apply();
        if (leads()) {
            peers.forEach(this::replicate);
        }
    }

    void campaign() {
        if (mayStand()) {
            term += has(Trait.SKIPS_TERMS) ? 2 : 1;
            vote = id;
            role = "Candidate";
            votes.clear();
            votes.add(id);
            long lastTerm = has(Trait.ADVERTISES_ITS_TERM) && !log.isEmpty() ? term : termAt(log.size());
            peers.forEach(to -> sent.add(
                    new Wire("RequestVote", id, to, term, advertised(), lastTerm, List.of(), 0, false, 0, "")));
        }
    }

    private int advertised() {
        return log.size() + (has(Trait.ADVERTISES_NEXT_INDEX) ? 1 : 0);
    }

    void propose(String value) {
        if (leads()) {
            append(new Entry(term, value));
        }
    }

    void change(Voters others) {
        if (isSettled()) {
            append(Entry.of(term, others));
        }
    }

    void compact() {
        snapshot = Math.max(snapshot, Math.min(applied, Math.min(commit, log.size())));
    }

    void read(String name) {
        if (leads() && termAt(commit) == term) {
            reads.put(name, new Read(commit, new HashSet<>(Set.of(id))));
            readEvents.add(new ReadEvent("StartRead", name));
            peers.forEach(to -> send("Confirm", to, term, 0, false, 0, name));
        }
    }

    void receive(Wire m) {
        if (m.type.equals("Confirm") && m.term == term) {
            readEvents.add(new ReadEvent("ConfirmRead", m.read));
            send("Confirmed", m.from, term, 0, false, 0, m.read);
        } else if (m.type.equals("Confirmed") && m.term == term && reads.containsKey(m.read)) {
            reads.get(m.read).confirmed.add(m.from);
        } else if (m.read.isEmpty()) {
            if (m.term > term) {
                term = m.term;
                vote = null;
                role = "Follower";
            }
            switch (m.type) {
                case "RequestVote" -> handleRequestVote(m);
                case "RequestVoteResponse" -> countVote(m);
                case "AppendEntries" -> follow(m);
                default -> countCopy(m);
            }
        }
    }

    private void handleRequestVote(Wire m) {
        long lastTerm = termAt(log.size());
        boolean isUpToDate = m.logTerm == lastTerm ? m.index >= advertised() : m.logTerm > lastTerm;
        boolean isFree = vote == null || vote.equals(m.from) || (has(Trait.VOTES_TWICE) && role.equals("Follower"));
        boolean grants = m.term == term
                && ((isFree && (isUpToDate || has(Trait.VOTES_FOR_ANY_LOG)))
                        || (leads() && has(Trait.LEADER_VOTES_AGAIN)));
        vote = grants ? m.from : vote;
        send("RequestVoteResponse", m.from, has(Trait.REFUSAL_REPEATS_TERM) ? m.term : term, 0, grants, 0, "");
    }

    private void countVote(Wire m) {
        if (role.equals("Candidate") && m.term == term && (m.flag || has(Trait.COUNTS_REFUSED_VOTES))) {
            votes.add(m.from);
            if (voters().isQuorum(votes)) {
                role = "Leader";
                vote = has(Trait.LEADER_FORGETS_VOTE) ? null : vote;
                reads.clear();
                peers.forEach(peer -> match.put(peer, 0));
                peers.forEach(peer -> next.put(peer, log.size() + 1));
                append(Entry.noOp(term));
            }
        }
    }

    private void append(Entry entry) {
        log.add(entry);
        commit = has(Trait.COMMITS_ALONE) ? log.size() : commit;
        peers.forEach(this::replicate);
    }

    private void replicate(String to) {
        int before = Math.min(next.get(to) - 1, log.size());
        boolean isSnapshot = before < snapshot;
        int from = isSnapshot ? 0 : before;
        List<Entry> entries = List.copyOf(log.subList(from, isSnapshot ? snapshot : Math.min(log.size(), from + 2)));
        if (has(Trait.SENDS_NO_OP_FOR_VALUE) && to.equals(peers.get(0)) && entries.size() == 1 && !isSnapshot) {
            entries = List.of(
                    entries.get(0).voters() == null ? Entry.noOp(entries.get(0).term()) : entries.get(0));
        }
        sent.add(new Wire(
                "AppendEntries",
                id,
                to,
                term,
                from,
                termAt(from),
                entries,
                isSnapshot ? snapshot : commit,
                isSnapshot,
                0,
                ""));
    }

    private void countCopy(Wire m) {
        if (!leads() || m.term != term) {
            return;
        } else if (m.flag || has(Trait.COUNTS_REFUSED_ENTRIES)) {
            match.merge(m.from, m.flag ? m.index : log.size(), Math::max);
        }
        int before = next.get(m.from);
        next.put(m.from, m.flag ? Math.max(before, m.index + 1) : Math.max(1, Math.min(before, m.index)));
        for (int index = log.size(); index > commit; index--) {
            Set<String> holders = new HashSet<>(Set.of(id));
            for (String peer : peers) {
                holders.add(match.get(peer) >= index ? peer : id);
            }
            boolean isOnAll = has(Trait.COMMITS_WHAT_ALL_HOLD) && holders.size() > peers.size() && lastChange() == 0;
            commit = isOnAll || (termAt(index) == term && voters().isQuorum(holders)) ? index : commit;
        }
        if (next.get(m.from) != before) {
            replicate(m.from);
        }
    }

    private void follow(Wire m) {
        role = m.term == term ? "Follower" : role;
        boolean fits = m.index <= log.size() && (termAt(m.index) == m.logTerm || has(Trait.PREVIOUS_TERM_UNCHECKED));
        if (m.term < term || !fits) {
            // The leader of a later term learns nothing from the refusal of an old request.
            send(
                    "AppendEntriesResponse",
                    m.from,
                    term,
                    m.term < term ? Integer.MAX_VALUE : Math.min(m.index, log.size() + 1),
                    false,
                    m.index,
                    "");
            return;
        }
        int last = m.index + m.entries.size();
        acceptedSnapshot = m.isSnapshot() ? last : 0;
        hasInstalled = m.isSnapshot() && termAt(last) != m.entries.get(last - 1).term() && last > snapshot;
        if (hasInstalled) {
            log.clear();
            log.addAll(m.entries);
            snapshot = last;
            applied = last;
            syncs = !has(Trait.SNAPSHOT_NOT_SYNCED);
        }
        for (int index = Math.max(m.index, snapshot) + 1; index <= last && !m.isSnapshot(); index++) {
            Entry entry = m.entries.get(index - m.index - 1);
            if (index > log.size() || (termAt(index) != entry.term() && !has(Trait.KEEPS_CONFLICTS))) {
                log.subList(index - 1, log.size()).clear();
                log.add(entry);
            }
        }
        commit = Math.max(commit, Math.min(has(Trait.FOLLOWER_COMMITS_BEYOND_REQUEST) ? log.size() : last, m.commit));
        send(
                "AppendEntriesResponse",
                m.from,
                term,
                last,
                true,
                has(Trait.UNUSED_LENGTH_IN_RESPONSE) ? log.size() : last,
                "");
    }
}
