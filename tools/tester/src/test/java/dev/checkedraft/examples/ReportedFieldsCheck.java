package dev.checkedraft.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.existing.RaftServer;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.validate.PlantedViolation;
import dev.checkedraft.validate.TraceValidator;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/** Checks that servers report enough fields: a wrong value in their trace must be found at the event that has it. */
public final class ReportedFieldsCheck {
    /** Two competing candidates, a crash of each server and a partition. After each fault, the cluster recovers. */
    private static final String FAULTS = """
            nodes 3
            election-timeout 10 20
            heartbeat-interval 3
            max-entries 2
            seed 2
            timeout n1
            timeout n2
            recover 900
            crash n1
            recover 900
            crash n2
            crash n3
            recover 900
            partition n1
            append n1 a 3
            append n2 b 3
            append n3 c 3
            timeout n2
            timeout n3
            recover 900
            """;

    private ReportedFieldsCheck() {}

    public static void check(Supplier<? extends RaftServer> servers) {
        ConformReport report = Conformance.redrive(servers, ConformOptions.DEFAULT, Schedule.parse(FAULTS))
                .mustConform();
        int planted = 0;
        for (PlantedViolation violation : PlantedViolation.values()) {
            List<TraceEvent> events = new ArrayList<>(report.events());
            int at = violation.plant(events, new Random(1));
            if (at < 0) {
                continue;
            }
            planted++;
            TraceValidator validator =
                    TraceValidator.open(report.header(), ValidatorOptions.DEFAULT.anyRaft(), "violation");
            for (TraceEvent event : events) {
                if (!validator.feed(event)) {
                    break;
                }
            }
            Verdict.Diverged verdict = assertInstanceOf(
                    Verdict.Diverged.class, validator.verdict(), () -> violation + ": " + events.get(at));
            assertEquals(at + 2, verdict.divergence().where().line(), () -> violation + ": " + events.get(at));
        }
        assertTrue(planted > 7, "only " + planted + " violations could be planted");
    }
}
