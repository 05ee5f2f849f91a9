package dev.checkedraft.drive.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.safety.rules.Checked.Subject;
import org.checkerframework.checker.nullness.qual.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests applied values around snapshots. The fixture applies indexes 1 to 4, then installs a snapshot at 2. */
class StateMachineCheckTest {
    private final StateMachineCheck check = new StateMachineCheck(1, true);

    @BeforeEach
    void installOldSnapshot() {
        for (int index = 1; index <= 4; index++) {
            assertNull(apply(index));
        }
        check.onSnapshotInstall(1, 2, 4);
    }

    private @Nullable String apply(int index) {
        StateMachineCheck.Problem fault = check.onApply(1, index, "v" + index, 9);
        return fault == null ? null : fault.text();
    }

    @Test
    void mayKeepItsState() {
        assertNull(apply(5));
        assertEquals("applied v3 at index 3, but had already applied index 5", apply(3));
    }

    @Test
    void mayApplyLaterValuesAgain() {
        assertNull(apply(3));
        assertEquals("applied v3 at index 3, but had already applied index 3", apply(3));
    }

    @Test
    void mustNotApplyValuesOfSnapshot() {
        assertEquals("applied v2 at index 2, but had already applied index 2", apply(2));
    }

    /** A thread applies values from a queue, in which the snapshots come after what was committed before. */
    @Test
    void mayApplyCommittedValuesBeforeItLoadsSnapshots() {
        check.onSnapshotInstall(1, 7, 5);
        check.onSnapshotInstall(1, 8, 7);
        assertNull(apply(5));
        assertNull(apply(9));
    }

    @Test
    void mustNotApplyValuesThatOnlySnapshotCommitted() {
        check.onSnapshotInstall(1, 7, 5);
        assertNull(apply(5));
        assertEquals("applied v6 at index 6, but had already applied index 7", apply(6));
    }

    @Test
    void mustNotSkipValues() {
        assertEquals("applied v4 at index 4, but skipped v3 at index 3", apply(4));
    }

    @Test
    void afterARestartMayResumeButNotLeaveAGapOnceItHasAppliedAValue() {
        check.restarted(1);
        assertNull(apply(5));
        check.restarted(1);
        assertNull(apply(1));
        assertTrue(check.onApply(1, 5, "v5", 9).isLoss());
    }

    @Test
    void stateMachineThatIsKnownToStartEmptyMustNotResume() {
        check.restarted(1);
        check.startsWith(1, 0);
        assertTrue(check.onApply(1, 5, "v5", 9).isLoss());
    }

    @Test
    void oldValueThatIsAppliedAgainIsNoLossOfTheLaterOnes() {
        StateMachineCheck plain = new StateMachineCheck(1, false);
        for (int index : new int[] {1, 2, 3, 1}) {
            plain.onApply(1, index, "v" + index, 9);
        }
        assertFalse(plain.onApply(1, 4, "v4", 9).isLoss());
    }

    @Test
    void skippedIndexDoesNotHideDifferentValues() {
        StateMachineCheck three = new StateMachineCheck(3, false);
        three.onApply(1, 1, null, 9);
        assertEquals("SkippedValue", three.onApply(2, 1, "x", 9).loss());
        assertEquals("DifferentValues", three.onApply(3, 1, "y", 9).loss());
    }

    /** Three nodes, of which the first has applied x and y. */
    private static StateMachineCheck withTwoValues() {
        StateMachineCheck three = new StateMachineCheck(3, true);
        three.onApply(1, 1, "x", 9);
        three.onApply(1, 2, "y", 9);
        return three;
    }

    @Test
    void gapBeforeASkippedIndexIsChecked() {
        assertEquals("SkippedValue", withTwoValues().onApply(2, 3, null, 9).loss());
    }

    @Test
    void snapshotExcusesNoGapBeforeOneOfItsOwnValues() {
        StateMachineCheck three = withTwoValues();
        three.snapshots().onOffer(2, 2);
        assertEquals("SkippedValue", three.onApply(2, 2, "y", 9).loss());
    }

    @Test
    void gapThatOnlyAnArrivedSnapshotExplainsIsNotCountedAsChecked() {
        StateMachineCheck three = withTwoValues();
        three.snapshots().onOffer(2, 2);
        assertNull(three.onApply(2, 3, "z", 9));
        String lines = String.join("\n", three.checked().lines());
        assertTrue(lines.contains("1 of 3 applied values, because a server may have installed a snapshot"), lines);
    }

    @Test
    void onlyASenderThatMayHaveTheValueExcusesARead() {
        StateMachineCheck three = withTwoValues();
        three.snapshots().enableUnreported();
        three.onReadStart("r1", 2);
        three.snapshots().onUndescribedMessage(2, three.maxSnapshotIndex(3));
        assertEquals("y at index 2, which n1 had applied before the read arrived", three.checkRead("r1", 2, 0));
        three.snapshots().onUndescribedMessage(3, three.maxSnapshotIndex(1));
        three.snapshots().onUndescribedMessage(2, three.maxSnapshotIndex(3));
        assertNull(three.checkRead("r1", 2, 0));
        assertEquals(1, three.checked().checked(Subject.READS));
    }

    @Test
    void readThatOnlyADurableStateMachineExplainsIsNotCountedAsChecked() {
        check.restarted(1);
        check.onReadStart("r1", 1);
        assertNull(check.checkRead("r1", 1, 0));
        assertEquals(0, check.checked().checked(Subject.READS));
    }

    /** The server replays its whole log, and the state machine skips the values that it has persisted. */
    @Test
    void durableStateMachineMayApplyOnlyItsNoOpsAgain() {
        StateMachineCheck plain = new StateMachineCheck(1, false);
        plain.onApply(1, 1, "", 9);
        plain.onApply(1, 2, "x", 9);
        plain.restarted(1);
        plain.onApply(1, 1, "", 9);
        plain.onReadStart("r1", 1);
        assertNull(plain.checkRead("r1", 1, 0));
        assertFalse(plain.onApply(1, 3, "y", 9).isLoss());
    }
}
