package dev.checkedraft.browser;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.openqa.selenium.By;
import org.openqa.selenium.Rectangle;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.AddHasCdp;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.chromium.ChromiumDriver;
import org.openqa.selenium.chromium.ChromiumDriverCommandExecutor;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;
import org.openqa.selenium.remote.http.ClientConfig;

/**
 * A headless Chromium, shared by all tests of a JVM. It can reach only this machine: requests to others appear as errors
 * of the page.
 *
 * <pre>{@code
 * Browser browser = Browser.open(page.toUri()); // skips the test, with a message, if no browser is installed
 * browser.press("j");
 * assertEquals("2 of 50", browser.text("#at"));
 * browser.assertNoProblems(); // no errors on the console, no serious accessibility problems
 * }</pre>
 */
public final class Browser {
    private static final int WIDTH = 1280;
    private static final int HEIGHT = 860;

    /** Logs a warning for a newer Chromium, although everything that is used here works with it. */
    private static final Logger VERSIONS = Logger.getLogger("org.openqa.selenium.devtools.CdpVersionFinder");

    private static Browser instance;

    private final Driver driver;

    private Browser(File chromedriver) {
        ChromeOptions options = new ChromeOptions();
        options.addArguments("--headless=new", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");
        if ("root".equals(System.getProperty("user.name"))) {
            options.addArguments("--no-sandbox"); // root has no other way to run it, as in a build's container
        }
        VERSIONS.setLevel(Level.OFF);
        LoggingPreferences logs = new LoggingPreferences();
        logs.enable(LogType.BROWSER, Level.ALL);
        options.setCapability("goog:loggingPrefs", logs);
        ChromeDriverService service = new ChromeDriverService.Builder()
                .usingDriverExecutable(chromedriver)
                .withSilent(true)
                .build();
        driver = new Driver(service, options);
        driver.manage().timeouts().scriptTimeout(Duration.ofMinutes(1));
    }

    /** Like ChromeDriver, which tries to find a driver to download even if it is given one. */
    private static final class Driver extends ChromiumDriver {
        Driver(ChromeDriverService service, ChromeOptions options) {
            super(
                    new ChromiumDriverCommandExecutor(
                            service, new AddHasCdp().getAdditionalCommands(), ClientConfig.defaultConfig()),
                    options,
                    ChromeOptions.CAPABILITY);
            cdp = new AddHasCdp().getImplementation(getCapabilities(), getExecuteMethod());
        }
    }

    /** Opens a page in a window of 1280 by 860 pixels, light, with scripts, and an empty console. */
    public static synchronized Browser open(URI page) {
        if (instance == null) {
            instance = new Browser(chromedriver());
            Runtime.getRuntime().addShutdownHook(new Thread(instance.driver::quit));
        }
        instance.scripts(true);
        instance.dark(false);
        instance.size(WIDTH, HEIGHT);
        instance.driver.get("about:blank"); // or a page that differs in its fragment only would stay
        instance.errors();
        instance.driver.get(page.toString());
        return instance;
    }

    /** Reloads the page. */
    public void reload() {
        driver.navigate().refresh();
    }

    private static File chromedriver() {
        for (String folder : System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1)) {
            File file = new File(folder, "chromedriver");
            if (file.canExecute()) {
                return file;
            }
        }
        String missing = "No chromedriver on the PATH: pages are not tested in a browser."
                + " Debian has it in the packages chromium and chromium-driver.";
        System.err.println(missing);
        return abort(missing);
    }

    /** Enables or disables scripts in the pages that are opened from now on. */
    public void scripts(boolean run) {
        driver.executeCdpCommand("Emulation.setScriptExecutionDisabled", Map.of("value", !run));
    }

    /** Sets the preferred color scheme to dark or light. */
    public void dark(boolean dark) {
        Map<String, String> scheme = Map.of("name", "prefers-color-scheme", "value", dark ? "dark" : "light");
        driver.executeCdpCommand("Emulation.setEmulatedMedia", Map.of("media", "", "features", List.of(scheme)));
    }

    /** Sets the window's size, in pixels. */
    public void size(int width, int height) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    /** Runs a function's body in the page, and returns its result; for a promise, the resolved value. */
    public Object run(String body, Object... arguments) {
        return driver.executeScript(body, arguments);
    }

    /** The first element that a CSS selector finds. */
    public WebElement find(String selector) {
        return driver.findElement(By.cssSelector(selector));
    }

    /** The visible text of an element. */
    public String text(String selector) {
        return retryIfStale(() -> find(selector).getText());
    }

    /** The texts of all elements that a CSS selector finds. */
    public List<String> texts(String selector) {
        return retryIfStale(() -> driver.findElements(By.cssSelector(selector)).stream()
                .map(WebElement::getText)
                .toList());
    }

    /** The position and size of an element in the window. */
    public Rectangle bounds(String selector) {
        return retryIfStale(() -> find(selector).getRect());
    }

    /** Repeats a read if the page replaces the element meanwhile, as it does once its window has a size. */
    private static <T> T retryIfStale(Supplier<T> read) {
        for (int tries = 1; tries < 10; tries++) {
            try {
                return read.get();
            } catch (StaleElementReferenceException e) {
                // Look for the new one.
            }
        }
        return read.get();
    }

    /** How many elements a CSS selector finds. */
    public int count(String selector) {
        return driver.findElements(By.cssSelector(selector)).size();
    }

    /** Presses keys, one after the other; {@link org.openqa.selenium.Keys} has those without a letter. */
    public void press(CharSequence... keys) {
        new Actions(driver).sendKeys(keys).perform();
    }

    /** The errors and warnings on the console since the last call, a script's exceptions and failed requests among them. */
    public List<String> errors() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .filter(entry -> entry.getLevel().intValue() >= Level.WARNING.intValue())
                .map(LogEntry::getMessage)
                .toList();
    }

    /** The serious or critical accessibility problems that axe-core finds in the page. */
    public List<?> accessibilityProblems() {
        if (!Boolean.TRUE.equals(run("return typeof axe === 'object'"))) {
            run(resource("/axe.min.js"));
        }
        Object found = run("""
            return axe.run(document, {resultTypes: ["violations"]}).then(all => all.violations
                .filter(each => each.impact === "serious" || each.impact === "critical")
                .map(each => each.id + ": " + each.help + ": " + each.nodes.map(node => node.html).join(" ")))
            """);
        return found instanceof List<?> list ? list : fail("axe-core returned " + found);
    }

    /** Checks that the console has no errors, and that axe-core finds no accessibility problems. */
    public void assertNoProblems() {
        assertEquals(List.of(), errors(), "on the console");
        assertEquals(List.of(), accessibilityProblems(), "found by axe-core");
    }

    /** Writes a screenshot of the window as a PNG file. */
    public void screenshot(Path file) throws IOException {
        Object png = driver.executeCdpCommand("Page.captureScreenshot", Map.of("format", "png"))
                .get("data");
        Files.write(file, Base64.getDecoder().decode(String.valueOf(png)));
    }

    private static String resource(String name) {
        try (InputStream in = Browser.class.getResourceAsStream(name)) {
            return in == null
                    ? fail("not on the class path: " + name)
                    : new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return fail(name, e);
        }
    }
}
