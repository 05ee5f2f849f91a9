package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.variant.ShippedNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Evaluates many proposed lemmas on sample runs, to discard the false ones before anybody tries to prove them. */
final class LemmaFilter {
    /** A lemma about servers is evaluated in every so many states of a run. Messages stay, so the last state shows them all. */
    private static final int STRIDE = 3;

    /** The number of states before the end of a run that are new to its walk. */
    private static final int RECENT = 25;

    private LemmaFilter() {}

    static Set<String> violated(Variant variant, List<Run> runs, List<String> names) {
        LoadedSpec spec = variant.spec();
        List<Property> lemmas = new ArrayList<>();
        names.forEach(
                name -> spec.find(name).ifPresent(body -> lemmas.add(new Property(spec, name, body, true, true))));
        Set<Property> ofMessages =
                lemmas.stream().filter(Property::readsMessages).collect(Collectors.toSet());
        Set<String> violated = new TreeSet<>();
        for (Run run : runs) {
            variant.constants().use(run.setting);
            List<Run> prefixes = run.prefixes();
            for (int back = 0; back <= Math.min(RECENT, run.length); back += STRIDE) {
                Run state = prefixes.get(run.length - back);
                for (Property lemma : lemmas) {
                    if (!violated.contains(lemma.name)
                            && (back == 0 || !ofMessages.contains(lemma))
                            && !holds(lemma, state, spec)) {
                        violated.add(lemma.name);
                    }
                }
            }
        }
        return violated;
    }

    private static boolean holds(Property lemma, Run run, LoadedSpec spec) {
        try {
            ProofHistory.record(run, spec);
            return lemma.holds(run);
        } catch (RuntimeException | StackOverflowError _) {
            // A lemma of the proof may be beyond TLC, as a type over Nat is, and still be true.
            return ShippedNames.PROOF_LEMMAS.contains(lemma.name)
                    || run.historyError().isPresent();
        }
    }
}
