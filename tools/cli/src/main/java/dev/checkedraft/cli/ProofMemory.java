package dev.checkedraft.cli;

import com.sun.management.OperatingSystemMXBean;
import dev.checkedraft.report.LimitReached;
import java.lang.management.ManagementFactory;

/** The memory that proofs need. All obligations of a module are in memory while it is proved. */
final class ProofMemory {
    /** The heap needed to prove the largest module. The JVM's default heap on a 2 GB machine is enough. */
    private static final long MODULE_MB = 400;

    /** The physical memory to reserve for each solver. Z3 takes up to half of it, outside the heap. */
    private static final long SOLVER_MB = 900;

    private ProofMemory() {}

    /** How many solvers to run by default: one for each CPU, as far as the memory allows. */
    static int solvers() {
        int cpus = Runtime.getRuntime().availableProcessors();
        return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                ? Math.clamp((system.getTotalMemorySize() >> 20) / SOLVER_MB, 1, cpus)
                : cpus;
    }

    /** How many modules fit in the heap together. */
    static int modules() {
        return (int) Math.min(heapMb() / MODULE_MB, Short.MAX_VALUE);
    }

    /** Fails now if proving all modules would run out of memory minutes later. */
    static void require() {
        if (modules() == 0) {
            throw new LimitReached("no verdict: the proofs need " + MODULE_MB + " MB of heap, but Java has " + heapMb()
                    + " MB: use a machine with 2 GB of memory, or set RAFT_JAVA_OPTS=-Xmx512m");
        }
    }

    private static long heapMb() {
        return Runtime.getRuntime().maxMemory() >> 20;
    }
}
