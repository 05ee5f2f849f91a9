/**
 * Translates the Java core and the server's safety kernel to Lean, for the proofs in {@code spec/lean/CoreProof} and
 * {@code spec/lean/ServerProof}. Each Java method becomes a Lean {@code do} block, statement by statement.
 *
 * <p>This code is trusted: Lean proves the theorem about whatever it prints. It therefore accepts only the Java that
 * the core and the kernel use, and does no reasoning of its own beyond three rules for aliasing:
 *
 * <ul>
 *   <li>Records are values, and a node has one object of each other class ({@code HeapLayout}).
 *   <li>Sets and maps are heap cells, with real references.
 *   <li>A mutable list or array belongs to one variable ({@code Mutability}).
 * </ul>
 *
 * <p>Read in this order:
 *
 * <ol>
 *   <li>{@code CoreClaim}, the entry point, and {@code Translation}, which translates methods on demand.
 *   <li>{@code TypePrinter}, {@code HeapLayout} and {@code Mutability}, for how data is represented.
 *   <li>{@code MethodPrinter}, {@code StatementPrinter} and {@code ExpressionPrinter}, which write into a
 *       {@code DoBlock}.
 *   <li>{@code Checksums}, for the code that is not translated.
 *   <li>{@code ServerClaim} and {@code KernelInterface}, which add the kernel.
 * </ol>
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.proof.lean.core;
