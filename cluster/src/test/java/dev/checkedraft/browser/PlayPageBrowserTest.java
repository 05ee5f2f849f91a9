package dev.checkedraft.browser;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.report.picture.PlayPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** Tests the page of {@code raft play} in a browser. */
@Tag("browser") // a browser
class PlayPageBrowserTest {
    @TempDir
    private Path dir;

    private Browser open() throws IOException {
        Path page = Files.writeString(dir.resolve("play.html"), PlayPage.html());
        return Browser.open(page.toUri());
    }

    @Test
    void playsAndUndoesLesson() throws IOException {
        Browser browser = open();
        browser.assertNoProblems();
        int steps = 0;
        while (steps < 50 && browser.find("#next").isEnabled()) {
            browser.press("n");
            steps++;
        }
        assertTrue(steps > 3, steps + " steps");
        assertTrue(browser.find("#tries-head").isDisplayed(), browser.text("#words"));
        assertEquals(1, browser.count(".server.Leader"));
        browser.assertNoProblems();
        browser.press("u");
        assertFalse(browser.find("#tries-head").isDisplayed(), browser.text("#words"));
        assertTrue(browser.find("#next").isEnabled());
    }

    /** Uses only the keyboard, on a narrow screen. */
    @Test
    void leaderRefusesEarlyMembershipChange() throws IOException {
        Browser browser = open();
        browser.size(390, 800);
        browser.dark(true);
        browser.press(Keys.TAB, "Membership changes: why");
        assertEquals("Next: timeout n1", browser.text("#coming").substring(0, 16));
        browser.press(Keys.TAB, "nnn");
        assertTrue(browser.text("#words").startsWith("3 of 6"), browser.text("#words"));
        assertEquals(2, browser.count(".server.Leader"));
        browser.find("[aria-label='ask n2 to remove n4']").sendKeys(Keys.ENTER);
        assertEquals("n2 cannot change voters before it has committed an entry of term 2", browser.text("#status"));
        assertTrue(browser.text("#spec-name").startsWith("ChangeVoters, RaftMembership.tla"));
        assertTrue(browser.text("#words").startsWith("4 of 6"), "the lesson goes on: " + browser.text("#words"));
        assertEquals("ask n2 to remove n4", focused(browser), "after the server was drawn anew");
        browser.press("nn");
        assertTrue(browser.find("#tries-head").isDisplayed(), browser.text("#words"));
        browser.find("#flight button").sendKeys(Keys.ENTER);
        assertTrue(focused(browser).startsWith("deliver "), "the next message: " + focused(browser));
        assertEquals(true, browser.run("return document.documentElement.scrollWidth <= innerWidth"), "too wide");
        browser.assertNoProblems();
    }

    /**
     * The schedule has features that {@code raft conform} writes: more nodes, message slices, crashes within an input,
     * and a recovery.
     */
    @Test
    void playsScheduleOfConformOrReportsBadLine() throws IOException {
        Browser browser = open();
        paste(browser, """
            # does not conform: seed 1, run 4, with 7 nodes, step 11: n1 HandleAppendEntries: log
            nodes 7
            election-timeout 10 20
            heartbeat-interval 3
            max-entries 2
            seed 0
            base-term 4294967294
            base-log 5
            names a b c d e f g
            timeout n1
            deliver n1 n2 RequestVote 1 crash-after-sending 1
            deliver n1 n6 AppendEntries 9
            recover 600
            """);
        assertEquals(
                "1 of 4 decisions had no effect, because these servers conform to the spec: deliver n1 n6 AppendEntries 9",
                browser.text("#status"));
        assertEquals(7, browser.count(".server"));
        assertEquals(1, browser.count(".server.Leader"));
        assertTrue(
                browser.text("#words").startsWith("3 of 3: does not conform: seed 1, run 4"), browser.text("#words"));
        browser.press("u");
        assertEquals("Next: recover 600", browser.text("#coming"));
        assertEquals(1, browser.count(".server.down"));
        browser.press("n");
        browser.assertNoProblems();
        paste(browser, "nodes 3\ntimeout n1\nwarp n2\n");
        assertEquals("line 3: unknown decision \"warp\"", browser.text("#status"));
        assertEquals(7, browser.count(".server"), "the earlier schedule remains");
    }

    private static void paste(Browser browser, String schedule) {
        browser.run(
                "document.getElementById('text').value = arguments[0]; document.getElementById('load').click();",
                schedule);
    }

    private static String focused(Browser browser) {
        return String.valueOf(browser.run("return document.activeElement.getAttribute('aria-label')"));
    }
}
