/**
 * Proves the Java core against RaftCode.tla: executes javac's tree of the source on symbols, and turns the run into
 * obligations for the prover. All of it is trusted, except for {@code Guess}. Begin with {@code SymbolicMachine}, then read
 * {@code Statements} and {@code CallProof}.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.proof.code;
