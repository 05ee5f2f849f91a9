/**
 * Checks the rules of RaftMessages.tla, and grades findings by their evidence. See VERDICTS.md.
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.safety.rules;
