package dev.checkedraft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.From;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.RandomDistribution;
import net.jqwik.api.Tuple;
import net.jqwik.api.constraints.Size;
import net.jqwik.api.statistics.Statistics;
import net.jqwik.api.statistics.StatisticsReport;

/**
 * Compares a follower with a naive model of it: the five receiver rules of AppendEntries in figure 2, one line each, on
 * plain lists. A leader's log is cut into slices, which arrive in any order and any number of times.
 */
class AppendEntriesModelTest {
    private static final long TERM = 7;

    /** A slice of the leader's log, in thousandths, so that it is one of a log of any length. */
    record Slice(int after, int upTo, int leaderCommit, boolean old) {
        AppendEntries of(List<Entry> leadersLog) {
            int size = leadersLog.size();
            int prevLogIndex = after * size / 1000;
            int end = prevLogIndex + upTo * (size - prevLogIndex) / 1000;
            // A message of a former leader differs only in its term.
            List<Entry> entries = leadersLog.subList(0, end);
            return new Peer("s2", old ? TERM - 1 : TERM, TestNode.ID)
                    .append(entries, prevLogIndex, leaderCommit * size / 1000);
        }
    }

    record TwoLogs(List<Entry> followers, List<Entry> leaders) {}

    /** A naive model of a follower. */
    private static final class Follower {
        final List<Entry> log;
        long commitIndex = 0;

        Follower(List<Entry> log) {
            this.log = new ArrayList<>(log);
        }

        /** Whether it accepts the message. */
        boolean receives(AppendEntries m) {
            // 1. Reply false if term < currentTerm.
            if (m.term() < TERM) {
                return false;
            }
            // 2. Reply false if log doesn't contain an entry at prevLogIndex whose term matches prevLogTerm.
            if (m.prevLogIndex() > 0
                    && (log.size() < m.prevLogIndex()
                            || log.get((int) m.prevLogIndex() - 1).term() != m.prevLogTerm())) {
                return false;
            }
            for (int k = 0; k < m.entries().size(); k++) {
                int at = (int) m.prevLogIndex() + k;
                // 3. If an existing entry conflicts with a new one, delete the existing entry and all that follow it.
                if (at < log.size() && log.get(at).term() != m.entries().get(k).term()) {
                    while (log.size() > at) {
                        log.remove(log.size() - 1);
                    }
                }
                // 4. Append any new entries not already in the log.
                if (at == log.size()) {
                    log.add(m.entries().get(k));
                }
            }
            // 5. If leaderCommit > commitIndex, set commitIndex = min(leaderCommit, index of last new entry).
            if (m.leaderCommit() > commitIndex) {
                commitIndex = Math.max(
                        commitIndex,
                        Math.min(
                                m.leaderCommit(), m.prevLogIndex() + m.entries().size()));
            }
            return true;
        }
    }

    @Property(tries = 500, edgeCases = EdgeCasesMode.NONE)
    @StatisticsReport(StatisticsReport.StatisticsReportMode.OFF)
    void followerBehavesAsInFigure2(
            @ForAll("logs") TwoLogs logs, @ForAll @Size(max = 8) List<@From("slices") Slice> slices) {
        TestNode s1 = TestNode.follower(3, TERM, logs.followers());
        Follower twin = new Follower(logs.followers());

        for (Slice slice : slices) {
            AppendEntries m = slice.of(logs.leaders());
            List<Entry> before = s1.log();
            boolean success = twin.receives(m);

            s1.receives(m);

            long matchIndex = success ? m.lastNewIndex() : m.prevLogIndex();
            assertEquals(new AppendEntriesResponse(TERM, "s1", "s2", success, matchIndex), s1.reply());
            assertEquals(twin.log, s1.log());
            assertEquals(twin.commitIndex, s1.commitIndex());
            Statistics.collect(what(success, before, s1.log()));
        }
        Statistics.coverage(coverage -> {
            coverage.check("refused").percentage(p -> p > 1);
            coverage.check("nothing new").percentage(p -> p > 1);
            coverage.check("longer").percentage(p -> p > 1);
            coverage.check("a conflict removed").percentage(p -> p > 1);
        });
    }

    private static String what(boolean success, List<Entry> before, List<Entry> after) {
        if (!success) {
            return "refused";
        }
        if (after.equals(before)) {
            return "nothing new";
        }
        boolean longer =
                after.size() > before.size() && after.subList(0, before.size()).equals(before);
        return longer ? "longer" : "a conflict removed";
    }

    /** Two logs with a common prefix that have no equal entries after it, as Log Matching requires. */
    @Provide
    Arbitrary<TwoLogs> logs() {
        // Half of the followers have only entries that their leader has, too.
        Arbitrary<List<Long>> followersTail = Arbitraries.oneOf(Arbitraries.just(List.of()), terms(3, 5));
        return Combinators.combine(terms(1, 2), followersTail, terms(4, 6))
                .as((common, followers, leaders) -> new TwoLogs(log(common, followers), log(common, leaders)));
    }

    private static Arbitrary<List<Long>> terms(long one, long other) {
        return Arbitraries.of(one, other)
                .list()
                .ofMaxSize(5)
                .map(terms -> terms.stream().sorted().toList());
    }

    private static List<Entry> log(List<Long> common, List<Long> tail) {
        return Logs.log(Stream.of(common, tail)
                .flatMap(List::stream)
                .mapToLong(Long::longValue)
                .toArray());
    }

    @Provide
    Arbitrary<Slice> slices() {
        Arbitrary<Integer> part =
                Arbitraries.integers().between(0, 1000).withDistribution(RandomDistribution.uniform());
        Arbitrary<Boolean> old = Arbitraries.frequency(Tuple.of(9, false), Tuple.of(1, true));
        return Combinators.combine(part, part, part, old).as(Slice::new);
    }

    /** Checks the generator: each slice has the entries that it claims. */
    @Property(tries = 100, edgeCases = EdgeCasesMode.NONE)
    void slicesHaveEntriesOfLog(@ForAll("logs") TwoLogs logs, @ForAll("slices") Slice slice) {
        List<Entry> log = logs.leaders();
        AppendEntries m = slice.of(log);

        assertTrue(m.lastNewIndex() <= log.size() && m.leaderCommit() <= log.size());
        IntStream.range(0, m.entries().size())
                .forEach(k -> assertEquals(
                        log.get((int) m.prevLogIndex() + k), m.entries().get(k)));
    }
}
