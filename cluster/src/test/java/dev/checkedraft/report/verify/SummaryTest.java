package dev.checkedraft.report.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.browser.Browser;
import dev.checkedraft.conform.explore.Bounds;
import dev.checkedraft.conform.explore.Exploration;
import dev.checkedraft.conform.explore.Explorer;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.sim.search.RunPart;
import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.ProofVerdict;
import dev.checkedraft.spec.proof.Situation;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the page of {@code raft verify --html} with small results of every kind. */
@Tag("browser") // a browser
class SummaryTest {
    private static final String PLANTED = "</pre><script>alert(1)</script><img src=x onerror='alert(2)'>";

    @TempDir
    private Path dir;

    private final Summary summary = new Summary();

    private static ProofVerdict proved(String claim, Situation situation, ProofVerdict.Result result) {
        Obligation obligation = new Obligation(claim, situation, List.of(), 1, List.of(), "");
        return new ProofVerdict(obligation, result, 0.25, 1000, "");
    }

    private void add(ProofVerdict.Result result, @Nullable String difference) throws IOException, InterruptedException {
        Model model = SpecFiles.extract().models().find("small").orElseThrow();
        CheckResult checked =
                new CheckResult(new CheckOutcome.Ok(), 221_883, 37_338, 0, 22, 9.5, null, null, null, List.of());
        summary.checked(model, checked, "small: every property holds", difference);
        summary.proved(
                "Raft",
                "a line",
                List.of(
                        proved("TypeOK", new Situation.InitialState(), ProofVerdict.Result.PROVED),
                        proved("OneLeader", new Situation.Step("Restart", 1), result),
                        proved("OneLeader", new Situation.AnyState(), ProofVerdict.Result.PROVED)));
        Bounds bounds = new Bounds(2, 1, 1, 0);
        Exploration found = new Explorer(bounds).run(Long.MAX_VALUE, (a, b) -> {});
        summary.explored(bounds, found);
        CheckedRuns runs = CheckedRuns.run(RunPart.FAULTS, 1, 1, 0, done -> {});
        summary.ran(runs);
        assertNotNull(runs.reached());
        summary.reached(runs.reached(), runs.evidence());
    }

    private Path page(boolean holds) throws IOException {
        Path page = dir.resolve("verify.html");
        summary.write(page, "./raft verify", holds);
        return page;
    }

    @Test
    void showsAllResults() throws Exception {
        add(ProofVerdict.Result.PROVED, null);
        Browser browser = Browser.open(page(true).toUri());
        browser.run("document.querySelector('iframe').scrollIntoView()");
        browser.run("""
            return new Promise(done => {
                const look = () => {
                    const page = document.querySelector("iframe").contentDocument;
                    page?.querySelector("#at")?.textContent ? done() : setTimeout(look, 20);
                };
                look();
            })\
            """);
        browser.assertNoProblems();
        assertEquals("Checked Raft: all holds", browser.text("h1"));
        assertEquals(0, browser.count(".fails"), "nothing failed");
        assertEquals(1, browser.count("iframe"), "the slowest run");
        assertTrue(browser.count(".listing .taken") > 20 && browser.count(".listing .never") > 0);
        browser.dark(true);
        assertEquals(List.of(), browser.accessibilityProblems());
    }

    /** Each kind of failure is listed first, with a drawing of the failing run. Texts of the run are escaped. */
    @Test
    void listsFailuresFirst() throws Exception {
        add(ProofVerdict.Result.OPEN, "expected 1 distinct state");
        Schedule schedule = Schedule.parse("nodes 3\nrecover 5\n");
        CheckedRun run = CheckedRun.of(schedule);
        summary.failed(
                "runs of faults failed: [7]", new FailingRun(9, schedule, false, run, PLANTED, Path.of("x.schedule")));
        Path page = page(false);
        Browser browser = Browser.open(page.toUri());
        browser.assertNoProblems();
        assertEquals("Checked Raft: FAILED", browser.text("h1"));
        String failed = browser.text("main section");
        for (String what : List.of("expected 1 distinct state", "OneLeader, Restart", "faults failed: [7]", PLANTED)) {
            assertTrue(failed.contains(what), failed);
        }
        assertFalse(Files.readString(page).contains("<script>alert"));
    }
}
