package dev.checkedraft.report.verify;

import dev.checkedraft.conform.explore.Bounds;
import dev.checkedraft.conform.explore.Exploration;
import dev.checkedraft.replay.Evidence;
import dev.checkedraft.report.AtomicFile;
import dev.checkedraft.report.CounterexampleTrace;
import dev.checkedraft.report.ShellCommand;
import dev.checkedraft.report.picture.FoundRun;
import dev.checkedraft.report.picture.Html;
import dev.checkedraft.sim.Milestone;
import dev.checkedraft.sim.Milestones;
import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.proof.ProofTable;
import dev.checkedraft.spec.proof.ProofVerdict;
import dev.checkedraft.spec.result.CheckResult;
import dev.checkedraft.spec.result.Counterexample;
import java.io.IOException;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Collects the results of {@code raft verify} as they arrive, and writes them as one self-contained HTML page. */
public final class Summary {
    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm z", Locale.ROOT);

    private boolean isPartMissing = false;
    private final List<String> failures = new ArrayList<>();
    private final List<String> pictures = new ArrayList<>();
    private final TextTable models =
            new TextTable("Model", "States generated", "Distinct", "Depth", "Seconds", "Result");
    private final StringBuilder proofs = new StringBuilder();
    private final TextTable explorations = new TextTable(
            "Servers",
            "Terms",
            "Entries",
            "Restarts",
            "States",
            "Transitions",
            "Distinct server steps",
            "Seconds",
            "Result");
    private final TextTable parts = new TextTable(
            "Part", "Runs", "First seed", "Events replayed", "Diverged or unsafe", "Seconds", "Slowest run");
    private final StringBuilder notValidated = new StringBuilder();
    private final TextTable milestones = new TextTable("Situation", "Times");
    private @Nullable Evidence evidence;

    /**
     * Adds the result of checking a model.
     *
     * @param line the result on one line
     * @param difference how it differs from the expected result; null if it does not
     */
    public void checked(Model model, CheckResult result, String line, @Nullable String difference) throws IOException {
        models.row(
                model.name(),
                result.generated(),
                result.distinct(),
                result.depth(),
                result.seconds(),
                TextTable.result(difference == null, difference == null ? "holds" : "not as expected"));
        if (difference == null) {
            return;
        }
        Counterexample run = result.counterexample();
        String text = line + "\nnot as expected: " + difference;
        if (run == null || run.servers().isEmpty()) {
            failure("The spec: the model " + model.name(), text, "");
        } else {
            FoundRun found = new FoundRun(model.name(), List.of(line), CounterexampleTrace.of(run, model.name()));
            failure("The spec: the model " + model.name(), text + "\n\n" + run.format(), frame(line, found));
        }
    }

    /** Records why a proof or another check gave no verdict. The overall result is then incomplete. */
    public void notProved(String why) {
        isPartMissing = true;
        proofs.append("<p>Not proved: ").append(Html.escape(why)).append("</p>\n");
    }

    /**
     * Adds the result of a proof.
     *
     * @param line the result on one line
     */
    public void proved(String spec, String line, List<ProofVerdict> verdicts) {
        ProofTable proof = ProofTable.of(verdicts);
        List<String> head = new ArrayList<>(List.of("Claim"));
        head.addAll(proof.columns());
        TextTable table = new TextTable(head.toArray(new String[0]));
        proof.rows().forEach((claim, cells) -> {
            List<Object> row = new ArrayList<>(List.of(claim));
            for (String column : proof.columns()) {
                String cell = cells.getOrDefault(column, "");
                boolean isUnproved = cell.equals("OPEN") || cell.equals("LIMIT");
                row.add(isUnproved ? TextTable.result(false, cell) : TextTable.number(cell));
            }
            table.row(row.toArray());
        });
        proofs.append("<h3>").append(Html.escape(spec)).append("</h3>\n<p>");
        proofs.append(Html.escape(line)).append("</p>\n").append(table.html("Seconds, by claim and action"));
        for (ProofVerdict verdict : verdicts) {
            if (!verdict.isProved()) {
                failure(
                        "The proof of " + spec + ": " + verdict.obligation(),
                        verdict.reason() + "\nrun raft prove --module " + spec + " for details",
                        "");
            }
        }
    }

    /** Adds the result of an exploration. */
    public void explored(Bounds bounds, Exploration found) {
        String violation = found.violation();
        boolean holds = violation == null && found.exhausted();
        explorations.row(
                bounds.nodes(),
                bounds.maxTerm(),
                bounds.maxLog(),
                bounds.maxRestarts(),
                found.states(),
                found.transitions(),
                found.localSteps(),
                found.seconds(),
                TextTable.result(holds, holds ? "every state is safe" : "FAILED"));
        if (violation != null) {
            failure(
                    "The core: a schedule of " + bounds.nodes() + " servers",
                    violation + "\n" + String.join("\n", found.schedule()),
                    "");
        }
    }

