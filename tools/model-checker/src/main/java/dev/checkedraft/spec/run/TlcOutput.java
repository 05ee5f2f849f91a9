package dev.checkedraft.spec.run;

import java.io.IOException;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The output of one run of TLC. Closing it ends the run. */
interface TlcOutput extends AutoCloseable {

    /** Starts a run. */
    interface Launcher {
        TlcOutput start(TlcProcess.Command command) throws IOException;
    }

    /** The next line of standard output or standard error; null if none arrives in time, or the output has ended. */
    TlcProcess.@Nullable Line next(long millis) throws InterruptedException;

    /** Whether all output has been read. */
    boolean hasEnded();

    /** Waits for the run to end, and returns TLC's exit code. */
    int exitCode() throws InterruptedException;

    /** Ends the run. Its output so far can still be read. */
    void end();

    @Override
    void close();
}
