/**
 * Translates the Java core to Lean, for the proof in {@code spec/lean/CoreProof}. Start with {@code CoreClaim} and
 * {@code Translation}.
 *
 * <p>This code is trusted: Lean proves the theorem about whatever it prints. It therefore accepts only the Java that
 * the core uses, and does no reasoning of its own beyond three rules for aliasing:
 *
 * <ul>
 *   <li>Records are values, and a node has one object of each other class ({@code HeapLayout}).
 *   <li>Sets and maps are heap cells, with real references.
 *   <li>A mutable list or array belongs to one variable ({@code Mutability}).
 * </ul>
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.proof.lean.core;
