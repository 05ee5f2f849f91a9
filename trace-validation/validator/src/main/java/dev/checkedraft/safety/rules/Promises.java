package dev.checkedraft.safety.rules;

import dev.checkedraft.trace.ReportedMessage;

/**
 * Receives the votes, acknowledgements and commits that a {@link RuleTranslator} derives from messages. A live test checks
 * each promise at once. The check of a recording collects them first, since some may be missing or out of order.
 *
 * <p>The {@code may} methods are for what is possible but not certain. A possible vote or acknowledgement counts towards a
 * quorum, but is never held against its server.
 */
public interface Promises {
    /** A candidate asks for votes with a log that ends at a position. */
    void ask(String candidate, long term, Position last);

    void mayVote(String voter, long term, String candidate);

    void vote(String voter, long term, String candidate);

    /** A server acts as leader, and sends this request. */
    void lead(String server, long term, ReportedMessage request);

    /**
     * A server sends a message that some implementations also send as non-leaders, such as a heartbeat. Returns whether the
     * server may be the term's leader.
     */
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
     * @param logTerm a term whose leader's log equals the server's log up to that index
     * @param isCertain false if {@code logTerm} is only known from an earlier line of a recording
     */
    void commit(String server, long logTerm, long index, boolean isCertain);

    /** The last index at which the leader of a term may have an entry of an earlier term. */
    long lastOlderEntry(long term);

    /** A server's response omits a field, so it may be any vote or acknowledgement in its term. */
    void unclear(String server, long term);

    /** A response omits its sender, so it may be any server's vote or acknowledgement in its term. */
    void lacksSender(long term);

    /** A message omits its term, so it may be a promise in any term. */
    void lacksTerm();

    /** A message contradicts what is reported of its sender's log, which puts this rule in doubt. */
    void contradict(Rule rule, String text);
}
