package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.replay.Evidence;
import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.report.CoverageFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time") // processes that race
class ParallelCoverageTest {
    private static final int PROCESSES = 3;
    private static final int CALLS = 200;

    /** Adds the coverage in the first file to the second, many times. */
    public static void main(String[] files) throws IOException {
        Evidence evidence = Evidence.parse(Files.readString(Path.of(files[0])));
        for (int k = 0; k < CALLS; k++) {
            CoverageFile.add(Path.of(files[1]), evidence, TraceSpec.BUILT_IN);
        }
    }

    @Test
    void parallelProcessesLoseNoCounts(@TempDir Path dir) throws Exception {
        Path trace = dir.resolve("t.ndjson");
        ValidateCommandTest.write(trace, TestRuns.events(9, 3, 10));
        String one = dir.resolve("one.json").toString();
        Path all = dir.resolve("all.json");
        CommandRun.raft("validate", trace.toString(), "--coverage", one);
        Callable<ChildJvm> process = () -> ChildJvm.run(ParallelCoverageTest.class, one, all.toString());
        ExecutorService pool = Executors.newCachedThreadPool();
        try {
            for (Future<ChildJvm> ended : pool.invokeAll(Collections.nCopies(PROCESSES, process))) {
                assertEquals(0, ended.get().exit(), ended.get().err());
            }
        } finally {
            pool.shutdown();
        }
        assertEquals(
                10 * PROCESSES * CALLS, Evidence.parse(Files.readString(all)).events());
    }
}
