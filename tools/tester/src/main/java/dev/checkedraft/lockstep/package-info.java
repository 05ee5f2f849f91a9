/**
 * Compares a port of the whole server with the Java server, answer by answer, or runs both in one cluster.
 *
 * <p>Start with {@code Lockstep}, which runs the test cases of {@code lockstep.scenario} on a {@code ServerPort}.
 * {@code PortDifference} finds the first differing answer, and {@code InputShrinker} shrinks its case.
 * {@code MixedClusters} tests interoperability.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.lockstep;
