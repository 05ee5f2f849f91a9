package dev.checkedraft.cause;

import dev.checkedraft.core.Voters;
import dev.checkedraft.schedule.NodeIds;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Finds what a leader has taken for a quorum when it answers a stale read. */
final class ReadMissteps {
    private final Past past;
    private final Event read;
    private final Event answer;
    private final Voters voters;

    /** The voters that have responded to a request that was sent after the read arrived, and the leader if it is one. */
    private final Set<String> confirming = new TreeSet<>();

    /** The same servers without a vote, apart from the leader. */
    private final Set<String> withoutVote = new TreeSet<>();

    /** The voters whose responses have arrived after the read, but are to earlier requests. */
    private final Set<String> early = new TreeSet<>();

    private ReadMissteps(Past past, Event read, Event answer) {
        this.past = past;
        this.read = read;
        this.answer = answer;
        this.voters = read.before.voters();
    }

    /**
     * Finds the misstep of a stale answer.
     *
     * @param past all events up to the step of a stale answer
     * @param server the name of the server that answers
     * @return null if its server is not known to have led, or may have had the confirmations of a quorum
     */
    static @Nullable Misstep find(Past past, String server) {
        int node = NodeIds.number(server);
        Event answer = past.last(node, event -> event.moment.staleRead() != null);
        if (answer == null) {
            return null;
        }
        String name = answer.moment.staleRead();
        Event read = past.last(node, event -> Objects.equals(name, event.moment.arrivingRead()));
        return read == null || !(read.before.isReported() && read.before.leads())
                ? null
                : new ReadMissteps(past, read, answer).misstep();
    }

    private @Nullable Misstep misstep() {
        collectResponses();
        if (Past.isQuorum(read, confirming) || Past.isQuorum(answer, confirming)) {
            return null;
        }
        String text = "serves the read from step " + read.step() + " with "
                + (confirming.isEmpty()
                        ? "no confirmation"
                        : "confirmations only from " + String.join(", ", confirming))
                + (past.hasMembers ? past.outOf(read) : ", of " + past.servers + " servers");
        if (!voters.include(answer.name) && sufficeWith(1)) {
            return new Misstep(
                    answer,
                    text + Past.notAVoter(read),
                    "A leader that has removed itself does not count itself in a quorum (dissertation, 4.2.2).");
        } else if (!withoutVote.isEmpty() && sufficeWith(withoutVote.size())) {
            return new Misstep(
                    answer,
                    text + ". It also heard from non-voting " + String.join(", ", withoutVote),
                    "Only voters count toward confirming a read, because only they elect the next leader"
                            + " (dissertation, 4.2.1, 6.4).");
        } else if (!early.isEmpty() && sufficeWith(early.size())) {
            return new Misstep(
                    answer,
                    text + ". It has also heard from " + String.join(", ", early)
                            + ", but in response to a request sent before that read",
                    "A read is confirmed only by responses to requests sent after it arrived (dissertation, 6.4).");
        }
        return new Misstep(answer, text, "Before serving a read, a leader confirms its leadership with a quorum (8).");
    }

    /** Whether the confirmations would be a majority with so many more. */
    private boolean sufficeWith(int more) {
        return voters.sets().stream()
                .allMatch(set -> 2 * (set.stream().filter(confirming::contains).count() + more) > set.size());
    }

    private void collectResponses() {
        if (voters.include(answer.name)) {
            confirming.add(answer.name);
        }
        for (Event event : past.of(answer.node)) {
            Event response = event.step() < read.step() ? null : past.senderFor(event);
            if (response == null || (response.after.isReported() && response.after.term() > event.after.term())) {
                continue;
            }
            boolean isVoter = voters.include(response.name);
            if (followsRead(response)) {
                (isVoter ? confirming : withoutVote).add(response.name);
            } else if (isVoter) {
                early.add(response.name);
            }
        }
        early.removeAll(confirming);
    }

    /** Whether the server of an event has by then got a message that the leader has sent since the read arrived. */
    private boolean followsRead(Event response) {
        return past.of(response.node).stream()
                .filter(event -> event.step() <= response.step())
                .map(past::senderFor)
                .anyMatch(request -> request != null && request.node == read.node && request.step() >= read.step());
    }
}
