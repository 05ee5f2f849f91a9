/**
 * Coordinates {@code raft conform}: plans runs, searches for safety violations, shrinks failures and builds reports.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.conform;
