package dev.checkedraft.lockstep.protocol;

import dev.checkedraft.text.Utf8;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The decoder's validity rules from FORMATS.md, implemented independently of the server's code. */
enum Rule {
    WHOLE,
    NUMBER,
    FLAG,
    TEXT,
    NAMES,
    VOTERS,
    SNAPSHOT,
    TARGET,
    ENTRY,
    ADDRESS,
    VOTE,
    APPEND,
    INSTALL,
    VOTED_FOR("votedFor"),
    STORED_SNAPSHOT("storedSnapshot"),
    FIRST_ENTRY("first entry");

    private final String label;

    Rule() {
        label = name().toLowerCase(Locale.ROOT);
    }

    Rule(String label) {
        this.label = label;
    }

    String label() {
        return label;
    }

    /** For truncated bytes or invalid text, only that rule is reported. */
    static List<Rule> brokenBy(byte[] bytes) {
        Field whole = Formats.read(bytes);
        if (!whole.tokenOf(Formats.CORRUPTION).isEmpty()) {
            return List.of(WHOLE);
        }
        List<Field> fields = new ArrayList<>(List.of(whole));
        whole.visit("", (path, field) -> fields.add(field));
        if (!fields.stream().allMatch(field -> TEXT.holds(field, bytes))) {
            return List.of(TEXT);
        }
        return Stream.of(values())
                .filter(rule -> !fields.stream().allMatch(field -> rule.holds(field, bytes)))
                .toList();
    }

    private boolean holds(Field field, byte[] bytes) {
        String type = field.type();
        String kind = type.isEmpty() ? field.name() : "";
        return switch (this) {
            case WHOLE -> true;
            case NUMBER -> !beginsWithNumber(field) || isGoodNumber(field, bytes);
            case FLAG ->
                type.equals("flag")
                        ? field.token().matches("[01]")
                        : !type.startsWith("optional") || field.parts().size() < 2;
            case TEXT -> !(type.equals("text") || type.equals("name")) || isGoodText(field, bytes);
            case NAMES -> !type.equals("names") || (!field.parts().isEmpty() && ascend(names(field)));
            case VOTERS -> !type.equals("voters") || areGoodVoters(field);
            case SNAPSHOT -> !type.equals("snapshot") || isPosition(field, "index", "term");
            case TARGET -> !(type.equals("prefix") || kind.equals("Install")) || hasGoodTarget(field);
            case ENTRY -> !type.equals("entry") || number(field, "term") >= 1;
            case ADDRESS -> kind.isEmpty() || bytes[0] != 1 || isGoodAddress(field);
            case VOTE -> !(kind.equals("Vote") || kind.equals("NamedVote")) || isGoodVote(field);
            case APPEND -> !kind.equals("Append") || isGoodAppend(field);
            case INSTALL ->
                !(kind.equals("Install") || kind.equals("UseSnapshot"))
                        || number(part(field, "snapshot"), "term") <= number(field, "term");
            case VOTED_FOR ->
                !field.tokenOf("currentTerm").equals("0")
                        || part(field, "votedFor").parts().isEmpty();
            case STORED_SNAPSHOT -> !(kind.equals("record") || kind.equals("header")) || hasGoodSnapshot(field);
            case FIRST_ENTRY ->
                kind.equals("record of start")
                        ? number(field, "from") >= 1
                        : !kind.equals("record") || hasGoodEntries(field);
        };
    }

    private static Field part(Field group, String name) {
        return group.parts().stream()
                .filter(part -> part.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static long number(Field group, String name) {
        return Tokens.number(group.tokenOf(name));
    }

    /** All but groups do: a list with its count, a text with its length. */
    private static boolean beginsWithNumber(Field field) {
        return !field.type().isEmpty() && !Formats.GROUPS.containsKey(field.type());
    }

    private static int endOfNumber(Field field, byte[] bytes) {
        return IntStream.range(field.from(), field.to())
                        .filter(k -> bytes[k] >= 0)
                        .findFirst()
                        .orElseThrow()
                + 1;
    }

    private static boolean isGoodNumber(Field field, byte[] bytes) {
        int end = endOfNumber(field, bytes);
        boolean isShortest = end == field.from() + 1 || bytes[end - 1] != 0;
        return isShortest && (!field.type().equals("number") || Tokens.number(field.token()) < 1L << 59);
    }

    private static boolean isGoodText(Field field, byte[] bytes) {
        int from = endOfNumber(field, bytes);
        return Utf8.isValid(bytes, from, field.to() - from)
                && (from < field.to() || field.type().equals("text"));
    }

    private static List<String> names(Field names) {
        return names.parts().stream().map(name -> Tokens.name(name.token())).toList();
    }

    /** Java compares strings by their UTF-16 code units. */
    private static boolean ascend(List<String> texts) {
        return texts.equals(texts.stream().sorted().distinct().toList());
    }

    private static boolean areGoodVoters(Field voters) {
        List<String> texts = voters.parts().stream()
                .map(set -> "[" + String.join(", ", names(set)) + "]")
                .toList();
        return (texts.size() == 1 || texts.size() == 2) && ascend(texts);
    }

    private static boolean isPosition(Field group, String index, String term) {
        return (number(group, index) == 0) == (number(group, term) == 0);
    }

    private static boolean hasGoodTarget(Field group) {
        List<String> target = names(part(group, "target"));
        return part(part(group, "snapshot"), "voters").parts().stream()
                .anyMatch(set -> names(set).equals(target));
    }

    private static boolean isGoodAddress(Field packet) {
        return number(packet, "cluster") < 1L << 32
                && number(packet, "term") >= 1
                && !packet.tokenOf("from").equals(packet.tokenOf("to"));
    }

    private static boolean isGoodVote(Field vote) {
        return isPosition(vote, "lastLogIndex", "lastLogTerm") && number(vote, "lastLogTerm") < number(vote, "term");
    }

    private static boolean isGoodAppend(Field append) {
        List<Long> terms = new ArrayList<>(List.of(number(append, "prevLogTerm")));
        part(append, "entries").parts().forEach(entry -> terms.add(number(entry, "term")));
        terms.add(number(append, "term"));
        return isPosition(append, "prevLogIndex", "prevLogTerm")
                && terms.equals(terms.stream().sorted().toList());
    }

    private static long prefixIndex(Field header) {
        return number(part(part(header, "prefix"), "snapshot"), "index");
    }

    private static boolean hasGoodSnapshot(Field header) {
        Field snapshot = part(header, "snapshot");
        long index = number(snapshot, "index");
        return prefixIndex(header) <= index
                && index <= number(header, "lastIndex")
                && number(snapshot, "lastCommand") <= index
                && (index > 0 || part(snapshot, "name").parts().isEmpty());
    }

    private static boolean hasGoodEntries(Field record) {
        return number(record, "lastIndex") - part(record, "entries").parts().size() >= prefixIndex(record);
    }
}
