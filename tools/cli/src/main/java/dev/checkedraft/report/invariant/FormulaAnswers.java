package dev.checkedraft.report.invariant;

import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.ProgressLine;
import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.invariant.Literal;
import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.Prover;
import dev.checkedraft.spec.proof.invariant.FormulaProof;
import dev.checkedraft.spec.proof.repair.Cell;
import dev.checkedraft.spec.proof.repair.VariantRepair;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Collects the results for a user's formulas, and tries to prove the formulas that have no result yet. */
final class FormulaAnswers {
    private final Formulas formulas;
    private final boolean isEdited;
    private final ProgressLine line;
    private final Consumer<FormulaAnswer> listener;
    private final Map<String, FormulaAnswer> answers = new HashMap<>();

    /** For each formula, the proof attempt to report on: the first joint attempt or, without one, its attempt alone. */
    private final Map<String, FormulaProof> attempts = new HashMap<>();

    /** The last retry whose facts are known to be proved; -1 if there is none. */
    private int lastRetry = -1;

    /** Why the retry after that one cannot be made; null if it has not been tried. */
    private @Nullable String noProof;

    FormulaAnswers(Formulas formulas, boolean isEdited, ProgressLine line, Consumer<FormulaAnswer> listener) {
        if (!formulas.literals().isEmpty()) {
            Literal literal = formulas.literals().get(0);
            throw new IllegalArgumentException(formulas.located(literal.place().toString()) + ": the spec has no \""
                    + literal.string() + "\": its " + (literal.isServer() ? "servers" : "values")
                    + " are anonymous, except in a trace. Quantify over " + (literal.isServer() ? "Server" : "Value")
                    + ", or write " + (literal.isServer() ? "Nil" : "NoOp") + " without quotation marks");
        }
        this.formulas = formulas;
        this.isEdited = isEdited;
        this.line = line;
        this.listener = listener;
    }

    /** The answers, in the order of the formulas. */
    List<FormulaAnswer> all() {
        return formulas.names().stream()
                .flatMap(name -> Stream.ofNullable(answers.get(name)))
                .toList();
    }

    void answer(String name, FormulaAnswer answer) {
        answers.put(name, answer);
        line.clear();
        listener.accept(answer);
    }

    List<String> unanswered() {
        return formulas.names().stream()
                .filter(name -> !answers.containsKey(name))
                .toList();
    }

    boolean isWrong(String name) {
        FormulaAnswer answer = answers.get(name);
        return answer != null && answer.exit() != ExitCode.OK;
    }

    /** Formats the headline of a result: the formula's name, the given words, and the spec. */
    String verdict(String name, String words) {
        return name + ": " + words + " (" + formulas.spec() + ".tla)";
    }

    /**
     * Tries to prove each unanswered formula on its own, and returns the attempts.
     *
     * @param retry 0 at first, and then the numbers of the {@link FormulaProof#retries} in order
     * @param notes gives extra lines for the result of a proved formula
     */
    Map<String, FormulaProof> proveEachAlone(int retry, Function<String, List<String>> notes)
            throws IOException, InterruptedException {
        Map<String, FormulaProof> alone = new HashMap<>();
        if (unanswered().isEmpty() || retry > lastRetry + 1) {
            return alone;
        }
        line.show("proving");
        String gap = whyNoProof(retry);
        if (gap != null) {
            noProof = gap;
            return alone;
        }
        lastRetry = retry;
        for (String name : unanswered()) {
            alone.put(name, prove(List.of(name), retry, notes));
        }
        attempts.putAll(alone);
        return alone;
    }

    /** Why this attempt at a proof cannot be made; null if the solver is available and the spec's facts are proved. */
    private @Nullable String whyNoProof(int retry) throws InterruptedException {
        String missing = Prover.missing();
        if (missing != null || !isEdited) {
            return missing;
        }
        String gap = gapInBase(retry);
        if (gap == null || retry > 0 || formulas.isOfMembers() || formulas.isOfCluster()) {
            return gap;
        }
        line.show("repairing the spec's proof");
        try {
            Cell stuck = new VariantRepair(formulas.files().root(), 0)
                    .runForFormulas(formulas.history().isEmpty());
            return stuck == null
                    ? gapInBase(0)
                    : "the proof of Raft fails at " + stuck + "; run `raft prove` for details";
        } catch (IOException | IllegalArgumentException e) {
            return misfit(e);
        }
    }

