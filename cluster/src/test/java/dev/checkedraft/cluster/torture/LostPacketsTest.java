package dev.checkedraft.cluster.torture;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the loss of packets by torture's proxy, and the summary of faults that never occurred. */
@Tag("real-time") // sockets
class LostPacketsTest {
    private static void send(Socket to, byte frame) throws IOException {
        DataOutputStream out = new DataOutputStream(to.getOutputStream());
        // Repeat the frame, because the proxy delays some frames.
        for (int k = 0; k < 100; k++) {
            out.writeInt(1);
            out.writeByte(frame);
        }
        out.flush();
    }

    private static byte[] next(Socket from) throws IOException {
        from.setSoTimeout(30_000);
        DataInputStream in = new DataInputStream(from.getInputStream());
        return in.readNBytes(in.readInt());
    }

    @Test
    void oldConnectionStaysDeadAndNewOneWorks() throws IOException {
        try (ServerSocket node = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                Proxy proxy = Proxy.to(node.getLocalPort());
                Socket before = new Socket(InetAddress.getLoopbackAddress(), proxy.port());
                Socket atNode = node.accept()) {
            send(before, (byte) 1);
            assertArrayEquals(new byte[] {1}, next(atNode));
            proxy.lose(true);
            proxy.lose(false);
            send(before, (byte) 2);
            before.shutdownOutput();
            try (Socket after = new Socket(InetAddress.getLoopbackAddress(), proxy.port());
                    Socket again = node.accept()) {
                send(after, (byte) 3);
                assertArrayEquals(new byte[] {3}, next(again));
            }
            for (byte one : atNode.getInputStream().readAllBytes()) {
                assertEquals(true, one != 2);
            }
        }
    }

    @Test
    void summaryNamesMissingFaults() {
        FaultCounts counts = new FaultCounts(line -> {});
        List.of("n1", "n2", "n3").forEach(id -> counts.add("kill -9", id));
        assertEquals(
                "3 in 60 s: 3 kill -9; never occurred: power failure, pause, sleeping leader, partition, lost packets,"
                        + " other voters, other leader, slow disk, failing disk, full disk, new disk, corrupt data,"
                        + " wrong data",
                counts.summary(60));
    }
}
