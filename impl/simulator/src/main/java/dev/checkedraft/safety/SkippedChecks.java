package dev.checkedraft.safety;

import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

/**
 * The simulator's checks that restate a part of the spec which has been edited. The validator provides this service, since
 * only it has the spec. Without it, nothing is skipped.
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

    /** A line that names them; empty if there are none. */
    static Optional<String> note() {
        return ALL.isEmpty()
                ? Optional.empty()
                : Optional.of("skipped, because they assume the original spec: the simulator's checks "
                        + String.join(", ", ALL));
    }
}
