package dev.checkedraft.drive.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import org.junit.jupiter.api.Test;

class ContentsCheckTest {
    private final ContentsCheck check = new ContentsCheck();

    @Test
    void restartedServerIsComparedWithItself() {
        assertNull(check.onApply(1, 2, "a"));
        check.onCrash(1);
        assertEquals(
                "n1's state machine holds \"aa\" after index 2, where n1's held \"a\" earlier",
                check.onApply(1, 2, "aa"));
    }

    @Test
    void restoreCountsOnceItsBatchEnds() {
        check.onApply(1, 1, "a");
        check.onApply(1, 2, "ab");
        check.onApply(1, 3, "abc");
        assertNull(check.onApply(2, 2, null));
        assertNull(check.onApply(2, 3, "abc"));
        assertEquals(1, check.comparedRestores());
    }

    @Test
    void constantContentsConfirmNoRestore() {
        check.onApply(1, 1, "ok");
        check.onApply(1, 2, "ok");
        check.onApply(2, 2, "ok");
        assertEquals(0, check.comparedRestores());
    }
}
