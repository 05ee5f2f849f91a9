package dev.checkedraft.cause;

import dev.checkedraft.core.Voters;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Finds a server that is elected by other voters than those by which an earlier leader has committed. */
final class MemberMissteps {
    private static final String RULE =
            "Any two active configurations must have overlapping quorums. So a leader makes one"
                    + " membership change at a time, after committing an entry in its term, and a server derives"
                    + " its configuration from its log, even after a restart or truncation (dissertation, 4.1).";

    private static final String FROM_LOG =
            "A server uses the latest configuration in its log, or else the one in its snapshot (dissertation, 4.1).";

    private final Past past;
    private final Misstep.Sink found;

    /** The events in which a leader has appended a change of the voters. */
    private final List<Event> changes = new ArrayList<>();

    /** The event in which a leader has committed the highest index; null before the first. */
    private @Nullable Event commit = null;

    MemberMissteps(Past past, Misstep.Sink found) {
        this.past = past;
        this.found = found;
    }

    void examine(Event event) {
        if (event.before.leads()
                && event.fromLeader() == null
                && event.log.last() > event.logBefore.last()
                && event.log.votersAt(event.log.last()) != null) {
            changes.add(event);
        }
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
        } else if (own.overlap(other) && own.overlap(last.after.voters())) {
            return; // each of its quorums has a server with the entry, so the election has another fault
        }
        String text = "is elected under configuration " + own + inLog(event.logBefore, own) + ", although it lacks "
                + last.log.describe(last.commit) + ". " + last.name + " committed that entry in step " + last.step()
                + " under configuration " + other + inLog(last.logBefore, other);
        String then = ". In step " + event.step() + ", " + event.name + " " + text;
        Misstep first = new Misstep(event, text + past.background(event), RULE, 1, last.commit);
        for (Event user : List.of(event, last)) {
            // The voters of each go back to the leader that has appended them, and so on.
            for (Event origin = user; origin != null; origin = appender(origin)) {
                first = earlier(first, withoutEntry(origin, then, last.commit));
                first = earlier(first, tooEarly(origin, then, last.commit));
            }
        }
        found.add(Topic.ELECTION, first);
    }

    private static Misstep earlier(Misstep one, @Nullable Misstep other) {
        return other != null && other.event().step() < one.event().step() ? other : one;
    }

    /** The earlier event in which a leader has appended the voters that a server has before an event; null if none has. */
    private @Nullable Event appender(Event event) {
        return changes.stream()
                .filter(change -> change.step() < event.step()
                        && Objects.equals(event.before.voters(), change.log.votersAt(change.log.last())))
                .reduce((earlier, later) -> later)
                .orElse(null);
    }

    /** Finds the event since which a server has voters that its log lacks. */
    private @Nullable Misstep withoutEntry(Event event, String then, long endangered) {
        Voters own = event.before.voters();
        Event sound = past.last(
                event.node,
                earlier -> earlier.step() < event.step()
                        && (!earlier.after.voters().equals(own) || earlier.log.indexOf(own) > 0));
        List<Event> events = past.of(event.node);
        Event first = sound == null ? event : events.get(events.lastIndexOf(sound) + 1);
        long had = first.logBefore.indexOf(own);
        if (first.equals(event) || own.equals(past.firstVoters)) {
            return null;
        } else if (had > first.log.snapshotEnd()) {
            Event compaction = past.last(
                    event.node,
                    earlier -> earlier.step() < first.step()
                            && earlier.compacts()
                            && earlier.after.voters().equals(own));
            String snapshot = compaction == null || !(first.crashes() || first.restarts())
                    ? ""
                    : ". While that configuration was active, in step " + compaction.step()
                            + ", it took a snapshot up to index " + compaction.commit
                            + ", which must contain the configuration as of that index";
            return new Misstep(
                    first,
                    "still uses configuration " + own + ", although it loses that configuration's entry at index " + had
                            + (first.crashes() ? " in a crash" : first.occasion()) + snapshot + then,
                    FROM_LOG,
                    1,
                    endangered);
        }
        // A snapshot hides the entry from which its voters come.
        return appender(first) != null
                ? null
                : new Misstep(
                        first,
                        "adopts configuration " + own + first.occasion() + ", although no leader has appended it"
                                + then,
                        FROM_LOG,
                        1,
                        endangered);
    }

    /** Finds a change of the voters that a leader has appended while another one could still take effect. */
    private @Nullable Misstep tooEarly(Event change, String then, long endangered) {
        if (!changes.contains(change)) {
            return null;
        }
        ObservedLog log = change.logBefore;
        long previous = log.lastChange();
        Voters voters = change.log.votersAt(change.log.last());
        String why;
        if (previous > change.commit) {
            why = "before it has committed " + log.describe(previous);
        } else if (Objects.equals(change.after.voters(), voters) && log.termAt(change.commit) < change.after.term()) {
            // Voters that only take effect once they are committed need not wait for that.
            why = "before it has committed an entry of its term " + change.after.term();
        } else if (voters != null && !change.before.voters().overlap(voters)) {
            why = "whose quorums need not overlap those of " + change.before.voters();
        } else {
            return null;
        }
        return new Misstep(
                change, "appends " + change.log.describe(change.log.last()) + ", " + why + then, RULE, 1, endangered);
    }

    /** Mentions the last voters of a log, if they are not those in use. */
    private static String inLog(ObservedLog log, Voters used) {
        long index = log.lastChange();
        return index == 0
                ? ""
                : Objects.equals(used, log.votersAt(index))
                        ? " of index " + index
                        : " (its log has " + log.describe(index) + ")";
    }
}
