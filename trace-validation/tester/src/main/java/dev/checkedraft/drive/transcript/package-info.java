/**
 * Records an adapter's inputs and answers for one schedule, and replays them without the implementation.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.drive.transcript;
