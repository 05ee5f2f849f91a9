/**
 * Explains why no step of the spec matches an event, as a short text or as JSON.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.explain;
