package dev.checkedraft.cause;

import dev.checkedraft.core.Voters;
import dev.checkedraft.schedule.NodeIds;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Explains a stale read by finding the responses that the leader mistook for a quorum. */
final class ReadAnalyzer {
    private final EventIndex history;
    /** The event in which the read arrived. */
    private final Event read;
    /** The event in which the leader served the read. */
    private final Event answer;

    private final Voters voters;

    /** The voters that responded to a request sent after the read began, including the leader if it votes. */
    private final Set<String> confirming = new TreeSet<>();

    /** The non-voters, other than the leader, that responded to a request sent after the read began. */
    private final Set<String> nonVoters = new TreeSet<>();

    /** The voters that responded after the read began, but only to earlier requests. */
    private final Set<String> staleResponders = new TreeSet<>();

    private ReadAnalyzer(EventIndex history, Event read, Event answer) {
        this.history = history;
        this.read = read;
        this.answer = answer;
        this.voters = read.before.voters();
    }

    /**
     * Finds the mistake behind a stale read.
     *
     * @param history all events up to the stale read
     * @param server the server that served the read
     * @return null if that server is not known to have been leader, or a quorum may have confirmed the read
     */
    static @Nullable SuspectStep find(EventIndex history, String server) {
        int node = NodeIds.number(server);
        Event answer = history.last(node, event -> event.source.staleRead() != null);
        if (answer == null) {
            return null;
        }
        String readId = answer.source.staleRead();
        Event read = history.last(node, event -> Objects.equals(readId, event.source.arrivingRead()));
        return read == null || !(read.before.isReported() && read.before.leads())
                ? null
                : new ReadAnalyzer(history, read, answer).analyze();
    }

    private @Nullable SuspectStep analyze() {
        collectResponses();
        if (EventIndex.isQuorum(read, confirming) || EventIndex.isQuorum(answer, confirming)) {
            return null;
        }
        String text = "serves the read from step " + read.step() + " with "
                + (confirming.isEmpty()
                        ? "no confirmation"
                        : "confirmations only from " + String.join(", ", confirming))
                + (history.hasMembershipChanges
                        ? history.describeCluster(read)
                        : ", of " + history.servers + " servers");
        if (!voters.include(answer.name) && isMajorityWith(1)) {
            return new SuspectStep(
                    answer,
                    text + EventIndex.nonVoterNote(read),
                    "A leader that has removed itself does not count itself in a quorum (dissertation, 4.2.2).");
        } else if (!nonVoters.isEmpty() && isMajorityWith(nonVoters.size())) {
            return new SuspectStep(
                    answer,
                    text + ". It also heard from non-voting " + String.join(", ", nonVoters),
                    "Only voters count toward confirming a read, because only they elect the next leader"
                            + " (dissertation, 4.2.1, 6.4).");
        } else if (!staleResponders.isEmpty() && isMajorityWith(staleResponders.size())) {
            return new SuspectStep(
                    answer,
                    text + ". It has also heard from " + String.join(", ", staleResponders)
                            + ", but in response to a request sent before that read",
                    "A read is confirmed only by responses to requests sent after it arrived (dissertation, 6.4).");
        }
        return new SuspectStep(
                answer, text, "Before serving a read, a leader confirms its leadership with a quorum (8).");
    }

    /** Whether this many more confirmations would make a majority. */
    private boolean isMajorityWith(int extra) {
        return voters.sets().stream()
                .allMatch(set -> 2 * (set.stream().filter(confirming::contains).count() + extra) > set.size());
    }

    private void collectResponses() {
        if (voters.include(answer.name)) {
            confirming.add(answer.name);
        }
        for (Event event : history.eventsOf(answer.node)) {
            Event response = event.step() < read.step() ? null : history.senderFor(event);
            if (response == null || (response.after.isReported() && response.after.term() > event.after.term())) {
                continue;
            }
            boolean isVoter = voters.include(response.name);
            if (followsRead(response)) {
                (isVoter ? confirming : nonVoters).add(response.name);
            } else if (isVoter) {
                staleResponders.add(response.name);
            }
        }
        staleResponders.removeAll(confirming);
    }

    /** Whether the responder had received a message that the leader sent after the read began. */
    private boolean followsRead(Event response) {
        return history.eventsOf(response.node).stream()
                .filter(event -> event.step() <= response.step())
                .map(history::senderFor)
                .anyMatch(request -> request != null && request.node == read.node && request.step() >= read.step());
    }
}
