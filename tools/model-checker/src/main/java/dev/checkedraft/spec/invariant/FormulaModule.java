package dev.checkedraft.spec.invariant;

import dev.checkedraft.spec.syntax.ParsedModules;
import dev.checkedraft.spec.syntax.SpecTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Wraps a user's text in a TLA+ module that extends Raft.tla, RaftMembership.tla or Cluster.tla. Names from other modules,
 * such as the proof's, are added only if the text uses them without defining them. So they never clash with the user's own
 * names.
 */
final class FormulaModule {
    /** The name of a formula that is given without one. */
    private static final String UNNAMED = "Formula";

    static final String RAFT = "Raft";
    static final String MEMBERS = "RaftMembership";
    static final String CLUSTER = "Cluster";
    private static final String CLUSTER_PROPERTIES = "ClusterProperties";

    private static final String PROPERTIES = "RaftProperties";

    /** The module with the history variables and the proof's operators. */
    private static final String PROOF = "RaftInduction";

    /** The built-in modules that the text may extend. Their names are available even if it does not. */
    private static final List<String> OFFERED = List.of(RAFT, MEMBERS, PROPERTIES, PROOF, CLUSTER, CLUSTER_PROPERTIES);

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
    private String spec;
    private final Set<String> extended = new LinkedHashSet<>();
    private final List<String> added = new ArrayList<>();
    private final ParsedModules modules;
    private final Set<String> unfit = new LinkedHashSet<>();

    /**
     * @param isOfMembers whether to extend RaftMembership.tla even if the text does not
     * @throws IllegalArgumentException if the text extends a module that would not be used
     */
    FormulaModule(FormulaText text, Path folder, boolean isOfMembers) {
        this.text = text;
        this.folder = folder;
        this.modules = new ParsedModules(folder);
        if (text.extended().contains(CLUSTER) || text.extended().contains(CLUSTER_PROPERTIES)) {
            spec = CLUSTER;
        } else {
            spec = isOfMembers || text.extended().contains(MEMBERS) ? MEMBERS : RAFT;
        }
        for (String module : text.extended()) {
            if (STANDARD.contains(module)) {
                extended.add(module);
            } else if (!OFFERED.contains(module)) {
                throw new IllegalArgumentException(text.extension() + ": formulas about " + module
                        + " cannot be checked: extend " + RAFT + ", " + MEMBERS + " or " + CLUSTER
                        + ", and copy the definitions that you need into this file");
            }
        }
    }

    /** The spec module that the formulas are about. {@link #read} may change it to Cluster. */
    String spec() {
        return spec;
    }

    /**
     * Writes the module, and parses it.
     *
     * @throws SpecTree.Unreadable if that fails
     */
    SpecTree read() throws IOException {
        Set<String> unknown = new LinkedHashSet<>();
        // SANY skips the arguments of an unknown operator, so each attempt may show further names.
        while (true) {
            define(unknown);
            try {
                return parse();
            } catch (SpecTree.Unreadable e) {
                if (!unknown.addAll(UNKNOWN.matcher(e.output())
                        .results()
                        .map(name -> String.valueOf(name.group(1)))
                        .toList())) {
                    throw e;
                }
                if (!spec.equals(CLUSTER) && usesCluster(unknown)) {
                    spec = CLUSTER;
                    unknown.clear();
                }
            }
        }
    }

    /** Whether a text that extends no spec uses a name that only the cluster spec defines. */
    private boolean usesCluster(Set<String> unknown) throws IOException {
        if (!STANDARD.containsAll(text.extended()) || !Files.exists(folder.resolve(CLUSTER_PROPERTIES + ".tla"))) {
            return false;
        }
        SpecTree proof = modules.tree(offeredModule());
        List<String> others =
                unknown.stream().filter(name -> !proof.knows(name)).toList();
        return !others.isEmpty()
                && parses(CLUSTER_PROPERTIES)
                && others.stream().anyMatch(modules.tree(CLUSTER_PROPERTIES)::knows);
    }

    /** The largest module about Raft.tla that parses. An edit of Raft.tla may declare a name that the others have too. */
    private String offeredModule() throws IOException {
        if (parses(PROOF)) {
            return PROOF;
        }
        return parses(PROPERTIES) ? PROPERTIES : RAFT;
    }

    private boolean parses(String module) throws IOException {
        if (!unfit.contains(module)) {
            try {
                modules.tree(module);
            } catch (SpecTree.Unreadable | NoSuchFileException e) {
                unfit.add(module);
            }
        }
        return !unfit.contains(module);
    }

