/**
 * Finds the messages that an event may have handled. The spec keeps every message ever sent in one set, which is too
 * slow for a long trace, so the replay keeps messages outside the spec state.
 *
 * <p>A handled message comes from one of three places. Read them in this order:
 *
 * <ol>
 *   <li>{@code MessageStore} has the messages that events have sent. The oldest are evicted to a {@code BloomFilter},
 *       using {@code MemoryEstimates}.
 *   <li>{@code UnloggedSends} derives the AppendEntries whose send events the trace omits.
 *   <li>{@code MessagesBefore} derives the messages that were in flight when the trace began.
 * </ol>
 *
 * <p>Internal: see API.md.
 */
package dev.checkedraft.replay.messages;
