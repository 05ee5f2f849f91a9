package dev.checkedraft.drive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.checkedraft.port.Failure;
import dev.checkedraft.safety.rules.Acceptance;
import dev.checkedraft.safety.rules.Grade;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks that a known name accepts no other finding. */
class RunFindingsTest {
    private final RunFindings findings =
            new RunFindings(new Acceptance(Set.of("unasked"), Grade.DEVIATES), failure -> false);
    private final Failure stray = new Failure(Failure.Kind.UNASKED, null, 2, null, "unasked", "a line", List.of());

    @Test
    void strayLineAloneIsAccepted() {
        findings.end(stray);
        findings.replaceAll(stray);
        assertNull(findings.worst());
    }

    @Test
    void strayLineDoesNotAcceptALoss() {
        findings.add(new Failure(Failure.Kind.APPLIED, Grade.LOSES_DATA, 1, null, "SkippedValue", "a gap", List.of()));
        findings.replaceAll(stray);
        assertEquals(Failure.INCOMPLETE, findings.worst().name());
    }
}
