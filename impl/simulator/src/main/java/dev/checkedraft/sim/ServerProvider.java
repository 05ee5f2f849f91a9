package dev.checkedraft.sim;

import dev.checkedraft.schedule.Setup;
import dev.checkedraft.trace.TraceSink;
import java.util.List;
import java.util.ServiceLoader;
import java.util.function.IntFunction;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A service provider of other {@link Server} implementations for a {@link Simulation}, such as the nodes of the {@code cluster}
 * module. A schedule selects a provider by listing its {@link #option}.
 */
public interface ServerProvider {
    /** The optional features that need no provider. A schedule that lists any of them enables all of them. */
    List<String> OF_CORE = List.of("prevote", "checkquorum", "transfer", "reads", "snapshots");

    /** All providers on the class path. */
    List<ServerProvider> ALL = ServiceLoader.load(ServerProvider.class).stream()
            .map(ServiceLoader.Provider::get)
            .toList();

    /** The option that requests these servers. */
    String option();

    /**
     * Creates the disks of a run, and what its servers share.
     *
     * @param sink receives the events of servers that trace themselves, each before its messages can arrive
     * @return the disk for each node
     */
    IntFunction<Server.Disk> disks(Setup setup, TraceSink sink);

    /**
     * Returns the provider that a setup requests; null for the core's nodes.
     *
     * @throws IllegalArgumentException if the class path has no servers with one of its options
     */
    static @Nullable ServerProvider of(Setup setup) {
        for (ServerProvider provider : ALL) {
            if (setup.options().contains(provider.option())) {
                return provider;
            }
        }
        for (String option : setup.options()) {
            if (!OF_CORE.contains(option)) {
                throw new IllegalArgumentException("no server on the class path has the option \"" + option
                        + "\"; the core has " + String.join(", ", OF_CORE));
            }
        }
        return null;
    }

    /** Whether the class path has servers with this option. */
    static boolean has(String option) {
        return OF_CORE.contains(option)
                || ALL.stream().anyMatch(provider -> provider.option().equals(option));
    }
}
