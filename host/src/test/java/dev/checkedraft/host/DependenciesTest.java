package dev.checkedraft.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DependenciesTest {
    /** The host's users do not get Apache Commons. Since the other tests lack it too, they fail if the host needs it. */
    @Test
    void apacheCommonsIsNotOnTheClassPath() {
        assertEquals(
                List.of(),
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                        .filter(entry -> entry.matches(".*commons-(io|compress|lang3|codec)-[\\d.]+\\.jar"))
                        .toList());
    }
}
