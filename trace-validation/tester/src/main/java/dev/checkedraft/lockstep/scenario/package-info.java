/** Makes the inputs of a comparison: clusters under faults, slips of a caller, and damaged bytes. Internal. */
package dev.checkedraft.lockstep.scenario;
