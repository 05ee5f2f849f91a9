package dev.checkedraft.safety;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.InvalidInputException;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.core.Reconfiguration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Tests that a core node rejects invalid inputs, such as a proposal to a follower or an unknown sender. */
public final class InvalidInputs {
    private static final String UNKNOWN_SERVER = "stranger";
    private static final String VALUE = "refused";

    /** An invalid input. Its {@code message} is formatted only on failure, because formatting costs more than the check. */
    private record Invalid(String what, @Nullable Message message, Supplier<Ready> call) {}

    private InvalidInputs() {}

    /** Gives a node all inputs that it must reject; returns a description of the first one that it accepts, or null. */
    public static @Nullable String accepted(RaftNode node) {
        for (Invalid input : inputs(node)) {
            try {
                var _ = input.call.get();
                return input.message == null ? input.what : input.what + ", " + input.message;
            } catch (InvalidInputException e) {
                // The node rejected the input, as it must.
            }
        }
        return null;
    }

    private static List<Invalid> inputs(RaftNode node) {
        List<Invalid> inputs = new ArrayList<>();
        long last = node.lastIndex();
        // Use a newer term, so that a node that adopts it before rejecting the message is caught.
        long term = node.currentTerm() + 1;
        RequestVote unknown = new RequestVote(term, UNKNOWN_SERVER, node.id(), 0, 0);
        addMessage(node, inputs, "a request from an unknown server", unknown);
        if (node.isLeader()) {
            inputs.add(new Invalid("an election while it is leader", null, node::startElection));
            inputs.add(new Invalid("an empty value", null, () -> node.propose(Entry.NO_OP)));
        } else {
            inputs.add(new Invalid("a proposal while it is not leader", null, () -> node.propose(VALUE)));
            inputs.add(new Invalid("an append while it is not leader", null, () -> node.append(VALUE)));
            inputs.add(new Invalid(
                    "a membership change while it is not leader",
                    null,
                    () -> Reconfiguration.changeVoters(node, node.voters())));
        }
        for (String peer : node.config().peers()) {
            addMessage(node, inputs, "a message for another server", new RequestVote(term, node.id(), peer, 0, 0));
            if (node.isLeader()) {
                AppendEntries rival = new AppendEntries(term - 1, peer, node.id(), 0, 0, List.of(), 0);
                addMessage(node, inputs, "AppendEntries from a second leader of its term", rival);
                AppendEntriesResponse early = new AppendEntriesResponse(term - 1, peer, node.id(), true, last + 1);
                addMessage(node, inputs, "an acknowledgement beyond the end of its log", early);
            }
            long committed = node.commitIndex();
            if (committed > 0) {
                long other = node.termAt(committed) + 1;
                AppendEntries conflict =
                        new AppendEntries(term, peer, node.id(), committed, other, List.of(), committed);
                addMessage(node, inputs, "an entry that conflicts with a committed one", conflict);
            }
        }
        return inputs;
    }

    private static void addMessage(RaftNode node, List<Invalid> inputs, String what, Message message) {
        inputs.add(new Invalid(what, message, () -> node.step(message)));
    }
}
