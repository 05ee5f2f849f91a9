package dev.checkedraft.cli;

import static dev.checkedraft.cli.CommandRun.raft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Checks the page of {@code raft render}: its events, arrows and marks, and that text in a trace cannot inject HTML.
 */
class RenderCommandTest {
    private static final String PLANTED = "</script><script>alert(1)</script><img src=x onerror='alert(2)'>\"&<!--";

    private static final Path MODEL = Path.of("../tools/cli/src/main/resources/dev/checkedraft/report/picture/model.js")
            .toAbsolutePath();

    private static final Path RUNNER =
            Path.of("../tools/cli/src/test/resources/picture/model-test.js").toAbsolutePath();

    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    static Path runs;

    @TempDir
    Path dir;

    private static Path trace;
    private static List<String> lines;

    @BeforeAll
    static void simulate() throws IOException {
        trace = runs.resolve("run.ndjson");
        CommandRun run = raft(
                "simulate",
                "--seed=3",
                "--steps=4000",
                "--drop=0.08",
                "--duplicate=0.05",
                "--crash=0.01",
                "-o",
                trace.toString());
        assertEquals(0, run.exit(), run.err());
        lines = Files.readAllLines(trace);
    }

    private String render(Path file, int exit) throws IOException {
        Path page = dir.resolve("page.html");
        CommandRun run = raft("render", file.toString(), "-o", page.toString());
        assertEquals(exit, run.exit(), run.out() + run.err());
        return Files.readString(page);
    }

    private Path write(String name, List<String> text) throws IOException {
        return Files.write(dir.resolve(name), text);
    }

    private static String between(String page, String start, String end) {
        int from = page.indexOf(start);
        assertTrue(from >= 0, start);
        return page.substring(from + start.length(), page.indexOf(end, from + start.length()));
    }

    /** Unpacks the data of the page's script: a line of JSON with the rows and arrows, then the trace. */
    private static List<String> unpackedData(String page) throws IOException {
        byte[] bytes = Base64.getDecoder().decode(between(page, "id=\"data\">", "</script>"));
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
    }

    private static JsonNode data(String page) throws IOException {
        return JSON.readTree(unpackedData(page).get(0));
    }

    private static int count(String text, String what) {
        return (int) Pattern.compile(what).matcher(text).results().count();
    }

    /** The trace with a commitIndex in this line that no step of the spec leads to. */
    private static List<String> divergent(int line) {
        List<String> text = new ArrayList<>(lines);
        text.set(line - 1, text.get(line - 1).replaceFirst("\"state\":\\{", "\"state\":{\"commitIndex\":99999,"));
        return text;
    }

    private static int lineOfElection() {
        for (int k = 200; k < lines.size(); k++) {
            if (lines.get(k).contains("StartElection")) {
                return k + 1;
            }
        }
        throw new AssertionError("no election late in the run");
    }

    @Test
    void pageHasTheLineAndGradeOfTheTextReport() throws IOException {
        int line = lineOfElection();
        Path wrong = write("wrong.ndjson", divergent(line));
        Path other = dir.resolve("other.html");
        String text =
                raft("validate", wrong.toString(), "--html", other.toString()).out();
        for (String page : List.of(render(wrong, 1), Files.readString(other))) {
            assertTrue(between(page, "<h1>", "</h1>").contains("line " + line + " "));
            assertEquals(between(text, "grade: ", ":"), between(page, "<b>Grade</b> ", ":"));
        }
    }

    /** The trace leaves open whom c voted for. */
    @Test
    void strictIsUndecidedIfSafetyWasNotChecked() throws IOException {
        Path open = write(
                "open.ndjson",
                List.of(
                        "{\"format\":\"checked-raft-trace\",\"version\":1,\"servers\":[\"a\",\"b\",\"c\"]}",
                        "{\"event\":\"StartElection\",\"node\":\"a\"}",
                        "{\"event\":\"StartElection\",\"node\":\"b\"}",
                        "{\"event\":\"HandleRequestVote\",\"node\":\"c\"}"));
        CommandRun run = raft(
                "render",
                "--strict",
                open.toString(),
                "-o",
                dir.resolve("open.html").toString());
        assertEquals(3, run.exit(), run.out());
        assertTrue(run.out().contains("safety was checked after only 2 of 3 events"), run.out());
    }