    /** The modules whose names were not offered to the text, because they are missing or do not parse with the spec. */
    Set<String> unfit() {
        return unfit;
    }

    /** Whether the text is about a module that builds on Raft.tla and does not parse, although Raft.tla does. */
    boolean isSpecUnfit() throws IOException {
        return !spec.equals(RAFT) && parses(RAFT) && !parses(spec);
    }

    /** Writes and parses the module. All generated text is on line 1, so the user's lines shift by one and columns not at all. */
    private SpecTree parse() throws IOException {
        String head = "---- MODULE " + Formulas.MODULE + " ---- EXTENDS "
                + Stream.concat(Stream.of(spec), extended.stream()).collect(Collectors.joining(", ")) + " "
                + String.join(" ", added)
                + (text.hasNames() ? "" : " " + UNNAMED + " ==");
        Files.writeString(folder.resolve(Formulas.MODULE + ".tla"), head + "\n" + body().stripTrailing() + "\n====\n");
        return SpecTree.read(folder, Formulas.MODULE);
    }

    /** The user's text, with Min and Max of a set renamed ({@link SetExtrema}) unless an edited spec defines them itself. */
    private String body() throws IOException {
        String renamed = SetExtrema.renamed(text.body());
        if (renamed.equals(text.body())) {
            return renamed;
        }
        SpecTree raft = modules.tree(RAFT);
        return Stream.of("Min", "Max")
                        .anyMatch(name ->
                                raft.defines(name) && raft.definition(name).getArity() == 1)
                ? text.body()
                : renamed;
    }

    /** Generates a definition for each of these unknown names that a built-in module or this class can supply. */
    private void define(Set<String> names) throws IOException {
        added.clear();
        if (spec.equals(MEMBERS)) {
            // TLC cannot load a module without an Init.
            added.add("Init == Raft!Init");
        }
        if (names.isEmpty()) {
            return;
        }
        if (names.contains("-.") || names.contains("Int")) {
            extended.add("Integers");
        }
        names.stream()
                .filter(RELATIONS::containsKey)
                .forEach(name -> added.add("a_ " + name + " b_ == " + RELATIONS.get(name)));
        names.stream()
                .flatMap(name -> Stream.ofNullable(SetExtrema.DEFINITIONS.get(name)))
                .forEach(added::add);
        if (spec.equals(CLUSTER)) {
            defineForCluster(names);
        } else {
            defineForRaft(names);
        }
    }

    /** Defines the used operators of ClusterProperties, and those of its instances Core and Raft without their prefix. */
    private void defineForCluster(Set<String> names) throws IOException {
        SpecTree cluster = modules.tree(CLUSTER_PROPERTIES);
        if (names.stream().anyMatch(cluster::defines)) {
            added.add("Offered_ == INSTANCE " + CLUSTER_PROPERTIES);
        }
        added.add("Typed_ == INSTANCE Raft WITH Value <- Value \\cup Configurations");
        Map<String, String> renamed = Map.of("", "Offered_!", "Raft!", "Typed_!");
        for (String name : names) {
            Stream.of("", "Core!", "Raft!")
                    .filter(prefix -> cluster.defines(prefix + name))
                    .findFirst()
                    .ifPresent(prefix -> {
                        String head = name
                                + parameters(cluster.definition(prefix + name).getArity());
                        added.add(head + " == " + renamed.getOrDefault(prefix, prefix) + head);
                    });
        }
    }

    private void defineForRaft(Set<String> names) throws IOException {
        String module = offeredModule();
        SpecTree proof = modules.tree(module);
        List<String> offered = names.stream().filter(proof::knows).toList();
        List<String> history = new ArrayList<>(proof.variables());
        history.removeAll(proof.variables(RAFT));
        boolean usesHistory = offered.stream()
                .anyMatch(name -> !proof.defines(name)
                        || !proof.definition(name).getLocation().source().equals(RAFT));
        if (usesHistory) {
            added.add("VARIABLES " + String.join(", ", history));
        }
        // With membership changes, an entry's value may be a configuration.
        added.add("Offered_ == INSTANCE " + (usesHistory ? module : RAFT)
                + (spec.equals(MEMBERS) ? " WITH Value <- Value \\cup Configurations" : ""));
        if (usesHistory) {
            added.add(Formulas.HISTORY_NEXT + " == Offered_!HistoryNext"
                    + (module.equals(PROOF) ? " /\\ Offered_!TermLogNext" : ""));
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
