/**
 * The port protocol: its messages and answers, and connections to ports in processes or in this JVM.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.port;
