package dev.checkedraft.validate;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Voters;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.RunOutcome;
import dev.checkedraft.sim.search.FaultProfile;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.trace.Membership;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Validates traces of the Java core with membership changes against {@code spec/RaftMembership.tla} only. */
class StrictMembersTest {
    private static final ValidatorOptions STRICT = new ValidatorOptions(
            ValidatorOptions.DEFAULT.frontier(),
            ValidatorOptions.DEFAULT.messages(),
            ValidatorOptions.DEFAULT.bytes(),
            true);

    /**
     * As {@code raft validate} does by default: AnyRaft.tla may explain steps that RaftMembership.tla does not have.
     */
    private static final ValidatorOptions DEFAULT_MODE =
            new ValidatorOptions(STRICT.frontier(), STRICT.messages(), STRICT.bytes(), false);

    private static Verdict verdict(Setup setup, List<TraceEvent> events) {
        return verdict(setup, events, STRICT);
    }

    private static Verdict verdict(Setup setup, List<TraceEvent> events, ValidatorOptions options) {
        TraceValidator validator = TraceValidator.open(setup.traceHeader(Map.of()), options, "t");
        events.forEach(validator::feed);
        return validator.verdict();
    }

    private static void replay(int runs) {
        int changes = 0;
        for (int seed = 0; seed < runs; seed++) {
            Plan plan = Plan.ofMembers(seed, 300);
            List<TraceEvent> events = new ArrayList<>();
            plan.run(events::add);
            String run = "seed " + seed;
            assertInstanceOf(Verdict.Accepted.class, verdict(plan.setup(), events), run);
            if (seed < 100) {
                assertInstanceOf(Verdict.Accepted.class, verdict(plan.setup(), events, DEFAULT_MODE), run);
            }
            changes += (int) events.stream()
                    .filter(event -> event.action() == TraceAction.CHANGE_VOTERS)
                    .count();
        }
        assertTrue(changes > runs / 4, changes + " changes");
    }

    @Test
    void acceptsRunsOfTheCore() {
        replay(10);
    }

    @Test
    @Tag("long") // 1,000 runs take some minutes
    void acceptsManyRunsOfTheCore() {
        replay(1_000);
    }

    /** A leader commits a configuration without itself, and steps down in the same step. */
    @Test
    void acceptsRemovedLeaderInBothModes() {
        Setup setup = Setup.of(4, 1).voting(3);
        List<TraceEvent> events = new ArrayList<>();
        new Plan(setup, FaultProfile.steady(0, 0, 0, 0), 1, 2_000).run(events::add);
        assertTrue(
                events.stream()
                        .anyMatch(event -> event.action() == TraceAction.HANDLE_APPEND_ENTRIES_RESPONSE
                                && "Follower".equals(event.state().get("role"))),
                events::toString);
        assertInstanceOf(Verdict.Accepted.class, verdict(setup, events, DEFAULT_MODE));
    }

    /**
     * If n1 is the only voter, it may add n2, but n2 must not replace it in one step: a quorum of {n1} and one of {n2}
     * share no server.
     */
    @Test
    void rejectsReplacementOfOnlyVoter() {
        Setup setup = Setup.of(2, 1).voting(1);
        List<TraceEvent> events = new ArrayList<>();
        RunOutcome.of(Schedule.parse("nodes 2\nvoters 1\ntimeout n1\nchange-voters n1 n1 n2\n"), events::add);
        assertInstanceOf(Verdict.Accepted.class, verdict(setup, events));

        Voters other = Voters.of(List.of("n2"));
        events.replaceAll(event -> event.action() == TraceAction.CHANGE_VOTERS
                ? new TraceEvent(event.action(), event.node(), null, null, null, other, Map.of(), Set.of())
                : event);
        assertInstanceOf(Verdict.Diverged.class, verdict(setup, events));
    }

    @Test
    void strictRejectsOtherMembershipRules() {
        Membership later = new Membership(Voters.of(List.of("a")), false);
        TraceHeader header =
                new TraceHeader(TraceHeader.MEMBERS, List.of("a"), Set.of(), Map.of(), Set.of(), null, Map.of(), later);
        String refused = String.valueOf(
                assertThrows(IllegalArgumentException.class, () -> TraceValidator.open(header, STRICT, "t"))
                        .getMessage());
        assertTrue(refused.contains("--strict uses RaftMembership.tla"), refused);
    }
}
