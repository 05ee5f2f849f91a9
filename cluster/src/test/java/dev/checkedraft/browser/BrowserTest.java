package dev.checkedraft.browser;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that {@link Browser} finds errors and accessibility problems in a page. */
@Tag("browser") // a browser
class BrowserTest {

    @TempDir
    private Path dir;

    private Browser open(String body) throws IOException {
        return Browser.open(Files.writeString(
                        dir.resolve("page.html"),
                        "<!DOCTYPE html><html lang=en><title>t</title><main><h1>t</h1>%s</main></html>".formatted(body))
                .toUri());
    }

    @Test
    void findsConsoleErrors() throws IOException {
        Browser browser = open("<script>none()</script><img alt='' src='http://example.com/x.png'>");
        String errors = String.join("\n", browser.errors());
        assertTrue(errors.contains("none is not defined"), errors);
        assertTrue(errors.contains("example.com"), "a page reached another machine: " + errors);
        open("<script>console.error('planted')</script>");
        assertThrows(AssertionError.class, browser::assertNoProblems);
    }

    @Test
    void findsAccessibilityProblems() throws IOException {
        List<?> accessibilityProblems =
                open("<input><p style='color: #ccc'>pale</p>").accessibilityProblems();
        assertEquals(2, accessibilityProblems.size(), accessibilityProblems.toString());
        open("<p>readable</p>").assertNoProblems();
    }

    @Test
    void pressesKeysAndAppliesSettings() throws IOException {
        Browser browser = open("<p id=p>none</p><script>document.onkeydown = e => { p.textContent = e.key }</script>");
        browser.press("j");
        assertEquals("j", browser.text("#p"));
        browser.dark(true);
        assertEquals(true, browser.run("return matchMedia('(prefers-color-scheme: dark)').matches"));
        browser.scripts(false);
        browser.press("k");
        assertEquals("j", browser.text("#p"));
    }
}
