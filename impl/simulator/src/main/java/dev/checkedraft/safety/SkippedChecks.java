package dev.checkedraft.safety;

import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

/**
 * Names the simulator checks to skip because they restate a part of the spec that the user has edited. The validator provides
 * this service, since only the validator has the spec. Without a provider, nothing is skipped.
 */
public interface SkippedChecks {
    /** The check that any majority can elect a leader and commit. */
    String MAJORITY_PROGRESS = "MajorityProgress";

    /** The {@linkplain Property#label labels} of the skipped properties, and possibly {@link #MAJORITY_PROGRESS}. */
    List<String> ALL = ServiceLoader.load(SkippedChecks.class, SkippedChecks.class.getClassLoader()).stream()
            .flatMap(provider -> provider.get().names().stream())
            .toList();

    List<String> names();

    static boolean skips(Property property) {
        return ALL.contains(property.label());
    }

    /** A report line that names the skipped checks; empty if there are none. */
    static Optional<String> note() {
        return ALL.isEmpty()
                ? Optional.empty()
                : Optional.of("skipped, because they assume the original spec: the simulator's checks "
                        + String.join(", ", ALL));
    }
}
