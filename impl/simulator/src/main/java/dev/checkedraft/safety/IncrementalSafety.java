package dev.checkedraft.safety;

import dev.checkedraft.core.LogChange;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Checks incrementally the properties of RaftProperties.tla that read whole logs, in a run whose steps each change one server.
 * The check is conservative: a pass means that the properties hold, but a failure does not prove a violation.
 * {@link SafetyChecker} implements most of the properties, and the others are implied:
 *
 * <ul>
 *   <li>CommittedLogsAgree by StateMachineSafety;
 *   <li>CommittedIsAppendOnly by the definition of HistoryNext;
 *   <li>RefinesReplicatedLog by the properties above, if a commit index decreases only to 0.
 * </ul>
 */
public final class IncrementalSafety {
    private final SafetyChecker checker;
    private final boolean checksAckedValues;

    /** Creates a checker for the properties of RaftProperties.tla with these names. */
    public IncrementalSafety(int nodes, Set<String> names) {
        Set<Property> checked = EnumSet.allOf(Property.class);
        checked.removeIf(property -> !names.contains(property.label()));
        if (names.contains("RefinesReplicatedLog")) {
            checked.add(Property.COMMIT_INDEX_NEVER_GOES_BACK);
        }
        checker = new SafetyChecker(nodes, checked, String::valueOf);
        checksAckedValues = names.contains("LeaderHasAllAckedValues");
    }

    /** Whether the properties certainly hold after a node's step. Do not call this method again after it has returned false. */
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
