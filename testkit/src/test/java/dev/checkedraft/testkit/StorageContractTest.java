package dev.checkedraft.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.server.LogEntry;
import dev.checkedraft.server.Save;
import dev.checkedraft.server.SaveEditor;
import example.FileStore;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import net.jqwik.api.Shrinkable;
import net.jqwik.api.sessions.JqwikSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks what the workloads of {@link StorageContract} reach, and what it reports. */
class StorageContractTest {
    static final String EVERY_STEP = "start 4294967280 2147483645; append 17 300; trickle 3 1; truncate 2 70000;"
            + " overwrite 2 5; restart 0 1; compact 1; vote; install 9 0; restart 0 1; voters; install 0 3; elect";

    private final Map<String, Long> maximums = new TreeMap<>();
    private final Set<String> cases = new TreeSet<>();

    static List<String> hundredWorkloads() {
        JqwikSession.start();
        try {
            return StorageContract.workloads().generator(100).stream(new Random(1))
                    .limit(100)
                    .map(Shrinkable::value)
                    .toList();
        } finally {
            JqwikSession.finish();
        }
    }

    private void measure(String workload) {
        List<Save> saves = SaveWorkload.run(WorkloadStep.parseAll(workload)).saves();
        maximums.merge("Saves", (long) saves.size(), Math::max);
        for (int k = 1; k < saves.size(); k++) {
            Save before = saves.get(k - 1);
            Save save = saves.get(k);
            boolean installs = save.snapshotIndex() > before.snapshotIndex() && save.from() != before.lastIndex() + 1;
            reach(save.term() == before.term() && before.votedFor() == null && save.votedFor() != null, "only a vote");
            reach(!installs && save.lastIndex() < before.lastIndex(), "shorter log");
            reach(installs && save.from() <= before.lastIndex(), "snapshot within the log");
            reach(installs && save.from() > before.lastIndex(), "snapshot beyond the log");
            reach(installs && !save.entries().isEmpty(), "snapshot with entries");
            reach(
                    !installs && save.from() == before.firstIndex() && save.from() <= before.lastIndex(),
                    save.from() == 1 ? "overwrites 1" : "overwrites the first");
            reach(save.firstIndex() > save.lastIndex(), "empty log");
            for (int bits : List.of(8, 16, 31, 32, 53)) {
                reach(before.lastIndex() < 1L << bits && save.lastIndex() >= 1L << bits, "index 2^" + bits);
                reach(before.term() < 1L << bits && save.term() == 1L << bits, "term 2^" + bits);
            }
            maximums.merge("header", (long) save.header().length, Math::max);
            maximums.merge("batch", (long) save.entries().size(), Math::max);
            maximums.merge("truncated", before.lastIndex() - save.from(), Math::max);
            for (LogEntry entry : save.entries()) {
                maximums.merge("command", (long) entry.bytes().length, Math::max);
                reach(entry.isCommand() && entry.bytes().length == 0, "empty command");
            }
        }
    }

    private void reach(boolean isReached, String name) {
        if (isReached) {
            cases.add(name);
        }
    }

    @Test
    void stepsProduceEveryKindOfSave() {
        measure(EVERY_STEP);
        assertEquals(
                "[empty command, empty log, index 2^32, only a vote, shorter log, snapshot beyond the log,"
                        + " snapshot with entries, snapshot within the log, term 2^31]",
                cases.toString());
    }

    @Test
    @Tag("long") // some commands have 16 MiB
    void workloadsReachTheDocumentedRanges() {
        hundredWorkloads().forEach(this::measure);
        assertEquals(19, cases.size(), cases::toString);
        Map.of("command", 1 << 24, "batch", 1 << 16, "header", 4096, "truncated", 2048, "Saves", 256)
                .forEach((name, least) -> assertTrue(maximums.get(name) > least, maximums::toString));
    }

