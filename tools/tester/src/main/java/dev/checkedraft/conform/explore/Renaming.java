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
 * compares and increments terms, so states that differ only by a renaming behave alike.
 *
 * @param servers all servers
 * @param renamed their new names, in the same order
 * @param termShift the offset added to terms; 0 when renaming facts and histories, in which only names change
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

    Renaming shifted(long offset) {
        return new Renaming(servers, renamed, offset);
    }

    String rename(String server) {
        return renamed.get(servers.indexOf(server));
    }

    NodeState rename(NodeState state) {
        return new NodeState(
                rename(state.id()),
                state.currentTerm() + termShift,
                state.votedFor() == null ? null : rename(state.votedFor()),
                state.role(),
                state.commitIndex(),
                state.votesGranted().stream().map(this::rename).sorted().toList(),
                state.votesRefused().stream().map(this::rename).sorted().toList(),
                renameKeys(state.matchIndex()),
                renameKeys(state.nextIndex()),
                renameLog(state.log()));
    }

    Voters rename(Voters voters) {
        return new Voters(voters.sets().stream()
                .map(set -> set.stream().map(this::rename).toList())
                .toList());
    }

    List<Entry> renameLog(List<Entry> entries) {
        return entries.stream().map(this::rename).toList();
    }

    private Entry rename(Entry entry) {
        Voters voters = entry.voters();
        long term = entry.term() + termShift;
        return voters == null ? entry.in(term) : Entry.of(term, rename(voters));
    }

    private SortedMap<String, Long> renameKeys(SortedMap<String, Long> byServer) {
        SortedMap<String, Long> result = new TreeMap<>();
        byServer.forEach((server, index) -> result.put(rename(server), index));
        return result;
    }

    /** Renames a message. The term of log index 0, which has no entry, remains 0. */
    Message rename(Message message) {
        Map<String, Object> fields = message.fields();
        fields.put("term", message.term() + termShift);
        fields.put("from", rename(message.from()));
        fields.put("to", rename(message.to()));
        if (message instanceof RequestVote m && m.lastLogIndex() > 0) {
            fields.put("lastLogTerm", m.lastLogTerm() + termShift);
        } else if (message instanceof AppendEntries m) {
            fields.put("prevLogTerm", m.prevLogIndex() == 0 ? 0L : m.prevLogTerm() + termShift);
            fields.put("entries", renameLog(m.entries()));
        }
        return Message.of(message.kind(), fields);
    }

    GlobalHistory rename(GlobalHistory history) {
        SortedMap<Long, String> leaders = new TreeMap<>();
        history.leaders().forEach((term, leader) -> leaders.put(term, rename(leader)));
        List<Committed> committed = history.committed().stream()
                .map(each -> new Committed(rename(each.entry()), each.term()))
                .toList();
        return new GlobalHistory(leaders, committed);
    }
}
