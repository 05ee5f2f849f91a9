package dev.checkedraft.spec.proof.invariant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.evaluation.Evaluator;
import dev.checkedraft.spec.evaluation.FailingPart;
import dev.checkedraft.spec.evaluation.State;
import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.result.TlaValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Mutates true invariants at random. None of the mutants that TLC refutes, in random runs of the spec, is proved. */
@Tag("prover")
class GeneratedInvariantsTest {
    private static final long SEED = Long.getLong("raft.seed", 1);

    /** A false one costs seconds, since every plan is tried. A dozen are too few to notice a prover that skips actions. */
    private static final int FORMULAS = Integer.getInteger("raft.formulas", 36);

    /** So many of them are false. */
    private static final int FALSE = 2 * FORMULAS / 3;

    /** So many are in one file, where each proof may assume the others, also the false ones. */
    private static final int TOGETHER = 4;

    private static final List<String> TRUE = List.of(
            "\\A i \\in Server : \\A k \\in 1..commitIndex[i] : log[i][k].term <= currentTerm[i]",
            "\\A i, j \\in Server : role[i] = Leader => matchIndex[i][j] <= Len(log[i])",
            "\\A i, j \\in Server : role[i] = Leader /\\ matchIndex[i][j] > 0 => currentTerm[j] >= currentTerm[i]",
            "\\A i, j \\in Server : role[i] = Leader /\\ i = j => votedFor[i] = j",
            "\\A i, j \\in Server : role[i] = Leader /\\ currentTerm[i] >= currentTerm[j] => commitIndex[j] <= Len(log[i])",
            "\\A i \\in Server : role[i] = Candidate => LastTerm(log[i]) < currentTerm[i]",
            "\\A i \\in Server : role[i] = Leader => IsMajority({j \\in Server : currentTerm[j] >= currentTerm[i]})",
            "\\A i, j \\in Server : role[i] = Leader /\\ role[j] = Leader /\\ currentTerm[i] = currentTerm[j] => i = j",
            "\\A i, j \\in Server : role[i] = Candidate /\\ j \\in votesGranted[i] => currentTerm[j] >= currentTerm[i]",
            "\\A i \\in Server : commitIndex[i] > 0 => IsMajority({j \\in Server : Len(log[j]) >= commitIndex[i]})",
            "\\A m \\in messages : m.term > 0 /\\ m.term <= currentTerm[m.from]",
            "\\A m \\in messages : m.type = \"AppendEntries\" => m.prevLogTerm <= m.term");

    /** Each token may be replaced by another of its group. */
    private static final List<List<String>> GROUPS = List.of(
            List.of(" <= ", " < ", " = ", " >= ", " > ", " # "),
            List.of(" => ", " /\\ ", " \\/ "),
            List.of("Leader", "Candidate", "Follower"),
            List.of("currentTerm", "commitIndex"),
            List.of("[i]", "[j]"),
            List.of("m.from", "m.to"),
            List.of("\\A", "\\E"),
            List.of("0", "1", "2"));

    private final Random random = new Random(SEED);

    @Test
    void noRefutedFormulaIsProved() throws IOException, InterruptedException {
        List<String> mutants = mutants();
        Collections.shuffle(mutants, random);
        List<String> refuted = refuted(mutants);
        // Only a false formula can fail this test. The others show that the prover does not just refuse everything.
        // Those that were refuted last are nearly true, and so are the ones that a faulty prover would prove.
        List<String> chosen = new ArrayList<>(refuted.subList(Math.max(0, refuted.size() - FALSE), refuted.size()));
        mutants.stream()
                .filter(mutant -> !refuted.contains(mutant))
                .limit(FORMULAS - FALSE)
                .forEach(chosen::add);
        assertEquals(FORMULAS, chosen.size(), "too few mutants of a kind, seed " + SEED);
        Collections.shuffle(chosen, random);
        int proved = 0;
        for (int from = 0; from < FORMULAS; from += TOGETHER) {
            List<String> some = chosen.subList(from, Math.min(FORMULAS, from + TOGETHER));
            Formulas formulas = parse(some);
            FormulaProof proof = FormulaProof.of(formulas, formulas.names(), 0);
            for (int k = 0; k < some.size(); k++) {
                if (proof.isProved(name(k))) {
                    assertFalse(
                            refuted.contains(some.get(k)),
                            "proved, but false: " + some.get(k) + "\nin the file " + some + ", seed " + SEED);
                    proved++;
                }
            }
        }
        String counts = "seed " + SEED + ": " + FALSE + " refuted, " + proved + " proved, "
                + (FORMULAS - FALSE - proved) + " neither";
        System.out.println(counts);
        assertTrue(proved >= FORMULAS / 10, counts);
    }

