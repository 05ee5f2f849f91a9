package dev.checkedraft.drive.client;

import dev.checkedraft.safety.rules.Position;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The proposals of one value in a run, and the entries that hold the value. {@link Proposals} fills it in. */
final class ValueHistory {
    /**
     * An entry in a described log.
     *
     * @param knowledge what the first server that had the entry could know
     * @param owner the proposal that the entry was appended for; null if that is not certain
     */
    record Logged(Knowledge knowledge, @Nullable Proposal owner) {}

    /**
     * An entry that a state machine has applied.
     *
     * @param node the first server that applied the entry
     * @param knowledge what that server could know then
     * @param owner as in {@link Logged}
     */
    record Applied(
            long index,
            int node,
            Knowledge knowledge,
            @Nullable Proposal owner) {}

    final List<Proposal> proposals = new ArrayList<>();
    final Map<Position, Logged> logged = new LinkedHashMap<>();
    final List<Applied> applied = new ArrayList<>();

    /** The number of the value's proposals that a generator or a schedule made, as opposed to a progress check. */
    int scheduled = 0;
}
