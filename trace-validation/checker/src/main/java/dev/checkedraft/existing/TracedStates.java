package dev.checkedraft.existing;

import static dev.checkedraft.existing.ReportedFields.matchOfSender;
import static dev.checkedraft.existing.ReportedFields.number;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.trace.Membership;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceEvent;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Selects what the trace gets of a server's reported states. */
final class TracedStates {
    private final String name;
    private final SimulatedDisk disk;
    private final boolean changesVoters;

    /** Whether a change of voters takes effect only once it is committed. */
    private final boolean votersWaitForCommit;

    /** The index of the voters with which the server restarted. It knows them to be committed, whatever it reports. */
    private long votersCommitted = 0;

    TracedStates(String name, @Nullable Membership membership, SimulatedDisk disk) {
        this.name = name;
        this.disk = disk;
        changesVoters = membership != null;
        votersWaitForCommit = membership != null && !membership.onAppend();
    }

    /** @param committed the server's commit index before its crash */
    void restarted(StateFields state, long committed) {
        Object voters = votersWaitForCommit ? state.map().get(TraceEvent.VOTERS) : null;
        List<Entry> log = disk.log();
        int index = voters == null ? 0 : (int) Math.min(committed, log.size());
        while (index > 0 && !Objects.equals(voters, log.get(index - 1).voters())) {
            index--;
        }
        votersCommitted = index;
    }

    /**
     * The fields of a state that go into the trace: voters only if they change in this run, otherwise matchIndex. The
     * trace format cannot express that a leader drops the matchIndex of a removed server. The validator then derives
     * matchIndex from acknowledgements, so it is only traced where a refusal raises it.
     *
     * @param input the message that the server handled since {@code before}; null if none
     */
    StateFields of(StateFields before, StateFields reported, @Nullable MessageFields input) {
        if (!changesVoters) {
            return reported.without(TraceEvent.VOTERS);
        }
        StateFields state = hasUnusedVoters(before, reported) ? reported.without(TraceEvent.VOTERS) : reported;
        if (number(state.map(), "commitIndex") < votersCommitted) {
            state = state.without("commitIndex").commitIndex(votersCommitted);
        }
        boolean countsRefusal = input != null
                && Boolean.FALSE.equals(input.map().get("success"))
                && matchOfSender(reported, input) > matchOfSender(before, input);
        return countsRefusal ? state : state.without("matchIndex");
    }

    /**
     * Whether a follower reports voters that may differ from its log: its state machine applies changes later, or it has
     * learned them when it was invited to join. It does not use them before it starts an election, and they are checked
     * then.
     */
    private boolean hasUnusedVoters(StateFields before, StateFields state) {
        Map<String, Object> fields = state.map();
        if (!(fields.get(TraceEvent.VOTERS) instanceof Voters voters) || !"Follower".equals(fields.get("role"))) {
            return false;
        }
        return votersWaitForCommit
                && (!voters.include(name)
                        || Objects.equals(voters, before.map().get(TraceEvent.VOTERS))
                        || disk.log().stream()
                                .limit(number(fields, "commitIndex"))
                                .anyMatch(entry -> Objects.equals(voters, entry.voters())));
    }
}
