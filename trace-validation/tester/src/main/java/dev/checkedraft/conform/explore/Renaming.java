package dev.checkedraft.conform.explore;

import dev.checkedraft.conform.explore.GlobalHistory.Committed;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.Voters;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A symmetry of Raft: a permutation of server names and an offset for all terms. Raft treats servers alike and only
 * compares and increments terms, so only one state per equivalence class needs to be explored.
 *
 * @param servers all servers
 * @param renamed their new names, in the same order
 * @param termShift the constant; 0 for facts and histories, of which only the names are changed
 */
record Renaming(List<String> servers, List<String> renamed, long termShift) {

    /** All permutations of the servers, the identity first, without a shift of terms. */
    static List<Renaming> all(List<String> servers) {
        List<List<String>> orders = new ArrayList<>();
        permute(new ArrayList<>(servers), 0, orders);
        return orders.stream().map(order -> new Renaming(servers, order, 0)).toList();
    }

    private static void permute(List<String> names, int from, List<List<String>> orders) {
        if (from == names.size()) {
            orders.add(List.copyOf(names));
        }
        for (int k = from; k < names.size(); k++) {
            Collections.swap(names, from, k);
            permute(names, from + 1, orders);
            Collections.swap(names, from, k);
        }
    }

    Renaming shifted(long by) {
        return new Renaming(servers, renamed, by);
    }

    String of(String server) {
        return renamed.get(servers.indexOf(server));
    }

    NodeState of(NodeState s) {
        return new NodeState(
                of(s.id()),
                s.currentTerm() + termShift,
                s.votedFor() == null ? null : of(s.votedFor()),
                s.role(),
                s.commitIndex(),
                s.votesGranted().stream().map(this::of).sorted().toList(),
                s.votesRefused().stream().map(this::of).sorted().toList(),
                ofEach(s.matchIndex()),
                ofEach(s.nextIndex()),
                ofLog(s.log()));
    }

    Voters of(Voters voters) {
        return new Voters(voters.sets().stream()
                .map(set -> set.stream().map(this::of).toList())
                .toList());
    }

    List<Entry> ofLog(List<Entry> entries) {
        return entries.stream().map(this::of).toList();
    }

    private Entry of(Entry entry) {
        Voters voters = entry.voters();
        long term = entry.term() + termShift;
        return voters == null ? entry.in(term) : Entry.of(term, of(voters));
    }

    private SortedMap<String, Long> ofEach(SortedMap<String, Long> byServer) {
        SortedMap<String, Long> result = new TreeMap<>();
        byServer.forEach((server, index) -> result.put(of(server), index));
        return result;
    }

    /** The term at index 0, which has no entry, remains 0. */
    Message of(Message message) {
        Map<String, Object> fields = message.fields();
        fields.put("term", message.term() + termShift);
        fields.put("from", of(message.from()));
        fields.put("to", of(message.to()));
        if (message instanceof RequestVote m && m.lastLogIndex() > 0) {
            fields.put("lastLogTerm", m.lastLogTerm() + termShift);
        } else if (message instanceof AppendEntries m) {
            fields.put("prevLogTerm", m.prevLogIndex() == 0 ? 0L : m.prevLogTerm() + termShift);
            fields.put("entries", ofLog(m.entries()));
        }
        return Message.of(message.kind(), fields);
    }

    GlobalHistory of(GlobalHistory history) {
        SortedMap<Long, String> leaders = new TreeMap<>();
        history.leaders().forEach((term, leader) -> leaders.put(term, of(leader)));
        List<Committed> committed = history.committed().stream()
                .map(each -> new Committed(of(each.entry()), each.term()))
                .toList();
        return new GlobalHistory(leaders, committed);
    }
}
