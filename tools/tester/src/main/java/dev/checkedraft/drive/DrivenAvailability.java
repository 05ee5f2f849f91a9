package dev.checkedraft.drive;

import dev.checkedraft.port.Extra;
import dev.checkedraft.safety.AvailabilityCheck;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.trace.Membership;
import dev.checkedraft.trace.TraceHeader;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The {@link AvailabilityCheck} for ports and existing implementations. */
public final class DrivenAvailability extends AvailabilityCheck {
    private final ClusterRun run;
    private final boolean isPort;

    /** The check of the last commit, if that commit failed. */
    private @Nullable RecoveryCheck stalled = null;

    public DrivenAvailability(ClusterRun run, Consumer<Decision> executor) {
        super(run, decision -> {
            if (run.level().includes(decision)) {
                executor.accept(decision);
            }
        });
        this.run = run;
        this.isPort = run.isPort();
    }

    /**
     * The nodes must be a quorum of every configuration that one of them may use or return to. Only witnesses
     * may be left out if there are any, since a witness may have entries that one other server stores.
     */
    @Override
    protected boolean isQuorum(List<Integer> nodes) {
        boolean hasAllValues = run.witnesses().isEmpty()
                || IntStream.rangeClosed(1, run.setup().nodes())
                        .allMatch(node -> nodes.contains(node) || run.node(node).isWitness());
        if (nodes.isEmpty() || run.level() != Level.ALL || !hasAllValues) {
            return false;
        }
        List<DrivenNode> running = nodes.stream().map(run::node).toList();
        boolean isQuorumOfAll = voterSets(running).stream()
                .allMatch(set -> names(nodes).stream().filter(set::contains).count()
                        >= running.get(0).largestQuorum(set.size()));
        if (isQuorumOfAll && run.hasOption(Extra.MEMBERS) && mayNeedNewVoterToCampaign(running)) {
            skip();
            return false;
        }
        return isQuorumOfAll;
    }

    private static Set<List<String>> voterSets(List<DrivenNode> nodes) {
        Set<List<String>> sets = new HashSet<>();
        nodes.forEach(node -> node.possibleVoters().forEach(voters -> sets.addAll(voters.sets())));
        return sets;
    }

    /**
     * A new voter may have the longest log, but not campaign until it knows of its promotion. That is possible while others
     * know more of it, or, if changes take effect on commit, until all members know of the commit.
     */
    private boolean mayNeedNewVoterToCampaign(List<DrivenNode> nodes) {
        if (changesVotersOnCommit()) {
            DrivenNode ahead = nodes.stream()
                    .reduce((one, other) -> isBehind(one, other) ? other : one)
                    .orElseThrow();
            return voterSets(nodes.stream()
                                    .filter(node -> mayCount(ahead, node))
                                    .toList())
                            .size()
                    > 1;
        }
        return nodes.stream()
                .filter(learner -> !mayCount(learner, learner))
                .anyMatch(learner ->
                        nodes.stream().anyMatch(other -> mayCount(other, learner) && isBehind(other, learner)));
    }

    private static boolean mayCount(DrivenNode node, DrivenNode voter) {
        return node.possibleVoters().stream().anyMatch(voters -> voters.include(voter.name()));
    }

    private static boolean isBehind(DrivenNode node, DrivenNode other) {
        return !node.last().isAtLeast(other.last());
    }

    @Override
    protected void skip() {
        run.context().count(Count.SKIPPED_OUTAGES);
    }

    private boolean changesVotersOnCommit() {
        TraceHeader header = run.checker().header();
        Membership membership = header == null ? null : header.membership();
        return membership != null && !membership.onAppend();
    }

    @Override
    protected @Nullable String recover(int ticks) {
        RecoveryCheck check = new RecoveryCheck(run, ticks, steps);
        String missing = check.run();
        stalled = missing == null ? null : check;
        return missing;
    }

    @Override
    protected @Nullable String commit(int ticks) {
        RecoveryCheck check = new RecoveryCheck(run, ticks, steps);
        String missing = check.commitOn(up);
        stalled = missing == null ? null : check;
        return missing;
    }

    /** Without reported states, only described messages show an election. */
    @Override
    protected long stableTerm() {
        return run.hasStates()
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
