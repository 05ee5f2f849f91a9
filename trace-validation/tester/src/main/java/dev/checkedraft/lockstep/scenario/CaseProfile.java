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

    /** The terms in which the server's election timer ticks. */
    final Set<Long> timedTerms = new TreeSet<>();

    /** The length of all inputs and answers. */
    final int characters;

    long maxIndex = 1;
    long maxTerm = 1;
    long leaseDuration = 0;
    boolean hasDefaultTiming = false;

    /** Whether the case uses {@code start}, which needs a name for each snapshot, so indexes cannot be shifted. */
    boolean isSynchronous = false;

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
            isSynchronous = input.head().equals("start");
            hasDefaultTiming = !input.fields().containsKey("electionTimeout");
            leaseDuration = Tokens.number(Tokens.parts(input.fields().getOrDefault("leases", "0:0"), 2)
                    .get(0));
        } else if (input.head().equals("tick") && status.role() != Status.Role.LEADER) {
            timedTerms.add(term);
        }
    }

    /** Whether its numbers are still small. */
    boolean canBeShifted() {
        return Math.max(maxIndex, maxTerm) < 1 << 16;
    }
}