    @Test
    void firstRestartIsNotMarkedAsCrash() throws IOException {
        String page = render(
                write(
                        "first.ndjson",
                        List.of(
                                "{\"format\":\"checked-raft-trace\",\"version\":1,\"servers\":[\"a\"],\"observes\":[]}",
                                "{\"event\":\"Restart\",\"node\":\"a\"}",
                                "{\"event\":\"StartElection\",\"node\":\"a\"}",
                                "{\"event\":\"Propose\",\"node\":\"a\",\"value\":\"x\u202ey\"}",
                                "{\"event\":\"Restart\",\"node\":\"a\"}")),
                0);
        JsonNode rows = data(page).get("rows");
        assertFalse(rows.get(0).toString().contains("after a crash"), rows.toString());
        assertTrue(rows.get(3).toString().contains("after a crash"), rows.toString());
        assertEquals("x\\u202ey", rows.get(2).get(2).asString());
        assertFalse(page.contains("\u202e"), "in the page's own text");
    }

    @Test
    void drawsArrowFromSendToEachReceipt() throws IOException {
        JsonNode data = data(render(trace, 0));
        List<JsonNode> events = new ArrayList<>();
        for (String line : lines.subList(1, lines.size())) {
            events.add(JSON.readTree(line));
        }
        int sends = 0;
        int receipts = 0;
        for (JsonNode event : events) {
            String action = event.get("event").asString();
            sends += switch (action) {
                case "StartElection" -> 2;
                case "SendAppendEntries", "HandleRequestVote", "HandleAppendEntries" -> 1;
                default -> 0;
            };
            receipts += action.startsWith("Handle") ? 1 : 0;
        }
        Set<String> messages = new HashSet<>();
        Set<Integer> handling = new TreeSet<>();
        int again = 0;
        for (JsonNode arrow : data.get("arrows")) {
            int from = arrow.get(0).asInt();
            int to = arrow.get(1).asInt();
            assertTrue(from >= 0, "an arrow without a sender: " + arrow);
            boolean first = messages.add(from + " " + arrow.get(3) + arrow.get(4));
            assertEquals(!first, arrow.get(5).asInt() == 1 && to >= 0, "marked as a repeated delivery: " + arrow);
            again += first ? 0 : 1;
            if (to < 0) {
                continue;
            }
            assertTrue(from < to && handling.add(to), arrow.toString());
            JsonNode message = events.get(to).get("msg");
            JsonNode sender = events.get(from);
            JsonNode sent = sender.get(sender.get("event").asString().startsWith("Send") ? "msg" : "sent");
            assertEquals(message.get("from"), sender.get("node"));
            sent.propertyNames().forEach(name -> {
                if (!Set.of("from", "to", "type").contains(name)) {
                    assertEquals(message.get(name), sent.get(name), arrow.toString());
                }
            });
        }
        assertEquals(sends, messages.size(), "messages");
        assertEquals(receipts, handling.size(), "receipts");
        assertTrue(again > 10 && sends - receipts + again > 10, "some came twice, some never: " + again);
    }

    @Test
    void listsFirstEventsWithoutScripts() throws IOException {
        List<String> first = lines.subList(0, 51);
        String page = render(write("short.ndjson", first), 0);
        String drawn = between(page, "<div id=\"stretch\">", "</section>");
        assertEquals(50, count(drawn, "<li "));
        assertEquals(count(String.join("", first), "\"role\":\"Leader\""), count(drawn, ">elected<"));
        assertEquals(count(String.join("", first), "\"event\":\"Restart\""), count(drawn, ">after a crash<"));
        String elsewhere = page.replace("http://www.w3.org/2000/svg", "");
        assertEquals(0, count(elsewhere, "https?:|src=|@import|<link"), "what would need a network");
        assertEquals(60, count(between(render(trace, 0), "<div id=\"stretch\">", "</section>"), "<li "));
    }

