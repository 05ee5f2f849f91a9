package dev.checkedraft.port;

/**
 * A leader's request to confirm that its term is still the newest, sent before it answers reads; or the response.
 *
 * @param round the number of the request, which the response repeats
 * @param isAnswer whether this is the response
 */
public record Confirm(long term, String from, String to, long round, boolean isAnswer) {}
