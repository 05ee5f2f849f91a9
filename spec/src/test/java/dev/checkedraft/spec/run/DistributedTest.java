package dev.checkedraft.spec.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckResult;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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

    /** The local run's numbers are in the manifest, where {@link ModelsTest} holds them. */
    @Test
    @Tag("slow")
    void aServerAndTwoWorkersFindTheStatesOfALocalRun() throws Exception {
        Model small = ProjectSpec.files().models().find("small").orElseThrow();
        assertTrue(small.expect().distinct() > 0);
        CheckResult result = new DistributedCheck(
                        ProjectSpec.files(), ProjectSpec.options(), DistributedCheck.Cluster.local(2))
                .check(small, progress -> {});
        assertEquals(new CheckOutcome.Ok(), result.outcome());
        assertEquals(small.expect().distinct(), result.distinct());
    }

    @Test
    @Tag("full") // two JVMs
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
    void saysHowToHelpFromAnotherHost() {
        String command = new DistributedCheck.Cluster("10.0.0.1", 10997, 0, true).workerCommand(8);
        assertEquals(
                Optional.of("java -XX:+UseParallelGC -Djava.rmi.server.hostname=THE-WORKERS-OWN-ADDRESS"
                        + " -Dtlc2.tool.distributed.TLCServer.port=10997"
                        + " -Dtlc2.tool.distributed.TLCWorker.threadCount=8"
                        + " -cp tla2tools.jar tlc2.tool.distributed.TLCWorker 10.0.0.1"),
                command.lines().findFirst());
    }
}
