package dev.checkedraft.existing;

import dev.checkedraft.core.Entry;
import dev.checkedraft.safety.ProgressCheck;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.text.Plurals;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Stops all faults, then checks that the cluster elects a leader, which accepts a proposal, and that all voters commit
 * it without any further proposal, after which the messages end. A leader may start without a no-op entry, drop some
 * proposals, and ignore servers that are not voters.
 */
final class RecoveryCheck {
    private static final String VALUE = "recovered";

    private final ExistingRun run;
    private int proposed = 0;

    RecoveryCheck(ExistingRun run) {
        this.run = run;
    }

    /**
     * Runs the check.
     *
     * @param ticks the time limit
     * @return what was still missing then; null if the cluster recovered
     */
    @Nullable
    String run(int ticks) {
        ProgressCheck progress = new ProgressCheck(run, run::step);
        progress.endFaults();
        int patience = run.setup().maxElectionTimeout();
        int next = 0;
        String missing = "no server leads";
        for (int tick = 0; tick < ticks; tick++) {
            DrivenNode leader = leader();
            if (leader != null && tick >= next && acceptedIndex(leader) == 0) {
                proposed++;
                next = tick + patience;
                run.step(new Propose(leader.number, VALUE));
            }
            missing = missing(leader());
            if (missing == null) {
                return progress.endlessMessages();
            }
            progress.round();
            String flood = progress.flood();
            if (flood != null) {
                return flood;
            }
        }
        return missing + ", " + ticks + " ticks after the last fault";
    }

    /** The leader of the highest term; null if there is none. */
    private @Nullable DrivenNode leader() {
        DrivenNode newest = null;
        for (int node = 1; node <= run.setup().nodes(); node++) {
            DrivenNode driven = run.driven(node);
            if (driven.leads() && (newest == null || driven.number("currentTerm") > newest.number("currentTerm"))) {
                newest = driven;
            }
        }
        return newest;
    }

    /** The index at which the leader's log has a proposal of its own term; 0 if there is none. */
    private static int acceptedIndex(DrivenNode leader) {
        List<Entry> log = leader.log();
        long term = leader.number("currentTerm");
        int index = log.size();
        while (index > 0 && !log.get(index - 1).equals(new Entry(term, VALUE))) {
            index--;
        }
        return index;
    }

    private @Nullable String missing(@Nullable DrivenNode leader) {
        if (leader == null) {
            return "no server leads";
        }
        List<Entry> log = leader.log();
        int acceptedIndex = acceptedIndex(leader);
        if (acceptedIndex == 0) {
            return leader.name + " leads, but has accepted none of " + proposed + " proposals";
        }
        List<List<String>> voters = run.voters(leader.number);
        for (int node = 1; node <= run.setup().nodes(); node++) {
            DrivenNode driven = run.driven(node);
            boolean votes = voters.stream().anyMatch(set -> set.contains(driven.name));
            if (votes
                    && (driven.number("commitIndex") < acceptedIndex
                            || driven.log().size() < acceptedIndex)) {
                return leader.name + " leads with a log of " + Plurals.of(log.size(), "entries") + ", but "
                        + driven.name + " has " + Plurals.of(driven.log().size(), "entries") + " and commitIndex "
                        + driven.number("commitIndex");
            }
        }
        return null;
    }
}