    @Test
    void failureNamesTheFirstDifferingEntry() {
        FileStore store = new FileStore();
        String workload = "start 0 0; append 1 255; append 2 257";
        StorageContract.Writer cuts =
                save -> store.write(SaveEditor.withCommands(save, bytes -> Arrays.copyOf(bytes, bytes.length & 0xff)));
        String message = assertThrows(AssertionError.class, () -> StorageContract.check(workload, cuts, store::reopen))
                .getMessage();
        assertTrue(message.startsWith("expected entry 5 in term 1: 257 bytes; loaded 5 in term 1: 1 bytes"), message);
        assertTrue(message.contains(workload), message);
    }

    @Test
    void firstStoredEntryIsOverwritten() {
        for (String prefix : List.of("start 0 0", "start 9 5", "start 0 0; elect")) {
            cases.clear();
            measure(prefix + "; replace 3; vote");
            assertTrue(cases.contains(prefix.equals("start 0 0") ? "overwrites 1" : "overwrites the first"), prefix);
        }
    }

    @Test
    void lastStepTakesEffect() {
        assertEquals(
                5,
                SaveWorkload.run(WorkloadStep.parseAll("start 0 5"))
                        .saves()
                        .get(1)
                        .term());
        assertEquals(
                11,
                SaveWorkload.run(WorkloadStep.parseAll("start 0 0; restart 3 8"))
                        .saves()
                        .size());
    }

    @Test
    void assertionOfAStoreIsReportedWithTheWorkload() {
        StorageContract.Writer fails = save -> {
            throw new AssertionError("mine");
        };
        String message = assertThrows(AssertionError.class, () -> StorageContract.check("start 0 0", fails, () -> null))
                .getMessage();
        assertTrue(message.contains("mine") && message.contains("start 0 0"), message);
    }

    @Test
    void runsOrRejectsAnyText() {
        List<String> words = List.of("", ";", "-1", "0", "x", "start", "elect;", "99999999999999999999", "40000000");
        int rejected = 0;
        for (int seed = 0; seed < 60; seed++) {
            Random random = new Random(seed);
            String[] parts = "start 0 0 ; compact 9 ; restart 0 2 ; install 1 1".split(" ", -1);
            parts[random.nextInt(parts.length)] = words.get(random.nextInt(words.size()));
            FileStore store = new FileStore();
            try {
                StorageContract.check(String.join(" ", parts), store::write, store::reopen);
            } catch (IllegalArgumentException e) {
                assertTrue(e.getMessage().startsWith("workload step "), "seed " + seed + ": " + e);
                rejected++;
            }
        }
        assertTrue(30 < rejected && rejected < 60, "rejected " + rejected);
    }

    /** The number of entries that the last Save removes, and the number of commands that it adds. */
    private static List<Long> lastOverwrite(String step) {
        List<Save> saves =
                SaveWorkload.run(WorkloadStep.parseAll("start 0 0; " + step)).saves();
        Save last = saves.get(saves.size() - 1);
        long removed = saves.get(saves.size() - 2).lastIndex() + 1 - last.from();
        return List.of(
                removed, last.entries().stream().filter(LogEntry::isCommand).count());
    }

    @Test
    void overwriteRemovesAndAddsIndependentNumbersOfEntries() {
        assertEquals(List.of(1L, 5L), lastOverwrite("overwrite 5 600"));
        assertEquals(List.of(50L, 5L), lastOverwrite("overwrite 5 600 50"));
    }

    /** Otherwise, every candidate for the other steps would run it again. */
    @Test
    void hugeStepIsShrunkFirst() {
        Predicate<String> isHuge = workload -> workload.endsWith("append 65537 0") || workload.endsWith(" 16777217");
        JqwikSession.run(() -> StorageContract.workloads().generator(100).stream(new Random(1))
                .filter(workload -> isHuge.test(workload.value()))
                .limit(5)
                .map(workload -> workload.shrink().findFirst().orElseThrow().value())
                .forEach(candidate -> assertFalse(isHuge.test(candidate), candidate)));
    }
}
