package dev.checkedraft.spec.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckResult;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("real-time") // JVMs that talk over sockets
class DistributedTest {
    private static final String WORKER_STATISTICS = """
            @!@!@STARTMSG 7003:0 @!@!@
            Worker: rmi://localhost:1/0 Sent: 23 Rcvd: 22 CacheRatio: 0.00
            @!@!@ENDMSG 7003 @!@!@
            """;
    private static final String ERROR = """
            @!@!@STARTMSG 1000:1 @!@!@
            an error
            @!@!@ENDMSG 1000 @!@!@
            """;

    @TempDir
    private Path directory;

    /** The local run's numbers are in the manifest, where {@link ModelsTest} holds them. */
    @ParameterizedTest
    @ValueSource(strings = {"small", "membership-joint"}) // the manifest changes the second one's configuration
    void aServerAndTwoWorkersFindTheStatesOfALocalRun(String name) throws Exception {
        Model model = ProjectSpec.files().models().find(name).orElseThrow();
        assertTrue(model.expect().distinct() > 0);
        CheckResult result = new DistributedCheck(
                        ProjectSpec.files(), ProjectSpec.options(), DistributedCheck.Cluster.local(2))
                .check(model, progress -> {});
        assertEquals(new CheckOutcome.Ok(), result.outcome());
        assertEquals(model.expect().distinct(), result.distinct());
    }

    @Test
    void repeatsTheSearchIfTheServerCrashesDuringShutdown() throws Exception {
        List<TlcProcess.Command> started = new ArrayList<>();
        CheckResult result = check(command -> {
            started.add(command);
            return started.size() == 1 ? new ScriptedTlc(WORKER_STATISTICS + ERROR) : TlcProcess.start(command);
        });
        assertEquals(new CheckOutcome.Ok(), result.outcome());
        assertEquals(23, result.distinct());
        assertEquals(2, started.size());
    }

    @Test
    void reportsAnErrorDuringTheSearchWithoutRepeatingIt() throws Exception {
        assertEquals(1, startsUntilFailure(ERROR + WORKER_STATISTICS));
    }

    @Test
    void repeatsTheSearchOnlyOnce() throws Exception {
        assertEquals(2, startsUntilFailure(WORKER_STATISTICS + ERROR));
    }

    private static int startsUntilFailure(String serverOutput) throws Exception {
        List<TlcProcess.Command> started = new ArrayList<>();
        CheckResult result = check(command -> {
            started.add(command);
            return new ScriptedTlc(serverOutput);
        });
        assertEquals(new CheckOutcome.Failure("an error"), result.outcome());
        return started.size();
    }

    private static CheckResult check(TlcOutput.Launcher server) throws Exception {
        CheckOptions options = CheckOptions.defaults().withHeap("512m").forBriefRun();
        return new DistributedCheck(Tiny.files(), options, DistributedCheck.Cluster.local(2), server)
                .check(Tiny.model("ok"), progress -> {});
    }

    /** Prints a given text and ends with exit code 0, as TLC's server does even after an error. */
    private static final class ScriptedTlc implements TlcOutput {
        private final Iterator<String> lines;

        ScriptedTlc(String output) {
            this.lines = output.lines().iterator();
        }

        @Override
        public TlcProcess.Line next(long millis) {
            return new TlcProcess.Line(TlcProcess.Kind.OUTPUT, lines.next());
        }

        @Override
        public boolean hasEnded() {
            return !lines.hasNext();
        }

        @Override
        public int exitCode() {
            return 0;
        }

        @Override
        public void end() {}

        @Override
        public void close() {}
    }

    @Test
    void refusesModelsThatItWouldCheckOnlyInPart() throws Exception {
        for (String name : List.of("liveness", "liveness-members", "simulate", "hunt")) {
            Model model = ProjectSpec.files().models().find(name).orElseThrow();
            DistributedCheck check = new DistributedCheck(
                    ProjectSpec.files(), ProjectSpec.options(), DistributedCheck.Cluster.local(1), command -> {
                        throw new AssertionError("TLC was started for " + name);
                    });
            String message = assertThrows(IllegalArgumentException.class, () -> check.check(model, progress -> {}))
                    .getMessage();
            assertTrue(message.startsWith(name + ": ") && message.endsWith("without --distributed"), message);
        }
    }

    /** Checks a counter that goes from 0 to 2 and back to 0. */
    private CheckResult checkCycle(String assumption, String checks, DistributedCheck.Cluster cluster)
            throws Exception {
        return cycle(assumption, checks, cluster).check(Tiny.modelOf("Cycle", "Cycle.cfg"), progress -> {});
    }

