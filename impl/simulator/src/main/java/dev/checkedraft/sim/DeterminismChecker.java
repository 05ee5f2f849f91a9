package dev.checkedraft.sim;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.core.Reconfiguration;
import dev.checkedraft.safety.InvalidInputs;
import dev.checkedraft.safety.Property;
import dev.checkedraft.safety.SafetyViolation;
import dev.checkedraft.schedule.Decision.Input;
import dev.checkedraft.schedule.Decision.Tick;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Checks {@link Property#DETERMINISM}: a copy of a node handles the same inputs until the next timeout, and must have
 * the same outputs and state. Only the node itself is also given invalid inputs, which it must refuse without any
 * effect.
 */
final class DeterminismChecker {
    /** Every {@code EVERY}-th input creates a copy if there is none; the following input is preceded by invalid inputs. */
    private static final int EVERY = 4;

    private @Nullable RaftNode currentCopy = null;
    private long copiedAt = 0;

    /** The number of inputs that the node has handled, including those before restarts. */
    private int count = 0;

    /** Drops the copy, because the node has restarted. */
    void restarted() {
        currentCopy = null;
    }

    /** Gives an input to the node and to its copy, if there is one, and compares the results. */
    Ready handle(RaftNode node, Input input, long step, Function<RaftNode, Ready> handler) {
        count++;
        RaftNode copy = currentCopy;
        if (copy == null) {
            if (count % EVERY != 0) {
                return handler.apply(node);
            }
            copy = node.copy();
            copiedAt = step;
        }
        // Send invalid inputs one input after copying: a wrong timer reset shows only once the timer has advanced.
        boolean givesInvalid = count % EVERY == 1;
        String accepted = givesInvalid ? InvalidInputs.accepted(node) : null;
        if (accepted != null) {
            throw new SafetyViolation(Property.DETERMINISM, step, node.id() + " accepts " + accepted, null);
        }
        String before = givesInvalid ? describe(copy) : "";
        Ready ready = handler.apply(node);
        if (givesInvalid && !before.equals(describe(copy))) {
            String what = "a step of " + node.id() + " changes its copy from " + before + " to " + describe(copy);
            throw new SafetyViolation(Property.DETERMINISM, step, what, null);
        }
        Ready again = handler.apply(copy);
        if (!ready.equals(again) || !isSameState(node, copy)) {
            String what = node.id() + " differs from its copy of step " + copiedAt
                    + ", which got no invalid inputs: it returned "
                    + ready + " and is now " + describe(node) + ", the copy returned " + again + " and is now "
                    + describe(copy);
            throw new SafetyViolation(Property.DETERMINISM, step, what, null);
        }
        boolean timeout = ready.action() == Action.START_ELECTION
                || (input instanceof Tick && !ready.messages().isEmpty());
        currentCopy = timeout ? null : copy;
        return ready;
    }

    /**
     * Whether a node and its copy are still in the same state. Of their logs, only the length and the last entry are compared.
     */
    private static boolean isSameState(RaftNode node, RaftNode copy) {
        int last = node.log().size();
        boolean same = node.lastIndex() == copy.lastIndex()
                && last == copy.log().size()
                && (last == 0 || node.log().get(last - 1).equals(copy.log().get(last - 1)))
                && node.role().equals(copy.role())
                && node.currentTerm() == copy.currentTerm()
                && Objects.equals(node.votedFor(), copy.votedFor())
                && Objects.equals(node.leader(), copy.leader())
                && node.commitIndex() == copy.commitIndex()
                && Reconfiguration.votersIndex(node) == Reconfiguration.votersIndex(copy)
                && node.votesGranted().equals(copy.votesGranted())
                && node.votesRefused().equals(copy.votesRefused());
        for (String peer : node.isLeader() ? node.config().peers() : List.<String>of()) {
            same &= node.matchIndex(peer) == copy.matchIndex(peer) && node.nextIndex(peer) == copy.nextIndex(peer);
        }
        return same;
    }

    private static String describe(RaftNode node) {
        StringBuilder text = new StringBuilder(node.role() + " of " + node.leader() + ", term " + node.currentTerm()
                + ", vote " + node.votedFor() + ", " + node.log().size() + " entries, " + node.commitIndex()
                + " committed, votes " + node.votesGranted() + node.votesRefused());
        for (String peer : node.config().peers()) {
            text.append(' ').append(node.matchIndex(peer)).append('-').append(node.nextIndex(peer));
        }
        return text.toString();
    }
}
