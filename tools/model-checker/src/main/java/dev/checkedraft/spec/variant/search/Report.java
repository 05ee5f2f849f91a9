package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.FailingPart;
import dev.checkedraft.spec.result.Counterexample;
import dev.checkedraft.spec.result.TlaValue;
import dev.checkedraft.spec.variant.ShippedNames;
import dev.checkedraft.spec.variant.VariantVerdict;
import dev.checkedraft.spec.variant.VariantVerdict.Kind;
import dev.checkedraft.spec.walk.WalkModel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns the {@link Findings} of a finished search into a verdict and its text. A violated safety property comes first, then
 * a step that cannot be evaluated, and then any reason why safety is undecided, such as a failed lemma.
 */
final class Report {
    /**
     * How far a search went.
     *
     * @param isBounded whether the search tried all runs within bounds, instead of random ones
     * @param steps the number of random steps, or of states within the bounds
     * @param mostCommitted the most entries that a run of several servers has committed, besides those of its initial state
     * @param disjuncts the disjuncts of Next that the search has tried one by one
     * @param lines the report's lines that say what was searched
     */
    record Extent(boolean isBounded, int steps, int mostCommitted, List<Disjunct> disjuncts, List<String> lines) {}

    private final Variant variant;
    private final Findings findings;
    private final Extent extent;

    Report(Variant variant, Extent extent) {
        this.variant = variant;
        this.extent = extent;
        findings = variant.findings();
    }

    VariantVerdict verdict() {
        for (Map.Entry<Property, Run> found : findings.violated.entrySet()) {
            if (!found.getKey().isLemma) {
                return violation(found.getKey(), found.getValue());
            }
        }
        Run invalid = findings.invalid;
        return invalid != null ? withoutValue(invalid) : withoutSafetyViolation();
    }

    private VariantVerdict violation(Property violated, Run found) {
        Run run = shrink(found, other -> findings.violates(other, violated));
        Counterexample shown = RunText.of(run, variant.spec());
        String verdict =
                violated.isLemma ? "The lemma " + violated.name + " fails in" : violated.name + " is violated by";
        List<String> lines = new ArrayList<>(List.of(verdict + " this run, with " + setting(run.setting)));
        violated.explain(run).forEach(line -> lines.add("  " + line));
        return new VariantVerdict(
                violated.isLemma ? Kind.UNDECIDED : Kind.VIOLATED,
                violated.name,
                shown,
                lines,
                extent.steps,
                new VariantVerdict.Failure(setting(run.setting), violated.failingPart(run)));
    }

    private VariantVerdict withoutValue(Run found) {
        Run run = shrink(found, other -> other.error().isPresent());
        List<String> lines = new ArrayList<>();
        lines.add("No verdict: the last step of this run cannot be evaluated, with " + setting(run.setting));
        run.error().ifPresent(reason -> lines.add("  " + reason));
        variant.settings().describe().forEach(line -> lines.add("  " + line));
        return new VariantVerdict(Kind.INVALID, "", RunText.of(run, variant.spec()), lines, extent.steps);
    }

    private VariantVerdict withoutSafetyViolation() {
        // Shrinking takes more steps, so what the search has not taken must be known before.
        Set<String> neverTaken = hasFailedToStart() ? Set.of() : NeverTaken.in(variant, extent.disjuncts);
        DeadEdits dead = DeadEdits.in(variant);
        List<String> doubts = doubts(neverTaken, dead);
        Optional<VariantVerdict> lemma = findings.violated.entrySet().stream()
                .findFirst()
                .map(found -> violation(found.getKey(), found.getValue()));
        List<String> lines = new ArrayList<>(lemma.map(VariantVerdict::summary).orElse(List.of()));
        String passed = extent.isBounded
                ? "No violation within these bounds, which are too small for many: also check the model hunt."
                : "No violation found. Random walks can miss one.";
        lines.add(doubts.isEmpty() ? passed : VariantVerdict.UNDECIDED);
        doubts.forEach(doubt -> lines.add("  " + doubt));
        lines.addAll(extent.lines);
        Stream.concat(checkedProperties().stream(), untaken(neverTaken, dead).stream())
                .forEach(line -> lines.add("  " + line));
        return new VariantVerdict(
                doubts.isEmpty() ? Kind.NO_VIOLATION : Kind.UNDECIDED,
                lemma.map(VariantVerdict::property).orElse(""),
                lemma.map(VariantVerdict::run).orElse(null),
                lines,
                extent.steps);
    }

