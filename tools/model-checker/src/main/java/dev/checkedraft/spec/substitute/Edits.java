package dev.checkedraft.spec.substitute;

import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.substitute.SpecParts.Claim;
import dev.checkedraft.spec.substitute.SpecParts.Part;
import dev.checkedraft.spec.syntax.TlaText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.st.Location;

/**
 * Makes a pass account for every edit of the spec. An edit is a definition, theorem conjunct or assumption that is in no
 * release, and that a top-level module contains or uses. The user's own modules count as top-level modules.
 *
 * <p>A command that is about to pass names the roots of its result, such as {@code Raft!Spec}: see {@link SpecParts}. The
 * result is undecided if an edit was {@link #replaced} by an unedited copy. Otherwise, it lists the {@link #unused} edits.
 * Nothing is parsed while all files are those of a release. Thread-safe.
 */
public final class Edits {
    /** The roots of a result about runs with fixed voters. */
    public static final List<String> FIXED = List.of(
            "Raft!Spec",
            "Raft!THEOREM",
            "Raft!ASSUME-IN-TRACES",
            "RaftProperties!HistorySpec",
            "RaftProperties!THEOREM",
            "RaftProperties!ASSUME-IN-TRACES");

    /** The roots of a result about runs with membership changes. */
    public static final List<String> MEMBERS = List.of(
            "RaftMembership!Spec",
            "RaftMembership!THEOREM",
            "RaftMembershipProperties!MembersSpec",
            "RaftMembershipProperties!THEOREM",
            "RaftMembershipProperties!ASSUME-IN-TRACES");

    static final String FILE = "released.txt";

    /** For each top-level module, the hashes of its {@code texts}, {@code parts} and {@code arms} in all releases. */
    private static final Map<String, Map<String, String>> RELEASED = Sections.read(FILE);

    /** A property that has no meaning with membership changes, so that nothing is checked in its place. */
    private static final List<String> ONLY_FIXED = List.of("RaftProperties!CommittedEntriesSurvive");

    private static final Pattern STATEMENT = Pattern.compile("==|THEOREM|ASSUME");

    /** Models, generated modules, and shipped modules that are not in the spec's top or proof folder. */
    private static final Pattern NOT_OWN = Pattern.compile(
            "MC\\w*|\\w+_TTrace_\\d+|User(Variant|Formulas|Induction|Theorem|Walk|Claims)|RaftTrace(Members)?|RaftReplay");

    /** The most unused parts to name in one of the user's modules, which may be a copied library. */
    private static final int MAX_NAMED = 5;

    private final SpecText spec;
    private final Set<Part> edits = new HashSet<>();

    /** All parts of the user's modules that an edited module imports. */
    private final Set<Part> imported = new HashSet<>();

    /** The user's modules that no shipped module or model imports. */
    private final Set<String> strays = new HashSet<>();

    private volatile @Nullable Set<Part> unrepeated;

    /** The parts under each list of roots and stops. A command may ask about each of many traces. */
    private final Map<List<List<String>>, Set<Part>> reached = new ConcurrentHashMap<>();

    Edits(SpecText spec) {
        this.spec = spec;
        for (String module : RELEASED.keySet()) {
            List<String> file = List.of(module + ".tla");
            if (!spec.read(file.get(0)).isEmpty() && !isReleased(module, "texts", spec.hash(file))) {
                edits.addAll(unreleasedParts(spec, module));
                for (String other : spec.modulesOf(module)) {
                    imported.addAll(isOwn(other) ? unreleasedParts(spec, other) : Set.of());
                }
            }
        }
        List<String> modules = spec.modules();
        modules.stream().filter(Edits::isOwn).forEach(strays::add);
        if (!strays.isEmpty()) {
            modules.stream()
                    .filter(module -> !isOwn(module))
                    .map(spec::modulesOf)
                    .forEach(strays::removeAll);
        }
    }

    private static Set<Part> unreleasedParts(SpecText spec, String module) {
        Set<Part> parts = SpecParts.of(spec, List.of(module + "!*"), List.of());
        if (parts.contains(Part.whole(module))) {
            return Set.of(Part.whole(module));
        }
        parts.removeIf(part -> isReleased(part.module(), "parts", part.hash()));
        // The parser skips whatever follows a module's end, so a definition that was appended to the file is in no
        // tree.
        Location at = spec.module(module).getLocation();
        String rest = TlaText.code(spec.read(module + ".tla"))
                .lines()
                .skip(at.endLine() - 1L)
                .collect(Collectors.joining("\n"));
        if (STATEMENT
                .matcher(rest.substring(Math.min(at.endColumn(), rest.length())).replaceAll("={4,}", ""))
                .find()) {
            parts.add(new Part(module, at.endLine(), "the text after the end", ""));
        }
        return parts;
    }

