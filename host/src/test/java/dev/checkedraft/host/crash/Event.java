package dev.checkedraft.host.crash;

/** An element of a {@link Recording}. */
public sealed interface Event permits FileOperation, Promise, Event.Eviction {
    /** The kernel drops all clean pages from its cache, including those whose fsync has failed. */
    record Eviction() implements Event {}
}