    @Test
    void opensAtDivergenceWithExplanation() throws IOException {
        int line = lineOfElection();
        Path file = write("bad.ndjson", divergent(line));
        String page = render(file, 1);
        assertEquals(line - 2, data(page).get("decisive").asInt());
        CommandRun verdict = raft("validate", file.toString());
        String headline = verdict.outLines().get(0);
        assertTrue(headline.contains("commitIndex"), headline);
        assertTrue(page.contains(headline.replace("'", "&#39;")), headline);
        assertTrue(page.contains("<h3>StartElection in Raft.tla</h3>"));
        assertTrue(page.contains("<th scope=\"row\">commitIndex</th><td class=\"wrong\">99999</td>"));
        String drawn = between(page, "<div id=\"stretch\">", "</section>");
        assertEquals(1, count(drawn, "<li id=\"e" + (line - 1) + "\" class=\"wrong\""));
        assertEquals(lines.size() - 1, data(page).get("rows").size(), "later events are drawn, too");
    }

    @Test
    void showsTheMembershipModuleIfVotersCanChange() throws IOException {
        Path file = write(
                "members.ndjson",
                List.of(
                        "{\"format\":\"checked-raft-trace\",\"version\":3,\"servers\":[\"a\",\"b\"],"
                                + "\"voters\":[[\"a\",\"b\"]],\"votersTakeEffect\":\"appended\"}",
                        "{\"event\":\"Propose\",\"node\":\"a\",\"value\":\"x\"}"));
        String page = render(file, 1);
        assertTrue(page.contains("<h3>Propose in RaftMembership.tla</h3>"));
        assertTrue(page.contains("role[i] = Raft!Leader"));
    }

    @Test
    void marksFalseConditionInSpec() throws IOException {
        String propose = lines.stream()
                .filter(line -> line.contains("\"Propose\""))
                .findFirst()
                .orElseThrow();
        Path file = write("follower.ndjson", List.of(lines.get(0), propose));
        String page = render(file, 1);
        String marked = between(page, "<mark>", "</mark>");
        assertTrue(marked.contains("role["), marked);
        assertTrue(page.contains("<em>false: role["), marked);
    }

    /** Uses values and a file name with text that would end a script or begin a tag. */
    @Test
    void escapesTextOfTrace() throws IOException {
        List<String> planted = new ArrayList<>();
        String value = null;
        for (String line : lines) {
            JsonNode event = JSON.readTree(line);
            if (value == null && event.has("value")) {
                value = event.get("value").asString();
            }
            planted.add(
                    value == null
                            ? line
                            : line.replace(
                                    "\"value\":\"" + value + "\"", "\"value\":" + JSON.writeValueAsString(PLANTED)));
        }
        for (boolean diverges : List.of(false, true)) {
            List<String> text = new ArrayList<>(planted);
            if (diverges) {
                int at = 0;
                while (!text.get(at).contains("\"Propose\"")) {
                    at++;
                }
                text.set(
                        at,
                        text.get(at)
                                .replaceFirst(",\"state\":", ",\"state\":{\"votedFor\":null},\"s\":")
                                .replaceFirst(",\"s\":.*", "}"));
            }
            String page = render(write("x<b>'\"&.ndjson", text), diverges ? 1 : 0);
            String low = page.toLowerCase(Locale.ROOT);
            assertEquals(3, count(low, "<script"), "scripts");
            assertEquals(3, count(low, "</script"), "ends of scripts");
            assertFalse(low.contains("<img") || low.contains("<!--") || low.contains("x<b>"), "tags");
            assertTrue(page.contains("<title>x&lt;b&gt;&#39;&quot;&amp;.ndjson"), "the name is there");
            assertTrue(page.contains("&lt;/script&gt;&lt;script&gt;al"), "the value is drawn");
            List<String> unpackedData = unpackedData(page);
            assertEquals(text.size() + 1, unpackedData.size());
            for (int k = 1; k < text.size(); k++) {
                assertEquals(JSON.readTree(text.get(k)), JSON.readTree(unpackedData.get(k + 1)), "line " + (k + 1));
            }
        }
    }

