package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.variant.VariantReplay.LogEntry;
import dev.checkedraft.spec.variant.VariantReplay.ServerStep;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * Passes the steps of a trace to the validator's incremental safety check, which spares {@link TraceProperties} from
 * evaluating the properties that read whole logs. That check follows a single run in which nothing is committed at first,
 * each step changes one server, and the variables have their original types.
 */
final class IncrementalCheck {
    private static final UniqueString LOG = UniqueString.uniqueStringOf("log");
    private static final UniqueString TERM = UniqueString.uniqueStringOf("currentTerm");
    private static final UniqueString ROLE = UniqueString.uniqueStringOf("role");
    private static final UniqueString COMMIT = UniqueString.uniqueStringOf("commitIndex");
    private static final UniqueString MATCH = UniqueString.uniqueStringOf("matchIndex");
    private static final List<UniqueString> CHECKED = List.of(LOG, TERM, ROLE, COMMIT, MATCH);

    private final TracedCluster cluster;
    private final Predicate<ServerStep> isSafe;
    private boolean hasFailed;

    IncrementalCheck(TracedCluster cluster, Predicate<ServerStep> isSafe) {
        this.cluster = cluster;
        this.isSafe = isSafe;
    }

    /** Whether the properties certainly hold after the steps that explain an event. Once false, the result stays false. */
    boolean passes(List<Run> steps) {
        hasFailed = hasFailed || !passesNext(steps);
        return !hasFailed;
    }

    private boolean passesNext(List<Run> steps) {
        Run step = steps.get(0);
        if (!cluster.spec.ownVariables.containsAll(CHECKED)
                || !steps.stream().allMatch(this::hasValueForEachServer)
                || steps.stream()
                        .skip(1)
                        .anyMatch(other -> !differing(step.state, other.state).isEmpty())) {
            return false;
        } else if (step.length == 0) {
            return IntStream.range(0, cluster.servers.size()).allMatch(k -> passes(step, k));
        }
        BitSet changed = differing(step.before(), step.state);
        return changed.isEmpty() || (changed.cardinality() == 1 && passes(step, changed.nextSetBit(0)));
    }

    private boolean hasValueForEachServer(Run step) {
        return CHECKED.stream()
                .filter(variable -> step.length == 0 || step.changes(variable))
                .allMatch(variable -> isOnServers(Values.of(step.state, variable)));
    }

    private boolean isOnServers(Value value) {
        return value.toFcnRcd() instanceof FcnRcdValue function
                && Draws.elements(function.getDomain()).stream()
                                .filter(cluster.values::isServer)
                                .count()
                        == cluster.servers.size();
    }

    /** The positions of the servers that differ in a checked variable. */
    private BitSet differing(TLCState a, TLCState b) {
        BitSet found = new BitSet();
        for (UniqueString variable : CHECKED) {
            if (!Values.same(Values.of(a, variable), Values.of(b, variable))) {
                IntStream.range(0, cluster.servers.size())
                        .filter(k -> !Values.same(at(a, variable, k), at(b, variable, k)))
                        .forEach(found::set);
            }
        }
        return found;
    }

    /** Checks the state of one server after a step. It does not pass if a variable has another type than in Raft.tla. */
    private boolean passes(Run step, int server) {
        Value[] old = step.length == 0 ? new Value[0] : Values.sequence(at(step.before(), LOG, server));
        Value[] log = Values.sequence(at(step.state, LOG, server));
        Value matches = at(step.state, MATCH, server);
        if (old == null
                || log == null
                || !isOnServers(matches)
                || !(at(step.state, ROLE, server) instanceof StringValue role)) {
            return false;
        }
        int kept = Values.commonPrefix(old, log);
        List<LogEntry> appended = new ArrayList<>();
        for (int k = kept; k < log.length; k++) {
            appended.add(new LogEntry(
                    natural(Values.field(log[k], "term")), log[k].normalize().toString()));
        }
        ServerStep state = new ServerStep(
                server,
                natural(at(step.state, TERM, server)),
                role.val.equals("Leader"),
                natural(at(step.state, COMMIT, server)),
                cluster.servers.stream()
                        .map(peer -> (long) natural(Values.at(matches, peer)))
                        .toList(),
                kept,
                appended);
        return hasUsualNumbers(state) && (step.length > 0 || state.commitIndex() == 0) && isSafe.test(state);
    }

    private static boolean hasUsualNumbers(ServerStep state) {
        return state.term() >= 0
                && state.commitIndex() >= 0
                && state.matchIndex().stream().allMatch(index -> index >= 0)
                && state.appended().stream().allMatch(entry -> entry.term() >= 1);
    }

    private Value at(TLCState state, UniqueString variable, int server) {
        return Values.at(Values.of(state, variable), cluster.servers.get(server));
    }

    /** The value of a natural number; negative for anything else. */
    private static int natural(@Nullable Value value) {
        return value instanceof IntValue number ? number.val : -1;
    }
}
