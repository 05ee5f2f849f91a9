package dev.checkedraft.spec.proof.code;

import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.ProofVerdict;
import dev.checkedraft.spec.proof.smt.Lists;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The result of proving the core, after trying the plan's policies for {@code nextIndex}.
 *
 * @param lines the report: for each call that is not proved, the failed goals and the Java lines that write their
 *     fields
 */
public record CodeVerdict(List<ProofVerdict> verdicts, List<String> lines) {
    private static final int MAX_FAILURES_PER_CALL = 6;

    /** Solves obligations. Once an obligation reaches the effort limit, the solver may skip the rest of that call. */
    public interface Solver {
        List<ProofVerdict> prove(List<Obligation> obligations) throws InterruptedException;
    }

    /** A goal that is not proved. */
    private record Failure(Goal goal, ProofVerdict.Result result) {}

    /**
     * Proves the goals of the chosen calls. If a goal that depends on the plan's first policy fails, the other policies
     * are tried in order.
     *
     * @param goals the result of {@link CodeProof#goals} for the chosen calls
     */
    public static CodeVerdict of(CodeProof proof, Predicate<String> chosen, List<Goal> goals, Solver solver)
            throws InterruptedException {
        List<ProofVerdict> verdicts = solver.prove(Goal.obligations(goals));
        List<Failure> failures = failures(goals, verdicts);
        Set<String> calls = failures.stream()
                .filter(failure -> failure.goal.isOfPolicy())
                .map(failure -> failure.goal.obligation().claim())
                .collect(Collectors.toSet());
        List<String> lines = new ArrayList<>(lines(failures));
        for (CodeProof other : calls.isEmpty() ? List.<CodeProof>of() : proof.underOtherPolicies()) {
            List<Failure> otherFailures = policyFailures(other, calls::contains, solver);
            otherFailures = otherFailures.isEmpty() ? policyFailures(other, chosen, solver) : otherFailures;
            if (otherFailures.isEmpty()) {
                List<Goal> all = other.goals(chosen);
                List<ProofVerdict> again = solver.prove(Goal.obligations(all));
                List<String> policy = List.of("these sources follow the policy " + other.policy() + " of RaftCode.tla");
                return new CodeVerdict(again, Lists.join(policy, lines(failures(all, again))));
            }
            lines.add("also not proved under the policy " + other.policy() + ": "
                    + otherFailures.get(0).goal.call());
            lines.add("  " + otherFailures.get(0).goal.what());
        }
        return new CodeVerdict(verdicts, lines);
    }

    private static List<Failure> policyFailures(CodeProof proof, Predicate<String> calls, Solver solver)
            throws InterruptedException {
        List<Goal> goals = proof.goals(calls).stream().filter(Goal::isOfPolicy).toList();
        return failures(goals, solver.prove(Goal.obligations(goals)));
    }

    private static List<Failure> failures(List<Goal> goals, List<ProofVerdict> verdicts) {
        IdentityHashMap<Obligation, Goal> byObligation = new IdentityHashMap<>();
        goals.forEach(goal -> byObligation.put(goal.obligation(), goal));
        return verdicts.stream()
                .filter(verdict -> !verdict.isProved())
                .map(verdict -> new Failure(Source.present(byObligation.get(verdict.obligation())), verdict.result()))
                .toList();
    }

    private static List<String> lines(List<Failure> failures) {
        Map<String, Map<String, Failure>> byCall = new LinkedHashMap<>();
        failures.forEach(failure -> byCall.computeIfAbsent(failure.goal.call(), call -> new LinkedHashMap<>())
                .merge(failure.goal.what(), failure, (a, b) -> b));
        List<String> lines = new ArrayList<>();
        byCall.forEach((call, open) -> {
            lines.add("not proved: " + call);
            List<Failure> all = open.values().stream()
                    .sorted(Comparator.comparingInt(failure -> rank(failure.goal.what())))
                    .toList();
            List<String> shown = List.of();
            for (Failure failure : all.subList(0, Math.min(all.size(), MAX_FAILURES_PER_CALL))) {
                lines.add("  " + failure.goal.what()
                        + (failure.result == ProofVerdict.Result.LIMIT
                                ? " (the solver reached its limit; the rest of this call was skipped)"
                                : ""));
                if (!failure.goal.details().equals(shown)) {
                    shown = failure.goal.details();
                    shown.stream().filter(detail -> !detail.isEmpty()).forEach(detail -> lines.add("      " + detail));
                }
            }
            if (all.size() > MAX_FAILURES_PER_CALL) {
                lines.add("  and " + (all.size() - MAX_FAILURES_PER_CALL) + " more");
            }
            all.get(0).goal.notes().forEach(note -> lines.add("  " + note));
        });
        return lines;
    }

    /**
     * The sort key that puts the likely cause first in a report. Loop goals come first, since the code after a loop
     * relies on its invariant. Goals from the spec come next, and then other Java checks, which often fail only because
     * a step is wrong.
     */
    private static int rank(String what) {
        return what.matches("\\w+\\.java:\\d+: .*\\bloop\\b.*") ? 0 : what.matches("\\w+\\.tla.*") ? 1 : 2;
    }

    public boolean isProved() {
        return verdicts.stream().allMatch(ProofVerdict::isProved);
    }
}
