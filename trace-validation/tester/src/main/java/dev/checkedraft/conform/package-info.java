/**
 * Tests a port of Raft against the spec, over its stdin and stdout or in this JVM. See TEST-A-RAFT.md.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.conform;
