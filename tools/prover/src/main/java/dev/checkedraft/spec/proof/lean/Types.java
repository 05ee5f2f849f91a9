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
 * The Lean types of a spec's variables, record fields and parameters, as read from {@code types.txt}. That file is not
 * trusted: it can only choose among types whose values are TLA+ values, and Lean rejects a choice that does not fit.
 */
final class Types {
    private static final String RECORD = "LogEntry|Commitment|Message|[A-Z][A-Za-z]*Rec";
    private static final Pattern LINE =
            Pattern.compile("(" + RECORD + "|variable|parameter|result|use) +(\\S+(?: +\\S+)*?) +: ([^τ]+)");
    private static final String SIMPLE =
            "\\b(Option ServerId|ServerId(?! →)|Int|Bool|String|ValueId|Configuration|Any|" + RECORD + ")\\b";
    private static final String COMPOUND = "Set τ|Seq τ|τ × τ|(?<=^|\\(|→ )ServerId → τ|\\(τ\\)";

    /**
     * Matches a variable whose type is too narrow, such as {@code ServerId}. Lean would coerce the variable to a larger
     * type in an equation, which would silently disable a step that assigns it another value, such as Nil.
     */
    private static final String CONVERTED = "variable .* : [( ]*((Set[( ]+){0,2}ServerId|Configuration)[) ]*";

    /**
     * The type of each name, grouped by its line's first word: a record type, "variable", "parameter", "result" or
     * "use".
     */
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

    /** Adds one name's type. Only the names of variables and fields are validated, since no other name is printed. */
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

    /**
     * The types by name for one kind of line: a record type's fields, or "variable", "parameter", "result" or "use".
     */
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

    /**
     * The first record type that has all these fields and, if {@code only} is true, whose other fields are all
     * optional; null if there is none.
     */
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

    /** A field's name as {@code types.txt} declares it, which ends in "?" if the field is optional. */
    String declared(String record, String field) {
        return of(record).containsKey(field) ? field : field + "?";
    }

    /**
     * The Lean structures for the record types and the state. An optional field is an {@code Option}, and selecting a
     * missing field gives an unspecified value.
     */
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
