package dev.checkedraft.spec.proof.lean;

import dev.checkedraft.spec.result.SourceText;
import dev.checkedraft.spec.result.SourceText.Place;
import java.util.ArrayList;
import java.util.List;

/**
 * A THEOREM that Lean is to prove, as the report shows it.
 *
 * @param assumptions the positions of the ASSUMEs under which the theorem is claimed
 * @param actions the actions that some run of the theorem's spec must take, each prefixed with its module's name
 */
record ClaimedTheorem(Place place, List<Place> assumptions, List<String> actions) {
    /**
     * Report lines with the theorem's text, assumptions and actions, so that a reviewer can see whether an edit weakens
     * the claim.
     */
    List<String> lines(SourceText sources) {
        List<String> lines = new ArrayList<>();
        lines.add("THEOREM at " + place.module() + ".tla:" + place.line());
        lines.add("  claims: " + sources.line(place));
        assumptions.stream().map(sources::line).distinct().forEach(text -> lines.add("  assumes: " + text));
        lines.add("  a run must take: " + String.join(", ", actions));
        return lines;
    }
}
