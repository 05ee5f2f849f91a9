/**
 * Checks what servers tell their clients: replies to writes, and the contents that reads return.
 *
 * <p>Start with {@code Proposals}, which tracks the servers that can know of each proposal, and the entries that can
 * hold it. {@code ReplyCheck} and {@code ReadResultCheck} judge the replies and the read results by that.
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.drive.client;
