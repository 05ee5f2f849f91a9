/**
 * Checks a <i>variant</i>: a user's edit of Raft.tla, with any new actions, messages, variables and constants. The shipped
 * TLC models restate Next or reduce the network, so they do not describe such an edit. This package takes the edited text
 * as it is written, and searches it for violations or validates traces against it.
 *
 * <p>Read in this order:
 *
 * <ol>
 *   <li>{@link dev.checkedraft.spec.variant.VariantCheck} is the entry point for {@code check hunt}, {@code check bounded}
 *       and {@code validate}. It loads the package {@code search}, which does the work.
 *   <li>{@link dev.checkedraft.spec.variant.VariantVerdict} is the result of a search, and
 *       {@link dev.checkedraft.spec.variant.ShippedNames} says which properties are safety properties and which are lemmas.
 *   <li>{@link dev.checkedraft.spec.variant.PropertiesModule} adapts RaftProperties.tla to the variant.
 *   <li>{@link dev.checkedraft.spec.variant.ModelGuard} decides whether a shipped model still describes an edited spec.
 *   <li>{@link dev.checkedraft.spec.variant.FormulaWalks} searches for a violation of the formulas of {@code raft invariant}.
 * </ol>
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.variant;
