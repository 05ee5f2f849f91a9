package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.JavaServer;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.protocol.Tokens;
import dev.checkedraft.server.Status;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Measures a test case's terms, indexes and size, so that {@link BoundaryCases} can choose how to rewrite it. */
final class CaseProfile {
    final List<String> inputs;

    /** The terms in which the server ticks as a non-leader, so that the length of its election timeout matters. */
    final Set<Long> timeoutTerms = new TreeSet<>();

    /** The total length of all inputs and answers. */
    final int characters;

    long maxIndex = 1;
    long maxTerm = 1;
    long leaseDuration = 0;
    boolean hasDefaultTiming = false;

    CaseProfile(TestCase testCase) {
        inputs = testCase.inputs();
        characters = Stream.concat(inputs.stream(), testCase.answers().stream())
                .mapToInt(String::length)
                .sum();
        JavaServer server = JavaServer.reference();
        for (String text : inputs) {
            server.answer(text);
            Status status = server.status();
            if (status != null) {
                measure(Line.of(text), status);
            }
        }
    }

    private void measure(Line input, Status status) {
        long term = status.term();
        maxTerm = Math.max(maxTerm, term);
        maxIndex = Math.max(maxIndex, status.lastIndex());
        if (input.startsServer()) {
            hasDefaultTiming = !input.fields().containsKey("electionTimeout");
            leaseDuration = Tokens.number(Tokens.parts(input.fields().getOrDefault("leases", "0:0"), 2)
                    .get(0));
        } else if (input.head().equals("tick") && status.role() != Status.Role.LEADER) {
            timeoutTerms.add(term);
        }
    }

    /** Whether the case's terms and indexes are small enough to be shifted to a boundary. */
    boolean canBeShifted() {
        return Math.max(maxIndex, maxTerm) < (1 << 16);
    }
}
