package dev.checkedraft.spec.run;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.lang.reflect.InvocationTargetException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.rmi.server.RMISocketFactory;
import java.util.Arrays;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import tlc2.TLCGlobals;

/**
 * The main class of TLC's JVM. It runs TLC and two additional threads. One reports progress on standard error, more
 * often than TLC's once a minute. The other ends the JVM when standard input is closed, which means that the parent JVM
 * has died.
 *
 * <p>Arguments: the class whose main method to run, and the arguments of that method. Must not use other classes of
 * this package.
 */
final class TlcMain {
    /**
     * The prefix of a progress line, followed by the numbers of states generated, distinct and on the queue, and the
     * depth.
     */
    static final String PROGRESS = "@progress ";

    /** The system property with the address at which other JVMs of a distributed run reach this one. */
    static final String RMI_HOST = "java.rmi.server.hostname";

    private static final int EXIT_ORPHANED = 137;
    private static final long INTERVAL_MILLIS = 500;

    private TlcMain() {}

    @SuppressWarnings("nullness:argument") // static methods are invoked on null
    public static void main(String[] arguments) throws Exception {
        Thread.ofPlatform().name("orphan").daemon().start(TlcMain::awaitEndOfInput);
        Thread.ofPlatform().name("progress").daemon().start(TlcMain::printProgress);
        keepLoopbackPrivate();
        if (Arrays.asList(arguments).contains("-recover")) {
            // Force a checkpoint now. Until its first one, TLC deletes queue files that the old checkpoint needs.
            TLCGlobals.forceChkpt();
        }
        try {
            Class.forName(arguments[0]).getMethod("main", String[].class).invoke(null, (Object)
                    Arrays.copyOfRange(arguments, 1, arguments.length));
        } catch (InvocationTargetException e) {
            System.err.println(e.getCause());
            System.exit(1);
        }
    }

    /**
     * Makes RMI listen on the loopback interface only, if {@link #RMI_HOST} is a loopback address. By default, RMI
     * listens on all interfaces, and it has no authentication.
     */
    static void keepLoopbackPrivate() throws IOException {
        String host = System.getProperty(RMI_HOST);
        if (host == null || RMISocketFactory.getSocketFactory() != null) {
            return;
        }
        InetAddress address;
        try {
            address = InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            return; // a name that only other hosts know
        }
        if (address.isLoopbackAddress()) {
            RMISocketFactory.setSocketFactory(new RMISocketFactory() {
                @Override
                public Socket createSocket(String peer, int port) throws IOException {
                    return new Socket(peer, port);
                }

                @Override
                public ServerSocket createServerSocket(int port) throws IOException {
                    return new ServerSocket(port, 0, address);
                }
            });
        }
    }

    private static void awaitEndOfInput() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            // Treat this like the end of the stream.
        }
        Runtime.getRuntime().halt(EXIT_ORPHANED);
    }

    private static void printProgress() {
        try {
            ObjectName bean = new ObjectName("tlc2.tool:type=ModelChecker");
            while (true) {
                Thread.sleep(INTERVAL_MILLIS);
                MBeanServer server = ManagementFactory.getPlatformMBeanServer();
                // TLC registers the bean only after it has parsed the spec, and never in a simulation.
                if (server.isRegistered(bean)) {
                    System.err.println(PROGRESS
                            + server.getAttribute(bean, "StatesGenerated") + " "
                            + server.getAttribute(bean, "DistinctStatesGenerated") + " "
                            + server.getAttribute(bean, "StateQueueSize") + " "
                            + server.getAttribute(bean, "Progress"));
                }
            }
        } catch (InterruptedException | JMException | RuntimeException e) {
            // TLC continues without progress reports.
        }
    }
}
