package dev.checkedraft.cli;

import dev.checkedraft.conform.explore.Bounds;
import dev.checkedraft.conform.explore.Exploration;
import dev.checkedraft.conform.explore.Explorer;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.ProgressLine;
import dev.checkedraft.spec.substitute.Edits;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code raft explore}: runs the Java core under every schedule within bounds, and checks each step against the spec.
 */
@Command(
        name = "explore",
        description = {
            "Run the Java core under every schedule within small bounds.",
            "Delivers every message that the spec allows a correct server to send. Checks the safety"
                    + " properties in every state, and every step against the spec."
        },
        mixinStandardHelpOptions = true)
final class ExploreCommand implements Callable<Integer> {
    /** The memory per state, including its path and its queue entry, in bytes. */
    private static final long BYTES_PER_STATE = 200;

    @Option(names = "--nodes", paramLabel = "N", description = "number of servers, 1 to 5; default: ${DEFAULT-VALUE}")
    private int nodes = 3;

    @Option(names = "--max-term", paramLabel = "T", description = "maximum term; default: ${DEFAULT-VALUE}")
    private int maxTerm = 2;

    @Option(
            names = "--max-log",
            paramLabel = "L",
            description = "maximum log length, including no-ops; default: ${DEFAULT-VALUE}")
    private int maxLog = 2;

    @Option(
            names = "--max-restarts",
            paramLabel = "R",
            description = "maximum number of restarts across all servers; default: ${DEFAULT-VALUE}")
    private int maxRestarts = 1;

    @Option(
            names = "--members",
            description = "include membership changes, at most one per log; a majority of the servers are the initial"
                    + " voters")
    private boolean members;

    @Option(
            names = "--max-states",
            paramLabel = "S",
            description = "stop after S states, with exit code 3; default: ${DEFAULT-VALUE}")
    private long maxStates = 50_000_000;

    @Override
    public Integer call() {
        Bounds bounds = new Bounds(nodes, maxTerm, maxLog, maxRestarts, members ? nodes / 2 + 1 : 0);
        ProgressLine line = new ProgressLine();
        long statesInHeap = Runtime.getRuntime().maxMemory() / BYTES_PER_STATE;
        Exploration found = new Explorer(bounds)
                .run(
                        Math.min(statesInHeap, maxStates),
                        (states, transitions) -> line.show("%,d states, %,d transitions", states, transitions));
        line.clear();
        System.out.printf(
                Locale.ROOT,
                "%s: %,d states, %,d transitions, depth %d%n%,d distinct server states, %,d distinct"
                        + " steps, each checked against %s.tla%n%.1f s, %,.0f transitions per second%n",
                bounds,
                found.states(),
                found.transitions(),
                found.depth(),
                found.localStates(),
                found.localSteps(),
                members ? "RaftMembership" : "Raft",
                found.seconds(),
                found.transitions() / found.seconds());
        if (found.violation() != null) {
            System.out.println("violated: " + found.violation() + ", by this schedule:");
            for (int k = 0; k < found.schedule().size(); k++) {
                System.out.printf(
                        Locale.ROOT, "%3d  %s%n", k + 1, found.schedule().get(k));
            }
            return ExitCode.FAILED;
        }
        System.out.println(
                found.exhausted()
                        ? "exhausted: every state is safe, and the spec allows every step"
                        : "not exhausted: "
                                + (statesInHeap < maxStates
                                        ? "the heap is full: increase the heap, as in RAFT_JAVA_OPTS=-Xmx4g"
                                        : "the limit --max-states was reached"));
        return EditReport.account(
                found.exhausted() ? ExitCode.OK : ExitCode.UNDECIDED, members ? Edits.MEMBERS : Edits.FIXED);
    }
}
