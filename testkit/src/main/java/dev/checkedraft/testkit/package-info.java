/**
 * Support for property-based tests of a Raft implementation in Java, with jqwik.
 *
 * <p>Start with {@code Schedules}, which generates and shrinks the inputs and faults of a simulated cluster.
 * {@code StorageContract} tests a server's storage with generated workloads.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.testkit;
