package dev.checkedraft.spec.substitute;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A substitute's fingerprint in the shipped spec, from the generated {@code fingerprints.txt}. It saves parsing files
 * that are unchanged, and shows which definitions were edited. It cannot make a substitute valid.
 *
 * @param files the files from which it was computed
 * @param textHash the hash of their exact text
 */
record ShippedFingerprint(List<String> files, String textHash, Map<String, String> parts) {

    static final String FILE = "fingerprints.txt";

    /** The standard modules that the shipped files import. A local file would take their place. */
    private static final List<String> STANDARD =
            List.of("Naturals.tla", "Integers.tla", "Sequences.tla", "FiniteSets.tla");

    private static final Map<String, Map<String, String>> ENTRIES = Sections.read(FILE);

    /** The shipped fingerprint of a substitute; an empty one if substitutes.txt does not list that fingerprint as valid. */
    static ShippedFingerprint of(Substitute substitute) {
        Map<String, String> fields = ENTRIES.getOrDefault(substitute.name(), Map.of());
        Map<String, String> parts = new TreeMap<>();
        for (String part : Sections.words(fields, "parts")) {
            int split = part.lastIndexOf('=');
            parts.put(part.substring(0, split), part.substring(split + 1));
        }
        return substitute.valid().contains(Fingerprint.of(parts))
                ? new ShippedFingerprint(Sections.words(fields, "files"), fields.getOrDefault("text", ""), parts)
                : new ShippedFingerprint(List.of(), "", Map.of());
    }

    boolean isOf(SpecText spec) {
        return spec.hash(files).equals(textHash)
                && STANDARD.stream().allMatch(file -> spec.read(file).isEmpty());
    }
}