    @Test
    void unreadableTraceExitsWith2AndKeepsOldPage() throws IOException {
        Path page = Files.writeString(dir.resolve("page.html"), "before");
        List<String> broken = new ArrayList<>(lines.subList(0, 20));
        broken.add("{\"event\":");
        for (String file : List.of(write("broken.ndjson", broken).toString(), dir + "/missing.ndjson")) {
            CommandRun run = raft("render", file, "-o", page.toString());
            assertEquals(2, run.exit(), run.out() + run.err());
            assertEquals(1, run.err().lines().count(), run.err());
            assertTrue(run.err().contains(file), run.err());
            assertEquals("before", Files.readString(page));
            assertEquals(2, raft("validate", "--html", page.toString(), file).exit());
            assertEquals("before", Files.readString(page));
        }
        assertFalse(Files.exists(dir.resolve("page.html.new")));
        CommandRun nowhere = raft("render", trace.toString(), "-o", dir + "/none/page.html");
        assertEquals(2, nowhere.exit(), nowhere.err());
        assertEquals(2, raft("render", trace.toString()).exit());
    }

    @Test
    void validateWritesSamePage() throws IOException {
        Path file = write("bad.ndjson", divergent(lineOfElection()));
        String page = render(file, 1);
        Path other = dir.resolve("other.html");
        CommandRun run = raft("validate", "--html", other.toString(), file.toString());
        assertEquals(1, run.exit(), run.err());
        assertEquals(page, Files.readString(other));
        CommandRun two = raft("validate", "--html", other.toString(), file.toString(), trace.toString());
        assertEquals(2, two.exit());
        assertTrue(two.err().contains("--html renders one trace"), two.err());
    }

    /** Runs the page's model.js in Node.js, and compares its results with a naive computation. */
    @Test
    void scriptModelMatchesNaiveModel() throws IOException, InterruptedException {
        String out = runModelTest(trace);
        assertTrue(out.matches("[1-9]\\d{3,} states, [1-9]\\d{2,} crossings, 0 changes of voters\\s*"), out);
    }

    /** Compares voters and quorums, too, in a run with membership changes and joint consensus. */
    @Test
    void scriptModelTracksVotersAndQuorums() throws IOException, InterruptedException {
        Path members = dir.resolve("members.ndjson");
        // In this run, a configuration is removed from a log.
        String run = "simulate --members --nodes 5 --seed 1 --steps 4000 --drop 0.05 --crash 0.01 --partition 0.02 -o ";
        assertEquals(0, raft((run + members).split(" ")).exit());
        assertTrue(count(Files.readString(members), "\"ChangeVoters\".*\\],\\[") > 0, "no joint consensus");
        String out = runModelTest(members);
        assertTrue(out.matches("[1-9]\\d{3,} states, [1-9]\\d{2,} crossings, [1-9]\\d+ changes of voters\\s*"), out);
    }

    private String runModelTest(Path file) throws IOException, InterruptedException {
        assumeTrue(hasNode(), "Node.js is not installed");
        String page = render(file, 0);
        Path data =
                Files.writeString(dir.resolve("data.json"), unpackedData(page).get(0));
        Process node = new ProcessBuilder("node", RUNNER.toString(), MODEL.toString(), file.toString(), data.toString())
                .redirectErrorStream(true)
                .start();
        String out = new String(node.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertTrue(node.waitFor(60, TimeUnit.SECONDS), "Node.js does not exit");
        assertEquals(0, node.exitValue(), out);
        return out;
    }

    private static boolean hasNode() throws InterruptedException {
        try {
            return new ProcessBuilder("node", "--version").start().waitFor() == 0;
        } catch (IOException e) {
            return false;
        }
    }
}
