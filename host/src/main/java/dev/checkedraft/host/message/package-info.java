/**
 * The messages between nodes, and their bytes.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.host.message;
