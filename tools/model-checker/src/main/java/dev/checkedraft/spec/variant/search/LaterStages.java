package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.TlcChoices;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.Subformulas;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.TLCState;

/**
 * Finds the forms of TLA+ that {@code hunt} accepts, but {@code validate} or {@code bounded} refuses. The report of
 * {@code hunt} lists them, so that the user learns of them before writing an implementation.
 */
final class LaterStages {
    private static final Set<String> INFINITE = Set.of("Nat", "Int", "STRING", "Seq");

    private LaterStages() {}

    /** The lines for the report; none if all later stages accept the spec. */
    static List<String> notes(Variant variant) {
        LoadedSpec spec = variant.spec();
        if (spec.hasMembership()) {
            return List.of();
        }
        List<String> notes = new ArrayList<>();
        // The later stages do not load the proof's lemmas.
        List<Property> properties = variant.properties().stream()
                .filter(one -> !LoadedSpec.isOfProof(one.formula))
                .toList();
        TLCState initial = TLCState.Empty.createEmpty();
        if (new Sampler(spec, new Random(0), Move.ANY, null, initial)
                        .solve(variant.stepper().raft.init(), () -> true)
                && !spec.hasMessageSet(initial)) {
            notes.add("`validate` and `bounded` will refuse this spec: they need a variable `messages` that is a set"
                    + " of records, and not a bag or a sequence");
        } else {
            MessageUses.other(variant.stepper(), properties)
                    .ifPresent(use -> notes.add("`bounded` will refuse this spec, and `validate` will be slow: "
                            + Nodes.place(use) + " uses `messages` other than to send, or to receive one"));
        }
        Subformulas.of(spec.behaviors()).stream()
                .filter(LaterStages::choosesFromInfiniteSet)
                .findFirst()
                .ifPresent(choice -> notes.add("`bounded` cannot list the infinite set at " + Nodes.place(choice)
                        + ", and `validate` needs the chosen element in an event's \"args\""));
        new TlcChoices(spec.behaviors())
                .sites()
                .forEach(choose -> notes.add("`validate` will give no verdict if a step depends on which of several"
                        + " servers or values the CHOOSE at " + Nodes.place(choose) + " picks: write \\E instead"));
        properties.stream()
                .filter(variant::isBounded)
                .forEach(one -> notes.add(
                        "`validate` cannot check " + one.name + ", which quantifies over Nat: use a finite set"));
        return notes.stream().distinct().map(note -> "  note: " + note).toList();
    }

    private static boolean choosesFromInfiniteSet(SemanticNode node) {
        if (!(node instanceof OpApplNode formula) || !Disjunct.isAction(node)) {
            return false;
        } else if (Nodes.operator(node).equals("\\in")) {
            return Nodes.operator(formula.getArgs()[0]).equals("'") && isInfinite(formula.getArgs()[1]);
        }
        return Nodes.operator(node).equals("$BoundedExists")
                && Nodes.bounds(formula).stream().anyMatch(LaterStages::isInfinite);
    }

    private static boolean isInfinite(SemanticNode set) {
        return Subformulas.of(set).stream().anyMatch(part -> INFINITE.contains(Nodes.operator(part)));
    }
}
