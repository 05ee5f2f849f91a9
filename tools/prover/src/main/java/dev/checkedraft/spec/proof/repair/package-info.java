/**
 * Repairs the proof of an edited Raft.tla. {@link dev.checkedraft.spec.proof.repair.VariantRepair} is the entry point.
 *
 * <p>Nothing here is trusted. The result is a proof module and a plan, which the prover checks like those written by hand. The
 * modules with the theorems are never changed.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.spec.proof.repair;
