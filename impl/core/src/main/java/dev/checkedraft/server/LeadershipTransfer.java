package dev.checkedraft.server;

import dev.checkedraft.server.Answer.Outcome;
import dev.checkedraft.server.Answer.Reason;

/**
 * One transfer of leadership (section 3.10 of Ongaro's thesis). The leader takes no writes, waits until the successor
 * has its whole log, and then asks it to stand. The transfer is done when the successor is heard as a leader.
 */
final class LeadershipTransfer {
    private final Core core;
    private final Outbox outbox;
    private final long request;
    private final String successor;
    private final long term;
    private long ticksLeft;

    /** Whether TimeoutNow has been sent at all, and since the last tick. It is repeated, since it may be lost. */
    private boolean hasAsked = false;

    private boolean hasAskedInTick = false;

    LeadershipTransfer(Settings settings, Core core, Outbox outbox, long request, String successor) {
        this.core = core;
        this.outbox = outbox;
        this.request = request;
        this.successor = successor;
        term = core.term();
        ticksLeft = settings.maxElectionTimeout();
    }

    String successor() {
        return successor;
    }

    void tick() {
        ticksLeft--;
        hasAskedInTick = false;
    }

    /** Goes on after an input. Returns whether the request has been answered. */
    boolean settle() {
        String leader = core.leader();
        boolean stillLeads = core.isLeader() && core.term() == term;
        if (core.term() > term && successor.equals(leader)) {
            outbox.done(request, outbox.committedIndex(), successor);
            return true;
        } else if (!stillLeads && (!hasAsked || leader != null)) {
            return fail(Reason.NOT_LEADER);
        } else if (ticksLeft <= 0) {
            return fail(Reason.TIMEOUT);
        } else if (stillLeads && !core.voters().include(successor)) {
            return fail(Reason.NOT_A_VOTER);
        }
        if (stillLeads && !hasAskedInTick && core.matchIndex(successor) == core.lastIndex()) {
            core.sendTimeoutNow(successor);
            hasAsked = true;
            hasAskedInTick = true;
        }
        return false;
    }

    private boolean fail(Reason reason) {
        outbox.fail(request, hasAsked ? Outcome.UNKNOWN : Outcome.REFUSED, reason, core.leader());
        return true;
    }
}