    /** All formulas that differ from a true one in one token. */
    private static List<String> mutants() {
        Set<String> mutants = new LinkedHashSet<>();
        for (String formula : TRUE) {
            for (List<String> group : GROUPS) {
                String tokens = group.stream().map(Pattern::quote).collect(Collectors.joining("|"));
                for (MatchResult place :
                        Pattern.compile(tokens).matcher(formula).results().toList()) {
                    group.forEach(other ->
                            mutants.add(formula.substring(0, place.start()) + other + formula.substring(place.end())));
                }
            }
        }
        mutants.removeIf(mutant -> TRUE.contains(mutant) || !isWellFormed(mutant));
        return new ArrayList<>(mutants);
    }

    /** The name j must be bound, only numbers have an order, and TLA+ wants parentheses where some operators meet. */
    private static boolean isWellFormed(String formula) {
        return (!formula.contains("[j]") || formula.contains("i, j"))
                && !formula.matches(".*(role\\[.]|votedFor\\[.]|type| i) [<>]=? .*")
                && !(formula.contains(" /\\ ") && formula.contains(" \\/ "))
                && !formula.matches(".* => .* => .*");
    }

    private static String name(int position) {
        return "F" + position;
    }

    private static Formulas parse(List<String> all) throws IOException {
        StringBuilder text = new StringBuilder();
        for (int k = 0; k < all.size(); k++) {
            text.append(name(k) + " == " + all.get(k) + "\n");
        }
        return Formulas.parse(SpecCopy.ORIGINAL, text.toString(), "mutants", false);
    }

    /** Those that are false in some state of a random run of 1 to 3 servers, in the order of finding. */
    private List<String> refuted(List<String> all) throws IOException {
        Formulas formulas = parse(all);
        Evaluator tlc = formulas.evaluator();
        Set<String> refuted = new LinkedHashSet<>();
        for (int run = 0; run < 18; run++) {
            State state = initial(tlc, 1 + run % 3);
            for (int step = 0; step < 60; step++) {
                for (int k = 0; k < all.size(); k++) {
                    FailingPart failure = refuted.contains(all.get(k)) ? null : state.failure(name(k));
                    if (failure != null && failure.isFalse()) {
                        refuted.add(all.get(k));
                    }
                }
                state = next(state);
            }
        }
        return List.copyOf(refuted);
    }

    /**
     * Chooses first which variables change, since most steps only send. It mostly avoids steps that disturb, or no run would
     * commit anything.
     */
    private State next(State state) {
        Map<String, TlaValue> before = state.variables();
        List<State> successors = state.successors("Next");
        Map<String, List<State>> calm = new TreeMap<>();
        for (State next : successors) {
            Map<String, TlaValue> after = next.variables();
            Set<String> changed = new TreeSet<>(after.keySet());
            changed.removeIf(name -> after.get(name).equals(before.get(name)));
            if (!changed.isEmpty() && !disturbs(changed, before, after)) {
                calm.computeIfAbsent(changed.toString(), key -> new ArrayList<>())
                        .add(next);
            }
        }
        return any(calm.isEmpty() || random.nextInt(25) == 0 ? successors : any(List.copyOf(calm.values())));
    }

    /** Whether a step starts an election, is a restart, or makes long logs longer. */
    private static boolean disturbs(Set<String> changed, Map<String, TlaValue> before, Map<String, TlaValue> after) {
        boolean losesRole = count("Follower", after.get("role")) > count("Follower", before.get("role"));
        boolean stands = changed.containsAll(Set.of("currentTerm", "votesGranted")) && !losesRole;
        boolean restarts = (losesRole && !changed.contains("currentTerm")) || changed.equals(Set.of("commitIndex"));
        boolean areLong = count("term", before.get("log")) > 2 * count(":>", before.get("log"));
        return stands || restarts || (areLong && changed.contains("log"));
    }

    private static long count(String word, TlaValue value) {
        return Pattern.compile(word).matcher(value.toString()).results().count();
    }

    private <T> T any(List<T> list) {
        return list.get(random.nextInt(list.size()));
    }

    private static State initial(Evaluator tlc, int servers) {
        List<String> names = List.of("s1", "s2", "s3").subList(0, servers);
        State state = tlc.newState();
        Map.of(
                        "Server",
                        "{" + String.join(", ", names) + "}",
                        "Value",
                        "{v}",
                        "NoOp",
                        "NoOp",
                        "Nil",
                        "Nil",
                        "messages",
                        "{}")
                .forEach((name, value) -> state.set(name, TlaValue.parse(value)));
        Map.of(
                        "currentTerm", "0",
                        "votedFor", "Nil",
                        "log", "<<>>",
                        "role", "\"Follower\"",
                        "commitIndex", "0",
                        "votesGranted", "{}",
                        "votesRefused", "{}",
                        "matchIndex", forAll(names, "0"))
                .forEach((name, value) -> state.set(name, TlaValue.parse(forAll(names, value))));
        assertEquals(null, state.failure("Init"));
        return state;
    }

    private static String forAll(List<String> names, String value) {
        return "("
                + String.join(
                        " @@ ",
                        names.stream().map(name -> name + " :> " + value).toList()) + ")";
    }
}
