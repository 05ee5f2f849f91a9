package dev.checkedraft.explain;

/**
 * A likely cause of a divergence.
 *
 * @param fact what the server did, and the rule that this breaks
 * @param advice how to write the trace if the server does that on purpose, to follow the fact; empty if there is no way.
 *     It must get the trace past the event
 * @param explainsAll whether there is no need to look for missing events
 */
record Hint(String fact, String advice, boolean explainsAll) {}
