package dev.checkedraft.safety;

import dev.checkedraft.core.LogChange;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Vouches for the properties of RaftProperties.tla that read whole logs, in a run of any actions that each change one
 * server. It may fail although they hold. Most have a copy in {@link SafetyChecker}, and the others follow:
 *
 * <ul>
 *   <li>CommittedLogsAgree from StateMachineSafety;
 *   <li>CommittedIsAppendOnly from the text of HistoryNext;
 *   <li>RefinesReplicatedLog from these, if a commit index decreases only to 0.
 * </ul>
 */
public final class IncrementalSafety {
    private final SafetyChecker checker;
    private final boolean checksAckedValues;

    /** @param names the properties to vouch for */
    public IncrementalSafety(int nodes, Set<String> names) {
        Set<Property> checked = EnumSet.allOf(Property.class);
        checked.removeIf(property -> !names.contains(property.label()));
        if (names.contains("RefinesReplicatedLog")) {
            checked.add(Property.COMMIT_INDEX_NEVER_GOES_BACK);
        }
        checker = new SafetyChecker(nodes, checked, String::valueOf);
        checksAckedValues = names.contains("LeaderHasAllAckedValues");
    }

    /** Whether the properties certainly hold after a node's step. Once they may not, this must not be called again. */
    public boolean holdsAfter(
            int node, long term, boolean leads, long commitIndex, List<Long> matchIndex, LogChange log) {
        try {
            checker.check(
                    0, new Observation(node, commitIndex == 0, term, null, leads, commitIndex, matchIndex, log, null));
            return !checksAckedValues || checker.leadersHaveAckedValues();
        } catch (SafetyViolation e) {
            return false;
        }
    }
}
