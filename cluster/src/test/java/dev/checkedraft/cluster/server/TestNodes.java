package dev.checkedraft.cluster.server;

import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.disk.TraceOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Starts nodes for tests, in this process. */
public final class TestNodes {
    private TestNodes() {}

    /**
     * Options for a new cluster, voters that never change and a trace that never ends.
     *
     * @param traceBytes the size of a trace file; 0 for no trace
     */
    public static Node.Options options(
            String id, String cluster, List<Member> members, Path data, long traceBytes, @Nullable Tls tls) {
        TraceOptions trace = traceBytes == 0 ? null : new TraceOptions(traceBytes, Long.MAX_VALUE, false);
        return new Node.Options(id, cluster, members, null, data, trace, tls, false, true);
    }

    /** Starts a node as in production. */
    public static Node start(Node.Options options, Consumer<String> log) throws StoreException {
        return Node.start(options, log, new Node.Environment() {});
    }
}
