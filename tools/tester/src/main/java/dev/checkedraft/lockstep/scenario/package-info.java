/**
 * Generates lockstep test cases: directed, boundary-value and random cases, API misuse and corrupted bytes.
 *
 * <p>Start with {@code TestCase}, then its three sources: {@code DirectedCases}, {@code BoundaryCases} and {@code RandomCases}.
 * {@code NeededFeatures} determines which ports a case applies to.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.lockstep.scenario;
