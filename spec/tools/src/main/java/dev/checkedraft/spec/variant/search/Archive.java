package dev.checkedraft.spec.variant.search;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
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
    private static final int LONGEST_LOG = 5;
    private static final int CONTENDERS = 16;
    private static final Value TERM = new StringValue("term");

    private static final class Shape {
        private final int longestLog;
        private Run run;
        private int visits;

        Shape(Run run, int longestLog) {
            this.run = run;
            this.longestLog = longestLog;
        }

        double cost() {
            return Math.log(1 + visits) + 0.7 * longestLog;
        }
    }

    /** The most entries that a run of several servers has committed. */
    int mostCommitted;

    private final UniqueString log = UniqueString.uniqueStringOf("log");
    private final UniqueString role = UniqueString.uniqueStringOf("role");
    private final UniqueString committed;
    private final BitSet watched = new BitSet();
    private final Map<List<Object>, Shape> shapes = new HashMap<>();
    private final Map<Integer, List<Shape>> bySize = new HashMap<>();

    Archive(LoadedSpec spec) {
        committed = UniqueString.uniqueStringOf(spec.module.nameOf("committed"));
        IntStream.of(spec.variables.indexOf(log), spec.variables.indexOf(committed)).filter(k -> k >= 0).forEach(watched::set);
    }

    void add(Run run) {
        if (!watched.intersects(run.changed)) {
            return;
        }
        int size = run.setting.servers().size();
        int commits = values(run.state.lookup(committed)).size();
        mostCommitted = Math.max(mostCommitted, size > 1 ? commits : 0);
        List<List<Integer>> logs = values(run.state.lookup(log)).stream()
                .map(entries -> values(entries).stream().map(Archive::term).toList())
                .toList();
        int longest = logs.stream().mapToInt(List::size).max().orElse(0);
        if (longest > LONGEST_LOG) {
            return;
        }
        List<Object> key = List.of(describe(logs, values(run.state.lookup(role))), commits, run.setting);
        Shape known = shapes.get(key);
        if (known == null) {
            Shape shape = new Shape(run, longest);
            shapes.put(key, shape);
            bySize.computeIfAbsent(size, first -> new ArrayList<>()).add(shape);
        } else if (run.length < known.run.length) {
            known.run = run;
        }
    }

    private static List<String> describe(List<List<Integer>> logs, List<Value> roles) {
        List<Integer> terms = logs.stream().flatMap(List::stream).distinct().sorted().toList();
        List<String> servers = new ArrayList<>();
        for (int k = 0; k < logs.size(); k++) {
            boolean leads = k < roles.size() && roles.get(k) instanceof StringValue its && its.val.equals("Leader");
            servers.add((leads ? "L" : "") + logs.get(k).stream().map(terms::indexOf).toList());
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

    /** A run with this many servers, preferably to short logs that were rarely tried; null if there is none yet. */
    @Nullable Run pick(int servers, Random random) {
        List<Shape> all = bySize.get(servers);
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
