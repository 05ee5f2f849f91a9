/**
 * The syntax trees of TLA+ modules, parsed by SANY.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.proof.syntax;
