/**
 * The replicated state: a service's rows, the sessions, and the entries that change them.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.host.table;
