/**
 * Explains a loss or a broken rule: finds in the history of its run the step at which a server first failed the lost value.
 * Nothing here decides a verdict. Internal: see API.md.
 */
package dev.checkedraft.cause;
