package dev.checkedraft.spec.proof.lean;

import dev.checkedraft.spec.result.SourceText;
import dev.checkedraft.spec.result.SourceText.Place;
import java.util.ArrayList;
import java.util.List;

/**
 * A THEOREM that Lean is to prove.
 *
 * @param assumptions the ASSUMEs under which it is claimed
 * @param actions those that a run of its spec is shown to take, each with the name of its module
 */
record ClaimedTheorem(Place place, List<Place> assumptions, List<String> actions) {
    /** What is claimed, so that a reader can see whether an edit claims less. */
    List<String> lines(SourceText sources) {
        List<String> lines = new ArrayList<>();
        lines.add("THEOREM at " + place.module() + ".tla:" + place.line());
        lines.add("  claims: " + sources.line(place));
        assumptions.stream().map(sources::line).distinct().forEach(text -> lines.add("  assumes: " + text));
        lines.add("  a run must take: " + String.join(", ", actions));
        return lines;
    }
}
