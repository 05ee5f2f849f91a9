package dev.checkedraft.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.InstallSnapshot;
import dev.checkedraft.core.Journal;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.RequestVoteResponse;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The kernel's effects are also right for sequences of calls that the server's own policy never makes. */
class EffectsTest {
    private static final List<String> SERVERS = List.of("a", "b", "c");
    private static final Voters VOTERS = Voters.of(SERVERS);

    private final Kernel kernel = new Kernel(
            new Config("a", SERVERS, 10, 20, 3, 1, 0, VOTERS),
            new DiskWrite(
                    1,
                    new Journal.Change(HardState.INITIAL, new Snapshot(0, 0, VOTERS), new LogChange(1, List.of())),
                    0,
                    new StoredSnapshot(0, null),
                    false),
            0,
            null,
            () -> 0,
            0,
            0);
    private final Controls controls = kernel.controls();

    private void persist() {
        kernel.takeWrite(false);
        kernel.saved();
    }

    @Test
    void writeIsNotCompletedByALaterLeadersEntryAtItsIndex() {
        controls.votes().campaign(null, List.of("b"));
        controls.votes().count(new Body.VoteResponse(new RequestVoteResponse(1, "b", "a", true), null));
        controls.writes().append(kernel.invokeWrite("lost"), 0);
        List<Entry> replacements = List.of(Entry.noOp(2), new Entry(2, "other"));
        controls.following().append(new Body.Append(new AppendEntries(2, "b", "a", 0, 0, replacements, 2), 0, 0));
        persist();
        controls.writes().completeCommitted();
        Effects effects = kernel.takeEffects();
        assertEquals(2, effects.appliedIndex());
        assertEquals(List.of(), effects.replies());
    }

    @Test
    void theLaterOfTwoDurableSnapshotsIsRestored() {
        for (long index : List.of(5L, 9L)) {
            InstallSnapshot m = new InstallSnapshot(1, "b", "a", new Snapshot(index, 1, VOTERS), index);
            Body.Install install = new Body.Install(m, SERVERS, "sent");
            kernel.addCopy(install, "copy-" + index);
            controls.following().install(install, "copy-" + index);
            persist();
        }
        Effects effects = kernel.takeEffects();
        assertEquals(9, effects.appliedIndex());
        assertEquals("copy-9", effects.restore().name());
    }
}
