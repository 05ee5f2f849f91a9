/**
 * Creates the background threads of the simulator, the tools and the demo.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.concurrent;
