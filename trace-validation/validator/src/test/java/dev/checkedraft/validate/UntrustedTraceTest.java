package dev.checkedraft.validate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.explain.Explanation;
import dev.checkedraft.replay.MutatedBytes;
import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceFormatException;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.trace.TraceWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;

/** Checks that any input gives a verdict or an error message of one line. */
class UntrustedTraceTest {
    private static final List<byte[]> TRACES = List.of(trace(1, 1), trace(2, 2), trace(3, 3), trace(4, 3));

    private static byte[] trace(long seed, int servers) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (TraceWriter writer = new TraceWriter(out, TestRuns.header(servers))) {
            TestRuns.events(seed, servers, 40).forEach(writer::accept);
        }
        return out.toByteArray();
    }

    private static void check(byte[] bytes) {
        try (TraceReader reader =
                TraceReader.open(new ByteArrayInputStream(bytes), "fuzz", new TraceLimits(1 << 16, 10_000))) {
            Verdict verdict = TraceValidator.validate(reader, new ValidatorOptions(100, 1000));
            if (verdict instanceof Verdict.Diverged diverged) {
                assertFalse(Explanation.of(diverged.divergence()).reasons().isEmpty());
            }
        } catch (TraceFormatException e) {
            String message = e.getMessage();
            assertTrue(message.matches("fuzz:[0-9]+:[0-9]+: .+"), message);
            assertTrue(message.chars().noneMatch(c -> c < ' ' || c == 0x7f), message);
            assertTrue(message.length() < 500, message);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Property(tries = 5000, shrinking = ShrinkingMode.BOUNDED)
    void mutatedTraces(@ForAll("mutated") byte[] bytes) {
        check(bytes);
    }

    @Property(tries = 3000)
    void randomBytes(@ForAll byte[] bytes) {
        check(bytes);
    }

    @Property(tries = 2000)
    void randomBytesAfterAHeader(@ForAll byte[] bytes) {
        byte[] header = new String(TRACES.get(2), StandardCharsets.UTF_8)
                .lines()
                .findFirst()
                .orElseThrow()
                .concat("\n")
                .getBytes(StandardCharsets.UTF_8);
        byte[] all = java.util.Arrays.copyOf(header, header.length + bytes.length);
        System.arraycopy(bytes, 0, all, header.length, bytes.length);
        check(all);
    }

    @Provide
    Arbitrary<byte[]> mutated() {
        return Combinators.combine(
                        Arbitraries.of(TRACES), Arbitraries.integers().between(1, 4), Arbitraries.longs())
                .as((trace, changes, seed) -> MutatedBytes.of(trace, changes, new Random(seed)));
    }

    @Example
    void largestIndexIsADivergence() throws IOException {
        String trace = """
            {"format":"checked-raft-trace","version":1,"servers":["a"],"observes":[]}
            {"event":"StartElection","node":"a"}
            {"event":"SendAppendEntries","node":"a","msg":{"term":1,"from":"a","to":"a",\
            "prevLogIndex":1073741823,"prevLogTerm":1,"entries":[{"term":1,"value":""}],"leaderCommit":0}}
            """;
        try (TraceReader reader = TraceReader.open(
                new ByteArrayInputStream(trace.getBytes(StandardCharsets.UTF_8)), "large", TraceLimits.DEFAULT)) {
            Verdict verdict = TraceValidator.validate(reader, ValidatorOptions.DEFAULT);
            assertEquals(
                    "large:3", ((Verdict.Diverged) verdict).divergence().where().toString());
        }
    }

    /** Checks the test's own data. */
    @Property(tries = 1)
    void acceptsUnmutatedTraces() throws IOException {
        for (byte[] trace : TRACES) {
            try (TraceReader reader = TraceReader.open(new ByteArrayInputStream(trace), "valid", TraceLimits.DEFAULT)) {
                Verdict verdict = TraceValidator.validate(reader, ValidatorOptions.DEFAULT);
                assertTrue(verdict instanceof Verdict.Accepted, verdict::toString);
                TraceEvent none = reader.next();
                assertTrue(none == null);
            }
        }
    }
}
