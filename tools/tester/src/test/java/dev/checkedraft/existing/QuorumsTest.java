package dev.checkedraft.existing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.checkedraft.port.PortCapabilities;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.trace.Quorums;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the quorums that an adapter declares in its first answer. */
class QuorumsTest {
    private static void declare(String quorums) throws ProtocolException {
        PortCapabilities.detect(("{'protocol':3,'quorums':" + quorums + "}").replace('\'', '"'));
    }

    @Test
    void readsUnequalQuorums() {
        PortCapabilities.Detected found =
                assertThrows(PortCapabilities.Detected.class, () -> declare("{'5':{'election':4,'commit':2}}"));
        assertEquals(Map.of(5, new Quorums(4, 2)), found.capabilities().quorums());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'5':{'election':3,'commit':2}}",
                "{'4':{'election':2,'commit':4}}",
                "{'3':{'election':4,'commit':1}}",
                "{'five':{}}",
                "{'5':{'election':4}}"
            })
    void refusesQuorumsThatNeedNotOverlap(String quorums) {
        assertThrows(ProtocolException.class, () -> declare(quorums));
    }
}
