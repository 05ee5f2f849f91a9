/**
 * The replicated state: a table of named <i>rows</i>, which holds the service's data and the clients' sessions, and the
 * log entries that change it.
 *
 * <p>Read {@code ReplicatedState} first, which applies a {@code Proposal} (a parsed log entry) to the {@code NodeRows}.
 * {@code ServiceTable} is the state machine's view of the rows, {@code Sessions} deduplicates retries, and
 * {@code FrozenRows} is the view from which a snapshot is sent.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.host.table;