    private @Nullable String gapInBase(int retry) throws InterruptedException {
        try {
            return FormulaProof.gapInBase(formulas, retry);
        } catch (IOException | IllegalArgumentException e) {
            return misfit(e);
        }
    }

    private static String misfit(Exception e) {
        return "the lemmas in the folder proof do not fit the edited spec (" + e.getMessage() + ")";
    }

    /** The number of retries after the first proof attempt; 0 if that was not made, since the plan may be unreadable. */
    int retries() throws IOException {
        return lastRetry < 0 ? 0 : FormulaProof.retries(formulas);
    }

    /**
     * Tries to prove the formulas together, so that each proof may use the other formulas. The prover may needlessly
     * rely on a formula that stays unproved, so the attempt is repeated without the formulas whose own proof failed.
     */
    void proveTogether(int retry, Function<String, List<String>> notes) throws IOException, InterruptedException {
        List<String> names =
                formulas.names().stream().filter(name -> !isWrong(name)).toList();
        Map<String, FormulaProof> first = new HashMap<>();
        while (retry <= lastRetry && formulas.names().size() > 1 && !Collections.disjoint(names, unanswered())) {
            FormulaProof proof = prove(names, retry, notes);
            names.forEach(name -> first.putIfAbsent(name, proof));
            List<String> rest = names.stream()
                    .filter(name -> answers.containsKey(name) || onlyAwaitsOthers(name, proof))
                    .toList();
            names = rest.equals(names) ? List.of() : rest;
        }
        attempts.putAll(first);
    }

    private static boolean onlyAwaitsOthers(String name, FormulaProof proof) {
        return proof.unsupported(name) == null
                && proof.failed(name) == null
                && proof.open(name).isEmpty();
    }

    private FormulaProof prove(List<String> names, int retry, Function<String, List<String>> notes)
            throws IOException, InterruptedException {
        line.show("proving %s", names.size() == 1 ? names.get(0) : "the formulas together");
        FormulaProof proof = FormulaProof.of(formulas, names, retry);
        for (String name : names) {
            if (proof.isProved(name) && !answers.containsKey(name)) {
                List<String> uses = proof.uses(name);
                String how = (proof.isInductive(name) ? "by induction, from " : "from ")
                        + (uses.isEmpty() ? "the definitions alone" : String.join(", ", uses));
                List<String> details = new ArrayList<>(List.of(how));
                details.addAll(notes.apply(name));
                String headline = verdict(name, "proved for any number of servers, terms and entries");
                answer(name, new FormulaAnswer(ExitCode.OK, headline, details));
            }
        }
        return proof;
    }

    /** The proof attempt, if it failed to show that some action preserves the formula; otherwise null. */
    @Nullable
    FormulaProof stuck(String name) {
        FormulaProof proof = attempts.get(name);
        return proof != null && proof.failed(name) == null && !proof.open(name).isEmpty() ? proof : null;
    }

    /**
     * The result for a formula that is neither proved nor refuted: the {@code known} lines and, unless the proof is
     * {@link #stuck}, the reason why it failed.
     */
    FormulaAnswer undecided(String name, List<String> known) {
        FormulaProof proof = attempts.get(name);
        List<String> details = new ArrayList<>(known);
        String unsupported = proof == null ? null : proof.unsupported(name);
        if (unsupported != null) {
            details.add(0, FormulaAdvice.forProver(formulas.obstacle(name)));
            return new FormulaAnswer(ExitCode.USAGE, verdict(name, unsupported), details);
        }
        Obligation failed = proof == null ? null : proof.failed(name);
        if (proof == null) {
            details.add("No proof was attempted: " + noProof);
        } else if (failed != null) {
            details.add(FormulaAdvice.forObligation(failed));
        } else if (proof.open(name).isEmpty()) {
            details.add("Its proof depends on " + String.join(" and ", proof.awaits(name))
                    + ", which must be proved first.");
        }
        if (proof != null && noProof != null) {
            details.add("No retry with more lemmas was made: " + noProof);
        }
        return new FormulaAnswer(ExitCode.UNDECIDED, verdict(name, "neither proved nor refuted"), details);
    }
}
