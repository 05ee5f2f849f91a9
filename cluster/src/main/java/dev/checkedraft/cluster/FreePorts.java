package dev.checkedraft.cluster;

import dev.checkedraft.cluster.server.Member;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Finds free ports on this machine, for nodes that are started and restarted. */
public final class FreePorts {
    /**
     * The first port to try. The range lies below the ephemeral ports (on Linux, from 32,768), or an outgoing
     * connection could take a node's port.
     */
    private static final int FIRST = 20_000;

    private static final int COUNT = 12_000;

    /**
     * The offset of the next port to try. Its start depends on the process ID, since other processes look for ports
     * too.
     */
    private static final AtomicInteger NEXT_OFFSET =
            new AtomicInteger((int) (ProcessHandle.current().pid() * 101 % COUNT));

    private FreePorts() {}

    /** Returns members n1, n2 and so on for a cluster on this machine. */
    public static List<Member> members(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(k -> new Member("n" + k, "127.0.0.1", nextFreePort(), nextFreePort()))
                .toList();
    }

    private static int nextFreePort() {
        for (int k = 0; k < COUNT; k++) {
            int port = FIRST + Math.floorMod(NEXT_OFFSET.getAndIncrement(), COUNT);
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (IOException e) {
                // The port is in use.
            }
        }
        throw new IllegalStateException("no port from " + FIRST + " to " + (FIRST + COUNT - 1) + " is free");
    }
}