    /** Adds the runs of one workload. */
    public void ran(CheckedRuns runs) throws IOException {
        CheckedRuns.Slow slow = runs.slowest();
        String part = runs.part().label();
        Object link = "";
        if (slow != null) {
            String title = String.format(
                    Locale.ROOT, "%s, seed %d: %,d events in %.2f s", part, slow.seed(), slow.events(), slow.seconds());
            String again = "To run it again: " + ShellCommand.raft() + " verify --part " + part + " --seed "
                    + slow.seed() + " --runs 1";
            link = TextTable.link("slow-" + part, "seed " + slow.seed());
            AtomicFile.Content trace = out -> CheckedRuns.writeTrace(slow.plan(), out);
            pictures.add("<h3 id=\"slow-" + part + "\">" + title + "</h3>\n"
                    + frame(title, new FoundRun(part + ", seed " + slow.seed(), List.of(again), trace)));
        }
        parts.row(
                part,
                runs.runs(),
                TextTable.number(Long.toString(runs.seed())),
                runs.evidence().events(),
                TextTable.result(
                        runs.failed().isEmpty(), Integer.toString(runs.failed().size())),
                runs.seconds(),
                link);
        runs.skippedValidation().ifPresent(what -> notValidated.append("<p>Not checked: " + what + ".</p>\n"));
        // The check is missing only if none of the workload's runs was validated.
        isPartMissing |= runs.unvalidated() > 0 && runs.unvalidated() == runs.runs();
        if (!runs.missing().isEmpty()) {
            failure("Runs: " + part + " missed its coverage targets", String.join("\n", runs.missing()), "");
        }
    }

    /**
     * Adds failed runs.
     *
     * @param title describes the runs
     */
    public void failed(String title, FailingRun first) throws IOException {
        failure(title, first.text(), frame(title, first.picture()));
    }

    /** Adds the milestones reached and the evidence from all runs. */
    public void reached(Milestones counts, Evidence all) {
        for (Milestone milestone : Milestone.values()) {
            milestones.row(milestone.label(), counts.count(milestone));
        }
        evidence = all;
    }

    private void failure(String title, String text, String picture) {
        failures.add("<h3>" + Html.escape(title) + "</h3>\n<pre tabindex=\"0\">" + Html.escape(text.strip())
                + "</pre>\n" + picture);
    }

    /** Embeds the page of a run, which is rendered when it becomes visible. */
    private static String frame(String title, FoundRun run) throws IOException {
        String page = run.page().replace("&", "&amp;").replace("'", "&#39;");
        return "<iframe loading=\"lazy\" title=\"" + Html.escape(title) + "\" srcdoc='" + page + "'></iframe>\n";
    }

    /** The overall verdict, in a few words. */
    public String verdict(boolean holds) {
        return !holds ? "FAILED" : isPartMissing ? "all holds, but some checks were skipped" : "all holds";
    }

    /** Whether a check was skipped or gave no verdict. */
    public boolean isPartMissing() {
        return isPartMissing;
    }

    /**
     * Writes the page.
     *
     * @param command the command line
     */
    public void write(Path file, String command, boolean holds) throws IOException {
        String verdict = verdict(holds);
        String date = ZonedDateTime.now(ZoneId.systemDefault()).format(DATE);
        String java = Html.escape(System.getProperty("java.version", "?"));
        StringBuilder body = new StringBuilder("<header><h1>Checked Raft: " + verdict + "</h1>\n<p>Results of <code>"
                + Html.escape(command) + "</code> on " + date + ", with Java " + java + " and "
                + Runtime.getRuntime().availableProcessors() + " processors.</p></header>\n<main>\n");
        if (models.html("").isEmpty() && proofs.isEmpty()) {
            body.append("<p>Only simulation was requested: the spec was neither model-checked nor proved, and"
                    + " the core was not explored.</p>\n");
        }
        section(body, "Failures", String.join("", failures));
        section(body, "The spec, model-checked", models.html("Every state within a model's bounds"));
        section(body, "The spec, proved for any number of servers, terms and entries", proofs.toString());
        section(
                body,
                "The core, under every schedule within bounds",
                explorations.html("Every step is a step of Raft.tla"));
        String replayed = notValidated.isEmpty() ? "every run replayed" : "replayed";
        section(
                body,
                "The core under faults, " + replayed + " against the spec",
                parts.html("Runs by workload") + notValidated);
        section(body, "Coverage counters", milestones.html("All runs together"));
        if (evidence != null) {
            section(body, "Spec branch coverage", new SpecCoverage(evidence).html());
        }
        section(body, "The slowest run of each workload", String.join("", pictures));
        body.append("<p>The build also measures how many injected bugs these checks find: see");
        body.append(" <code>docs/PROOF.md</code>.</p>\n</main>\n");
        String style = Html.resource("report/picture/palette.css") + Html.resource("report/verify/summary.css");
        String page = Html.resource("report/verify/summary.html")
                .replace("@@TITLE@@", "Checked Raft: " + verdict)
                .replace("@@STYLE@@", style)
                .replace("@@BODY@@", body);
        AtomicFile.writeString(file, page);
    }

    private static void section(StringBuilder body, String title, String content) {
        if (!content.isEmpty()) {
            body.append("<section><h2>" + title + "</h2>\n" + content + "</section>\n");
        }
    }
}