    /** Whether the search took no step, for a reason that the report already gives. */
    private boolean hasFailedToStart() {
        return extent.steps == 0 && !findings.unchecked.isEmpty();
    }

    private Run shrink(Run found, Predicate<Run> fails) {
        variant.constants().use(found.setting);
        Run run = Shrinker.shrink(found, variant.stepper(), fails);
        variant.stepper().confirm(run);
        return run;
    }

    static String setting(Constants.Setting setting) {
        Map<String, TlaValue> values = new TreeMap<>(setting.shown);
        values.entrySet().removeIf(one -> one.getValue().equals(new TlaValue.Atom(one.getKey())));
        return FailingPart.equations(values);
    }

    private List<String> doubts(Set<String> neverTaken, DeadEdits dead) {
        List<String> doubts = new ArrayList<>();
        if (!findings.violated.isEmpty()) {
            doubts.add("failed lemmas: " + names(findings.violated.keySet().stream())
                    + ". Either the variant needs another proof, or the search missed a longer, unsafe run");
        }
        findings.unchecked.forEach((name, reason) -> doubts.add(name + " was not checked: " + reason));
        neverTaken.stream()
                .filter(name -> !variant.text().isOriginal(name))
                .forEach(name -> doubts.add(name + " was never taken: check its enabling condition"));
        if (extent.mostCommitted == 0 && !hasFailedToStart()) {
            doubts.add("no cluster of several servers ever committed an entry");
        }
        doubts.addAll(dead.mistakes);
        doubts.addAll(extent.isBounded ? Set.of() : dead.untaken);
        return doubts;
    }

    private List<String> checkedProperties() {
        List<String> lines = new ArrayList<>();
        List<Property> checked =
                variant.properties().stream().filter(findings::hasValue).toList();
        lines.add("properties: " + names(checked.stream().filter(one -> !one.isLemma)) + ", and "
                + checked.stream().filter(one -> one.isLemma).count() + " lemmas");
        String bounded = names(checked.stream().filter(one -> !one.isLemma && variant.isBounded(one)));
        if (!bounded.isEmpty()) {
            lines.add("checked only for " + WalkModel.NUMBERS + " in place of Nat: " + bounded);
        }
        if (variant.spec().hasProof() && variant.text().listed().contains(Theorems.MESSAGE_TYPES)) {
            lines.add("left to `prove`: " + Theorems.MESSAGE_TYPES);
        }
        String undefined = names(variant.properties().stream().filter(one -> one.isSampled && !findings.hasValue(one)));
        if (variant.text().wantsLemmas() && (!variant.spec().hasProof() || !undefined.isEmpty())) {
            lines.add("skipped, because " + ShippedNames.PROOF + ".tla does not fit this variant: "
                    + (undefined.isEmpty() ? "its lemmas" : undefined));
        }
        return lines;
    }

    private List<String> untaken(Set<String> neverTaken, DeadEdits dead) {
        List<String> lines = new ArrayList<>();
        if (!neverTaken.isEmpty()) {
            lines.add("never taken: " + String.join(", ", neverTaken));
        }
        lines.addAll(extent.isBounded ? dead.untaken : Set.of());
        if (!dead.unusedArms.isEmpty()) {
            lines.add("new arms of an IF or CASE that were never taken: " + String.join(", ", dead.unusedArms));
        }
        return lines;
    }

    private static String names(Stream<? extends Property> properties) {
        return properties.map(one -> one.name).distinct().collect(Collectors.joining(", "));
    }
}
