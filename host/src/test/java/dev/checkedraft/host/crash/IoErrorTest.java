package dev.checkedraft.host.crash;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;

/** A node stops at a failed write or fsync, and restarts correctly once its disk works. */
@Tag("disk") // needs a C compiler
@EnabledOnOs(OS.LINUX)
@ExtendWith(Preloaded.class)
class IoErrorTest {
    @Test
    void restartsAfterFailedFsync() throws IOException {
        for (Workload workload : Workloads.SMALL) {
            boolean triesAll = workload.equals(Workloads.READER);
            new IoErrors(workload).failFsyncs(triesAll ? Integer.MAX_VALUE : 5);
        }
        new IoErrors(Workloads.VACUUM).failFsyncs(2);
    }

    @Test
    void restartsAfterFailedWrite() throws IOException {
        for (Workload workload : Workloads.SMALL) {
            new IoErrors(workload).failWrites(workload.equals(Workloads.TRACED) ? 30 : 8);
        }
        new IoErrors(Workloads.VACUUM).failWrites(2);
    }
}
