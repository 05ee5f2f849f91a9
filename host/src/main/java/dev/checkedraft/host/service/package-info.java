/**
 * What a replicated service implements, and how its requests fail.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.host.service;
