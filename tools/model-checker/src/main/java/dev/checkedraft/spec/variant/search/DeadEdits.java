package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.substitute.Edits;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.Shape;
import dev.checkedraft.spec.syntax.Subformulas;
import dev.checkedraft.spec.syntax.UsedVariables;
import dev.checkedraft.spec.variant.search.Conflicts.Conflict;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import tla2sany.semantic.SemanticNode;

/** Finds the edited parts of Next that a search has reached, but that never took effect. */
final class DeadEdits {
    /** The parts that cannot take effect as written: a second value for a variable, or an EXCEPT without a target. */
    final Set<String> mistakes = new TreeSet<>();

    /** The new arms of an IF or CASE that were never taken. Larger bounds may allow them. */
    final Set<String> untaken = new TreeSet<>();

    /** Where other new arms were never taken. They may only make a definition total, so they leave a pass decided. */
    final Set<String> unusedArms = new TreeSet<>();

    private final Variant variant;

    private DeadEdits(Variant variant) {
        this.variant = variant;
    }

    /** The dead edits after a search. */
    static DeadEdits in(Variant variant) {
        DeadEdits dead = new DeadEdits(variant);
        Set<Conflict> conflicts = new HashSet<>(variant.spec().conflicts);
        conflicts.removeIf(conflict -> dead.isTest(conflict) || dead.isHalfOfSplit(conflict));
        for (SemanticNode conjunct : variant.stepper().raft.next()) {
            for (SemanticNode node : Subformulas.of(conjunct)) {
                if (Set.of("$DisjList", "\\lor", "$SquareAct").contains(Nodes.operator(node))) {
                    // As in x' = e /\ (UNCHANGED x \/ P), such a disjunct is a deliberate test of the new value.
                    conflicts.removeIf(conflict -> Nodes.children(node).contains(conflict.site()));
                }
                dead.checkArms(node);
            }
        }
        conflicts.forEach(conflict -> dead.mistakes.add(Nodes.place(conflict.site()) + " gives " + conflict.variable()
                + " a second value, so a step that changes it is never taken: remove one assignment or UNCHANGED"));
        return dead;
    }

    /** Whether a conflict is part of a disjunct that tests a new value, while another disjunct lets that value through. */
    private boolean isTest(Conflict conflict) {
        SemanticNode disjunction = conflict.disjunction();
        Set<Conflict> all = variant.spec().conflicts;
        return disjunction != null
                && Nodes.children(disjunction).stream()
                        .anyMatch(disjunct -> Subformulas.of(disjunct).stream()
                                .noneMatch(site ->
                                        all.contains(new Conflict(site, conflict.variable(), disjunction, null))));
    }

    /** Whether a conflict is in {@code A /\ UNCHANGED x}, while {@code A /\ x' # x} takes the other steps of A. */
    private boolean isHalfOfSplit(Conflict conflict) {
        SemanticNode unchanged = Objects.requireNonNullElse(conflict.keeper(), conflict.site());
        String variable = conflict.variable().toString();
        Set<String> keeping = new HashSet<>();
        Set<String> changing = new HashSet<>();
        for (SemanticNode conjunct : variant.stepper().raft.next()) {
            for (SemanticNode node : Subformulas.of(conjunct)) {
                if (!Nodes.isConjunction(node)) {
                    continue;
                }
                List<SemanticNode> parts = Subformulas.conjuncts(node)
                        .filter(part -> Disjunct.isAction(part)
                                && UsedVariables.of(part).contains(variable))
                        .toList();
                if (parts.contains(unchanged)) {
                    parts.forEach(part -> keeping.add(Shape.of(part)));
                } else if (parts.stream().anyMatch(part -> demandsChange(part, variable))) {
                    parts.forEach(part -> changing.add(Shape.of(part)));
                }
            }
        }
        return !Collections.disjoint(keeping, changing);
    }

    /** Whether a formula is {@code e' # e} or {@code ~UNCHANGED e} for an e with the variable, or has such a disjunct. */
    private static boolean demandsChange(SemanticNode formula, String variable) {
        List<SemanticNode> operands = Nodes.children(formula);
        return UsedVariables.of(formula).contains(variable)
                && switch (Nodes.operator(formula)) {
                    case "$DisjList", "\\lor" -> operands.stream().anyMatch(one -> demandsChange(one, variable));
                    case "\\lnot" -> Nodes.operator(operands.get(0)).equals("UNCHANGED");
                    case "/=" ->
                        isPrimed(operands.get(0), operands.get(1)) || isPrimed(operands.get(1), operands.get(0));
                    default -> false;
                };
    }

    private static boolean isPrimed(SemanticNode primed, SemanticNode plain) {
        return Nodes.operator(primed).equals("'")
                && Shape.of(Nodes.arguments(primed)[0]).equals(Shape.of(plain));
    }

    private void checkArms(SemanticNode node) {
        Map<SemanticNode, String> arms = Shape.ofArms(node);
        if (!variant.spec().tool.hasEvaluated(node) && arms.keySet().stream().noneMatch(this::isTaken)) {
            return;
        }
        arms.forEach((arm, shape) -> {
            if (isTaken(arm)
                    || NeverTaken.isUnreachable(arm)
                    || Edits.isReleasedArm(arm.getLocation().source(), shape)) {
                return;
            } else if (Nodes.operator(node).equals("$Except")) {
                mistakes.add("the EXCEPT at " + Nodes.place(arm) + " changes nothing: no such field or index exists");
            } else if (matters(arm)) {
                untaken.add("the new arm at " + Nodes.place(arm) + " was never taken: check its condition");
            } else if (!Disjunct.isAction(arm)) {
                unusedArms.add(Nodes.place(arm));
            }
        });
    }

    /**
     * Whether an arm is meant to be taken. A literal or a name often only makes a definition total, and a library such as
     * SequencesExt has cases that no variant needs.
     */
    private boolean matters(SemanticNode arm) {
        return Disjunct.isAction(arm)
                ? NeverTaken.hasEffect(arm, action -> NeverTaken.isOriginalHandler(action, variant))
                : !Nodes.children(arm).isEmpty()
                        && Edits.isShipped(arm.getLocation().source());
    }

    private boolean isTaken(SemanticNode arm) {
        return variant.stepper().takenArms.contains(arm) || variant.spec().tool.hasEvaluated(arm);
    }
}
