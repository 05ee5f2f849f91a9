package dev.checkedraft.port;

/**
 * A ReadIndex request, with which a leader confirms its leadership before serving reads, or its response.
 *
 * @param round the request number, which the response echoes
 * @param isAnswer whether this is the response
 */
public record Confirm(long term, String from, String to, long round, boolean isAnswer) {}
