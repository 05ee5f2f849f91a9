package dev.checkedraft.spec.invariant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.evaluation.Evaluator;
import dev.checkedraft.spec.evaluation.Failure;
import dev.checkedraft.spec.evaluation.State;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.TlaValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Mutates true invariants at random. None of the mutants that TLC refutes, in random runs of the spec, is proved. */
@Tag("prover")
class GeneratedInvariantsTest {
    private static final long SEED = Long.getLong("raft.seed", 1);

    /** A false one costs seconds, since every plan is tried: ask for more with -Draft.formulas=100. */
    private static final int FORMULAS = Integer.getInteger("raft.formulas", 12);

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
        Set<String> mutants = new LinkedHashSet<>();
        while (mutants.size() < FORMULAS) {
            String mutant = mutated(TRUE.get(random.nextInt(TRUE.size())));
            // The name j must be bound, and only numbers have an order.
            boolean isIllTyped = (mutant.contains("[j]") && !mutant.contains("i, j"))
                    || Pattern.compile("(role\\[.]|votedFor\\[.]|type| i) [<>]=? ")
                            .matcher(mutant)
                            .find();
            if (!isIllTyped && !TRUE.contains(mutant)) {
                mutants.add(mutant);
            }
        }
        List<String> all = List.copyOf(mutants);
        Set<String> refuted = refuted(all);
        List<String> proved = new ArrayList<>();
        for (int from = 0; from < FORMULAS; from += TOGETHER) {
            Formulas some = parse(all, from, Math.min(FORMULAS, from + TOGETHER));
            FormulaProof proof = FormulaProof.withoutSimpleFacts(some, some.names());
            some.names().stream().filter(proof::isProved).forEach(proved::add);
            System.out.println("proved of the first " + (from + TOGETHER) + ": " + proved + "; refuted of these: "
                    + proved.stream().filter(refuted::contains).toList());
        }
        System.out.println("seed " + SEED + ": " + refuted.size() + " refuted, " + proved.size() + " proved");
        assertEquals(
                List.of(),
                proved.stream()
                        .filter(refuted::contains)
                        .map(name -> all.get(Integer.parseInt(name.substring(1))))
                        .toList(),
                "seed " + SEED);
        assertTrue(refuted.size() >= FORMULAS / 3 && proved.size() >= FORMULAS / 10, "too few of a kind, seed " + SEED);
    }

    private String mutated(String formula) {
        List<String> group = GROUPS.get(random.nextInt(GROUPS.size()));
        String token = group.get(random.nextInt(group.size()));
        List<MatchResult> places =
                Pattern.compile(Pattern.quote(token)).matcher(formula).results().toList();
        if (places.isEmpty()) {
            return formula;
        }
        MatchResult place = places.get(random.nextInt(places.size()));
        String other = group.get(random.nextInt(group.size()));
        String mutant = formula.substring(0, place.start()) + other + formula.substring(place.end());
        // TLA+ wants parentheses where these meet.
        return (mutant.contains(" /\\ ") && mutant.contains(" \\/ ")) || mutant.matches(".* => .* => .*")
                ? formula
                : mutant;
    }

    private static Formulas parse(List<String> all, int from, int to) throws IOException {
        StringBuilder text = new StringBuilder();
        for (int k = from; k < to; k++) {
            text.append("F" + k + " == " + all.get(k) + "\n");
        }
        return Formulas.parse(SpecFiles.in(Path.of("")), text.toString(), "mutants", false);
    }

    /** The names of those that are false in some state of a random run of 1 to 3 servers. */
    private Set<String> refuted(List<String> all) throws IOException {
        Formulas formulas = parse(all, 0, all.size());
        Evaluator tlc = formulas.evaluator();
        Set<String> refuted = new HashSet<>();
        for (int run = 0; run < 30; run++) {
            State state = initial(tlc, 1 + run % 3);
            for (int step = 0; step < 60; step++) {
                for (String name : formulas.names()) {
                    Failure failure = refuted.contains(name) ? null : state.failure(name);
                    if (failure != null && failure.isFalse()) {
                        refuted.add(name);
                    }
                }
                state = next(state);
            }
        }
        return refuted;
    }

    /** Prefers steps that start no election, or no run would commit anything. */
    private State next(State state) {
        Map<String, TlaValue> before = state.variables();
        List<State> successors = state.successors("Next");
        State next = state;
        for (int tries = 0; tries < 6; tries++) {
            next = successors.get(random.nextInt(successors.size()));
            Map<String, TlaValue> after = next.variables();
            if (!after.equals(before) && after.get("currentTerm").equals(before.get("currentTerm"))) {
                break;
            }
        }
        return next;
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
