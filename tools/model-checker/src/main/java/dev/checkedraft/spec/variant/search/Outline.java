package dev.checkedraft.spec.variant.search;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.ModelValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * A summary of the last state of a run: each server's role, term and log. The search uses it to choose steps and to classify
 * runs. A variant may store these in another form, in which case they count as empty.
 */
final class Outline {
    private static final UniqueString LOG = UniqueString.uniqueStringOf("log");
    private static final UniqueString ROLE = UniqueString.uniqueStringOf("role");
    private static final UniqueString CURRENT_TERM = UniqueString.uniqueStringOf("currentTerm");
    private static final List<String> ROLES = List.of("Follower", "Candidate", "Leader");

    /**
     * One server's state.
     *
     * @param log the terms of its entries
     * @param isBehind whether it lacks a committed entry
     * @param inUse a bit for each variable whose value at this server is not the initial one. That shows pending work,
     *     such as a full outbox. Always 0 in a variant without {@linkplain FollowUps follow-ups}
     */
    record Server(String role, int term, List<Integer> log, boolean isBehind, long inUse) {
        boolean leads() {
            return role.equals("Leader");
        }

        boolean follows() {
            return role.equals("Follower");
        }

        int lastTerm() {
            return log.isEmpty() ? 0 : log.getLast();
        }

        boolean isAsUpToDateAs(Server other) {
            return lastTerm() == other.lastTerm() ? log.size() >= other.log.size() : lastTerm() > other.lastTerm();
        }

        boolean conflictsWith(Server other) {
            int last = Math.min(log.size(), other.log.size()) - 1;
            return last >= 0 && !log.get(last).equals(other.log.get(last));
        }
    }

    private static final Server UNKNOWN = new Server("", 0, List.of(), false, 0);

    final int commits;
    private final List<Value> names;
    private final List<Server> servers = new ArrayList<>();
    private final Set<Integer> postponers;
    private @Nullable String shape;

    Outline(Run run, UniqueString committed) {
        names = run.setting.servers;
        postponers = run.notes.postponers();
        List<Value> history = values(run.state.lookup(committed));
        commits = history.size();
        int committedTerm =
                commits == 0 ? 0 : number(Values.field(Values.field(history.get(commits - 1), "entry"), "term"));
        for (int k = 0; k < names.size(); k++) {
            List<Integer> log = new ArrayList<>();
            for (Value entry : values(ofServer(run, LOG, k))) {
                log.add(number(Values.field(entry, "term")));
            }
            servers.add(new Server(
                    role(ofServer(run, ROLE, k), run.step.spec),
                    number(ofServer(run, CURRENT_TERM, k)),
                    log,
                    commits > log.size() || (commits > 0 && log.get(commits - 1) != committedTerm),
                    inUse(run, k)));
        }
    }

    Server server(@Nullable Value name) {
        int position = Values.position(names, name);
        return position < 0 ? UNKNOWN : servers.get(position);
    }

    /** Whether the logs and the number of committed entries are the same. */
    boolean hasSameLogs(Outline other) {
        return commits == other.commits
                && IntStream.range(0, servers.size())
                        .allMatch(k -> servers.get(k).log.equals(other.servers.get(k).log));
    }

    /** The servers whose state is not the same in another outline. */
    List<Value> differingFrom(Outline other) {
        return names.stream()
                .filter(name -> !server(name).equals(other.server(name)))
                .toList();
    }

    int longestLog() {
        return servers.stream().mapToInt(server -> server.log.size()).max().orElse(0);
    }

    boolean hasConflict() {
        return servers.stream().anyMatch(server -> servers.stream().anyMatch(server::conflictsWith));
    }

    boolean hasLeader() {
        return servers.stream().anyMatch(Server::leads);
    }

    /** Whether a server could win an election by the paper's rules. */
    boolean canWin(Server candidate) {
        return 2 * servers.stream().filter(candidate::isAsUpToDateAs).count() > servers.size();
    }

    /** Whether an election could lose a committed entry. */
    boolean isAtRisk() {
        return servers.stream().anyMatch(server -> server.isBehind && canWin(server));
    }

    /**
     * The number of committed entries, the order of the terms in each log, and which servers lead or have put off a
     * follow-up. The servers' names do not matter.
     */
    String shape() {
        if (shape == null) {
            shape = computeShape();
        }
        return shape;
    }

    private String computeShape() {
        List<Integer> terms = servers.stream()
                .flatMap(server -> server.log.stream())
                .distinct()
                .sorted()
                .toList();
        List<String> logs = new ArrayList<>();
        for (int k = 0; k < servers.size(); k++) {
            Server server = servers.get(k);
            logs.add((server.leads() ? "L" : "")
                    + (postponers.contains(k) ? "P" : "")
                    + server.log.stream().map(terms::indexOf).toList());
        }
        Collections.sort(logs);
        return commits + " of " + logs;
    }

    /** Describes each server that has the highest term, in an order that does not depend on the servers' names. */
    List<String> election(Function<Server, String> description) {
        int highest = servers.stream().mapToInt(Server::term).max().orElse(0);
        return servers.stream()
                .map(server -> server.term == highest ? description.apply(server) : "")
                .sorted()
                .toList();
    }

    private static long inUse(Run run, int position) {
        TLCState idle = run.notes.idle().orElse(null);
        long bits = 0;
        List<UniqueString> variables = run.step.spec.ownVariables;
        for (int k = 0; idle != null && k < variables.size(); k++) {
            Value initial = Values.valueAt(idle, variables.get(k), position);
            Value now = Values.valueAt(run.state, variables.get(k), position);
            if (initial != null && now != null && !Values.same(initial, now)) {
                bits |= 1L << k;
            }
        }
        return bits;
    }

    private static @Nullable Value ofServer(Run run, UniqueString variable, int position) {
        List<Value> all = values(run.state.lookup(variable));
        return position < all.size() ? all.get(position) : null;
    }

    private static List<Value> values(@Nullable Object value) {
        if (value instanceof TupleValue sequence) {
            return List.of(sequence.elems);
        }
        return value instanceof FcnRcdValue function ? List.of(function.values) : List.of();
    }

    /** The name of a role in the shipped spec, even if the variant defines {@code Leader == "StateLeader"}. */
    private static String role(@Nullable Value value, LoadedSpec spec) {
        String name = name(value);
        if (value != null && !ROLES.contains(name)) {
            for (String role : ROLES) {
                if (spec.isDefinedAs(role, value)) {
                    return role;
                }
            }
        }
        return name;
    }

    /** The text of a string, or the name of a model value. */
    private static String name(@Nullable Value value) {
        if (value instanceof StringValue text) {
            return text.val.toString();
        }
        return value instanceof ModelValue constant ? constant.val.toString() : "";
    }

    private static int number(@Nullable Value value) {
        return value instanceof IntValue number ? number.val : 0;
    }
}
