package dev.checkedraft.spec.walk;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Counts the weakenings for which the first stage of {@link ClusterCheck#search} finds a counterexample. */
class WeakeningsBenchmark {
    @Test
    void countCounterexamples() throws IOException {
        List<Weakening> all = new ArrayList<>(Weakening.all());
        // Shuffled, so that an interrupted run is a random sample.
        Collections.shuffle(all, new Random(0));
        int tried = 0;
        int refuted = 0;
        for (Weakening weakening : all) {
            ClusterCheck check = weakening.load();
            WalkSearch search = check.ofAll(List.of(weakening.action()));
            Walk walk = search.firstFailing(ClusterCheck.WALKS);
            String result = "none";
            if (walk != null) {
                String formula = walk.failure().formula().name();
                result = (check.isOfTheorem(formula) ? "theorem " : "lemma ") + formula;
                refuted++;
            }
            tried++;
            System.out.printf("%d of %d; %s; %s; %d walks%n", refuted, tried, weakening.name(), result, search.made());
        }
    }
}
