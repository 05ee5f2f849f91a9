/**
 * Validates traces event by event: a single file, a growing file, or several files of one run, which are merged.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.validate;
