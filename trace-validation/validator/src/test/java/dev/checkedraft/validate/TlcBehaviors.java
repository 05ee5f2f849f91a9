package dev.checkedraft.validate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.spec.result.TlaValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Has TLC, in a JVM of its own, list every short behavior of a variant. A model module unfolds the transition graph into
 * a tree, with a variable that holds the events so far. It shares no code with the replays.
 */
final class TlcBehaviors {
    private static final Pattern EVENTS = Pattern.compile("(?ms)^/\\\\ events = (.*?)(?=^/\\\\ |^$)");

    private TlcBehaviors() {}

    /** Each behavior is a list of records, which have the keys of an event, and {@code holds} for the claim. */
    static List<List<TlaValue>> of(VariantStyle style, Path folder) throws IOException, InterruptedException {
        for (Map.Entry<String, String> module : style.modules().entrySet()) {
            Files.writeString(
                    folder.resolve(module.getKey()),
                    module.getValue().replace("\nSend(new) ==", "\nVARIABLE sent\nSend(new) == sent' = new /\\"));
        }
        Files.writeString(folder.resolve("Tree.tla"), """
                ---- MODULE Tree ----
                EXTENDS RaftProperties, TLC
                VARIABLE events
                Note(event) == events' = Append(events, event @@ [sent |-> sent', holds |-> [%s]_vars])
                TreeInit == Init /\\ HistoryInit /\\ events = << >> /\\ sent = {}
                TreeNext == Len(events) < %s /\\ (%s) /\\ HistoryNext
                ====
                """.formatted(
                        style.value("claim", "TRUE"),
                        style.value("depth", "3"),
                        style.actions().stream().map(call -> step(call, style)).collect(Collectors.joining(" \\/ "))));
        StringBuilder config = new StringBuilder("INIT TreeInit NEXT TreeNext CHECK_DEADLOCK FALSE CONSTANTS\n");
        for (Map.Entry<String, String> constant : style.constants().entrySet()) {
            String value = constant.getValue();
            config.append(constant.getKey() + (value.startsWith("<-") ? " " : " = ") + value + "\n");
        }
        Files.writeString(folder.resolve("Tree.cfg"), config);
        run(folder);
        List<List<TlaValue>> behaviors = new ArrayList<>();
        EVENTS.matcher(Files.readString(folder.resolve("states.dump")))
                .results()
                .forEach(found -> behaviors.add(((TlaValue.Tuple) TlaValue.parse(found.group(1))).elements()));
        return behaviors;
    }

    private static String step(String call, VariantStyle style) {
        String name = call.substring(0, call.indexOf('('));
        String event = switch (call.substring(name.length())) {
            case "(i)" -> "\\E i \\in Server : %s /\\ Note([event |-> \"%s\", node |-> i])";
            case "(i, j)" -> "\\E i, j \\in Server : %s /\\ Note([event |-> \"%s\", node |-> i, args |-> [j |-> j]])";
            case "(i, value)" ->
                "\\E i \\in Server, value \\in Value : %s /\\ Note([event |-> \"%s\", node |-> i, value |-> value])";
            case "(m)" ->
                "\\E m \\in messages : %s /\\ Note([event |-> \"Handle\" \\o m.type, node |-> m.to, msg |-> m])";
            default -> throw new IllegalArgumentException("unknown parameters: " + call);
        };
        boolean keepsExtra = style.has("extra") && !style.values("next").contains(call);
        return "(" + event.formatted(call + (keepsExtra ? " /\\ UNCHANGED extra" : ""), name) + ")";
    }

    private static void run(Path folder) throws IOException, InterruptedException {
        Path output = folder.resolve("output");
        Process tlc = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Xmx256m",
                        "-Djava.io.tmpdir=" + folder,
                        "-cp",
                        System.getProperty("java.class.path"),
                        "tlc2.TLC",
                        "-dump",
                        "states",
                        "Tree")
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        int exit = tlc.waitFor();
        assertEquals(0, exit, Files.readString(output));
    }
}
