package dev.checkedraft.host.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The choice among a host name's addresses. Nothing connects to them. */
class PeerAddressTest {
    private static final InetAddress FIRST = NetUtil.createInetAddressFromIpAddressString("192.0.2.1");
    private static final InetAddress SECOND = InetAddress.getLoopbackAddress();

    private static PeerAddress peer(boolean hasTls) {
        return new PeerAddress("b", InetSocketAddress.createUnresolved("b", 1), hasTls, line -> {});
    }

    @Test
    void rotatesThroughShuffledAnswersAndKeepsAnAddressThatWorked() {
        PeerAddress peer = peer(true);
        assertEquals(FIRST, peer.choose(List.of(FIRST, SECOND), 0).getAddress());
        assertEquals(SECOND, peer.choose(List.of(SECOND, FIRST), 1).getAddress());
        long later = TimeUnit.MINUTES.toNanos(1);
        assertEquals(SECOND, peer.choose(List.of(FIRST, SECOND), later).getAddress());
        assertEquals(FIRST, peer.choose(List.of(SECOND, FIRST), later + 1).getAddress());
    }

    @Test
    void choosesOnlyLoopbackAddressesWithoutTls() {
        assertEquals(SECOND, peer(false).choose(List.of(FIRST, SECOND), 0).getAddress());
        assertNull(peer(false).choose(List.of(FIRST), 0));
    }
}
