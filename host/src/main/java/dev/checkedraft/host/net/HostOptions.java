package dev.checkedraft.host.net;

import dev.checkedraft.host.disk.TraceOptions;
import dev.checkedraft.host.replica.NodeSettings;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * All settings of a host.
 *
 * @param members for each node, the address at which this one reaches it. A host name is not resolved yet
 * @param listenOn this node's own port for peers
 * @param data the directory of the node's state and trace
 * @param trace null for no trace
 * @param tls the node's certificates; null for none, and then only this machine may reach the node
 * @param log receives a line for each event that an operator should know
 */
public record HostOptions(
        NodeSettings node,
        Map<String, InetSocketAddress> members,
        InetSocketAddress listenOn,
        Path data,
        @Nullable TraceOptions trace,
        @Nullable Tls tls,
        Consumer<String> log) {}
