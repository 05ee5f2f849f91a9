package dev.checkedraft.spec.variant.search;

import java.util.Set;
import tlc2.tool.TLCState;

/**
 * A state that explains the events so far.
 *
 * @param sent the messages that were sent on the way to it, but are not in the {@link MessageIndex}
 */
record Candidate(TLCState state, Set<Values.Key> sent) {}
