package dev.checkedraft.lockstep;

import dev.checkedraft.lockstep.protocol.BadLineException;
import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.Field;
import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.JavaServer;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.protocol.Tokens;
import dev.checkedraft.lockstep.scenario.TestCase;
import dev.checkedraft.port.ShortText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Formats a {@link PortDifference} for the report: its inputs, and the fields in which the answers differ. */
public final class DifferenceText {
    private static final int FIRST_INPUTS_SHOWN = 5;
    private static final int LAST_INPUTS_SHOWN = 35;
    private static final int MAX_FIELDS_SHOWN = 3;
    private static final int MAX_VALUE_LENGTH = 600;
    private static final String HAS_OUTPUT = " hasOutput";

    /** The names of the answer fields that hold hex-encoded packets or records. */
    private static final Set<String> ENCODED_FIELDS = Set.of("bytes", "header", "save", "packets");

    private DifferenceText() {}

    /** The report lines: the inputs, then the port's failure or the fields in which the last answer differs. */
    public static List<String> of(PortDifference difference) {
        TestCase testCase = difference.testCase();
        ServerPort.Failed failure = difference.failure();
        List<String> lines = new ArrayList<>(difference.breaksProtocol() ? List.of() : listInputs(testCase.inputs()));
        if (failure != null) {
            lines.addAll(failure.lines());
            return lines;
        }
        JavaServer server = new JavaServer();
        String java = "";
        for (String input : testCase.inputs()) {
            java = server.answer(input);
        }
        lines.addAll(diffFields("the last answer", java, difference.answer()));
        return lines;
    }

    /**
     * Replays the case on the port, and describes how the next status and outputs differ from the Java server's. This
     * helps because the first difference is often just the {@code hasOutput} flag.
     *
     * @param features the features that the extra status and output calls may use
     */
    public static List<String> consequences(PortDifference difference, ServerPort port, Set<Feature> features) {
        TestCase testCase = difference.testCase();
        TestCase extended = TestCase.validPrefix(withProbes(testCase, features), features);
        if (extended.size() <= testCase.size() || !difference.answer().startsWith(Line.OK)) {
            return List.of();
        }
        List<String> lines = new ArrayList<>();
        try {
            testCase.inputs().forEach(port::ask);
            String when = "the next ";
            // "saved" is sent only while the two servers agree, since otherwise the port may have no pending Save.
            boolean savesAgree =
                    hasSave(difference.answer()) == hasSave(testCase.answers().getLast());
            for (int k = testCase.size(); k < extended.size(); k++) {
                String input = extended.inputs().get(k);
                if (input.equals("saved") && !(savesAgree && lines.isEmpty())) {
                    break;
                }
                String expected = extended.answers().get(k).replace(HAS_OUTPUT, "");
                String actual = Line.withoutComment(port.ask(input)).replace(HAS_OUTPUT, "");
                // If the first extra call repeats the case's last input, it would show the reported difference again.
                boolean isAlreadyShown =
                        k == testCase.size() && input.equals(testCase.inputs().get(k - 1));
                if (!expected.equals(actual) && !isAlreadyShown) {
                    lines.addAll(diffFields(when + input, expected, actual));
                }
                if (!actual.startsWith(Line.OK)) {
                    break;
                }
                when = input.equals("saved") ? "after saved, the next " : when;
            }
        } catch (ServerPort.Failed e) {
            lines.addAll(e.lines());
        }
        return Collections.unmodifiableList(lines);
    }

    private static boolean hasSave(String answer) {
        return Line.of(answer).fields().containsKey("save");
    }

    /**
     * The case's inputs plus calls that fetch the status and output. These complete up to two Saves (disk writes),
     * because a pending Save may hold back output.
     */
    private static List<String> withProbes(TestCase testCase, Set<Feature> features) {
        JavaServer java = new JavaServer();
        List<String> inputs = new ArrayList<>(testCase.inputs());
        inputs.forEach(java::answer);
        String status = features.contains(Feature.REPLICATION) ? "status" : "role";
        for (String probe : List.of(status, "takeOutput", "saved", status, "takeOutput", "saved", "takeOutput")) {
            if (!java.isRunning() || !java.answer(probe).startsWith(Line.OK)) {
                break;
            }
            inputs.add(probe);
        }
        return inputs;
    }

