package dev.checkedraft.spec.variant.search;

import java.util.Set;
import tlc2.tool.TLCState;

/**
 * A state of the spec that explains the events so far.
 *
 * @param sent the messages that were sent on the way to this state, but not on the way to every other candidate. The
 *     rest are in the {@link MessageIndex}
 */
record Candidate(TLCState state, Set<Values.Key> sent) {}
