package dev.checkedraft.cli;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.ConformReport.Finding;
import dev.checkedraft.drive.Conversation;
import dev.checkedraft.drive.Level;
import dev.checkedraft.drive.StepRecord;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.PortJson;
import dev.checkedraft.report.AtomicFile;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.JUnitXml;
import dev.checkedraft.report.ShellCommand;
import dev.checkedraft.report.picture.FoundRun;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.text.PrintableText;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Prints and saves the results of {@code raft conform}.
 *
 * @param command the command that starts a node
 * @param json whether to print one JSON object instead of text
 * @param replayed the schedule that was loaded from a file, which need not be saved again; null if the test chooses its own runs
 * @param save the file for the schedule of a failed run; null for a file named after the run
 * @param junitXml the file for a JUnit report; null for none
 * @param html the file for a drawing of the run; null for none
 * @param transcript the directory for the input and output of the run's processes; null for none
 */
record ConformOutput(
        List<String> command,
        ConformOptions options,
        boolean json,
        @Nullable Schedule replayed,
        @Nullable Path save,
        @Nullable Path junitXml,
        @Nullable Path html,
        @Nullable Path transcript) {

    /** The assumed terminal height, in lines. */
    private static final int TERMINAL_LINES = 24;

    /** Creates missing directories, and checks that all files can be written, before the test begins. */
    void prepare() throws IOException {
        for (Path file : new @Nullable Path[] {junitXml, html, save}) {
            if (file != null) {
                AtomicFile.prepare(file);
            }
        }
        if (transcript != null) {
            AtomicFile.prepare(transcript.resolve("n1.in"));
        }
    }

    private static int exit(ConformReport report) {
        return switch (report.verdict()) {
            case CONFORMS -> ExitCode.OK;
            case UNDECIDED -> ExitCode.UNDECIDED;
            case NOT_STARTED -> ExitCode.USAGE;
            case DOES_NOT_CONFORM -> ExitCode.FAILED;
        };
    }

    /** Prints the report, and writes the files; returns the exit code. */
    int write(ConformReport report) throws IOException {
        Schedule failing = report.verdict() == ConformReport.Verdict.CONFORMS ? null : report.replayable();
        if (json) {
            System.out.println(json(report, failing));
        } else if (report.verdict() == ConformReport.Verdict.NOT_STARTED) {
            System.err.println(report.text());
            report.details().forEach(line -> System.err.println("  " + line));
        } else {
            report.lines().forEach(System.out::println);
        }
        // Print the verdict even if writing the files fails.
        System.out.flush();
        if (isNew(report)) {
            saveSchedules(report, failing);
        }
        writeTranscripts(report);
        if (failing != null
                && !json
                && report.schedule().size() + failing.text().lines().count() > TERMINAL_LINES) {
            // Repeat the verdict, which has scrolled off the terminal.
            System.out.println();
            Grade grade = report.grade();
            System.out.println(verdict(report) + (grade == null ? "" : ": " + grade.label()) + " (details above)");
        }
        junit(report, failing);
        draw(report);
        return exit(report);
    }

    /** Whether the report's schedules need saving. A saved failure may now fail in another run than the one in its file. */
    private boolean isNew(ConformReport report) {
        Schedule loaded = replayed;
        Schedule shown = report.replayable();
        if (loaded == null) {
            return true;
        }
        return !loaded.findings().isEmpty()
                && report.verdict() == ConformReport.Verdict.DOES_NOT_CONFORM
                && shown != null
                && Collections.indexOfSubList(loaded.decisions(), shown.decisions()) != 0;
    }

    /** Saves the schedule that reproduces the verdict, and beside it the schedule of each other finding. */
    private void saveSchedules(ConformReport report, @Nullable Schedule failing) {
        Path file =
                save != null ? save : Path.of("conform-seed" + options.seed() + "-run" + report.run() + ".schedule");
        if (failing != null) {
            printSchedule(failing, file, save(failing, file, report.text(), report.listing()));
        }
        int number = 1;
        for (Finding other : report.otherFindings()) {
            Schedule schedule = other.replayable();
            Path beside = Path.of(file.toString().replaceFirst("(\\.schedule)?$", "-" + ++number + ".schedule"));
            if (schedule != null && save(schedule, beside, other.text(), other.listing()) && !json) {
                System.out.println(
                        "Also saved: " + beside + " (" + other.grade().label() + ": " + other.name() + ")");
            }
        }
    }

    /** Returns whether the schedule was saved. If not, only warns, so that the verdict is not lost. */
    private static boolean save(Schedule schedule, Path file, String headline, List<StepRecord.Line> steps) {
        try {
            // The schedule only numbers a message that the adapter does not describe, so save its raw form too.
            schedule.save(
                    file,
                    headline,
                    steps.stream().map(StepRecord.Line::nativeMessage).toList());
            return true;
        } catch (IOException e) {
            System.err.println("raft: the schedule could not be saved: " + e.getMessage());
            return false;
        }
    }

    private void printSchedule(Schedule schedule, Path file, boolean isSaved) {
        if (!json) {
            System.out.println();
            System.out.println((isSaved ? "The schedule, saved as " : "Save this schedule as ") + file + ":");
            System.out.println();
            schedule.text().lines().forEach(System.out::println);
            System.out.println();
            System.out.println("To run it again:");
            System.out.println("  " + replayCommand(file));
            if (html == null) {
                System.out.println("To render the run as HTML, add --html run.html before the --.");
            }
        }
    }

    /** Writes the input and output of each process. */
    private void writeTranscripts(ConformReport report) throws IOException {
        Path folder = transcript;
        if (folder == null) {
            return;
        }
        Map<String, Integer> processes = new HashMap<>();
        Path last = null;
        for (Conversation conversation : report.conversations()) {
            int process = processes.getOrDefault(conversation.node(), 0) + 1;
            processes.put(conversation.node(), process);
            String name = conversation.node() + (process == 1 ? "" : "-" + process);
            Path in = folder.resolve(name + ".in");
            writeLines(in, conversation.inputs());
            writeLines(folder.resolve(name + ".out"), conversation.answers());
            last = conversation.node().equals(report.asked()) ? in : last;
        }
        if (json || report.verdict() == ConformReport.Verdict.NOT_STARTED) {
            return;
        }
        System.out.println();
        if (last == null) {
            System.out.println("No run failed, so there is no transcript; --replay always writes one.");
            return;
        }
        System.out.println("The input and output of each process are in " + PrintableText.of(folder.toString())
                + ". To run " + report.asked() + " alone, for example in a debugger, give it the same input again:");
        System.out.println(
                PrintableText.of("  " + ShellCommand.quoted(command) + " < " + ShellCommand.quoted(last.toString())));
    }

    private static void writeLines(Path file, List<String> lines) throws IOException {
        AtomicFile.writeString(file, lines.stream().map(line -> line + "\n").collect(Collectors.joining()));
    }

    private void junit(ConformReport report, @Nullable Schedule failing) throws IOException {
        Path xml = junitXml;
        if (xml == null) {
            return;
        }
        List<String> lines = new ArrayList<>(report.details());
        lines.addAll(report.schedule());
        report.otherFindings().forEach(other -> lines.add("also found: " + other.text()));
        if (failing != null) {
            lines.add("");
            lines.add("The schedule for --replay:");
            lines.add(failing.text());
        }
        String name = String.join(" ", command);
        double seconds = report.totals().seconds();
        Grade grade = report.grade();
        boolean isPlainPass = exit(report) == ExitCode.OK && report.findings().isEmpty() && options.known() == null;
        JUnitXml.Case test = new JUnitXml.Case(
                name,
                seconds,
                exit(report),
                report.text(),
                isPlainPass ? "" : String.join("\n", lines),
                grade == null ? "" : grade.label());
        JUnitXml.write(xml, "conform", List.of(test));
    }

    private void draw(ConformReport report) throws IOException {
        Schedule schedule = report.replayable();
        Path page = html;
        if (page == null || schedule == null) {
            return;
        } else if (report.events().isEmpty()) {
            System.err.println("conform: " + page + " was not written: the run has no checked steps to render");
            return;
        }
        List<String> findings = new ArrayList<>(List.of(report.text()));
        if (report.verdict() == ConformReport.Verdict.CONFORMS) {
            // If the run diverges, the page shows only the first line of the findings, so put them all there.
            report.otherFindings().forEach(other -> findings.set(0, findings.get(0) + "; also found: " + other.text()));
        }
        findings.addAll(report.details());
        TraceHeader reported = report.header();
        TraceHeader header = reported == null ? schedule.setup().traceHeader(Map.of(), Set.of()) : reported;
        AtomicFile.Content trace = out -> {
            try (TraceWriter writer = new TraceWriter(out, header)) {
                report.events().forEach(writer::accept);
            }
        };
        Grade grade = report.kind() == null ? null : report.grade();
        FoundRun.Steps steps =
                new FoundRun.Steps(report.eventSteps(), report.schedule().size(), grade);
        new FoundRun(String.join(" ", command), findings, trace, focus(report.kind()), steps).draw(page);
    }

    private static FoundRun.Focus focus(Failure.@Nullable Kind kind) {
        if (kind == null) {
            return FoundRun.Focus.START;
        }
        return kind == Failure.Kind.STUCK ? FoundRun.Focus.STALL : FoundRun.Focus.END;
    }

    private static String verdict(ConformReport report) {
        return report.verdict().name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static String json(ConformReport report, @Nullable Schedule failing) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("verdict", verdict(report));
        json.put("text", report.text());
        Grade grade = report.grade();
        if (grade != null) {
            json.put("grade", grade.label());
        }

        json.put("run", report.run());
        json.put("details", report.details());
        json.put("schedule", report.schedule());
        if (failing != null) {
            json.put("replay", failing.text());
        }
        json.put("findings", report.findings().stream().map(ConformOutput::json).toList());
        json.put("runs", report.totals().runs());
        json.put("steps", report.totals().steps());
        json.put("events", report.totals().allEvents());
        json.put("restores", report.totals().checked().getOrDefault("contents", 0L));
        json.putAll(report.totals().counts());
        return PortJson.write(json);
    }

    private static Map<String, Object> json(Finding finding) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("grade", finding.grade().label());
        json.put("name", finding.name());
        json.put("text", finding.text());
        json.put("run", finding.run());
        json.put("details", finding.details());
        Schedule schedule = finding.replayable();
        if (schedule != null) {
            json.put("replay", schedule.text());
        }
        return json;
    }

    private String replayCommand(Path file) {
        String level = options.level() == Level.ALL
                ? ""
                : " --level " + options.level().label();
        List<String> extras = Extra.names(options.extras());
        String with = extras.isEmpty() ? "" : " --with " + String.join(",", extras);
        String strict = options.strict() ? " --strict" : "";
        String deadline = options.patience().equals(ConformOptions.DEFAULT.patience())
                ? ""
                : " --deadline " + options.patience().toMillis() / 1e3;
        return ShellCommand.raft() + " conform" + level + with + strict + deadline + " --replay "
                + ShellCommand.quoted(file.toAbsolutePath().normalize().toString()) + " -- "
                + ShellCommand.quoted(command);
    }
}
