package dev.checkedraft.safety.rules;

import dev.checkedraft.trace.ReportedMessage;

/**
 * Receives what servers promise, from a {@link RuleTranslator}. A test checks each promise at once; a recording collects
 * them, since it may lack some, or have them in any order.
 *
 * <p>What a server only <i>may</i> have done counts towards a quorum, but binds nobody.
 */
public interface Promises {
    /** A candidate asks for votes with a log that ends at a position. */
    void ask(String candidate, long term, Position last);

    void mayVote(String voter, long term, String candidate);

    void vote(String voter, long term, String candidate);

    /** A server acts as leader, and sends this request. */
    void lead(String server, long term, ReportedMessage request);

    /** A server does what some Rafts also do without leading, such as a heartbeat. Returns whether it may be the leader. */
    boolean mayLead(String server, long term);

    /** The entries of a request, up to an index, are in the log of a term's leader. */
    void send(long term, ReportedMessage request, long upTo);

    void mayAcknowledge(String server, long term, long index);

    /** A server acknowledges the log of a term's leader up to an index, and must keep it. */
    void acknowledge(String server, long term, long index);

    /** The leader of a term treats its log as committed up to an index. */
    void announce(String leader, long term, long index);

    /**
     * A server treats an index as committed.
     *
     * @param logTerm a term whose leader has the server's log up to that index
     * @param isCertain false if that is only known from an earlier line of a recording
     */
    void commit(String server, long logTerm, long index, boolean isCertain);

    /** The last index at which the leader of a term may have an entry of an earlier term. */
    long lastOlderEntry(long term);

    /**
     * A message lacks a field, so that it may promise more than it shows.
     *
     * @param server its sender; empty if that is unknown
     * @param term {@link ReportedMessage#UNKNOWN} if that is the field
     */
    void unclear(String server, long term);

    /** A message contradicts what is reported of its sender's log. */
    void contradict(String text);
}
