/**
 * The random walks of an edited Raft.tla. Each spec gets its own copies of these classes and of TLC's, whose state is
 * global, so other packages reach them only through {@link dev.checkedraft.spec.variant.VariantCheck}.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.variant.search;
