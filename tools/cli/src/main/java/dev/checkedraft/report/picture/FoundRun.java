package dev.checkedraft.report.picture;

import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.replay.tlc.Unreplayable;
import dev.checkedraft.report.AtomicFile;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.trace.TraceFormatException;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.validate.SingleRun;
import dev.checkedraft.validate.VariantValidator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A run that a command has found, such as a counterexample, ready to be drawn like a trace file.
 *
 * @param title the title of the page
 * @param findings the command's findings, one per line: first the failure, then its reasons
 * @param trace the trace of the run
 * @param focus where the page opens, unless the trace diverges from the spec
 * @param steps the schedule steps that the findings refer to
 */
public record FoundRun(String title, List<String> findings, AtomicFile.Content trace, Focus focus, Steps steps) {

    /**
     * The schedule steps of a text report, which the page shows instead of event numbers.
     *
     * @param ofEvents the step of each event; empty to number the events
     * @param last the last step of the report
     * @param grade the grade of the failure in that step; null if there is none
     */
    public record Steps(
            List<Integer> ofEvents, int last, @Nullable Grade grade) {
        static final Steps NONE = new Steps(List.of(), 0, null);

        public Steps {
            ofEvents = List.copyOf(ofEvents);
        }
    }

    /** The event at which the page opens. */
    public enum Focus {
        START,
        /** The last event, where the run failed. */
        END,
        /** The first event after the last commit or election: from there on, the cluster makes no progress. */
        STALL
    }

    /** The trace's name in the verdict, which is not shown. */
    private static final String NAME = "run";

    /** A run whose page opens at the start. */
    public FoundRun(String title, List<String> findings, AtomicFile.Content trace) {
        this(title, findings, trace, Focus.START, Steps.NONE);
    }

    public FoundRun {
        findings = List.copyOf(findings);
    }

    /** Writes the page atomically. */
    public void draw(Path page) throws IOException {
        AtomicFile.write(page, this::writeTo);
    }

    /** The page's HTML, for embedding in another page. */
    public String page() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        writeTo(out);
        return out.toString(StandardCharsets.UTF_8);
    }

    private void writeTo(OutputStream out) throws IOException {
        Path file = Files.createTempFile("run", ".ndjson");
        try {
            try (OutputStream into = Files.newOutputStream(file)) {
                trace.writeTo(into);
            }
            Verdict verdict;
            try (TraceReader reader = TraceReader.open(Files.newInputStream(file), NAME, TraceLimits.DEFAULT)) {
                ValidatorOptions options = ValidatorOptions.DEFAULT;
                boolean targetsRaftTla = reader.header().version() == TraceHeader.VERSION;
                verdict = SingleRun.validate(
                        reader, null, targetsRaftTla ? options : options.anyRaft(), (event, where) -> {});
            }
            new Page(new Picture(file, verdict, title, this)).writeTo(out);
        } catch (Unreplayable | TraceFormatException e) {
            if (!VariantValidator.takesOver(TraceSpec.BUILT_IN, e)) {
                throw e;
            }
            String page = "<!DOCTYPE html><html lang=\"en\"><meta charset=\"utf-8\"><title>" + Html.escape(title)
                    + "</title><p>A variant's events cannot be drawn.</p><pre>"
                    + Html.escape(String.join("\n", findings)) + "</pre></html>\n";
            out.write(page.getBytes(StandardCharsets.UTF_8));
        } finally {
            Files.delete(file);
        }
    }
}
