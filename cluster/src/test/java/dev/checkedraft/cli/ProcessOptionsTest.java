package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.port.PortProcess;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.verify.CheckedRun;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.text.Plurals;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the options that a row of options.txt cannot: those that need signals, an environment or a computed result. */
@Tag("real-time") // processes and signals
class ProcessOptionsTest {
    private static final Map<String, String> PROOF_CACHE =
            Map.of("JDK_JAVA_OPTIONS", "-Draft.proofCache=cache -Draft.proofCacheKey=key");

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"verify, true", "verify --fresh, false"})
    void freshVerifyOpensNoProofCache(String command, boolean opens) throws Exception {
        try (RaftProcess verify = RaftProcess.start(directory, command, PROOF_CACHE)) {
            verify.awaitText("model-checking");
            assertEquals(opens, Files.exists(directory.resolve("cache")));
            verify.assertStops(143, "");
        }
    }

    @Test
    void proofCacheServesOnlyTheSameSeedWithoutFresh() throws Exception {
        assertProves("--seed=0", "the hardest");
        assertProves("--seed=0", "reused");
        assertProves("--seed=1", "the hardest");
        assertProves("--fresh", "the hardest");
    }

    private void assertProves(String option, String text) throws Exception {
        try (RaftProcess prove = RaftProcess.start(
                directory, "prove --module=Raft --conjunct=TypeOK --action=Restart " + option, PROOF_CACHE)) {
            prove.assertEnds(ExitCode.OK, text);
        }
    }

    @Test
    void leanComesFromItsVariable() throws Exception {
        Path bin = Files.createDirectory(directory.resolve("bin"));
        for (String program : List.of("lean", "lake")) {
            assertTrue(Files.writeString(bin.resolve(program), "#!/bin/sh\n: >\"$RAFT_LEAN/called\"; exit 1\n")
                    .toFile()
                    .setExecutable(true));
        }
        try (RaftProcess prove =
                RaftProcess.start(directory, "prove --lean --module=Raft", Map.of("RAFT_LEAN", directory.toString()))) {
            prove.assertEnds(ExitCode.UNDECIDED, "nothing was proved");
            assertTrue(Files.exists(directory.resolve("called")));
        }
    }

    private RaftProcess lockstepWithHangingPort(String deadline) throws IOException {
        Files.writeString(
                directory.resolve("port"),
                "read -r line; echo ok features=codec; read -r line; : >asked; exec sleep 600");
        return RaftProcess.start(directory, "lockstep --deadline=" + deadline + " -- sh port");
    }

    @Test
    void lockstepWaitsUntilItsDeadline() throws Exception {
        try (RaftProcess lockstep = lockstepWithHangingPort("600")) {
            lockstep.await(() -> Files.exists(directory.resolve("asked")));
            ProcessHandle port = lockstep.process().children().findFirst().orElseThrow();
            assertThrows(TimeoutException.class, () -> port.onExit().get(8, TimeUnit.SECONDS));
            lockstep.assertStops(ExitCode.UNDECIDED, "stopped");
            assertEquals(Optional.empty(), port.info().command(), "the port is still running");
        }
    }

    @Test
    void stoppedFollowChecksWhatWasAppended() throws Exception {
        Path whole = directory.resolve("whole");
        Observation.of(List.of("simulate", "--steps=50000", "--output=" + whole));
        Path trace = Files.createFile(directory.resolve("trace"));
        try (RaftProcess validate = RaftProcess.start(directory, "validate --follow trace missing")) {
            validate.awaitText("missing");
            Files.write(trace, Files.readAllBytes(whole), StandardOpenOption.APPEND);
            validate.assertStops(
                    ExitCode.USAGE,
                    "trace: accepted, " + Plurals.of(Files.readAllLines(whole).size() - 1, "events"));
        }
    }

    @Test
    void stoppedValidationReadsWhatIsInItsPipe() throws Exception {
        Path trace = directory.resolve("trace");
        Observation.of(List.of("simulate", "--steps=5000", "--output=" + trace));
        try (RaftProcess validate = RaftProcess.start(directory, "validate -")) {
            Files.copy(trace, validate.process().getOutputStream());
            validate.process().getOutputStream().flush();
            validate.assertStops(
                    ExitCode.OK,
                    "accepted, " + Plurals.of(Files.readAllLines(trace).size() - 1, "events"));
        }
    }

    @Test
    void stoppedFuzzPrintsItsTotals() throws Exception {
        try (RaftProcess fuzz = RaftProcess.start(directory, "fuzz --minutes=10 --corpus=corpus")) {
            fuzz.await(() -> Files.exists(directory.resolve("corpus")));
            fuzz.assertStops(ExitCode.UNDECIDED, "events replayed");
        }
    }

    @Test
    void stoppedConformNamesNoTotalForATimeLimit() throws Exception {
        Files.copy(Path.of("../trace-validation/ports/python/raft.py"), directory.resolve("raft.py"));
        try (RaftProcess conform = RaftProcess.start(directory, "conform --minutes=10 -- python3 raft.py")) {
            conform.await(() -> conform.process().children().findAny().isPresent());
            conform.assertStops(ExitCode.UNDECIDED, "stopped after");
            assertFalse(conform.output().contains("2,147,483,647"), conform.output());
        }
    }

    @Test
    void stoppedSimulationLeavesNoFile() throws Exception {
        File out = Files.createDirectory(directory.resolve("out")).toFile();
        try (RaftProcess simulate = RaftProcess.start(directory, "simulate --steps=100000000 -o out/trace")) {
            simulate.await(() -> out.list().length > 0);
            simulate.assertStops(143, "");
            assertEquals(List.of(), List.of(out.list()));
        }
    }

    @Test
    void simulationEndsWhenItsPipeIsClosed() throws Exception {
        Process simulate = new ProcessBuilder(
                        RaftProcess.command(List.of("simulate", "--steps=2000000000", "--output=-")))
                .start();
        try {
            simulate.getInputStream().close();
            assertTrue(simulate.waitFor(1, TimeUnit.MINUTES));
            assertEquals(ExitCode.OK, simulate.exitValue());
        } finally {
            simulate.destroyForcibly();
        }
    }

    /** Nobody writes to standard input, so validating it first would never end. */
    @Test
    void validateParsesItsFormulaFirst() throws Exception {
        Observation.of(List.of("simulate", "--output=" + directory.resolve("trace")));
        try (RaftProcess validate = RaftProcess.start(directory, "validate --invariant=typo trace /dev/stdin")) {
            assertTrue(validate.process().waitFor(2, TimeUnit.MINUTES));
            validate.assertEnds(ExitCode.USAGE, "typo");
        }
    }

    @Test
    void fuzzRunsTheSchedulesOfItsSeedAndLength() {
        long seed = 5;
        Observation fuzz = Observation.of(List.of("fuzz", "--minutes=0.02", "--seed=" + seed, "--steps=120"));
        long runs = Long.parseLong(
                fuzz.output().replaceFirst("(?s).*: ([\\d,]+) runs.*", "$1").replace(",", ""));
        long events = LongStream.range(0, runs)
                .map(run -> new SplittableRandom(seed * 0x9e3779b97f4a7c15L + run).nextLong())
                .map(drawn -> CheckedRun.of(Plan.of(drawn, 120)).events())
                .sum();
        assertTrue(events > 0 && fuzz.output().contains(" " + Plurals.of(events, "events")), fuzz::toString);
    }

    @Test
    void conformanceUsesItsWorkers() throws Exception {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        new Conformance(
                        () -> PortProcess.start(List.of("python3", "../trace-validation/ports/python/raft.py")),
                        ConformOptions.DEFAULT.withNodes(1).withRuns(200, 20).withWorkers(7))
                .check(totals -> threads.add(Thread.currentThread()));
        assertTrue(threads.size() > 5, threads::toString);
    }
}
