package dev.checkedraft.validate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Voters;
import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.replay.anyraft.AnyRaftRuns;
import dev.checkedraft.trace.Membership;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks fields that are read late: values since the server's previous event are accepted, and all others rejected. */
class LateFieldsTest {
    private static final int SERVERS = 3;
    /** The fields that AnyRaftRuns reports. */
    private static final List<String> OF_ANY = List.of("currentTerm", "votedFor", "role", "commitIndex");

    private static TraceHeader header(Set<String> observes, Set<String> late) {
        Set<String> others = new TreeSet<>(observes);
        others.removeAll(late);
        List<String> servers = TestRuns.header(SERVERS).servers();
        return new TraceHeader(TraceHeader.ANY_RAFT, servers, others, Map.of(), Set.of(), null, Map.of(), null, late);
    }

    private static Verdict validate(TraceHeader header, List<TraceEvent> events, ValidatorOptions options) {
        TraceValidator validator = TraceValidator.open(header, options, "trace");
        for (TraceEvent event : events) {
            if (!validator.feed(event)) {
                break;
            }
        }
        return validator.verdict();
    }

    private static Set<String> some(List<String> fields, Random random) {
        Set<String> some = new TreeSet<>();
        while (some.isEmpty()) {
            fields.stream().filter(field -> random.nextInt(3) == 0).forEach(some::add);
        }
        return some;
    }

    private static void assertAccepted(
            TraceHeader header, List<TraceEvent> events, ValidatorOptions options, String run) {
        Verdict verdict = validate(header, events, options);
        assertInstanceOf(
                Verdict.Accepted.class,
                verdict,
                () -> run + ", late " + header.late() + ": "
                        + (verdict instanceof Verdict.Diverged diverged ? diverged.divergence() : verdict));
    }

    /** These runs have restarts, snapshots, and all steps that AnyRaft.tla allows. */
    private static void assertAnyRunsAccepted(int first, int last) {
        for (int seed = first; seed < last; seed++) {
            Random random = new Random(seed);
            Set<String> late = some(OF_ANY, random);
            List<TraceEvent> events = LateRuns.of(AnyRaftRuns.events(seed, 400), late, random, -1);
            assertAccepted(header(Set.of(), late), events, ValidatorOptions.DEFAULT.anyRaft(), "seed " + seed);
        }
    }

    @Test
    void acceptsPreviousValues() {
        assertAnyRunsAccepted(0, 60);
        for (int seed = 0; seed < 40; seed++) {
            Random random = new Random(seed);
            Set<String> late = some(TraceHeader.LATE, random);
            List<TraceEvent> events = LateRuns.of(TestRuns.events(seed, SERVERS, 300), late, random, -1);
            TraceHeader header = header(TestRuns.header(SERVERS).observes(), late);
            assertAccepted(header, events, ValidatorOptions.DEFAULT, "seed " + seed + " of Raft.tla");
            assertAccepted(header, events, ValidatorOptions.DEFAULT.anyRaft(), "seed " + seed);
        }
    }

    /** Voters change in a trace with late fields. */
    @Test
    void acceptsLateFieldsDuringMembershipChanges() {
        List<String> servers = List.of("a", "b", "c", "d");
        int changes = 0;
        for (int seed = 0; seed < 60; seed++) {
            Random random = new Random(seed);
            Set<String> late = some(OF_ANY, random);
            Membership membership = new Membership(Voters.of(servers.subList(0, 2)), random.nextBoolean());
            TraceHeader header = new TraceHeader(
                    TraceHeader.MEMBERS, servers, Set.of(), Map.of(), Set.of(), null, Map.of(), membership, late);
            List<TraceEvent> events = LateRuns.of(AnyRaftRuns.events(header, seed, 800), late, random, -1);
            changes += (int) events.stream()
                    .filter(event -> event.action() == TraceAction.CHANGE_VOTERS)
                    .count();
            assertAccepted(header, events, ValidatorOptions.DEFAULT.anyRaft(), "seed " + seed);
        }
        assertTrue(changes > 0, "no change of members");
    }

    @Test
    @Tag("long") // a thousand runs
    void acceptsAThousandRuns() {
        assertAnyRunsAccepted(1000, 2000);
    }

    /** A value that was true neither before the event nor after it. */
    @ParameterizedTest
    @EnumSource(
            names = {"TERM", "VOTE", "COMMIT_OF_LEADER", "COMMIT_OF_FOLLOWER", "MATCH", "VOTE_GIVEN", "ACKNOWLEDGED"})
    void rejectsValuesThatWereNeverTrue(PlantedViolation violation) {
        int planted = 0;
        for (int seed = 1; planted < 8; seed++) {
            Random random = new Random(seed);
            List<TraceEvent> events = new ArrayList<>(TestRuns.events(seed, SERVERS, 400));
            int at = violation.plant(events, random);
            if (at < 0) {
                continue;
            }
            planted++;
            Set<String> late = Set.of("votedFor", "commitIndex", "matchIndex");
            TraceHeader header = header(TestRuns.header(SERVERS).observes(), late);
            Verdict verdict =
                    validate(header, LateRuns.of(events, late, random, at), ValidatorOptions.DEFAULT.anyRaft());
            String run = violation + " of seed " + seed + ": " + events.get(at);
            Verdict.Diverged diverged = assertInstanceOf(Verdict.Diverged.class, verdict, run);
            assertEquals(at + 2, diverged.divergence().where().line(), run);
        }
    }
}
