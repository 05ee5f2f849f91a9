/**
 * Drives an existing, unmodified Raft implementation under a schedule, and checks what it does against AnyRaft.tla.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.existing;
