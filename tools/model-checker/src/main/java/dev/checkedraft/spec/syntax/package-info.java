/**
 * Parses TLA+ modules with SANY, the standard TLA+ parser, and answers questions about their syntax trees.
 *
 * <p>Start with {@code SpecTree}, a parsed module, and {@code Nodes}, the helpers for single tree nodes.
 * {@code TheoremProperty} and {@code UsedVariables} analyze formulas. {@code TlaText} and {@code TabAlignment} work on
 * source text, where Unicode symbols and tabs affect the alignment of bulleted lists.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.syntax;
