package dev.checkedraft.server;

import dev.checkedraft.core.Voters;
import dev.checkedraft.server.Answer.Outcome;
import dev.checkedraft.server.Answer.Reason;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A leader's changes of the voters (chapter 4 of Ongaro's thesis). It always leaves joint consensus for the new voters,
 * also if an earlier leader entered it. It begins a change only while the new voters respond and keep up, because a
 * configuration counts as soon as it is appended, and one without a quorum cannot be taken back.
 */
final class VoterChanges {
    private record Request(long number, Set<String> target, long arrival) {}

    private final Settings settings;
    private final Core core;
    private final Outbox outbox;
    private final Followers followers;
    private final Reads reads;
    private @Nullable Request request = null;

    /** Whether this leader has appended a step to the request's voters since it arrived. */
    private boolean hasAppended = false;

    VoterChanges(Settings settings, Core core, Outbox outbox, Followers followers, Reads reads) {
        this.settings = settings;
        this.core = core;
        this.outbox = outbox;
        this.followers = followers;
        this.reads = reads;
    }

    /** The voters of the request that is not answered yet; null if there is none. */
    @Nullable
    Set<String> target() {
        return request == null ? null : request.target();
    }

    /** @param expected the voters from which the change starts; null for any */
    void add(long number, @Nullable Set<String> expected, Set<String> target, long tick) {
        Set<String> current = core.configurations().target();
        if (request != null && hasAppended) {
            outbox.fail(number, Outcome.REFUSED, Reason.BUSY, core.id());
        } else if (expected != null && !current.equals(expected) && !current.equals(target)) {
            outbox.fail(number, Outcome.REFUSED, Reason.OTHER_VOTERS, core.id());
        } else {
            giveUp(Reason.REPLACED, core.id());
            request = new Request(number, target, tick);
            followers.all().forEach(Follower::heartbeat);
        }
    }

    /** Answers the request if its voters are committed. Call it only in the leader's term. */
    void settle(long tick) {
        Request asked = request;
        if (asked == null || !isReached(asked.target())) {
            return;
        }
        if (hasAppended) {
            outbox.done(asked.number(), core.commitIndex(), core.isLeader() ? core.id() : null);
            forget();
        } else if (core.isLeader()) {
            // Nothing shows yet that this server still leads. A later leader may have changed the voters again.
            forget();
            reads.add(asked.number(), tick);
        }
    }

    private boolean isReached(Set<String> target) {
        return core.areVotersCommitted()
                && !core.configurations().isJoint()
                && core.configurations().target().equals(target);
    }

    /** Appends the next configuration, if one is wanted and allowed. Returns whether it did. */
    boolean advance(long tick) {
        Request asked = request;
        boolean isJoint = core.configurations().isJoint();
        if ((asked == null && !isJoint)
                || !core.areVotersCommitted()
                || core.termAt(core.commitIndex()) != core.term()) {
            return false;
        }
        Set<String> target = isJoint || asked == null ? core.configurations().target() : asked.target();
        Voters next = core.voters().next(target);
        if (!isJoint && asked != null && !isReady(next, asked, tick)) {
            return false;
        }
        hasAppended |= asked != null && asked.target().equals(target);
        core.changeVoters(next);
        return true;
    }

    /** Responses from before the request do not count, since their sender may have crashed just before it. */
    private boolean isReady(Voters next, Request asked, long tick) {
        long since = Math.max(asked.arrival() + 1, tick - settings.minElectionTimeout());
        Set<String> ready = followers.withLeader(follower -> follower.hasRespondedSince(since)
                && (core.voters().include(follower.name()) || follower.keepsUp(tick)));
        return next.isQuorum(ready)
                && asked.target().stream().allMatch(voter -> core.voters().include(voter) || ready.contains(voter));
    }

    void tick(long tick) {
        if (request != null && tick - request.arrival() >= settings.requestTimeout()) {
            giveUp(hasAppended ? Reason.TIMEOUT : Reason.UNAVAILABLE, core.id());
        }
    }

    /** Answers the request, which is not decided. What has been appended for it is still finished. */
    void giveUp(Reason reason, @Nullable String leader) {
        Request asked = request;
        if (asked != null) {
            // The log may be on its way to these voters by an earlier request, and REFUSED would deny that.
            boolean mayHappen = hasAppended || core.configurations().target().equals(asked.target());
            outbox.fail(asked.number(), mayHappen ? Outcome.UNKNOWN : Outcome.REFUSED, reason, leader);
            forget();
        }
    }

    private void forget() {
        request = null;
        hasAppended = false;
    }
}