    private static boolean isOwn(String module) {
        return !isShipped(module) && !NOT_OWN.matcher(module).matches() && !SpecFiles.isProofModule(module);
    }

    /** Whether the validator skips an assumption that mentions these constants, since it has only stand-ins for them. */
    public static boolean isSkippedInTraces(Set<String> constants) {
        return constants.contains("Initial")
                || constants.contains("Configurations")
                || (constants.contains("NoOp") && !constants.contains("Value"));
    }

    private static boolean isReleased(String module, String field, String hash) {
        return RELEASED.getOrDefault(module, Map.of()).getOrDefault(field, "").contains(hash);
    }

    /** Whether a module is one of the shipped top-level modules, and not the user's own. */
    public static boolean isShipped(String module) {
        return RELEASED.containsKey(module);
    }

    /** Whether a release has an arm of an IF, CASE or EXCEPT with this shape in a module. */
    public static boolean isReleasedArm(String module, String shape) {
        return isReleased(module, "arms", Fingerprint.hash(List.of(shape)));
    }

    public boolean isEmpty() {
        return edits.isEmpty();
    }

    public boolean hasEditIn(String module) {
        return edits.stream().anyMatch(part -> part.module().equals(module));
    }

    /** The names of the edits under a root on which the other roots do not depend; empty if there are none. */
    public Optional<String> onlyUnder(String root, List<String> others) {
        Set<Part> only = without(under(List.of(root), List.of()), under(others, List.of()));
        return only.isEmpty() ? Optional.empty() : Optional.of(names(only));
    }

    /** Whether the own text of a definition is edited in a module, or in one that it imports. */
    public boolean isEdited(String module, String definition) {
        return edits.stream()
                .anyMatch(part ->
                        part.name().equals(definition) && spec.modulesOf(module).contains(part.module()));
    }

    /** The line that lists the edits on which these roots do not depend; empty if there are none. */
    public Optional<String> unused(List<String> roots) {
        Set<Part> unused = without(edits, under(roots, List.of()));
        imported.stream()
                .filter(part -> !parts(roots, List.of()).contains(part))
                .forEach(unused::add);
        strays.stream()
                .filter(stray -> roots.stream()
                        .noneMatch(
                                root -> spec.modulesOf(Substitute.module(root)).contains(stray)))
                .forEach(stray -> unused.add(Part.whole(stray)));
        if (unused.isEmpty()) {
            return Optional.empty();
        }
        boolean isStray = roots.containsAll(FIXED)
                && unused.stream().anyMatch(part -> part.module().equals("RaftProperties"));
        return Optional.of("edits with no part in this result: " + names(unused)
                + (isStray ? "; to check a property, write THEOREM HistorySpec => []P" : ""));
    }

    /**
     * Why a pass is undecided: the membership modules restate an edited definition or theorem without the edit, and these
     * roots depend on that copy instead of the original. Empty if there is no such edit.
     */
    public Optional<String> replaced(List<String> roots) {
        if (edits.isEmpty()) {
            return Optional.empty();
        }
        Map<String, Set<Part>> inActions = replacedInActions(roots);
        Set<Part> replaced = new HashSet<>(replacedInTheorems(roots));
        List<String> copies = new ArrayList<>();
        if (!replaced.isEmpty()) {
            copies.add("THEOREM MembersSpec => ... in RaftMembershipProperties.tla");
        }
        inActions.values().forEach(replaced::addAll);
        if (!inActions.isEmpty()) {
            boolean isOfMajority =
                    replaced.stream().anyMatch(part -> part.name().equals("IsMajority"));
            copies.add(
                    0,
                    String.join(", ", inActions.keySet()) + " in RaftMembership.tla"
                            + (isOfMajority ? ", where IsQuorum stands for IsMajority" : ""));
        }
        return replaced.isEmpty()
                ? Optional.empty()
                : Optional.of("with membership changes, an unedited copy was checked in place of " + names(replaced)
                        + ": repeat the edit in " + String.join(", and in ", copies));
    }