    private DistributedCheck cycle(String assumption, String checks, DistributedCheck.Cluster cluster)
            throws IOException {
        Files.writeString(directory.resolve("Cycle.tla"), """
                ---- MODULE Cycle ----
                EXTENDS Naturals, TLC
                VARIABLE x
                ASSUME %s
                Spec == x = 0 /\\ [][x' = (x + 1) %% 3]_x
                Grows == [][x' > x]_x
                Moves == [][x' # x]_x
                Arrives == <>(x = 3)
                Positive == x > 0
                Small == x < 2
                Undefined == <<0, 1>>[x + 1] = x
                Asserted == Assert(x < 2, "too large")
                Stops == x = 0 /\\ [][x < 2 /\\ x' = x + 1]_x
                Jumps == x = 0 /\\ [][x' \\in 0..3]_x
                ByOne == x' = x + 1
                ====
                """.formatted(assumption));
        Files.writeString(
                directory.resolve("Cycle.cfg"),
                checks.startsWith("SPECIFICATION") ? checks : "SPECIFICATION Spec " + checks);
        CheckOptions options =
                CheckOptions.defaults().withWorkers(1).withHeap("256m").forBriefRun();
        return new DistributedCheck(SpecFiles.in(directory), options, cluster);
    }

    /** Only the step back to the initial state violates Grows. */
    @Test
    void checksActionPropertiesOnStepsToKnownStates() throws Exception {
        CheckResult result = checkCycle("TRUE", "PROPERTY Grows", DistributedCheck.Cluster.local(1));
        assertEquals(new CheckOutcome.Violation(CheckOutcome.Kind.ACTION_PROPERTY, List.of("Grows")), result.outcome());
    }

    @ParameterizedTest
    @CsvSource({"TRUE, PROPERTIES Moves Arrives, does not check liveness", "1 = 2, PROPERTY Moves, is false"})
    void refusesWhatTheManifestDoesNotShow(String assumption, String checks, String reason) {
        String message = assertThrows(
                        IllegalArgumentException.class,
                        () -> checkCycle(assumption, checks, DistributedCheck.Cluster.local(1)))
                .getMessage();
        assertTrue(message.contains(reason), message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INVARIANT Positive",
                "INVARIANT Small PROPERTY Moves",
                "INVARIANT Small CONSTRAINT Small",
                "INVARIANT Undefined",
                "INVARIANT Asserted",
                "SPECIFICATION Stops",
                "SPECIFICATION Jumps ACTION_CONSTRAINT ByOne"
            })
    void givesTheResultOfALocalRun(String checks) throws Exception {
        CheckResult distributed = checkCycle("TRUE", checks, DistributedCheck.Cluster.local(1));
        CheckResult local = ProjectSpec.check(SpecFiles.in(directory), Tiny.modelOf("Cycle", "Cycle.cfg"));
        assertEquals(local.outcome(), distributed.outcome());
        assertEquals(local.counterexample(), distributed.counterexample());
        if (local.outcome() instanceof CheckOutcome.Ok) {
            assertEquals(local.distinct(), distributed.distinct());
            assertEquals(local.generated(), distributed.generated());
        }
    }

    /** The server has no other worker. */
    @Test
    void commandForOtherHostsStartsWorker() throws Exception {
        int port = DistributedCheck.Cluster.local(1).port();
        DistributedCheck check =
                cycle("TRUE", "PROPERTY Moves", new DistributedCheck.Cluster("127.0.0.1", port, 0, true));
        Process worker = new ProcessBuilder(check.workerCommand())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("worker.txt").toFile())
                .start();
        try {
            CheckResult result = check.check(Tiny.modelOf("Cycle", "Cycle.cfg"), progress -> {});
            assertEquals(new CheckOutcome.Ok(), result.outcome());
            assertEquals(3, result.distinct());
            assertEquals(0, worker.waitFor());
        } finally {
            worker.destroyForcibly();
        }
    }

    /** A socket on all interfaces would occupy the port at 127.0.0.2 too. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void localRunListensOnLoopbackOnly() throws Exception {
        DistributedCheck.Cluster cluster = DistributedCheck.Cluster.local(1);
        List<Boolean> free = new ArrayList<>();
        TlcOutput.Launcher server = WatchedTlc.launcher(TlcProcess::start, (line, tlc) -> {
            if (line.contains("ENDMSG 7000")) {
                free.add(isFree("127.0.0.1", cluster.port()));
                free.add(isFree("127.0.0.2", cluster.port()));
            }
        });
        new DistributedCheck(Tiny.files(), CheckOptions.defaults().forBriefRun(), cluster, server)
                .check(Tiny.model("ok"), progress -> {});
        assertEquals(List.of(false, true), free.subList(0, 2));
    }

    private static boolean isFree(String address, int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getByName(address))) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    /** Safety models do not record their steps during the search. */
    @Test
    void counterexampleNamesTheMessagesHandled() throws Exception {
        Model model =
                Model.of("MCReachability", "MCReachability.cfg", List.of("Narrate = FALSE"), Model.Expectation.ok());
        CheckResult result = new DistributedCheck(
                        ProjectSpec.files(), ProjectSpec.options().forBriefRun(), DistributedCheck.Cluster.local(1))
                .check(model, progress -> {});
        assertEquals(
                new CheckOutcome.Violation(CheckOutcome.Kind.INVARIANT, List.of("NeverTwoLeaders")), result.outcome());
        assertTrue(result.counterexample().steps().stream()
                .anyMatch(step -> step.message().isPresent()));
    }
}
