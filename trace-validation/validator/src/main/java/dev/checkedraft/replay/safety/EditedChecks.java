package dev.checkedraft.replay.safety;

import dev.checkedraft.core.Action;
import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.safety.Property;
import dev.checkedraft.safety.SkippedChecks;
import dev.checkedraft.spec.substitute.Substitutes;
import dev.checkedraft.spec.syntax.TheoremProperty;
import dev.checkedraft.trace.Fork;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Decides which of the simulator's and the tester's Java checks to skip because the built-in spec has been edited. Each
 * such check is a copy of spec text, and is valid only while that text is unchanged.
 */
public final class EditedChecks implements SkippedChecks {
    private static final Substitutes SPEC = TraceSpec.BUILT_IN.substitutes();

    /** The actions whose {@code Send} is edited, so that the kinds and recipients of their messages are unknown. */
    public static final List<String> SENDERS = Action.OF_RAFT.stream()
            .map(Action::label)
            .filter(action -> !SPEC.unedited("sends").contains(action + "/Send"))
            .toList();

    /** Whether a run of the edited actions may break the message rules, and still be safe. */
    public static boolean skipsRules() {
        return !SPEC.isValid("rules-of-actions");
    }

    @Override
    public List<String> names() {
        Set<Property> skipped =
                EnumSet.of(Property.ELECTION_SAFETY, Property.LEADER_APPEND_ONLY, Property.LEADER_COMPLETENESS);
        skipped.addAll(EnumSet.range(Property.COMMITTED_ENTRIES_SURVIVE, Property.MATCH_INDEX_NEVER_GOES_BACK));
        List<String> unedited = SPEC.unedited("property-copies");
        skipped.removeIf(property -> unedited.contains(property.label()) && isClaimed(property));
        boolean hasOriginalTimers = !Fork.EXISTS && SPEC.isValid("timers");
        if (!hasOriginalTimers) {
            skipped.addAll(EnumSet.range(Property.ELECTION_IN_TIME, Property.PROGRESS));
        } else if (SENDERS.contains("HandleRequestVote") || SENDERS.contains("HandleAppendEntries")) {
            skipped.add(Property.ANSWERED);
        }
        List<String> names =
                new ArrayList<>(skipped.stream().map(Property::label).toList());
        if (hasOriginalTimers && !SPEC.isValid("majority-quorums")) {
            names.add(MAJORITY_PROGRESS);
        }
        return names;
    }

    /** Whether a theorem of the spec still asserts this property. */
    private static boolean isClaimed(Property property) {
        return SPEC.isValid("raft-properties")
                || TheoremProperty.of(SPEC.spec().module("RaftProperties")).stream()
                        .anyMatch(one -> one.name().equals(property.label()));
    }
}
