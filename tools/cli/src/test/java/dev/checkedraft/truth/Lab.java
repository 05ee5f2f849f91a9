package dev.checkedraft.truth;

import java.util.List;
import java.util.Set;

/** The Raft and the cluster of a {@link LabRun}. */
record Lab(Set<Trait> traits, List<String> servers, List<String> firstVoters, List<String> options) {
    boolean isSafe() {
        return traits.stream().allMatch(trait -> trait.isHarmless);
    }

    boolean changesVoters() {
        return !firstVoters.equals(servers);
    }
}
