/**
 * TLA+ expressions that can be rewritten and printed, independently of the parser.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.proof.expression;