    /** Lists the inputs with their numbers and decoded packets and records. The middle of a long case is omitted. */
    private static List<String> listInputs(List<String> inputs) {
        List<String> lines = new ArrayList<>();
        for (int k = 0; k < inputs.size(); k++) {
            if (k < FIRST_INPUTS_SHOWN || k >= inputs.size() - LAST_INPUTS_SHOWN) {
                lines.add(String.format(Locale.ROOT, "%4d  %s", k + 1, decodeInput(inputs.get(k))));
            } else if (k == FIRST_INPUTS_SHOWN) {
                lines.add("      ...");
            }
        }
        return lines;
    }

    /** The input's text for the report, with any packets or records in it decoded into their fields. */
    private static String decodeInput(String text) {
        Line input = Line.of(text);
        int position = switch (input.head()) {
            case "packet", "record", "sum", "toTable", "fromTable" -> 0;
            case "receive", "receiveSnapshot", "reportSnapshot" -> 0;
            case "open" -> 2;
            default -> -1;
        };
        if (position >= 0) {
            List<String> tokens = Tokens.items(input.argument(position));
            input.tokens().set(position, Tokens.list(tokens, token -> format(Formats.readHex(token))));
        }
        return ShortText.of(input.toString(), MAX_VALUE_LENGTH);
    }

    private static String format(Field parsed) {
        return "<" + parsed.name() + " "
                + parsed.parts().stream()
                        .filter(part -> !part.name().equals("kind"))
                        .map(part -> part.name() + "=" + part)
                        .collect(Collectors.joining(" "))
                + ">";
    }

    /** Describes the first few fields in which two answers differ, at most one per packet or record. */
    private static List<String> diffFields(String subject, String java, String port) {
        Line expected = Line.of(java);
        Line actual = Line.of(port);
        if (!expected.head().equals(actual.head())) {
            return pair(subject + " differs in its first token", java, port);
        }
        Map<String, String> expectedValues = valuesByPath(expected);
        Map<String, String> actualValues = valuesByPath(actual);
        Set<String> paths = new LinkedHashSet<>(expectedValues.keySet());
        paths.addAll(actualValues.keySet());
        List<String> shownPrefixes = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        for (String path : paths) {
            String javaValue = expectedValues.getOrDefault(path, "(absent)");
            String portValue = actualValues.getOrDefault(path, "(absent)");
            if (!javaValue.equals(portValue)
                    && shownPrefixes.size() < MAX_FIELDS_SHOWN
                    && shownPrefixes.stream().noneMatch(path::startsWith)) {
                // Showing "packets[1].term" hides the rest of "packets[1].", and showing "packets" hides all packets.
                shownPrefixes.add(path.replaceAll("\\..*", "") + (path.contains(".") ? "." : ""));
                lines.addAll(pair(subject + " differs in " + path, javaValue, portValue));
            }
        }
        return lines.isEmpty() ? pair(subject + " differs in the order or spelling of its tokens", java, port) : lines;
    }

    private static List<String> pair(String title, String java, String port) {
        return List.of(
                title + ":",
                "  Java: " + ShortText.of(java, MAX_VALUE_LENGTH),
                "  port: " + ShortText.of(port, MAX_VALUE_LENGTH));
    }

    /** An answer's values by path, such as {@code packets[1].term}, with packets and records decoded. */
    private static Map<String, String> valuesByPath(Line answer) {
        Map<String, String> values = new LinkedHashMap<>();
        answer.fields().forEach((key, value) -> {
            try {
                values.putAll(ENCODED_FIELDS.contains(key) ? decoded(key, Tokens.items(value)) : Map.of(key, value));
            } catch (BadLineException e) {
                values.put(key, value);
            }
        });
        answer.tokens().stream().filter(flag -> !flag.isEmpty()).forEach(flag -> values.put(flag, "(present)"));
        return values;
    }

    private static Map<String, String> decoded(String key, List<String> tokens) {
        List<Field> parsed = tokens.stream().map(Formats::readHex).toList();
        Map<String, String> values = new LinkedHashMap<>();
        values.put(key, parsed.stream().map(DifferenceText::title).collect(Collectors.joining(", ")));
        for (int k = 0; k < parsed.size(); k++) {
            String root = key.equals("packets") ? key + "[" + k + "]" : key;
            parsed.get(k).visit(root, (path, field) -> {
                // Scalars and lists are compared whole. A struct is skipped, so that its differing field is named.
                if (!field.isGroup()) {
                    values.put(path, field.toString());
                }
            });
            values.put(root + ".hex", tokens.get(k));
        }
        return values;
    }

    private static String title(Field parsed) {
        String to = parsed.tokenOf("to");
        String corruption = parsed.tokenOf(Formats.CORRUPTION);
        return parsed.name() + (to.isEmpty() ? "" : " to " + to) + (corruption.isEmpty() ? "" : " with " + corruption);
    }
}
