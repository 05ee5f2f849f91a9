package dev.checkedraft.spec.variant.search;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import tlc2.tool.TLCState;

/**
 * What the walks have noted about the {@linkplain FollowUps follow-ups} and restarts of one {@link Run}. A longer run starts
 * with the notes that its prefix has at that time. They guide the search, and no property reads them.
 */
final class WalkNotes {
    private boolean isFollowUp;
    private int inputs;
    private boolean hasLostWork;
    private Optional<TLCState> idle = Optional.empty();

    // These sets are replaced and never changed, since longer runs, outlines and the archive's keys share them.
    private Set<Integer> postponers = Set.of();
    private Set<Integer> reportedLosses = Set.of();

    /** The notes of a run with one more step, which is an input unless it is {@linkplain #markAsFollowUp marked}. */
    WalkNotes next() {
        WalkNotes next = new WalkNotes();
        next.inputs = inputs + 1;
        next.hasLostWork = hasLostWork;
        next.idle = idle;
        next.postponers = postponers;
        next.reportedLosses = reportedLosses;
        return next;
    }

    /** Whether {@link Backlog} took the last step. */
    boolean isFollowUp() {
        return isFollowUp;
    }

    /** The number of steps that are not follow-ups. Limits on a run's length use this, to treat all variants alike. */
    int inputs() {
        return inputs;
    }

    void markAsFollowUp() {
        isFollowUp = true;
        inputs--;
    }

    /** Whether a server of this run has restarted while it had a follow-up to take. */
    boolean hasLostWork() {
        return hasLostWork;
    }

    void markLostWork() {
        hasLostWork = true;
    }

    /** The initial state if the variant has follow-ups, so that {@link Outline} can tell which variables are in use. */
    Optional<TLCState> idle() {
        return idle;
    }

    void markAsIdle(TLCState initial) {
        idle = Optional.of(initial);
    }

    /** The {@linkplain Run#position positions} of the servers that have put off a follow-up. */
    Set<Integer> postponers() {
        return postponers;
    }

    /** Notes whether the server at a position has put off a follow-up. {@link Backlog} calls this. */
    void setPostponing(int server, boolean isPostponing) {
        postponers = withMembership(postponers, server, isPostponing);
    }

    /** The variables of which a restart in this run has lost a {@linkplain Losses.Reported reported} value. */
    Set<Integer> reportedLosses() {
        return reportedLosses;
    }

    void addLoss(Losses.Reported loss) {
        reportedLosses = withMembership(reportedLosses, loss.variable(), true);
    }

    private static Set<Integer> withMembership(Set<Integer> set, int element, boolean isMember) {
        if (set.contains(element) == isMember) {
            return set;
        }
        Set<Integer> changed = new HashSet<>(set);
        if (isMember) {
            changed.add(element);
        } else {
            changed.remove(element);
        }
        return Set.copyOf(changed);
    }
}
