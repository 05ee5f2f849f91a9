/**
 * The line protocol between the tester and the nodes under test, and connections to nodes in processes or in this JVM.
 * A <i>port</i> is a Raft implementation written for this protocol; an <i>adapter</i> connects an existing one.
 *
 * <p>Start with {@code Port} and {@code Answer}; {@code JavaPort} is the reference port. A {@code Pipe} carries the
 * protocol's lines, for example to a {@code PortProcess}. {@code Failure} describes a finding.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.port;
