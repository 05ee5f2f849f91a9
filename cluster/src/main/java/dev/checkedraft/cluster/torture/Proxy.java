package dev.checkedraft.cluster.torture;

import dev.checkedraft.concurrent.Daemons;
import dev.checkedraft.host.disk.DiskFiles;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The link from one node to another. It can be cut: then connections end, and new ones are refused. Or it can lose
 * packets: then connections stay open, but carry nothing, even after new connections work again. TCP behaves like that
 * after a network failure, since it waits about as long again before it retries. Even an intact link delays some
 * frames, reorders them, and duplicates others.
 */
final class Proxy implements Closeable {
    /** On average, one frame in this many is delayed, and one is duplicated. */
    private static final int FAULT_PERIOD = 16;

    private final ServerSocket listener;
    private final int target;
    private final Random random;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private volatile boolean cut = false;
    private volatile boolean loses = false;

    /** The number of packet loss periods so far. Connections opened before the end of the latest one are dead. */
    private volatile int losses = 0;

    private Proxy(ServerSocket listener, int target) {
        this.listener = listener;
        this.target = target;
        random = new Random(target);
    }

    /** Opens a link to a port of this machine. */
    static Proxy to(int target) throws IOException {
        Proxy proxy = new Proxy(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()), target);
        Daemons.start("proxy to " + target, proxy::accept);
        return proxy;
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Cuts the link, or restores it. */
    void cut(boolean isCut) {
        cut = isCut;
        if (isCut) {
            open.forEach(DiskFiles::closeQuietly);
        }
    }

    /** Starts to lose packets, or lets new connections through again. */
    synchronized void lose(boolean isLost) {
        losses += isLost && !loses ? 1 : 0;
        loses = isLost;
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket from = listener.accept();
                if (cut) {
                    from.close();
                } else {
                    Daemons.start("proxy to " + target, () -> copy(from));
                }
            } catch (IOException e) {
                // Closed, or the connection was gone before it was accepted.
            }
        }
    }

    private void copy(Socket from) {
        try (from;
                Socket to = new Socket()) {
            open.add(from);
            int lossesAtStart = loses ? -1 : losses;
            to.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), target), 1000);
            to.setTcpNoDelay(true);
            DataInputStream in = new DataInputStream(new BufferedInputStream(from.getInputStream(), 1 << 16));
            DataOutputStream out = new DataOutputStream(new BufferedOutputStream(to.getOutputStream(), 1 << 16));
            byte[] delayed = new byte[0];
            while (!cut) {
                byte[] frame = new byte[in.readInt()];
                in.readFully(frame);
                if (lossesAtStart != losses) {
                    continue;
                }
                int drawn = random.nextInt(FAULT_PERIOD);
                if (drawn == 0 && delayed.length == 0) {
                    delayed = frame;
                    continue;
                }
                write(frame, out);
                if (drawn == 1) {
                    write(frame, out);
                }
                if (delayed.length > 0) {
                    write(delayed, out);
                    delayed = new byte[0];
                }
                out.flush();
            }
        } catch (IOException e) {
            // One end is gone, or the link was cut.
        } finally {
            open.remove(from);
        }
    }

    private static void write(byte[] frame, DataOutputStream out) throws IOException {
        out.writeInt(frame.length);
        out.write(frame);
    }

    @Override
    public void close() throws IOException {
        listener.close();
        cut(true);
    }
}