    /**
     * A restatement has the name of its original. An edited helper counts as an edit of the nearest restated definitions
     * that use it, so that an edit of IsMajority is repeated by one of IsQuorum.
     */
    private Map<String, Set<Part>> replacedInActions(List<String> roots) {
        Set<String> originals = namesIn("Raft", List.of("Raft!Spec"));
        originals.removeAll(namesIn("Raft", roots));
        Set<String> restated = namesIn("RaftMembership", roots);
        restated.retainAll(originals);
        List<String> stops = restated.stream()
                .flatMap(name -> Stream.of("Raft!" + name, "RaftMembership!" + name))
                .toList();
        Map<String, Set<Part>> replaced = new LinkedHashMap<>();
        Set<Part> repeated = new HashSet<>();
        Set<Part> repetitions = new HashSet<>();
        Set<Part> unrelated = new HashSet<>();
        for (String name : restated) {
            Set<Part> original = under(List.of("Raft!" + name), stops);
            Set<Part> copy = under(List.of("RaftMembership!" + name), stops);
            Set<Part> onlyOriginal = without(original, copy);
            Set<Part> onlyCopy = without(copy, original);
            if (onlyCopy.isEmpty()) {
                replaced.put(name, onlyOriginal);
            } else {
                repeated.addAll(onlyOriginal);
                (onlyOriginal.isEmpty() ? unrelated : repetitions).addAll(onlyCopy);
            }
        }
        replaced.values().forEach(parts -> parts.removeAll(repeated));
        replaced.values().removeIf(Set::isEmpty);
        // Whoever gives RaftMembership.tla an edit of its own knows that module, and wants two different specs.
        return repetitions.containsAll(unrelated) ? replaced : Map.of();
    }

    private Set<Part> replacedInTheorems(List<String> roots) {
        if (!roots.containsAll(MEMBERS) || roots.containsAll(FIXED)) {
            return Set.of();
        }
        Set<Part> known = unrepeated;
        if (known == null) {
            known = unrepeatedProperties();
            unrepeated = known;
        }
        return without(known, under(roots, List.of()));
    }

    /** The edits under each property for fixed voters that no membership theorem restates with an edit of its own. */
    private Set<Part> unrepeatedProperties() {
        Set<Part> onlyMembers = without(edits, under(FIXED, List.of()));
        List<Claim> copies = Stream.of("RaftMembership", "RaftMembershipProperties")
                .flatMap(module -> SpecParts.claims(spec, module, List.of()))
                .filter(copy -> copy.parts().stream().anyMatch(onlyMembers::contains))
                .toList();
        return Stream.of("Raft", "RaftProperties")
                .flatMap(module -> SpecParts.claims(spec, module, ONLY_FIXED))
                .filter(original -> copies.stream().noneMatch(copy -> copy.restates(original)))
                .flatMap(original -> original.parts().stream())
                .filter(edits::contains)
                .collect(Collectors.toSet());
    }

    private Set<String> namesIn(String module, List<String> roots) {
        return parts(roots, List.of()).stream()
                .filter(part -> part.module().equals(module))
                .map(Part::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The edits on which these roots depend. */
    private Set<Part> under(List<String> roots, List<String> stops) {
        Set<Part> found = new HashSet<>(edits);
        found.removeIf(part -> !parts(roots, stops).contains(part));
        return found;
    }

    private Set<Part> parts(List<String> roots, List<String> stops) {
        // Not computeIfAbsent: parsing takes the parser's lock, which a thread that waits for this map may hold.
        Set<Part> parts = reached.get(List.of(roots, stops));
        if (parts == null) {
            parts = SpecParts.of(spec, roots, stops);
            reached.put(List.of(List.copyOf(roots), stops), parts);
        }
        return parts;
    }

    private static Set<Part> without(Set<Part> parts, Set<Part> others) {
        Set<Part> rest = new HashSet<>(parts);
        rest.removeAll(others);
        return rest;
    }

    private static String names(Collection<Part> parts) {
        Map<String, List<String>> byModule = parts.stream()
                .sorted(Comparator.comparingInt(Part::line).thenComparing(Part::name))
                .collect(Collectors.groupingBy(
                        Part::module,
                        TreeMap::new,
                        Collectors.mapping(
                                part -> part.name() + " (" + part.module() + ".tla:" + part.line() + ")",
                                Collectors.toList())));
        List<String> names = new ArrayList<>();
        byModule.forEach((module, all) -> {
            List<String> its = all.stream().distinct().toList();
            int shown = isShipped(module) ? its.size() : Math.min(its.size(), MAX_NAMED);
            names.addAll(its.subList(0, shown));
            if (shown < its.size()) {
                names.add((its.size() - shown) + " more in " + module + ".tla");
            }
        });
        return String.join(", ", names);
    }
}
