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
 * @param members the address at which this node reaches each node. Host names are not yet resolved
 * @param listenOn the address on which this node listens for peers
 * @param data the directory of the node's state and trace
 * @param trace null for no trace
 * @param tls the node's certificates; null for no TLS, in which case only loopback addresses are allowed
 * @param log receives a line for each event that an operator should know about
 */
public record HostOptions(
        NodeSettings node,
        Map<String, InetSocketAddress> members,
        InetSocketAddress listenOn,
        Path data,
        @Nullable TraceOptions trace,
        @Nullable Tls tls,
        Consumer<String> log) {}
