package dev.checkedraft.spec.proof.lean;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lean and TLC give the same value to each action and property of the cluster, on the same pairs of states. */
@Tag("lean") // needs Lean
class ClusterAgainstTlcTest {
    @Test
    void leanFindsTheValuesThatTlcFinds(@TempDir Path directory, @TempDir Path folder) throws Exception {
        EditedSpec spec = EditedSpec.in(directory);
        String model = EditedSpec.resource("ClusterSteps.tla");
        Files.writeString(directory.resolve("Steps.tla"), model);
        List<String> names = new ArrayList<>(List.of("Init"));
        names.addAll(boundedActions(spec));
        names.addAll(all("(?m)^Of\\w+", model));
        String properties = Files.readString(directory.resolve("ClusterProperties.tla"));
        names.addAll(all("(?m)^\\w+(?= +==)", properties));

        Evaluation evaluation = new Evaluation(spec, SpecClaim.CLUSTER, names);
        evaluation.runTlc("{s0, s1}", "ElectionQuorum <- Majority CommitQuorum <- Majority INIT Init NEXT BoundedNext");
        evaluation.runLean(folder, List.of());
        for (int k = 0; k < names.size(); k++) {
            assertEquals(List.of(), evaluation.firstDifference(k, k), "seed " + Evaluation.SEED + ": " + names.get(k));
        }
        assertEquals(
                List.of(),
                IntStream.range(0, names.size())
                        .filter(evaluation::isConstant)
                        .mapToObj(names::get)
                        .toList(),
                "formulas that are never true, or never false");
    }

    /** Defines each disjunct of Next with a finite set in place of Nat, and returns their names. */
    private static List<String> boundedActions(EditedSpec spec) throws IOException {
        String cluster = Files.readString(spec.root().resolve("Cluster.tla"));
        List<String> names = new ArrayList<>();
        for (String disjunct : all("(?m)(?<=^    \\\\/ ).*", cluster.substring(cluster.indexOf("\nNext ==")))) {
            String name = "Bounded" + disjunct.replaceFirst(".* : (\\w+)\\(.*", "$1");
            String bounded = disjunct.replace("id \\in Nat", "id \\in 0..4").replace("\\in Nat", "\\in {0, 1, 3}");
            spec.append("Steps.tla", name + " == " + bounded);
            names.add(name);
        }
        spec.append("Steps.tla", "BoundedNext == " + String.join(" \\/ ", names));
        return names;
    }

    private static List<String> all(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .toList();
    }
}
