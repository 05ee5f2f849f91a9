package dev.checkedraft.spec.variant.search;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * The shortest known run to each shape of the logs, for walks to continue from. A shape says who leads, how much is
 * committed, and how the terms in the logs are ordered.
 */
final class Archive {
    /** The lengths of the longest log, each as often as walks continue there. Short logs have far fewer shapes. */
    private static final List<Integer> LENGTHS = List.of(1, 1, 1, 2, 2, 2, 2, 3, 3, 4, 5);

    private static final int CONTENDERS = 4;

    /** How many extra walks continue from a shape in which a committed entry is at risk. */
    private static final int EXTRA_WALKS = 30;

    private static final Value TERM = new StringValue("term");

    private static final class Shape {
        private final boolean hasConflict;
        private Run run;
        private int visits;

        Shape(Run run, boolean hasConflict) {
            this.run = run;
            this.hasConflict = hasConflict;
        }

        /** Most violations need conflicting entries. */
        int cost() {
            return (1 + visits) * (hasConflict ? 1 : 4);
        }
    }

    private record Group(int servers, int longestLog) {}

    /** The most entries that a run of several servers has committed. */
    int mostCommitted;

    private final UniqueString log = UniqueString.uniqueStringOf("log");
    private final UniqueString role = UniqueString.uniqueStringOf("role");
    private final UniqueString committed;
    private final BitSet watched = new BitSet();
    private final Map<List<Object>, Shape> shapes = new HashMap<>();
    private final Map<Group, List<Shape>> groups = new HashMap<>();
    private final List<Shape> atRisk = new ArrayList<>();

    Archive(LoadedSpec spec) {
        committed = UniqueString.uniqueStringOf(spec.module.nameOf("committed"));
        IntStream.of(spec.variables.indexOf(log), spec.variables.indexOf(committed))
                .filter(k -> k >= 0)
                .forEach(watched::set);
    }

    void add(Run run) {
        if (!watched.intersects(run.changed)) {
            return;
        }
        int size = run.setting.servers.size();
        List<Value> history = values(run.state.lookup(committed));
        int commits = history.size();
        mostCommitted = Math.max(mostCommitted, size > 1 ? commits : 0);
        List<List<Integer>> logs = values(run.state.lookup(log)).stream()
                .map(entries -> values(entries).stream().map(Archive::term).toList())
                .toList();
        int longest = logs.stream().mapToInt(List::size).max().orElse(0);
        if (!LENGTHS.contains(longest)) {
            return;
        }
        List<Object> key = List.of(describe(logs, values(run.state.lookup(role))), commits, run.setting);
        Shape known = shapes.get(key);
        if (known == null) {
            Shape shape = new Shape(run, hasConflict(logs, longest));
            shapes.put(key, shape);
            groups.computeIfAbsent(new Group(size, longest), first -> new ArrayList<>())
                    .add(shape);
            if (commits > 0
                    && history.get(commits - 1) instanceof RecordValue last
                    && isAtRisk(logs, commits, term(last.select(new StringValue("entry"))))) {
                atRisk.addAll(Collections.nCopies(EXTRA_WALKS, shape));
            }
        } else if (run.length < known.run.length) {
            known.run = run;
        }
    }

    private static boolean hasConflict(List<List<Integer>> logs, int longest) {
        return IntStream.range(0, longest)
                .anyMatch(k -> logs.stream()
                                .filter(terms -> k < terms.size())
                                .map(terms -> terms.get(k))
                                .distinct()
                                .count()
                        > 1);
    }

    /** Whether a server without this entry could win an election by the paper's rules. */
    private static boolean isAtRisk(List<List<Integer>> logs, int index, int term) {
        Comparator<List<Integer>> upToDate = Comparator.<List<Integer>>comparingInt(
                        terms -> terms.isEmpty() ? 0 : terms.get(terms.size() - 1))
                .thenComparingInt(List::size);
        return logs.stream()
                .filter(terms -> terms.size() < index || terms.get(index - 1) != term)
                .anyMatch(terms -> 2
                                * logs.stream()
                                        .filter(other -> upToDate.compare(terms, other) >= 0)
                                        .count()
                        > logs.size());
    }

    private static List<String> describe(List<List<Integer>> logs, List<Value> roles) {
        List<Integer> terms =
                logs.stream().flatMap(List::stream).distinct().sorted().toList();
        List<String> servers = new ArrayList<>();
        for (int k = 0; k < logs.size(); k++) {
            boolean leads = k < roles.size() && roles.get(k) instanceof StringValue its && its.val.equals("Leader");
            servers.add((leads ? "L" : "")
                    + logs.get(k).stream().map(terms::indexOf).toList());
        }
        Collections.sort(servers);
        return servers;
    }

    /** The values of a sequence or function; none if a variant has something else there. */
    private static List<Value> values(Object value) {
        return value instanceof TupleValue sequence
                ? List.of(sequence.elems)
                : value instanceof FcnRcdValue function ? List.of(function.values) : List.of();
    }

    private static int term(Value entry) {
        return entry instanceof RecordValue fields && fields.select(TERM) instanceof IntValue term ? term.val : 0;
    }

    /** A run to a rarely tried shape, usually with this many servers; null if there is none yet. */
    @Nullable
    Run pick(int servers, Random random) {
        if (!atRisk.isEmpty() && random.nextInt(4) == 0) {
            return atRisk.remove(atRisk.size() - 1).run;
        }
        List<Shape> all = groups.get(new Group(servers, Draws.any(LENGTHS, random)));
        if (all == null) {
            return null;
        }
        Shape best = Draws.any(all, random);
        for (int k = 0; k < CONTENDERS; k++) {
            Shape other = Draws.any(all, random);
            best = other.cost() < best.cost() ? other : best;
        }
        best.visits++;
        return best.run;
    }
}
