package dev.checkedraft.drive.port;

import static dev.checkedraft.drive.port.OptionChecks.violation;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Voters;
import dev.checkedraft.port.OptionMessages;
import dev.checkedraft.port.PortMessage;
import dev.checkedraft.schedule.Decision.Read;
import dev.checkedraft.sim.OptionMonitor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks the ReadIndex protocol for one node of a port between two restarts. A leader confirms its leadership with
 * numbered rounds of Confirm messages. Time is a count of the node's inputs.
 */
final class ReadChecks {
    private final String name;
    private long clock = 0;

    /** For each pending read ID, the number of entries that its result must reflect. */
    private final Map<Long, Integer> pending = new HashMap<>();
    /** The arrival times of the reads that no quorum has confirmed yet, by id. */
    private final Map<Long, Long> unconfirmed = new HashMap<>();
    /** The time at which each round of Confirm messages was first sent. */
    private final Map<Long, Long> roundSentAt = new HashMap<>();
    /** For each node, the time at which the latest round that it has confirmed was first sent. */
    private final Map<String, Long> confirmed = new HashMap<>();

    ReadChecks(String name) {
        this.name = name;
    }

    boolean isPending(long id) {
        return pending.containsKey(id);
    }

    /**
     * Checks that each read result includes all entries that any node had applied when the read arrived, since other
     * clients may already have seen their effects.
     *
     * @param committed the most entries that any node had applied before this input
     * @param applied the number of entries that this node has applied now
     */
    void checkResults(Exchange exchange, int committed, long applied) {
        if (exchange.isRejected() || exchange.answer().action() == Action.RESTART) {
            return;
        } else if (exchange.input() instanceof Read) {
            pending.put((long) exchange.step(), committed);
        }
        for (long id : exchange.answer().reads()) {
            Integer needed = pending.remove(id);
            if (needed == null) {
                throw violation("answered the read " + id + ", which is not pending at this node");
            } else if (applied < needed) {
                throw violation("answered a read after applying " + applied + " entries, but another node had applied "
                        + needed + " when the read arrived: the read is stale");
            }
        }
    }

    /**
     * Checks that a leader answers reads only after a quorum has confirmed its term, and that a node answers Confirm
     * messages correctly.
     *
     * @param term the node's term before the input
     * @param voters the node's configuration after the input
     */
    void checkConfirmations(Exchange exchange, long term, Voters voters) {
        clock++;
        boolean isCurrentTerm = exchange.receivedNumber("term") == term;
        if (exchange.input() instanceof Read && !exchange.isRejected()) {
            unconfirmed.put((long) exchange.step(), clock);
        } else if (isCurrentTerm && exchange.receives(OptionMessages.CONFIRM_RESPONSE)) {
            confirmed.merge(exchange.from(), roundSentAt.getOrDefault(exchange.receivedNumber("round"), 0L), Math::max);
        }
        exchange.sent(OptionMessages.CONFIRM).forEach(sent -> roundSentAt.putIfAbsent(sent.number("round"), clock));
        List<PortMessage> responses = exchange.sent(OptionMessages.CONFIRM_RESPONSE);
        if (!isCurrentTerm || !exchange.receives(OptionMessages.CONFIRM)) {
            if (!responses.isEmpty()) {
                throw violation("sent a ConfirmResponse without a Confirm of its term");
            }
        } else if (responses.size() != 1 || !exchange.isAnsweredBy(responses.get(0), "term", "round")) {
            throw violation("did not answer a Confirm of its term with one ConfirmResponse of the same term and round");
        }
        // The configuration may change before the answer is given, so remove the reads that are confirmed now.
        unconfirmed.values().removeIf(arrival -> voters.isQuorum(OptionMonitor.since(name, confirmed, arrival)));
        for (long read : exchange.answer().reads()) {
            Long arrival = unconfirmed.get(read);
            if (arrival != null) {
                throw violation("served a read without a quorum: of " + voters + ", only "
                        + String.join(", ", OptionMonitor.since(name, confirmed, arrival))
                        + " confirmed its leadership after the read arrived");
            }
        }
    }
}
