package dev.checkedraft.spec.walk;

import dev.checkedraft.spec.evaluation.FailingPart;
import dev.checkedraft.spec.evaluation.Step;
import dev.checkedraft.spec.invariant.Formula;
import dev.checkedraft.spec.result.EntryNotation;
import dev.checkedraft.spec.result.TlaValue;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Presents a failing walk: each step with what it changes, then the last state, and the part of the formula that fails. */
final class WalkText {
    /** The changes of these variables are shown even if the formula does not read them. */
    private static final Set<String> ALWAYS =
            Set.of("currentTerm", "role", "log", "commitIndex", "chosen", "clock", "promisedUntil", "readIndexes");

    /** The variables whose changes are not listed, because the step's sentence already describes them. */
    private static final Set<String> NETWORK = Set.of("messages", "confirms", "responses");

    private static final List<String> OF_SERVERS =
            List.of("role", "currentTerm", "log", "saved", "commitIndex", "applied");

    /** The variables whose names do not explain them. */
    private static final Map<String, String> MEANINGS = Map.of(
            "start", "how many disks a server has lost",
            "isOpened", "whether a server writes its log asynchronously",
            "longest", "the length of a server's lease promises",
            "earlier", "the time that passed on a server's clock before its last restart",
            "promisedUntil", "when a server's promise not to vote ends, by its own clock",
            "heardUntil", "when a leader thinks that a follower's promise ends, by the leader's clock",
            "heardTerm", "the term in which a leader last heard from a follower",
            "releasedTerm", "the last term in which a leader gave up its lease",
            "held", "the AppendEntries responses that may be waiting for an fsync",
            "commits", "the <<term, index>> of each apply");

    private WalkText() {}

    static Violation of(Walk walk, Formula formula) {
        int count = walk.steps.size();
        FailingPart part =
                walk.after(formula.isOfSteps() ? count - 1 : count).detailedFailure(formula.name(), walk.last());
        if (part == null) {
            throw new IllegalStateException(formula.name() + " holds at the end of its counterexample");
        }
        List<TlaValue> servers = walk.start.servers();
        List<String> lines = new ArrayList<>(
                List.of(
                        walk.stepsOnlyOfModel() > 0
                                ? "RaftServer cannot produce this behavior of the model: see the notes in parentheses. The formula may still hold for RaftServer."
                                : "This is a behavior of the model, which allows more than RaftServer does: for example, it has no PreVote, timers or flow control.",
                        "The initial voters are "
                                + new TlaValue.Set(new LinkedHashSet<>(servers.subList(0, walk.start.voters())))
                                + ". An entry is value@term, `saved` is the last fsynced index, and `chosen` is the committed log."));
        formula.reads().stream()
                .filter(MEANINGS::containsKey)
                .forEach(name -> lines.add("`" + name + "` is " + MEANINGS.get(name) + "."));
        lines.add("");
        for (int k = 0; k < count; k++) {
            addStep(walk, k, formula, lines);
        }
        lines.addAll(count == 0 ? List.of("The initial state:") : List.of("", "The last state:"));
        Map<String, TlaValue> last = walk.last().variables();
        servers.forEach(server -> lines.add("  " + server + ": " + state(server, last, formula)));
        lines.addAll(List.of("  chosen = " + last.get("chosen"), ""));
        lines.add(formula.name().substring(formula.name().indexOf('!') + 1)
                + (part.isFalse() ? " is violated" : " is undefined")
                + (formula.isOfSteps() ? " in step " + count + ":" : " in this state:"));
        part.lines().forEach(line -> lines.add("  " + line));
        lines.replaceAll(EntryNotation::abbreviate);
        return new Violation(formula.name(), part, count, servers.size(), lines);
    }

    private static void addStep(Walk walk, int k, Formula formula, List<String> lines) {
        Step step = walk.steps.get(k);
        lines.add(String.format(Locale.ROOT, "%2d. %s [%s]", k + 1, StepText.sentence(step), step.action()));
        Map<String, TlaValue> before = walk.after(k).variables();
        List<String> changes = new ArrayList<>();
        step.after().variables().forEach((name, value) -> {
            if (ALWAYS.contains(name) || (formula.reads().contains(name) && !NETWORK.contains(name))) {
                addChanges(name, before.get(name), value, changes);
            }
        });
        if (!changes.isEmpty()) {
            lines.add("        " + String.join(", ", changes));
        }
        if (walk.skipsFence(k)) {
            lines.add("        (RaftServer would fsync its no-op or membership entry first)");
        } else if (walk.usesIgnoredSnapshot(k)) {
            lines.add("        (RaftServer would ignore this snapshot, since it already has that index)");
        }
    }

    private static void addChanges(String name, @Nullable TlaValue before, TlaValue after, List<String> changes) {
        if (before instanceof TlaValue.Function old && after instanceof TlaValue.Function now) {
            now.values()
                    .forEach((key, value) ->
                            addChanges(name + "[" + key + "]", old.values().get(key), value, changes));
        } else if (before instanceof TlaValue.Set old
                && after instanceof TlaValue.Set now
                && now.elements().containsAll(old.elements())) {
            now.elements().stream()
                    .filter(one -> !old.elements().contains(one))
                    .forEach(one -> changes.add(name + " gains " + one));
        } else if (!after.equals(before)) {
            changes.add(name + " = " + after);
        }
    }

    private static String state(TlaValue server, Map<String, TlaValue> variables, Formula formula) {
        StringJoiner text = new StringJoiner(", ");
        for (String name : Stream.concat(OF_SERVERS.stream(), formula.reads().stream())
                .distinct()
                .toList()) {
            TlaValue value = variables.get(name) instanceof TlaValue.Function each
                    ? each.values().get(server)
                    : null;
            if (value != null && !(value instanceof TlaValue.Function)) {
                text.add(name + " = " + value);
            }
        }
        return text.toString();
    }
}
