package dev.checkedraft.validate;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Voters;
import dev.checkedraft.explain.Explanation;
import dev.checkedraft.replay.Corruptions;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.replay.anyraft.AnyRaftRuns;
import dev.checkedraft.trace.Membership;
import dev.checkedraft.trace.Quorums;
import dev.checkedraft.trace.TraceFormatException;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks all variants of traces that FORMAT.md allows. Random runs of AnyRaft.tla are written as traces with random
 * omissions, and must be accepted. After one change, they must be rejected at the change or later with a reason, or
 * {@link ContradictionCheck} must find nothing wrong.
 */
class FormatTest {
    private static final int RUNS = Integer.getInteger("checkedraft.format.runs", 1000);
    private static final long SEED = Long.getLong("checkedraft.format.seed", 1000);

    private static final List<TraceHeader> CLUSTERS = List.of(
            cluster(List.of("a", "b", "c"), null, null),
            cluster(List.of("1", "2", "3", "4"), new Quorums(3, 2), null),
            cluster(List.of("a", "b", "c", "d"), null, true),
            cluster(List.of("a", "b", "c", "d"), null, false));

    private static TraceHeader cluster(List<String> servers, @Nullable Quorums quorums, @Nullable Boolean onAppend) {
        Membership membership = onAppend == null ? null : new Membership(Voters.of(servers.subList(0, 3)), onAppend);
        return new TraceHeader(
                membership == null ? TraceHeader.ANY_RAFT : TraceHeader.MEMBERS,
                servers,
                Set.of(),
                Map.of(),
                Set.of(),
                quorums,
                Map.of(),
                membership);
    }

    /** The run with this seed, written in a variant with the same seed. */
    private static TraceVariant variant(long seed, Random random) {
        TraceHeader cluster = CLUSTERS.get(random.nextInt(CLUSTERS.size()));
        int earlier = random.nextBoolean() ? 0 : random.nextInt(900);
        return new TraceVariant(cluster, AnyRaftRuns.completeRun(cluster, seed, earlier, 500), random);
    }

    /** Mixes the seed, because similar seeds give similar first numbers. */
    private static Random random(long seed) {
        return new Random(seed * 0x9E3779B97F4A7C15L);
    }

    @Test
    void acceptsEveryVariantOfARun() throws IOException {
        assertAccepted(0, 60);
    }

    @Test
    @Tag("long") // a thousand runs
    void acceptsEveryVariantOfAThousandRuns() throws IOException {
        assertAccepted(SEED, RUNS);
    }

    private static void assertAccepted(long first, int runs) throws IOException {
        int open = 0;
        for (long seed = first; seed < first + runs; seed++) {
            TraceVariant variant = variant(seed, random(seed));
            List<byte[]> files = variant.files();
            Verdict verdict = validate(files);
            if (files.size() > 1 && verdict instanceof Verdict.Undecided) {
                open++;
                continue;
            }
            String name = "seed " + seed + ", " + variant + ": ";
            if (!hasUncheckedRead(variant.header, verdict)) {
                assertInstanceOf(Verdict.Accepted.class, verdict, () -> name + what(verdict));
            }
        }
        assertTrue(open <= runs / 200, "the order of " + open + " runs stays open");
    }

    @Test
    void findsChangesThatAreNotHarmless() throws IOException {
        assertChangesFound(0, 60);
    }

    @Test
    @Tag("long") // a thousand runs
    void findsAThousandChangesThatAreNotHarmless() throws IOException {
        assertChangesFound(SEED, RUNS);
    }

    private static void assertChangesFound(long first, int runs) throws IOException {
        Map<String, Integer> fates = new TreeMap<>();
        int contradictions = 0;
        for (long seed = first; seed < first + runs; seed++) {
            Random random = random(seed);
            TraceVariant variant = variant(seed, random);
            Corruptions corruptions = new Corruptions(random, variant.header.servers());
            boolean atFirst = random.nextInt(4) == 0;
            Corruptions.Corrupted change = atFirst
                    ? new Corruptions.Corrupted(variant.events, 0, "initial")
                    : corruptions.corrupt(variant.events);
            TraceHeader header = atFirst ? withChangedState(variant.header, corruptions, random) : variant.header;
            String name =
                    "seed " + seed + ", " + change.what() + " in line " + (change.index() + 2) + ", " + variant + ": ";
            Verdict verdict;
            try {
                verdict = validate(List.of(TraceVariant.written(header, change.events())));
            } catch (TraceFormatException e) {
                assertTrue(atFirst, () -> name + e.getMessage());
                fates.merge("refused at once", 1, Integer::sum);
                continue;
            }
            fates.merge(verdict.getClass().getSimpleName(), 1, Integer::sum);
            String contradiction = ContradictionCheck.find(header, change.events());
            contradictions += contradiction == null ? 0 : 1;
            if (verdict instanceof Verdict.Diverged diverged) {
                Explanation why = Explanation.of(diverged.divergence());
                assertTrue(diverged.divergence().where().line() >= change.index() + 2, () -> name + why.headline());
                assertFalse(
                        why.causes().isEmpty() && why.why().equals("the spec does not allow this event in this state"),
                        () -> name + why.headline());
            } else if (verdict instanceof Verdict.Accepted) {
                assertNull(contradiction, () -> name + "accepted");
            } else if (!hasUncheckedRead(header, verdict)) {
                assertInstanceOf(Verdict.Unsafe.class, verdict, () -> name + what(verdict));
            }
        }
        System.out.println(runs + " changed traces, " + contradictions + " with a contradiction: " + fates);
        assertTrue(fates.getOrDefault("Diverged", 0) > runs / 4 && contradictions > runs / 20, fates::toString);
    }

    /** Whether all events are steps, but the trace has neither the confirmations of a read nor current commit indexes. */
    private static boolean hasUncheckedRead(TraceHeader header, Verdict verdict) {
        return verdict instanceof Verdict.Undecided open
                && open.limit().contains("may be stale")
                && header.omits().contains("ConfirmRead")
                && !header.observes().contains("commitIndex");
    }

    /** The header with a changed initial state of one server. */
    private static TraceHeader withChangedState(TraceHeader header, Corruptions corruptions, Random random) {
        Map<String, Map<String, Object>> initial = new LinkedHashMap<>(header.initial());
        String server = header.servers().get(random.nextInt(header.servers().size()));
        Map<String, Object> state = new LinkedHashMap<>(initial.get(server));
        corruptions.change(state, List.of());
        initial.put(server, state);
        return new TraceHeader(
                header.version(),
                header.servers(),
                header.observes(),
                header.about(),
                header.omits(),
                header.quorums(),
                initial,
                header.membership(),
                header.late());
    }

    private static String what(Verdict verdict) {
        return verdict instanceof Verdict.Diverged diverged
                ? Explanation.of(diverged.divergence()).text(true)
                : verdict.toString();
    }

    private static Verdict validate(List<byte[]> files) throws IOException {
        List<TraceReader> readers = new ArrayList<>();
        for (byte[] file : files) {
            readers.add(TraceReader.open(new ByteArrayInputStream(file), "t" + readers.size(), TraceLimits.DEFAULT));
        }
        ValidatorOptions options = ValidatorOptions.DEFAULT.anyRaft();
        return readers.size() == 1
                ? TraceValidator.validate(readers.get(0), options)
                : Merger.validate(readers, options);
    }
}
