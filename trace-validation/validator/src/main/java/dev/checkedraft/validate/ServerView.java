package dev.checkedraft.validate;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.Variables;
import java.util.ArrayList;
import java.util.List;
import tlc2.tool.TLCState;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.Value;

/** A server's variables in the only state of the spec that explains the trace so far. */
public final class ServerView {
    private final TLCState state;
    private final Value server;
    private final long baseTerm;
    private final int baseLog;

    ServerView(TLCState state, Value server) {
        this(state, server, 0, 0);
    }

    private ServerView(TLCState state, Value server, long baseTerm, int baseLog) {
        this.state = state;
        this.server = server;
        this.baseTerm = baseTerm;
        this.baseLog = baseLog;
    }

    /**
     * A view with absolute terms and indexes, for a trace whose numbers are relative to a bootstrapped cluster.
     *
     * @param term the term in which the cluster started
     * @param log the number of entries that it started with, which the view shows as no-ops of term 1
     */
    public ServerView from(long term, int log) {
        return new ServerView(state, server, term, log);
    }

    public boolean leads() {
        return Variables.leads(state, server);
    }

    public long currentTerm() {
        return baseTerm + Variables.term(state, server);
    }

    /** Whether the server has voted in its current term. */
    public boolean hasVoted() {
        return !votedFor().isEmpty();
    }

    /** The candidate that the server voted for in its current term; empty if none. */
    public String votedFor() {
        return Variables.text(value("votedFor"));
    }

    public int commitIndex() {
        int known = Variables.commitIndex(state, server);
        return known == 0 ? 0 : baseLog + known;
    }

    public int lastIndex() {
        return baseLog + LogValue.length(value("log"));
    }

    /** The term of the entry at an index; 0 at index 0. */
    public long termAt(int index) {
        return index == 0 ? 0 : entries(index - 1, 1).get(0).term();
    }

    /** The {@code count} entries after an index. */
    public List<Entry> entries(int after, int count) {
        List<Entry> entries = new ArrayList<>();
        for (int index = after + 1; index <= Math.min(baseLog, after + count); index++) {
            entries.add(Entry.noOp(1));
        }
        int first = Math.max(0, after - baseLog) + 1;
        int last = Math.max(0, after + count - baseLog);
        for (Entry entry : Entries.list(LogValue.subSeq(value("log"), first, last))) {
            entries.add(entry.in(baseTerm + entry.term()));
        }
        return entries;
    }

    /** The index of the last configuration in its log; 0 if there is none. */
    public int votersIndex() {
        int index = LogValue.lastConfig(value("log"), Integer.MAX_VALUE);
        return index == 0 ? 0 : baseLog + index;
    }

    /** The configuration that the server uses, in a cluster that started with {@code first}. */
    public Voters voters(Voters first) {
        int index = votersIndex();
        Voters last =
                index == 0 ? null : Entries.get(value("log"), index - baseLog).voters();
        return last == null ? first : last;
    }

    /** Whether this leader's {@code matchIndex} for another server covers its whole log. */
    public boolean knowsWhole(String peer) {
        return Variables.at(value("matchIndex"), peer) instanceof IntValue index
                && index.val == LogValue.length(value("log"));
    }

    private Value value(String variable) {
        return Variables.valueAt(state, variable, server);
    }
}
