/**
 * Generates lockstep test cases: directed, boundary-value and random cases, API misuse and corrupted bytes.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.lockstep.scenario;
