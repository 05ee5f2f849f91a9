package dev.checkedraft.spec.invariant;

import dev.checkedraft.spec.proof.syntax.SpecTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The module that has a user's text. It extends Raft.tla or RaftMembership.tla. Any other name, such as one of the proof,
 * is defined only if the text uses it without defining it. So none is in the user's way.
 */
final class FormulaModule {
    /** The name of a formula that is given without one. */
    private static final String UNNAMED = "Formula";

    static final String RAFT = "Raft";
    static final String MEMBERS = "RaftMembership";

    /** The module with the history variables, and the words of the proof. */
    private static final String PROOF = "RaftInduction";

    /** The modules whose names a formula has anyway, when it uses them. */
    private static final List<String> OFFERED = List.of(RAFT, MEMBERS, "RaftProperties", PROOF);

    static final List<String> STANDARD = List.of("Naturals", "Integers", "Sequences", "FiniteSets", "TLC");

    /** Set relations that TLA+ has a symbol for, but leaves undefined. */
    private static final Map<String, String> RELATIONS = Map.of(
            "\\supseteq", "b_ \\subseteq a_",
            "\\supset", "b_ \\subseteq a_ /\\ a_ # b_",
            "\\subset", "a_ \\subseteq b_ /\\ a_ # b_");

    private static final Pattern UNKNOWN =
            Pattern.compile("(?:Unknown operator: `|declaration or definition of symbol ')(\\S+)'");

    private final FormulaText text;
    private final Path folder;
    private final boolean isOfMembers;
    private final Set<String> extended = new LinkedHashSet<>();
    private final List<String> added = new ArrayList<>();

    /**
     * @param isOfMembers whether it is about RaftMembership.tla even if the text does not extend that
     * @throws IllegalArgumentException if the text extends a module that would not be used
     */
    FormulaModule(FormulaText text, Path folder, boolean isOfMembers) {
        this.text = text;
        this.folder = folder;
        this.isOfMembers = isOfMembers || text.extended().contains(MEMBERS);
        extended.add(this.isOfMembers ? MEMBERS : RAFT);
        for (String module : text.extended()) {
            if (STANDARD.contains(module)) {
                extended.add(module);
            } else if (!OFFERED.contains(module)) {
                throw new IllegalArgumentException(text.extension() + ": formulas about " + module
                        + " cannot be checked: extend " + RAFT + " or " + MEMBERS
                        + ", and copy the definitions that you need into this file");
            }
        }
        if (this.isOfMembers) {
            // TLC loads no module without it.
            added.add("Init == Raft!Init");
        }
    }

    boolean isOfMembers() {
        return isOfMembers;
    }

    /**
     * Writes the module, and parses it.
     *
     * @throws SpecTree.Unreadable if that fails
     */
    SpecTree read() throws IOException {
        try {
            return parse();
        } catch (SpecTree.Unreadable e) {
            Set<String> unknown = new LinkedHashSet<>();
            UNKNOWN.matcher(e.output()).results().forEach(name -> unknown.add(String.valueOf(name.group(1))));
            if (unknown.isEmpty()) {
                throw e;
            }
            define(unknown);
            return parse();
        }
    }

    /** All that is added is in the first line, so that the user's lines and columns are easy to tell. */
    private SpecTree parse() throws IOException {
        String head = "---- MODULE " + Formulas.MODULE + " ---- EXTENDS " + String.join(", ", extended) + " "
                + String.join(" ", added) + (text.hasNames() ? "" : " " + UNNAMED + " ==");
        Files.writeString(
                folder.resolve(Formulas.MODULE + ".tla"),
                head + "\n" + text.body().stripTrailing() + "\n====\n");
        return SpecTree.read(folder, Formulas.MODULE);
    }

    /** Defines those of the names that a module on offer has. */
    private void define(Set<String> names) throws IOException {
        if (names.contains("-.") || names.contains("Int")) {
            extended.add("Integers");
        }
        names.stream()
                .filter(RELATIONS::containsKey)
                .forEach(name -> added.add("a_ " + name + " b_ == " + RELATIONS.get(name)));
        SpecTree proof = SpecTree.read(folder, PROOF);
        List<String> offered = names.stream().filter(proof::knows).toList();
        List<String> history = new ArrayList<>(proof.variables());
        history.removeAll(proof.variables(RAFT));
        boolean usesHistory = offered.stream()
                .anyMatch(name -> !proof.defines(name)
                        || !proof.definition(name).getLocation().source().equals(RAFT));
        if (usesHistory) {
            added.add("VARIABLES " + String.join(", ", history));
        }
        // With changing members, an entry may have a configuration.
        added.add("Offered_ == INSTANCE " + (usesHistory ? PROOF : RAFT)
                + (isOfMembers ? " WITH Value <- Value \\cup Configurations" : ""));
        if (usesHistory) {
            added.add(Formulas.HISTORY_NEXT + " == Offered_!HistoryNext /\\ Offered_!TermLogNext");
        }
        for (String name : offered) {
            if (proof.defines(name)) {
                String head = name + parameters(proof.definition(name).getArity());
                added.add(head + " == Offered_!" + head);
            }
        }
    }

    private static String parameters(int count) {
        return count == 0
                ? ""
                : IntStream.range(0, count).mapToObj(k -> "p" + k + "_").collect(Collectors.joining(", ", "(", ")"));
    }
}
