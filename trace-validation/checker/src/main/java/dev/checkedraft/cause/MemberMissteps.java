package dev.checkedraft.cause;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Finds a server that is elected by other voters than those by which an earlier leader has committed. */
final class MemberMissteps {
    private static final String RULE =
            "Any two sets of voters that are in use must have overlapping quorums. So a leader makes one"
                    + " change at a time, after it has committed an entry of its term, and a server takes its voters from its log,"
                    + " also after a restart or a truncation (4.1 of the thesis).";

    private final Past past;
    private final Consumer<Misstep> found;

    /** The event in which a leader has committed the highest index; null before the first. */
    private @Nullable Event commit = null;

    MemberMissteps(Past past, Consumer<Misstep> found) {
        this.past = past;
        this.found = found;
    }

    void examine(Event event) {
        Event last = commit;
        if (event.before.leads() && event.commit > Math.max(event.commitBefore, last == null ? 0 : last.commit)) {
            commit = event;
        } else if (last != null
                && event.after.leads()
                && !event.before.leads()
                && event.after.term() >= last.before.term()) {
            leads(event, last);
        }
    }

    private void leads(Event event, Event last) {
        Voters own = event.before.voters();
        Voters other = last.before.voters();
        if (!last.log.knows(last.commit)
                || !event.logBefore.lacks(last.commit, last.log.termAt(last.commit))
                || own.equals(other)) {
            return;
        }
        String text = "is elected by its voters " + own + inLog(event.logBefore, own) + ", although it lacks "
                + last.log.describe(last.commit) + ". " + last.name + " committed that in step " + last.step()
                + " by its voters "
                + other + inLog(last.logBefore, other) + past.background(event);
        found.accept(new Misstep(event, text, RULE, 1, last.commit));
    }

    /** Mentions the last voters of a log, if they are not those in use. */
    private static String inLog(Log log, Voters used) {
        for (int index = log.entries().size(); index > 0; index--) {
            Entry entry = log.entries().get(index - 1);
            Voters voters = entry.voters();
            if (voters != null) {
                return voters.equals(used) ? " of index " + index : " (its log has " + log.describe(index) + ")";
            }
        }
        return "";
    }
}
