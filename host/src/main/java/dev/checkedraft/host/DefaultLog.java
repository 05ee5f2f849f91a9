package dev.checkedraft.host;

import java.util.function.Consumer;

/** Logs a node's messages to {@link System.Logger}, and also to standard error while the JVM shuts down. */
final class DefaultLog implements Consumer<String> {
    private final System.Logger logger = System.getLogger(RaftHost.class.getName());
    private final String node;

    DefaultLog(String node) {
        this.node = node;
    }

    @Override
    public void accept(String line) {
        logger.log(System.Logger.Level.WARNING, node + ": " + line);
        // Logging frameworks remove their handlers in a shutdown hook, which races with a hook that closes the host.
        if (isShuttingDown()) {
            System.err.println("WARNING: " + node + ": " + line);
        }
    }

    private static boolean isShuttingDown() {
        try {
            Runtime.getRuntime().removeShutdownHook(new Thread(() -> {}, "not a hook"));
            return false;
        } catch (IllegalStateException e) {
            return true;
        } catch (SecurityException e) {
            return false;
        }
    }
}
