/**
 * The port protocol: its messages and answers, and connections to ports in processes or in this JVM.
 *
 * <p>Start with {@code Port} and {@code Answer}; {@code JavaPort} is the reference port. A {@code Pipe} carries the protocol's
 * lines, for example to a {@code PortProcess}. {@code Failure} describes a finding.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.port;
