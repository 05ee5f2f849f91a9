package dev.checkedraft.drive;

import dev.checkedraft.safety.AvailabilityCheck;
import dev.checkedraft.schedule.Decision;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The {@link AvailabilityCheck} for ports and existing implementations. */
final class DrivenAvailability extends AvailabilityCheck {
    private final ClusterRun run;
    private final boolean isPort;

    /** The check of the last commit, if that commit failed. */
    private @Nullable RecoveryCheck stalled = null;

    DrivenAvailability(ClusterRun run, boolean isPort, Consumer<Decision> executor) {
        super(run, decision -> {
            if (run.level.includes(decision)) {
                executor.accept(decision);
            }
        });
        this.run = run;
        this.isPort = isPort;
    }

    /** Only witnesses may be left out if there are any, since a witness may have entries that one other server stores. */
    @Override
    protected boolean isQuorum(List<Integer> nodes) {
        boolean hasAllValues = run.witnesses().isEmpty()
                || IntStream.rangeClosed(1, run.setup().nodes())
                        .allMatch(node -> nodes.contains(node) || run.node(node).isWitness());
        return run.level == Level.ALL
                && hasAllValues
                && nodes.stream()
                        .map(run::node)
                        .allMatch(node -> node.voters().sets().stream()
                                .allMatch(set -> names(nodes).stream()
                                                .filter(set::contains)
                                                .count()
                                        >= node.largestQuorum(set.size())));
    }

    @Override
    protected @Nullable String commit(int ticks) {
        RecoveryCheck check = new RecoveryCheck(run, isPort, ticks, steps);
        String missing = check.commitOn(up);
        stalled = missing == null ? null : check;
        return missing;
    }

    /** Without reported states, only described messages show an election. */
    @Override
    protected long stableTerm() {
        return run.context.hasStates()
                ? up.stream().mapToLong(run::currentTerm).max().orElse(0)
                : run.messages().stream()
                        .mapToLong(message -> message.description == null ? 0 : message.description.term())
                        .max()
                        .orElse(0);
    }

    /** An existing implementation may need several round trips per tick to keep its leader. */
    @Override
    protected void idleRound() {
        progress.round();
        IntStream.range(0, isPort ? 0 : RecoveryCheck.FAST_HOPS).forEach(hop -> progress.deliverAll());
    }

    /** Explains the failure, if it is a stalled commit. */
    List<String> diagnose() {
        return stalled == null ? List.of() : stalled.diagnose();
    }
}
