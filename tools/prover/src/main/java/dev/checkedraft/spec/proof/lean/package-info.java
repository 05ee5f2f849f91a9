/**
 * Translates the TLA+ specs to Lean definitions, and has Lean's kernel check the proofs of their theorems. The
 * translation is direct: it simplifies nothing and leaves type inference to Lean. All of this package is trusted, while
 * the Lean proofs and {@code types.txt} are not. docs/LEAN.md describes the claims.
 *
 * <p>Read in this order:
 *
 * <ol>
 *   <li>{@code LeanClaim}, a claim to check, and {@code LeanProject}, which runs Lean on it.
 *   <li>{@code SpecClaim}, the two claims about specs, and {@code Printer}, which turns their THEOREMs into a Lean
 *       statement.
 *   <li>{@code ExpressionPrinter}, with {@code Scope} and {@code SymbolLookup} for resolving names.
 *   <li>{@code Types}, {@code Name} and {@code Assignments}, which keep Lean's types and names from changing a spec's
 *       meaning.
 * </ol>
 *
 * <p>The subpackage {@code core} translates Java instead of TLA+.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.proof.lean;
