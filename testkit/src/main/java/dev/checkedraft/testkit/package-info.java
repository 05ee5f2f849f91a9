/**
 * Support for testing a Raft in Java: schedules as jqwik arbitraries, and the storage contract.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.testkit;
