package dev.checkedraft.spec.proof.repair;

import dev.checkedraft.spec.proof.Definition;
import dev.checkedraft.spec.proof.ExprReader;
import dev.checkedraft.spec.proof.Workbench;
import dev.checkedraft.spec.proof.expression.Expr;
import dev.checkedraft.spec.proof.smt.Lists;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Orders the facts that a claim may use by how likely its proof for an action is to need them. It picks the fact whose symbols
 * are most familiar, counts those symbols as somewhat familiar too, and repeats that.
 */
final class FactRanking {
    /** The familiarity of a symbol that a picked fact has brought in. Those of the claim have 1. */
    private static final double INDIRECT = 0.5;

    /** What a fact gains from being used elsewhere in the plan, and loses if it is primed. */
    private static final double BONUS = 0.25;

    private static final Set<String> OF_LOGS =
            Set.of("log", "termLog", "committed", "commitIndex", "Chosen", "Acked", "Agree", "Holds");

    private final Workbench bench;

    /** The lemmas that the proof did not have, by name. */
    private final Map<String, Lemma> lemmas;

    private final Map<String, Set<String>> symbols = new HashMap<>();

    /** The facts that the written plan uses for other claims. The others are mostly the theorems, which help no proof. */
    private final Set<String> used = new HashSet<>();

    FactRanking(Workbench bench, Map<String, Lemma> lemmas) {
        this.bench = bench;
        this.lemmas = lemmas;
        for (String claim : bench.claims()) {
            if (!lemmas.containsKey(claim)) {
                bench.situations(claim)
                        .forEach(action -> used.addAll(
                                Lists.without(bench.settings(claim, action).uses(), claim)));
            }
        }
    }

    static String plain(String fact) {
        return fact.replace("'", "");
    }

    /** The variables, definitions and strings in a fact. */
    private Set<String> symbolsOf(String fact) {
        return symbols.computeIfAbsent(
                plain(fact),
                name -> new ExprReader(_ -> false)
                        .body(Definition.of(bench.tree(), name))
                        .parts()
                        .map(Expr::operator)
                        .filter(symbol -> symbol.matches("\"?\\w{3,}\"?")
                                && !List.of("Server", "Sent", "DOMAIN", "messages")
                                        .contains(symbol))
                        .collect(Collectors.toCollection(TreeSet::new)));
    }

    /**
     * First the user's lemmas and those about the handled message, then the types, and then the rest.
     *
     * @param type the type of the message that the claim or the step is about; empty if there is none
     * @param known the facts that the claim uses already
     */
    List<String> rank(String claim, String type, List<String> allowed, List<String> known) {
        List<String> order = new ArrayList<>(allowed.stream()
                .filter(fact -> !fact.equals(claim) && isLikelyFor(fact, type))
                .sorted(Comparator.comparing(fact -> !Lemma.isOfUser(lemmas.get(fact))))
                .toList());
        Map<String, Double> familiar = new HashMap<>();
        Lists.join(order, known).forEach(fact -> symbolsOf(fact).forEach(symbol -> familiar.put(symbol, INDIRECT)));
        symbolsOf(claim).forEach(symbol -> familiar.put(symbol, 1.0));
        bench.kinds().stream().filter(allowed::contains).forEach(order::add);
        List<String> rest = new ArrayList<>(allowed);
        rest.removeIf(fact -> order.contains(fact) || (fact.endsWith("'") && lemmas.containsKey(plain(fact))));
        while (!rest.isEmpty()) {
            String best = Collections.max(rest, Comparator.comparingDouble(fact -> score(fact, familiar)));
            rest.remove(best);
            order.add(best);
            symbolsOf(best).stream()
                    .filter(symbol -> !symbol.startsWith("\""))
                    .forEach(symbol -> familiar.putIfAbsent(symbol, INDIRECT));
        }
        return order;
    }

    /** Whether a fact says only who has voted or led in which term, or is a lemma of that kind about this type of message. */
    boolean isOfElections(String fact, String type) {
        boolean isOfState = !fact.endsWith("'") && !bench.isStep(fact);
        return isOfState
                && (!lemmas.containsKey(fact) || isLikelyFor(fact, type))
                && Collections.disjoint(symbolsOf(fact), OF_LOGS);
    }

    private boolean isLikelyFor(String fact, String type) {
        Lemma lemma = lemmas.get(fact);
        return lemma != null
                ? lemma.isLikelyFor(type)
                : used.contains(fact)
                        && !fact.endsWith("'")
                        && !bench.isStep(fact)
                        && symbolsOf(fact).contains(Expr.string(type).operator());
    }

    private double score(String fact, Map<String, Double> familiar) {
        Set<String> own = symbolsOf(fact);
        double share = own.stream()
                        .mapToDouble(symbol -> familiar.getOrDefault(symbol, 0.0))
                        .sum()
                / (1 + own.size());
        boolean isOfOtherMessage =
                own.stream().anyMatch(symbol -> symbol.startsWith("\"") && !familiar.containsKey(symbol));
        Lemma lemma = lemmas.get(fact);
        double prior = lemma == null
                ? (used.contains(fact) ? BONUS : -BONUS)
                : lemma.subject().equals(Subject.SERVER) ? BONUS / 2 : 0;
        return share + prior - (fact.endsWith("'") ? BONUS / 2 : 0) - (isOfOtherMessage ? BONUS : 0);
    }
}
