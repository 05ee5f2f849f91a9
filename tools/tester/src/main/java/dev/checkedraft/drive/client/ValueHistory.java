package dev.checkedraft.drive.client;

import dev.checkedraft.safety.rules.Position;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The proposals of one value in a run, and the entries that hold the value. {@link Proposals} maintains it. */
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

    /** The proposals that are not rejected. */
    final Set<Proposal> accepted = new LinkedHashSet<>();

    /** The proposals that are neither rejected nor the owner of an entry. */
    final Set<Proposal> unplaced = new LinkedHashSet<>();

    /** The number of {@link #logged} entries at each index. */
    final Map<Long, Integer> loggedAt = new HashMap<>();

    /** The proposals that any of the {@link #logged} entries can hold. */
    Knowledge inLog = Knowledge.NONE;

    /** The proposals that any of the {@link #logged} entries without an owner can hold. */
    Knowledge inUnownedEntries = Knowledge.NONE;

    /** The {@link #logged} entries that the Commit rule was not yet seen to allow, oldest first. */
    final Set<Position> unconfirmed = new LinkedHashSet<>();

    /** The proposals that any of the {@link #logged} entries that it has allowed can hold. */
    Knowledge inAllowedEntries = Knowledge.NONE;

    /** Whether a durable state machine may have applied the value just before a crash, without reporting it. */
    boolean mayBeAppliedUnreported = false;

    /** The number of the value's proposals that a generator or a schedule made, as opposed to a progress check. */
    int scheduled = 0;
}
