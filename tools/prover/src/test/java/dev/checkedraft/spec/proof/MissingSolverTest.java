package dev.checkedraft.spec.proof;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A machine on which Z3 does not run is told what it lacks. */
class MissingSolverTest {
    @Test
    void solverThatRunsIsNotMissing() {
        assertNull(Prover.missing());
    }

    @Test
    void systemThatIsTooOldIsToldWhatItLacks() {
        String linker =
                "/tmp/libz3.so: /lib/x86_64-linux-gnu/libc.so.6: version `GLIBC_2.34' not found (required by ...)";
        assertEquals(
                "Z3 does not run on this machine: it needs GLIBC 2.34 (Debian 12, Ubuntu 22.04, Fedora 36 or later have it)",
                Prover.missing(() -> {
                    throw new UnsatisfiedLinkError(linker);
                }));
    }

    @Test
    void unusableTemporaryDirectoryIsNamed() {
        for (LinkageError error : List.of(
                new UnsatisfiedLinkError("libz3.so: failed to map segment from shared object"),
                new ExceptionInInitializerError(
                        new IllegalStateException(new IOException("No space left on device"))))) {
            String text = Prover.missing(() -> {
                throw error;
            });
            assertTrue(text.contains(System.getProperty("java.io.tmpdir")) && text.contains("-Djava.io.tmpdir="), text);
        }
    }

    @Test
    void causeOfAnyOtherFailureIsTold() {
        assertEquals("Z3 does not run on this machine: Unsupported CPU architecture: sparc", Prover.missing(() -> {
            throw new ExceptionInInitializerError(new IllegalStateException("Unsupported CPU architecture: sparc"));
        }));
    }
}
