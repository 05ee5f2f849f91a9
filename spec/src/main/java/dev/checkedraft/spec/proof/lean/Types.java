package dev.checkedraft.spec.proof.lean;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The table {@code types.txt}. It is not trusted: it can only choose among types whose values are values of TLA+, and Lean
 * rejects a choice that does not fit.
 */
final class Types {
    private static final String RECORD = "LogEntry|Commitment|Message|[A-Z][A-Za-z]*Rec";
    private static final Pattern LINE =
            Pattern.compile("(" + RECORD + "|variable|parameter|result|use) +(\\S+(?: +\\S+)*?) +: ([^τ]+)");
    private static final String SIMPLE =
            "\\b(Option ServerId|ServerId(?! →)|Int|Bool|String|ValueId|Configuration|Any|" + RECORD + ")\\b";
    private static final String COMPOUND = "Set τ|Seq τ|τ × τ|(?<=^|\\(|→ )ServerId → τ|\\(τ\\)";

    /** Lean converts these to larger types. A variable with one would stop a step that gives it another value, such as Nil. */
    private static final String CONVERTED = "variable .* : [( ]*((Set[( ]+){0,2}ServerId|Configuration)[) ]*";

    /** By the first word of a line, the types of its names. */
    private final Map<String, Map<String, String>> table = new LinkedHashMap<>();

    Types(List<String> lines) {
        // A record must be printed after those that it contains. Raft's come first, and the others in the table's
        // order.
        List.of("LogEntry", "Commitment", "Message").forEach(record -> table.put(record, new LinkedHashMap<>()));
        for (int k = 0; k < lines.size(); k++) {
            String line = lines.get(k).strip();
            Matcher parts = LINE.matcher(line);
            if (line.matches(CONVERTED)) {
                throw new IllegalArgumentException(
                        "types.txt:" + (k + 1)
                                + ": a variable needs a type that includes Nil or other values: write Option ServerId or ValueId");
            } else if (parts.matches() && isType(String.valueOf(parts.group(3)).replaceAll(SIMPLE, "τ"))) {
                for (String name : String.valueOf(parts.group(2)).split(" +", -1)) {
                    add(String.valueOf(parts.group(1)), name, String.valueOf(parts.group(3)), k + 1);
                }
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                throw new IllegalArgumentException(
                        "types.txt:" + (k + 1) + ": expected a line such as \"parameter servers : Set ServerId\"");
            }
        }
    }

    /** The names of parameters and results are only looked up, and never printed. */
    private void add(String kind, String name, String type, int line) {
        boolean isPrinted = kind.matches(RECORD) || kind.equals("variable");
        if (isPrinted && !Name.FIELD.fits(kind.matches(RECORD) ? name.replaceFirst("\\?$", "") : name)) {
            throw new IllegalArgumentException("types.txt:" + line
                    + ": expected a name that begins with a lowercase letter and does not end with _");
        }
        of(kind).put(name, type);
    }

    /** The names of the record types, in the order in which they are printed. */
    List<String> records() {
        List<String> records = new ArrayList<>(table.keySet());
        records.removeIf(kind -> !kind.matches(RECORD) || of(kind).isEmpty());
        return records;
    }

    private static boolean isType(String text) {
        String simpler = text.replaceAll(COMPOUND, "τ");
        return simpler.equals(text) ? text.equals("τ") : isType(simpler);
    }

    /** The types of the fields of a record, or of each "variable", "parameter" or "result". */
    Map<String, String> of(String kind) {
        return table.computeIfAbsent(kind, absent -> new LinkedHashMap<>());
    }

    String parameter(String owner, String name) {
        String field = field(name);
        String general = of("parameter").getOrDefault(name, field == null ? "Int" : field);
        return of("parameter").getOrDefault(owner + "." + name, general);
    }

    /** The type of a field with this name; null if no record has one. */
    @Nullable
    String field(String name) {
        String record = record(Set.of(name), false);
        return record == null ? null : of(record).get(declared(record, name));
    }

    /** The first record that can have these fields, and if {@code only}, can lack all others; null if there is none. */
    @Nullable
    String record(Set<String> fields, boolean only) {
        for (String record : records()) {
            Set<String> all = of(record).keySet();
            if (fields.stream().allMatch(field -> all.contains(declared(record, field)))
                    && (!only || all.stream().allMatch(field -> field.endsWith("?") || fields.contains(field)))) {
                return record;
            }
        }
        return null;
    }

    /** The name of a field in the table: with a question mark if it may be missing. */
    String declared(String record, String field) {
        return of(record).containsKey(field) ? field : field + "?";
    }

    /** The records and the state, in Lean. A field that may be missing is an Option, and is open where it is missing. */
    String print() {
        StringBuilder out = new StringBuilder("import Trusted.Constants\nnamespace Tla\nvariable [Constants]\n");
        for (String record : records()) {
            StringBuilder selectors = new StringBuilder();
            out.append("\nstructure %s where\n".formatted(record));
            of(record).forEach((field, type) -> {
                if (field.endsWith("?")) {
                    out.append("  «%s» : Option (%s) := Option.none\n".formatted(field, type));
                    selectors.append("def %1$s.«%2$s» (ρ : %1$s) := ρ.«%2$s?».getD (Tla.unspecified (ρ, \"%2$s\"))\n"
                            .formatted(record, field.replace("?", "")));
                } else {
                    out.append("  «%s» : %s\n".formatted(field, type));
                }
            });
            out.append("  deriving DecidableEq, Inhabited\ninstance : IsRecord %s := {}\n".formatted(record));
            out.append(selectors);
        }
        out.append("\nstructure State where\n");
        of("variable").forEach((name, type) -> out.append("  «%s» : %s\n".formatted(name, type)));
        return out.toString();
    }
}
