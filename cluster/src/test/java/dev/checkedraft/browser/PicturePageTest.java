package dev.checkedraft.browser;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.replay.Evidence;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.report.picture.Picture;
import dev.checkedraft.report.picture.PlayPage;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.search.FaultProfile;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.trace.TraceWriter;
import dev.checkedraft.validate.TraceValidator;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;
import org.openqa.selenium.Rectangle;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Tests the page that shows a validated run: drawing, stepping, filtering and links. */
@Tag("browser") // a browser
class PicturePageTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private static Path dir;

    private static List<ObjectNode> run;

    @BeforeAll
    static void createRun() throws IOException {
        run = read(simulate());
    }

    private static Path simulate() throws IOException {
        return simulate(Setup.of(3, 4));
    }

    private static Path simulate(Setup setup) throws IOException {
        Path file = dir.resolve("run.ndjson");
        try (TraceWriter writer =
                new TraceWriter(new BufferedOutputStream(Files.newOutputStream(file)), setup.traceHeader(Map.of()))) {
            new Plan(setup, FaultProfile.steady(0.05, 0.05, 0.01, 0), 4, 2_000).run(writer);
        }
        return file;
    }

    private static List<ObjectNode> read(Path file) throws IOException {
        List<ObjectNode> lines = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            lines.add((ObjectNode) JSON.readTree(line));
        }
        return lines;
    }

    private static Path write(List<ObjectNode> lines) throws IOException {
        return Files.write(
                dir.resolve("t.ndjson"),
                lines.stream().map(ObjectNode::toString).toList());
    }

    private static Verdict verdict(Path trace) throws IOException {
        try (TraceReader reader = TraceReader.open(trace)) {
            return TraceValidator.validate(reader, ValidatorOptions.DEFAULT);
        }
    }

    private static Browser openPicture(Path trace, Verdict verdict) throws IOException {
        Path page = dir.resolve("page.html");
        new Picture(trace, verdict).write(page);
        return Browser.open(page.toUri());
    }

    /** The run with the first event of an action changed. */
    private static List<ObjectNode> withChange(String action, Consumer<ObjectNode> change) {
        List<ObjectNode> lines = new ArrayList<>();
        run.forEach(line -> lines.add(line.deepCopy()));
        lines.stream()
                .filter(line -> line.path("event").asString().equals(action))
                .findFirst()
                .ifPresent(change);
        return lines;
    }

    private static int selectedEvent(Browser browser) {
        assertEquals(1, browser.count("[aria-selected=true]"));
        return Integer.parseInt(browser.text("[aria-selected=true] b"));
    }

    @Test
    void opensAtDivergenceOfEachKind() throws IOException {
        Map<String, List<ObjectNode>> kinds = Map.of(
                "commitIndex",
                withChange(
                        "HandleAppendEntries",
                        event -> event.withObject("/state").put("commitIndex", 99)),
                "sent.term",
                withChange(
                        "HandleRequestVote", event -> event.withObject("/sent").put("term", 99)),
                "role[i] = Leader",
                withChange(
                        "Propose",
                        event -> event.put("node", event.path("node").asString().equals("n1") ? "n2" : "n1")),
                "no such message was sent",
                withChange(
                        "HandleRequestVoteResponse",
                        event -> event.withObject("/msg").put("term", 99)));
        for (Map.Entry<String, List<ObjectNode>> kind : kinds.entrySet()) {
            Path trace = write(kind.getValue());
            Verdict.Diverged verdict = (Verdict.Diverged) verdict(trace);
            Browser browser = openPicture(trace, verdict);
            assertEquals(verdict.divergence().where().line() - 1, selectedEvent(browser), kind.getKey());
            assertTrue(browser.text("#finding").contains(kind.getKey()), browser.text("#finding"));
            assertTrue(browser.find("li.wrong").isDisplayed());
            assertEquals(kind.getKey().startsWith("no such") ? 0 : 1, browser.count("pre mark"), kind.getKey());
            browser.assertNoProblems();
        }
    }

    /** WebKit throws an error after 100 changes of the address. */
    @Test
    void stepsAtKeyRepeatSpeed() throws IOException {
        Path trace = write(run);
        Browser browser = openPicture(trace, verdict(trace));
        browser.run("window.calls = 0; const set = history.replaceState.bind(history);"
                + "history.replaceState = (...all) => { if (++calls > 100) throw new Error('refused'); set(...all); }");
        browser.press("j".repeat(150));
        assertEquals(151, selectedEvent(browser));
        assertTrue(browser.text("#event").contains("At event 151"), browser.text("#event"));
        browser.assertNoProblems();
    }

    @Test
    void showsDivergenceOnNarrowScreen() throws IOException {
        Path trace = write(withChange(
                "HandleAppendEntries", event -> event.withObject("/state").put("commitIndex", 99)));
        Browser browser = openPicture(trace, verdict(trace));
        browser.size(600, 900);
        Rectangle mark = browser.bounds("em.decisive");
        assertTrue(mark.x >= 0 && mark.x + mark.width <= 600, "from " + mark.x + ", " + mark.width + " wide");
    }

    @Test
    void stepsFiltersAndFollowsLinks() throws IOException {
        Path trace = write(run);
        Browser browser = openPicture(trace, verdict(trace));
        int last = run.size() - 1;
        assertEquals(1, selectedEvent(browser));
        browser.press("jj", Keys.ARROW_DOWN, "k");
        assertEquals(3, selectedEvent(browser));
        assertTrue(browser.text("#event").contains(run.get(3).path("event").asString()), browser.text("#event"));
        browser.press(Keys.END);
        assertEquals(last, selectedEvent(browser));
        browser.find("#slider").sendKeys(Keys.HOME, Keys.ARROW_RIGHT);
        assertEquals(2, selectedEvent(browser));
        browser.assertNoProblems();

        browser.find("#kind").sendKeys("elections won");
        browser.find("#server").sendKeys("n2");
        browser.press(Keys.TAB);
        for (String row : browser.texts("#stretch li")) {
            assertTrue(row.contains("n2 ") && row.contains("elected"), row);
        }
        assertTrue(browser.count("#stretch li") > 0);
        browser.run("location.hash = '#e50'");
        assertEquals(50, selectedEvent(browser));
        assertEquals(
                "", browser.find("#kind").getDomProperty("value"), "a link leads to an event, whatever was filtered");
        browser.find("#term").sendKeys("term 2");
        browser.press(Keys.TAB);
        assertTrue(browser.text("#event").contains("in term 2"));
        browser.dark(true);
        browser.assertNoProblems();
        if (Boolean.getBoolean("raft.rewrite")) {
            takeScreenshots();
        }
    }

    @Test
    void showsVoters() throws IOException {
        Path trace = simulate(Setup.of(4, 3).voting(3));
        Browser browser = openPicture(trace, verdict(trace));
        assertTrue(browser.find("#voteless").isDisplayed(), "the legend");
        assertEquals(1, browser.count("#stretch line.voteless[y1='0']"), "one of four servers does not vote at first");
        browser.find("#kind").sendKeys("ChangeVoters");
        browser.press(Keys.TAB);
        String voters = browser.text("[aria-selected=true] i").replace("to ", "");
        assertTrue(voters.matches("(\\{n\\d(,n\\d)*})+"), voters);
        assertTrue(browser.text("#event").contains(voters), browser.text("#event"));
        assertEquals(voters, browser.text("#cluster tr.me .changed"));
        assertTrue(browser.text("#cluster .cell.new").endsWith(voters), "the entry in the log");
        browser.assertNoProblems();
        browser.dark(true);
        browser.assertNoProblems();
    }

    /** Page.java and view.js must render the same list, at the same position. */
    @Test
    void scriptKeepsRenderedList() throws IOException {
        List<ObjectNode> lines = new ArrayList<>(run);
        lines.set(200, lines.get(200).deepCopy());
        lines.get(200).withObject("/state").put("currentTerm", 99);
        Path trace = write(lines);
        Browser browser = openPicture(trace, verdict(trace));
        assertEquals(200, selectedEvent(browser));
        // The list itself moves within the scrolled area. The positions of its rows are compared below.
        Object moved = browser.run("""
            return new Promise(told => {
              const tell = all => told(all.getEntries().flatMap(each => each.sources)
                  .map(source => source.node).filter(node => node?.id !== "stretch")
                  .map(node => node?.outerHTML ?? node?.textContent ?? "gone"));
              new PerformanceObserver(tell).observe({type: "layout-shift", buffered: true});
              setTimeout(() => told([]), 300);
            })
            """);
        assertEquals(List.of(), moved, "elements that moved");
        List<?> withScript = listed(browser);
        assertTrue(
                browser.count("#stretch line.lane") > 2 && browser.count("#stretch line.arrow") > 10, "lanes, arrows");
        browser.scripts(false);
        browser.reload();
        List<?> without = listed(browser);
        assertEquals(withScript, without);
        assertTrue(withScript.size() == 21, withScript.toString());
        assertTrue(
                browser.find("#finding").isDisplayed() && browser.find("#first").isDisplayed());
        assertFalse(browser.find(".controls").isDisplayed());
    }

    /** The rows of events 189 to 209. */
    private static List<?> listed(Browser browser) {
        return (List<?>) browser.run("""
            return [...document.querySelectorAll("#stretch li")]
                .filter(each => Number(each.id.slice(1)) >= 189 && Number(each.id.slice(1)) < 210)
                .map(each => [each.id, each.className, each.innerHTML].join(" "));
            """);
    }

    /** The values contain text that would end a script, begin a tag or leave an attribute. */
    @Test
    void escapesValuesOfTrace() throws IOException {
        String planted =
                "</script><script>planted=1</script><img src=x onerror=planted=2>\"'`onmouseover='planted=3'&lt;<!--";
        List<ObjectNode> lines = new ArrayList<>();
        for (ObjectNode line : run) {
            String text =
                    line.toString().replaceAll("\"v\\d+\"", Matcher.quoteReplacement(JSON.writeValueAsString(planted)));
            lines.add((ObjectNode) JSON.readTree(text));
        }
        lines.get(0).withObject("/about").put("generator", planted);
        lines.get(60).withObject("/state").put("currentTerm", 99);
        Path trace = write(lines);
        Browser browser = openPicture(trace, verdict(trace));
        browser.press("k", Keys.HOME);
        browser.run(
                "document.querySelectorAll('li, a, td').forEach(each => each.dispatchEvent(new MouseEvent('mouseover',"
                        + " {bubbles: true})))");
        assertEquals(true, browser.run("return typeof planted === 'undefined'"));
        assertEquals(0, browser.count("img"));
        assertTrue(browser.text("#stretch").contains("</script><script>"), "the value is to be seen");
        browser.assertNoProblems();
    }

    @Test
    void drawsOnlyVisiblePartOfLongTrace() throws IOException {
        // Repeats the run. The result need not conform, since it is not validated.
        List<String> events =
                run.subList(1, run.size()).stream().map(ObjectNode::toString).toList();
        List<String> lines = new ArrayList<>(List.of(run.get(0).toString()));
        while (lines.size() <= 100_000) {
            lines.addAll(events);
        }
        Path trace = Files.write(dir.resolve("long.ndjson"), lines);
        Browser browser = openPicture(trace, new Verdict.Accepted(Evidence.NONE));
        browser.press(Keys.END);
        assertTrue(selectedEvent(browser) >= 100_000, "only " + selectedEvent(browser));
        browser.press("k", Keys.PAGE_UP);
        assertTrue(browser.count("#stretch *") < 1_000, "elements");
        assertEquals(List.of(), browser.errors());
        if (Boolean.getBoolean("raft.rewrite")) {
            System.out.println("| events | size, bytes | first paint, ms | a step, ms: median, longest of 100 |");
            System.out.printf(
                    "| %,d | %,d | %s |%n", lines.size() - 1, Files.size(dir.resolve("page.html")), browser.run("""
                        const times = Array.from({length: 100}, () => {
                          const begin = performance.now();
                          document.dispatchEvent(new KeyboardEvent("keydown", {key: "k", bubbles: true}));
                          document.body.getBoundingClientRect();
                          return performance.now() - begin;
                        }).sort((a, b) => a - b);
                        const paint = performance.getEntriesByName("first-contentful-paint")[0].startTime;
                        return [Math.round(paint), times[50].toFixed(1) + ", " + times[99].toFixed(1)].join(" | ");
                        """));
        }
    }

    /** Takes the screenshots for the README. */
    private static void takeScreenshots() throws IOException {
        Path docs = Files.createDirectories(Path.of("../docs/images"));
        List<ObjectNode> lines = new ArrayList<>(run);
        lines.set(195, lines.get(195).deepCopy());
        lines.get(195).withObject("/state").put("commitIndex", 12);
        Path trace = write(lines);
        Browser browser = openPicture(trace, verdict(trace));
        browser.size(1280, 640);
        browser.screenshot(docs.resolve("divergence.png"));
        trace = write(run);
        browser = openPicture(trace, verdict(trace));
        browser.size(1280, 640);
        browser.dark(true);
        browser.run("location.hash = '#e213'");
        browser.screenshot(docs.resolve("run.png"));
        browser = Browser.open(
                Files.writeString(dir.resolve("play.html"), PlayPage.html()).toUri());
        browser.size(1280, 640);
        browser.press("nnn");
        browser.screenshot(docs.resolve("play.png"));
    }
}
