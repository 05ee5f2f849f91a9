package dev.checkedraft.replay;

import static dev.checkedraft.trace.ReportedMessage.UNKNOWN;

import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tlc2.tool.TLCState;
import tlc2.value.impl.LogValue;

/**
 * Tells {@link StartDoubts} which parts of an event depend on an initial leader's {@code matchIndex} that the header omits.
 * The replay assumes that each follower has flushed and acknowledged all that it shares with that leader.
 */
final class GuessedMatches {
    private final TraceHeader header;
    private final boolean isStrict;

    /** The followers whose initial disk is guessed, until they acknowledge entries or restart. */
    private final Set<String> guessedDisks = new HashSet<>();

    /** @param isStrict whether only Raft.tla is allowed, whose leaders commit all that they can */
    GuessedMatches(TraceHeader header, boolean isStrict) {
        this.header = header;
        this.isStrict = isStrict;
        if (!header.observes().contains(TraceEvent.STORED)) {
            header.servers().forEach(leader -> guessedDisks.addAll(followersOf(header, leader)));
            guessedDisks.removeIf(
                    server -> ReportedState.initial(header, server).stored() != UNKNOWN);
        }
    }

    /** The servers whose {@code matchIndex} the header omits; none unless {@code leader} starts as leader. */
    static List<String> followersOf(TraceHeader header, String leader) {
        ReportedState state = ReportedState.initial(header, leader);
        return header.servers().stream()
                .filter(server -> state.leads()
                        && !server.equals(leader)
                        && !state.matchIndex().containsKey(server))
                .toList();
    }

    /** Records an event that a step has explained. */
    void record(EventValues values) {
        if (values.event.action() == TraceAction.RESTART
                || values.reported().sent().acknowledged() > 0) {
            guessedDisks.remove(values.event.node());
        }
    }

    /** The fields of an event whose values would differ if a guessed {@code matchIndex} were too high. */
    List<String> fieldsAtStake(EventValues values, TLCState before) {
        String node = values.event.node();
        Integer length = values.logLength();
        int commit = Variables.commitIndex(before, values.node);
        if (values.event.action() == TraceAction.RESTART) {
            boolean losesUncommitted =
                    length != null && length >= commit && length < LogValue.length(Variables.log(before, values.node));
            return losesUncommitted && guessedDisks.contains(node) ? List.of("log") : List.of();
        }
        boolean isInitialLeader = Variables.leads(before, values.node)
                && Variables.term(before, values.node)
                        == ReportedState.initial(header, node).currentTerm();
        return isStrict
                        && isInitialLeader
                        && !followersOf(header, node).isEmpty()
                        && values.reported().state().commitIndex() < lengthAtStart(node)
                ? List.of("commitIndex")
                : List.of();
    }

    private long lengthAtStart(String server) {
        LogSize size = ReportedState.initial(header, server).logSize();
        return size == null ? 0 : size.length();
    }
}
