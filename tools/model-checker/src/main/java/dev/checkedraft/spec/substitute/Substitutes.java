package dev.checkedraft.spec.substitute;

import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.syntax.TheoremProperty;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Decides which substitutes are valid for a spec. A substitute is something used in place of part of the spec, such as a
 * Java copy of a definition, and {@code substitutes.txt} lists them by name. It is valid while the definitions that it
 * replaces, and all that they depend on, have a fingerprint that is listed there. Thread-safe.
 */
public final class Substitutes {

    /** The suffix that marks the fingerprint part of an evaluated definition that reads {@code messages}. */
    static final String READS_MESSAGES = "+messages";

    /** The maximum number of edited definitions in a message. */
    private static final int MAX_NAMED = 4;

    private final SpecText spec;

    /** For each substitute, the edits that invalidate it; empty if it is valid. */
    private final Map<String, String> edits = new ConcurrentHashMap<>();

    private volatile @Nullable Edits userEdits;

    public Substitutes(SpecText spec) {
        this.spec = spec;
    }

    public static Substitutes of(SpecFiles files) {
        return new Substitutes(SpecText.of(files));
    }

    /** Whether a module is unedited: equal to the current or an earlier release. False for a module that no model checks. */
    public boolean isReleased(String module) {
        Substitute entry = Substitute.named("model-results");
        try {
            String hash = Fingerprint.hash(spec.module(module));
            return entry.released().contains(hash)
                    || ShippedFingerprint.of(entry).parts().containsValue(hash);
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    /** The edits of the spec, which are found on first use. */
    public Edits edits() {
        Edits known = userEdits;
        if (known == null) {
            known = new Edits(spec);
            userEdits = known;
        }
        return known;
    }

    public SpecText spec() {
        return spec;
    }

    /** Whether a substitute may be used. It may not if a module that it depends on cannot be parsed. */
    public boolean isValid(String substitute) {
        return edits(substitute).isEmpty();
    }

    /** Whether a substitute for a theorem is still valid for one of its properties. */
    public boolean isValid(String substitute, TheoremProperty property) {
        Substitute entry = Substitute.named(substitute);
        Map<String, String> shipped = ShippedFingerprint.of(entry).parts();
        return isValid(substitute)
                || shipped.entrySet()
                        .containsAll(Fingerprint.parts(spec, entry, property).entrySet());
    }

    /** The names of the definitions that a substitute replaces, and that are unedited along with their dependencies. */
    public List<String> unedited(String substitute) {
        Substitute entry = Substitute.named(substitute);
        return entry.replaces().stream()
                .filter(root -> isValid(substitute) || isUnedited(entry, root))
                .map(root -> root.substring(root.indexOf('!') + 1))
                .toList();
    }

    private boolean isUnedited(Substitute entry, String root) {
        try {
            Map<String, String> parts = Fingerprint.parts(spec, entry, root);
            return !parts.isEmpty()
                    && ShippedFingerprint.of(entry).parts().entrySet().containsAll(parts.entrySet());
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    /** For a substitute that covers whole modules: whether it is still valid for this module and the modules that it imports. */
    public boolean isValidFor(String substitute, String module) {
        if (hasShippedText(substitute)) {
            return true;
        }
        Substitute entry = Substitute.named(substitute);
        Map<String, String> shipped = ShippedFingerprint.of(entry).parts();
        try {
            return !shipped.isEmpty()
                    && spec.modulesOf(module).stream()
                            .filter(name -> shipped.containsKey(name + ".tla"))
                            .map(name -> Fingerprint.hash(spec.module(name)))
                            .allMatch(hash -> shipped.containsValue(hash)
                                    || entry.released().contains(hash));
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    /** Whether the files that a substitute depends on are exactly as shipped. This parses nothing. */
    public boolean hasShippedText(String substitute) {
        return ShippedFingerprint.of(Substitute.named(substitute)).isOf(spec);
    }

    /** Names the edits that invalidate a substitute, and the substitute, on one line. */
    public String whyInvalid(String substitute) {
        return edits(substitute) + ", but " + Substitute.named(substitute).description();
    }

    /**
     * Checks that a substitute is valid, for a caller that cannot fall back to evaluating the spec's text.
     *
     * @throws NotEvaluated if the substitute is invalid
     */
    public void require(String substitute, String advice) {
        if (!isValid(substitute)) {
            throw new NotEvaluated(whyInvalid(substitute) + ": " + advice);
        }
    }

    /** The substitutes that a TLC model uses, given its module. */
    public List<String> ofModel(String module) {
        Set<String> modules = spec.modulesOf(module);
        return Substitute.all().stream()
                .filter(substitute -> !Collections.disjoint(substitute.models(), modules))
                .map(Substitute::name)
                .toList();
    }

    private String edits(String substitute) {
        // Not computeIfAbsent: parsing takes the parser's lock, which a thread that waits for this map may hold.
        String known = edits.get(substitute);
        if (known == null) {
            known = findEdits(Substitute.named(substitute));
            edits.put(substitute, known);
        }
        return known;
    }

    private String findEdits(Substitute substitute) {
        ShippedFingerprint shipped = ShippedFingerprint.of(substitute);
        if (shipped.isOf(spec)) {
            return "";
        }
        try {
            Map<String, String> parts = Fingerprint.parts(spec, substitute);
            return substitute.valid().contains(Fingerprint.of(parts)) ? "" : describe(shipped.parts(), parts);
        } catch (UncheckedIOException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            return "the spec has changed (" + cause.getMessage() + ")";
        }
    }

    private static String describe(Map<String, String> shipped, Map<String, String> parts) {
        Set<String> edited = new TreeSet<>();
        Set<String> addedOrRemoved = new TreeSet<>();
        Set<String> all = new TreeSet<>(parts.keySet());
        all.addAll(shipped.keySet());
        for (String part : all) {
            String before = shipped.get(part);
            String now = parts.get(part);
            String name = part.replaceFirst("^(\\w+)!([^/]*).*", "$2 in $1.tla");
            if (before == null || now == null) {
                addedOrRemoved.add(name);
            } else if (!now.equals(before)) {
                edited.add(name
                        + (now.endsWith(READS_MESSAGES)
                                ? " (it uses `messages` outside Send; to send nothing, write Send({}))"
                                : ""));
            }
        }
        Set<String> names = edited.isEmpty() ? addedOrRemoved : edited;
        return names.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
                + (names.size() > MAX_NAMED ? " and " + (names.size() - MAX_NAMED) + " more" : "")
                + (names.size() == 1 ? " has changed" : " have changed");
    }
}
