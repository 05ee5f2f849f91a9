package dev.checkedraft.validate;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.replay.tlc.TraceSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A row of {@code variant-styles.txt}, whose first lines explain the keys. */
record VariantStyle(String title, List<String> lines) {
    static Stream<VariantStyle> all() throws IOException {
        String table = Files.readString(Path.of("validator/src/test/resources/variant-styles.txt"));
        return Stream.of(table.strip().split("\n\n", -1))
                .skip(1)
                .map(row -> row.lines().toList())
                .map(lines -> new VariantStyle(lines.get(0), lines.subList(1, lines.size())));
    }

    List<String> values(String key) {
        return lines.stream()
                .filter(line -> line.startsWith(key + " "))
                .map(line -> line.substring(key.length()).strip())
                .toList();
    }

    boolean has(String key) {
        return !values(key).isEmpty();
    }

    String value(String key, String otherwise) {
        return has(key) ? values(key).get(0) : otherwise;
    }

    /** The calls that the behaviors consist of. */
    List<String> actions() {
        return Stream.of(List.of("StartElection(i)", "Propose(i, value)"), values("events"), values("next"))
                .flatMap(List::stream)
                .toList();
    }

    /** The constants of TLC's model. */
    Map<String, String> constants() {
        Map<String, String> constants =
                new TreeMap<>(Map.of("Server", "{n1}", "Value", "{v1}", "Nil", "Nil", "NoOp", "NoOp"));
        lines.stream()
                .filter(line -> Character.isUpperCase(line.charAt(0)))
                .map(line -> line.split(" +", 2))
                .forEach(pair -> constants.put(pair[0], pair[1]));
        return constants;
    }

    /** The text of the variant's modules, by file name. */
    Map<String, String> modules() {
        return Map.of(
                "Raft.tla", raft(),
                "RaftProperties.tla", edited("RaftProperties", "property"),
                "RaftMembershipProperties.tla", edited("RaftMembershipProperties", "members"),
                "ReplicatedLog.tla", String.join("\n", TraceSpec.BUILT_IN.source("ReplicatedLog")),
                "Helper.tla", "---- MODULE Helper ----\n" + String.join("\n", values("helper")) + "\n====");
    }

    /** The text of a built-in module, after the replacements that have this key. */
    private String edited(String module, String key) {
        String text = String.join("\n", TraceSpec.BUILT_IN.source(module));
        for (String edit : values(key)) {
            String[] sides = edit.split(" ==> ", 2);
            text = replace(text, sides[0], sides[1]);
        }
        return text;
    }

    private String raft() {
        String raft = edited("Raft", "replace");
        raft = replace(raft, "\nReceive(m) ==", "\n" + String.join("\n", values("add")) + "\nReceive(m) ==");
        if (has("extra")) {
            raft = replace(raft, "VARIABLE messages", "VARIABLES messages, extra");
            raft = replace(raft, "<<serverVars, messages>>", "<<serverVars, messages, extra>>");
            raft = replace(raft, "\nInit ==", "\nInit ==\n    /\\ extra = " + value("extra", ""));
        }
        if (has("next")) {
            StringBuilder next =
                    new StringBuilder("Next == (Original" + (has("extra") ? " /\\ UNCHANGED extra)" : ")"));
            for (String call : values("next")) {
                next.append(" \\/ (\\E i" + (call.endsWith("j)") ? ", j" : "") + " \\in Server : " + call + ")");
            }
            raft = replace(replace(raft, "\nNext ==", "\nOriginal =="), "\nSpec ==", "\n" + next + "\nSpec ==");
        }
        String theorem = has("claim") ? "THEOREM Spec => [][" + value("claim", "") + "]_vars\n" : "";
        return replace(raft, "THEOREM Safety", theorem + "THEOREM Safety");
    }

    private static String replace(String text, String old, String replacement) {
        assertTrue(text.contains(old), old);
        return text.replace(old, replacement);
    }

    @Override
    public String toString() {
        return title;
    }
}
