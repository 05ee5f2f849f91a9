package dev.checkedraft.existing;

import dev.checkedraft.drive.Adapter;
import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.DrivenProcess;
import dev.checkedraft.drive.NonConformance;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.Pipe;
import dev.checkedraft.port.PortCapabilities;
import dev.checkedraft.safety.rules.RuleMonitor;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.trace.Membership;
import dev.checkedraft.trace.Quorums;
import dev.checkedraft.trace.TraceHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** Connects an existing Raft implementation to a {@link ClusterRun}, as processes or as objects in this JVM. */
public final class ExistingAdapter implements Adapter {
    private final PortCapabilities capabilities;
    private final List<DrivenProcess> processes;
    /** Creates the server for a node's next start. */
    private final IntFunction<RaftServer> servers;

    private ExistingAdapter(
            PortCapabilities capabilities, List<DrivenProcess> processes, IntFunction<RaftServer> servers) {
        this.capabilities = capabilities;
        this.processes = processes;
        this.servers = servers;
    }

    /** Runs each server in its own process, which is reused if the adapter allows it. */
    public static ExistingAdapter of(Pipe.Launcher launcher, Duration patience, PortCapabilities capabilities) {
        List<DrivenProcess> processes = DrivenProcess.pool(launcher, patience);
        return new ExistingAdapter(capabilities, processes, node -> {
            processes.get(node - 1).ensureProcess(!capabilities.reuse());
            return new ProcessServer(processes.get(node - 1), capabilities);
        });
    }

    /** Creates a new object for each start of a server. */
    public static ExistingAdapter of(Supplier<? extends RaftServer> servers) {
        RaftServer probe = servers.get();
        return new ExistingAdapter(
                new PortCapabilities(
                        probe.abilities(), true, false, probe.changesVotersOnAppend(), probe.needsOrderedLinks()),
                List.of(),
                node -> servers.get());
    }

    public PortCapabilities capabilities() {
        return capabilities;
    }

    @Override
    public List<DrivenProcess> processes() {
        return processes;
    }

    @Override
    public List<String> options(Setup setup) {
        return setup.options();
    }

    @Override
    public boolean isPort() {
        return false;
    }

    @Override
    public boolean hasOrderedLinks() {
        return capabilities.orderedLinks();
    }

    @Override
    public void start(ClusterRun run, boolean fresh) {
        Setup setup = run.setup();
        for (String option : run.enabledOptions()) {
            if (!capabilities.with().contains(option)) {
                throw run.context.failed(
                        Failure.Kind.UNDECIDED,
                        "the port does not support " + option + ": its start response does not list it in \"with\"");
            }
        }
        if (run.checker.isStrict() && setup.voters() > 0 && !capabilities.onAppend()) {
            throw run.context.failed(
                    Failure.Kind.UNDECIDED,
                    "this implementation applies membership changes only once they are committed, unlike"
                            + " Raft.tla: omit --strict or --members");
        } else if (fresh) {
            processes.forEach(DrivenProcess::kill);
        }
        run.counts.protocol = PortCapabilities.PROTOCOL;
        run.checker.setAdvisor((divergence, explanation) -> AdapterHints.advise(run.checker, divergence, explanation));
        run.checker.continueAfterDivergences();
        AtomicInteger reads = new AtomicInteger();
        List<ExistingNode> nodes = new ArrayList<>();
        for (int number = 1; number <= setup.nodes(); number++) {
            ExistingNode node = new ExistingNode(run, number, servers, reads);
            nodes.add(node);
            run.add(node);
            node.bootstrap();
        }
        if (!nodes.stream().allMatch(ExistingNode::reportsState)) {
            runWithoutStates(run);
        }
        TraceHeader header = header(nodes, setup, run.witnesses());
        run.checker.start(header);
        int election = nodes.get(0).server().quorums(setup.nodes()).election();
        run.startRules(RuleMonitor.smallestQuorums(election, setup.nodes()));
        nodes.forEach(node -> run.runSideEffect(node, () -> node.beginTrace(header)));
    }

    private void runWithoutStates(ClusterRun run) {
        for (String option : List.of(PortCapabilities.MEMBERS, PortCapabilities.SLICES)) {
            if (capabilities.with().contains(option)) {
                throw needsStates(run, "the option " + option);
            }
        }
        if (run.checker.isStrict()) {
            throw needsStates(run, "--strict");
        } else if (capabilities.with().contains(Extra.SNAPSHOTS.label())) {
            run.monitor.machines.snapshots.enableUnreported();
        }
        run.context.disableStates();
        run.counts.lacksStates = true;
    }

    private static NonConformance needsStates(ClusterRun run, String what) {
        return run.context.failed(
                Failure.Kind.UNDECIDED,
                what + " needs a state with currentTerm, role and commitIndex in each answer: add it, or"
                        + " drop that option");
    }

    /** Builds the trace header from the servers' initial states. */
    private TraceHeader header(List<ExistingNode> nodes, Setup setup, Set<String> witnesses) {
        Set<String> observes = new TreeSet<>(nodes.get(0).reportedFields());
        Map<String, Map<String, Object>> initial = new LinkedHashMap<>();
        for (ExistingNode node : nodes) {
            observes.retainAll(node.reportedFields());
            if (node.lastIndex() > 0) {
                initial.put(node.name, node.initialState().map());
            }
        }
        observes.add("log");
        // The trace format cannot express that a leader drops the matchIndex of a removed server.
        observes.remove(setup.voters() > 0 ? "matchIndex" : "voters");
        Map<Integer, Quorums> quorums = new HashMap<>();
        for (int size = 1; size <= setup.nodes(); size++) {
            Quorums quorum = nodes.get(0).server().quorums(size);
            if (!quorum.areMajorities(size)) {
                quorums.put(size, quorum);
            }
        }
        return new TraceHeader(
                setup.voters() > 0 ? TraceHeader.MEMBERS : TraceHeader.ANY_RAFT,
                NodeIds.names(setup.nodes()),
                observes,
                Map.of("seed", String.valueOf(setup.seed())),
                Set.of(),
                setup.voters() > 0 ? null : quorums.get(setup.nodes()),
                initial,
                setup.voters() > 0 ? new Membership(setup.firstVoters(), capabilities.onAppend(), quorums) : null,
                Set.of(),
                witnesses);
    }
}
