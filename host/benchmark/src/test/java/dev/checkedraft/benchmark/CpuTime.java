package dev.checkedraft.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The CPU time of this process, with the kernel and the garbage collector, but without the JIT compiler. Needs Linux. */
final class CpuTime {
    /** A compiler thread that ended could no longer be subtracted. */
    static final String JVM_OPTION = "-XX:-UseDynamicNumberOfCompilerThreads";

    private final List<Path> compilerThreads = new ArrayList<>();

    /** Create it before any thread that may end. */
    CpuTime() throws IOException {
        try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
            for (Path thread : threads.toList()) {
                if (Files.readString(thread.resolve("comm")).contains(" Compiler")) {
                    compilerThreads.add(thread);
                }
            }
        }
    }

    double seconds() throws IOException {
        long nanos =
                ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
        for (Path thread : compilerThreads) {
            String statistics = Files.readString(thread.resolve("schedstat"));
            nanos -= Long.parseLong(statistics.substring(0, statistics.indexOf(' ')));
        }
        return nanos / 1e9;
    }
}
