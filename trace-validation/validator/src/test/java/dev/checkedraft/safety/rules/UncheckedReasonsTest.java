package dev.checkedraft.safety.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Users' scripts match these keys. Add a line for a new reason, but never edit one. */
class UncheckedReasonsTest {
    private static final String RELEASED = """
            a deposed leader's log may differ from the committed log at or before the read index
            a message without a reported type may have carried a snapshot
            a server advanced by more than 10000 indexes at once
            a server has skipped an entry that may contain a client's value
            a server may have installed a snapshot without reporting a write
            a state machine may have kept its values across a restart
            applied values are not reported verbatim, so the same wrong value on all servers may go undetected
            events have no term
            membership changes
            membership may change
            merged traces do not show what was committed when the reads arrived
            no line identifies the leader
            no quorum is recorded, but recording may have started too late
            no quorum is recorded, but the trace is missing events or fields
            no reported message identifies the leader
            safety could not be confirmed after those events
            safety could not be confirmed after those events, or the trace does not show when the reads arrived or which entries they saw
            servers are excluded
            some server's commitIndex is unknown at the time the reads arrived
            the adapter does not describe the corresponding log writes, so the servers were only compared with each other
            the adapter does not describe votes
            the header does not say that the log is "complete"
            the log entries contain none of the proposed values, so the servers were only compared with each other
            the log was not fully read
            the logs are not described, or messages disagree with them
            the message rules need AppendEntries, which this level discards; the elections were compared with Raft.tla
            the reads miss initial entries that a quorum holds, and the trace starts too late to show whether those were committed
            the terms of these entries are unknown
            the test did not request a read with that ID
            the trace does not show when the reads arrived
            the trace does not show when the reads arrived or which entries they saw
            the trace has a gap
            the trace reports neither the read index nor the server's commitIndex
            """;

    @Test
    void jsonKeysNeverChange() throws IllegalAccessException {
        Checked checked = new Checked();
        for (Field reason : UncheckedReasons.class.getFields()) {
            checked.count(Checked.Subject.READS, 1, (String) reason.get(null));
        }
        Map<?, ?> unchecked = (Map<?, ?>) checked.fields().get("reads").get("unchecked");
        assertEquals(RELEASED.lines().toList(), List.copyOf(unchecked.keySet()));
    }
}
