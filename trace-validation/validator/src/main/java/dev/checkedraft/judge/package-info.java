/**
 * The design choices that a verdict reports. {@code replay.anyraft} finds them.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.judge;
