package dev.checkedraft.spec.variant;

import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.syntax.SpecTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * Searches an edited spec for a run that violates a user's formulas, with the walks of {@code raft check hunt}. The formulas
 * are added to a copy of the spec as <i>goals</i>. Goals take the place of the safety properties, so the search goes on if
 * the variant is unsafe. The lemmas are still checked, since their failures guide the walks.
 */
public final class FormulaWalks {
    /** The generated definition whose conjuncts are the names of the goals. */
    public static final String GOALS = "UserGoals_";

    private static final String GOAL = "UserGoal_";

    /** The history variable that only the proof's module has. */
    private static final String TERM_LOG = "termLog";

    /** The default seed of {@code check hunt}. */
    private static final long SEED = 1;

    private FormulaWalks() {}

    /** The name of a formula's goal, which is the {@link VariantVerdict#property} if the formula fails. */
    public static String goal(String formula) {
        return GOAL + formula;
    }

    /** Whether a property with this name is a goal. A goal also fails where it cannot be evaluated. */
    public static boolean isGoal(String property) {
        return property.startsWith(GOAL);
    }

    /** Whether the walks have all variables that a formula reads. With membership changes, they lack termLog. */
    public static boolean canCheck(Formulas formulas, String name) {
        return !formulas.isOfMembers() || !readsTermLog(formulas, name);
    }

    private static boolean readsTermLog(Formulas formulas, String name) {
        return formulas.history().contains(TERM_LOG)
                && (formulas.formula(name).reads().contains(TERM_LOG)
                        || formulas.formula(name).subscript().contains(TERM_LOG));
    }

    /**
     * Walks until one of the named formulas is false or undefined, or for about this many steps.
     *
     * @param servers the cluster size; 0 for all sizes that {@code check hunt} tries
     * @param progress receives the number of steps so far
     * @throws IOException if the spec cannot be walked; the message is one line for the user
     */
    public static VariantVerdict search(
            Formulas formulas, List<String> names, int servers, int steps, IntConsumer progress) throws IOException {
        WalkedSpec walked = formulas.isOfMembers() ? WalkedSpec.MEMBERSHIP : WalkedSpec.RAFT;
        SpecFiles copy = formulas.files().copy();
        try {
            addGoals(formulas, names, walked, copy.root());
            if (servers > 0) {
                ModuleSyntax.of(copy.root().resolve(walked.properties() + ".tla"))
                        .append(List.of("ASSUME Cardinality(Server) = " + servers));
            }
            return VariantCheck.run(copy, walked, SEED, steps, progress);
        } finally {
            Cleanup.delete(copy.root());
        }
    }

    private static void addGoals(Formulas formulas, List<String> names, WalkedSpec walked, Path folder)
            throws IOException {
        boolean needsProof = names.stream().anyMatch(name -> readsTermLog(formulas, name));
        String host = needsProof ? ShippedNames.PROOF : walked.properties();
        if (!Files.exists(folder.resolve(host + ".tla"))) {
            throw new IOException("the spec has no " + host + ".tla: copy it from the spec folder");
        }
        if (!formulas.history().isEmpty()) {
            copyHistoryModules(folder);
        }
        boolean lacksTermLog = !needsProof && formulas.history().contains(TERM_LOG);
        List<String> added = new ArrayList<>();
        added.add("User_ == INSTANCE " + Formulas.MODULE + (lacksTermLog ? " WITH " + TERM_LOG + " <- << >>" : ""));
        names.forEach(
                name -> added.add(goal(name) + " == " + formulas.formula(name).claim("User_!")));
        added.add(GOALS + " == "
                + String.join(" /\\ ", names.stream().map(FormulaWalks::goal).toList()));
        ModuleSyntax.of(folder.resolve(host + ".tla")).append(added);
        if (needsProof) {
            // The walks would silently leave out a proof module that does not parse, and the goals with it.
            SpecTree.read(folder, host);
        }
    }

    /**
     * Lets the formulas take their history operators from copies of RaftProperties.tla and RaftInduction.tla. One of the
     * originals gets an instance of the formulas, and modules cannot depend on each other in a cycle.
     */
    private static void copyHistoryModules(Path folder) throws IOException {
        for (String module : List.of(WalkedSpec.RAFT.properties(), ShippedNames.PROOF, Formulas.MODULE)) {
            Path file = folder.resolve(module + ".tla");
            if (Files.exists(file)) {
                // This encoding preserves all bytes, which comments may have.
                String text = Files.readString(file, StandardCharsets.ISO_8859_1);
                Files.writeString(folder.resolve(renamed(module) + ".tla"), renamed(text), StandardCharsets.ISO_8859_1);
            }
        }
    }

    /** The new names are as long as the old ones, because columns have meaning in TLA+. */
    private static String renamed(String text) {
        return text.replaceAll("\\bRaft(Properties|Induction)\\b", "Copy$1");
    }
}
