/**
 * Makes the inputs of a comparison: clusters under faults, slips of a caller, and damaged bytes.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.lockstep.scenario;
