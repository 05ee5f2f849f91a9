package dev.checkedraft.existing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.Conformance;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests shrinking for an implementation that does not support single-node clusters. */
class NotAloneTest {
    /** The servers in the shrunk schedule of an implementation that dies at a proposal. */
    private static int serversInFinding(String... with) {
        return Conformance.drive(
                        () -> new SlowServer(0, true) {
                            @Override
                            public List<String> abilities() {
                                return List.of(with);
                            }

                            @Override
                            public void propose(String value) {
                                throw new IllegalStateException("a bug");
                            }
                        },
                        ConformOptions.DEFAULT.withRuns(1, 100))
                .replayable()
                .setup()
                .nodes();
    }

    @Test
    void shorteningKeepsTwoServers() {
        assertEquals(1, serversInFinding());
        assertEquals(2, serversInFinding("not-alone"));
    }
}
