package dev.checkedraft.spec.walk;

import dev.checkedraft.spec.evaluation.Evaluator;
import dev.checkedraft.spec.evaluation.State;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.TlaValue;
import dev.checkedraft.spec.syntax.SpecTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Cluster.tla, ClusterWalk.tla and some formulas, loaded into TLC, with the clusters in which walks begin. */
public final class WalkModel {
    /** The finite set that replaces Nat in a formula's {@code \A}, since TLC cannot enumerate Nat. */
    public static final String NUMBERS = "0..6";

    private static final String MODULE = "UserWalk";
    private static final String GUIDE = "ClusterWalk.tla";

    /** The size of a cluster, and its share of the walks. */
    private record Size(int servers, int voters, int weight) {}

    private static final List<Size> SIZES = List.of(
            new Size(3, 3, 13),
            new Size(3, 1, 2),
            new Size(5, 5, 2),
            new Size(2, 2, 1),
            new Size(4, 4, 1),
            new Size(1, 1, 1));

    /** An initial state, in which the first {@code voters} servers vote. */
    record Start(List<TlaValue> servers, int voters, State state) {}

    final Evaluator evaluator;

    /**
     * The initial states, each repeated by its cluster size's weight. Empty if an edited spec's assumptions exclude all
     * sizes.
     */
    final List<Start> starts;

    private WalkModel(Evaluator evaluator, List<Start> starts) {
        this.evaluator = evaluator;
        this.starts = starts;
    }

    /**
     * Loads the formulas of a module that extends Cluster.
     *
     * @param folder a temporary copy of the specs
     */
    public static WalkModel load(Path folder, String module, List<String> constants, List<String> formulas)
            throws IOException {
        if (!Files.exists(folder.resolve(GUIDE))) {
            Files.copy(SpecFiles.extract().root().resolve(GUIDE), folder.resolve(GUIDE));
        }
        Path file = SpecFiles.writeModule(
                folder, MODULE, "EXTENDS ClusterWalk, " + module + "\nWalkNumbers == " + NUMBERS + "\n");
        Evaluator evaluator;
        try {
            evaluator = Evaluator.of(folder, MODULE, "Init", "WalkNext", constants);
        } catch (IOException e) {
            // Unlike TLC, this reports the file and line of a syntax error.
            SpecTree.read(folder, file);
            throw e;
        }
        if (!evaluator.isSpecOfInitAndNext()) {
            throw new IllegalArgumentException(
                    "Cluster.tla: expected Spec == Init /\\ [][Next]_vars: edit Init or Next instead of Spec");
        }
        evaluator.boundQuantifiers(formulas, "WalkNumbers");
        List<Start> starts = new ArrayList<>();
        for (Size size : SIZES) {
            List<TlaValue> servers = IntStream.rangeClosed(1, size.servers)
                    .<TlaValue>mapToObj(k -> new TlaValue.Atom("n" + k))
                    .toList();
            State blank = withConstants(evaluator.newState(), servers, size.voters);
            State initial = blank.isAssumed() ? blank.initial() : null;
            if (initial != null) {
                starts.addAll(Collections.nCopies(size.weight, new Start(servers, size.voters, initial)));
            }
        }
        return new WalkModel(evaluator, starts);
    }

    private static State withConstants(State state, List<TlaValue> servers, int voters) {
        state.set("Server", set(servers));
        state.set("Initial", set(List.of(set(servers.subList(0, voters)))));
        state.set("Configurations", configurations(servers));
        state.set("Value", TlaValue.parse("{v1, v2}"));
        List.of("NoOp", "Nil").forEach(name -> state.set(name, new TlaValue.Atom(name)));
        List.of("ElectionQuorum", "CommitQuorum").forEach(name -> state.set(name, TlaValue.parse("<<1, 2, 2, 3, 3>>")));
        return state;
    }

    /** Each set of voters, alone and in joint consensus with all servers. */
    private static TlaValue configurations(List<TlaValue> servers) {
        List<TlaValue> all = new ArrayList<>();
        for (long bits = 1; bits < 1L << servers.size(); bits++) {
            TlaValue voters = set(BitSet.valueOf(new long[] {bits}).stream()
                    .mapToObj(servers::get)
                    .toList());
            all.add(set(List.of(voters)));
            all.add(set(List.of(voters, set(servers))));
        }
        return set(all);
    }

    private static TlaValue set(List<TlaValue> elements) {
        return new TlaValue.Set(new LinkedHashSet<>(elements));
    }

    /** The elements of a tuple or set. Empty for null, as when an operator of ClusterWalk.tla is undefined in an edited spec. */
    static List<TlaValue> elements(@Nullable TlaValue value) {
        return value instanceof TlaValue.Set set
                ? List.copyOf(set.elements())
                : value instanceof TlaValue.Tuple tuple ? tuple.elements() : List.of();
    }
}
