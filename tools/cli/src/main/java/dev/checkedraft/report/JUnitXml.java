package dev.checkedraft.report;

import dev.checkedraft.text.PrintableText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;

/**
 * Writes verdicts as a JUnit report, for tools that show test results. A run is a test, a divergence a failure, and an
 * unreadable or undecided trace an error.
 */
public final class JUnitXml {
    private JUnitXml() {}

    /**
     * A test and its result.
     *
     * @param exit the exit code that the command would return for this test alone
     * @param line the result on one line
     * @param text additional lines; for a test that passes, its accepted findings, if any
     * @param type the grade of a failure; empty if it has none
     */
    public record Case(String name, double seconds, int exit, String line, String text, String type) {
        boolean isFailure() {
            return exit == ExitCode.FAILED;
        }
    }

    public static void write(Path file, List<TraceReport> reports) throws IOException {
        List<Case> cases = reports.stream()
                .map(run -> new Case(
                        run.name(),
                        run.seconds(),
                        run.exit(),
                        run.line(),
                        run.exit() != ExitCode.OK || run.hasFindings() ? run.explanation() : "",
                        run.grade()))
                .toList();
        write(file, "validate", cases);
    }

    /** Writes a report for any command. */
    public static void write(Path file, String command, List<Case> cases) throws IOException {
        AtomicFile.write(file, out -> {
            try {
                XMLStreamWriter xml = XMLOutputFactory.newInstance().createXMLStreamWriter(out, "UTF-8");
                write(xml, command, cases);
                xml.close();
            } catch (XMLStreamException e) {
                throw new IOException(file + ": " + e.getMessage(), e);
            }
        });
    }

    private static void write(XMLStreamWriter xml, String command, List<Case> reports) throws XMLStreamException {
        long failures = reports.stream().filter(Case::isFailure).count();
        long passed =
                reports.stream().filter(report -> report.exit() == ExitCode.OK).count();
        xml.writeStartDocument("UTF-8", "1.0");
        xml.writeCharacters("\n");
        xml.writeStartElement("testsuite");
        xml.writeAttribute("name", "raft " + command);
        xml.writeAttribute("tests", Integer.toString(reports.size()));
        xml.writeAttribute("failures", Long.toString(failures));
        xml.writeAttribute("errors", Long.toString(reports.size() - failures - passed));
        xml.writeAttribute(
                "time", seconds(reports.stream().mapToDouble(Case::seconds).sum()));
        for (Case report : reports) {
            xml.writeCharacters("\n  ");
            xml.writeStartElement("testcase");
            xml.writeAttribute("classname", "raft." + command);
            xml.writeAttribute("name", PrintableText.lines(report.name()));
            xml.writeAttribute("time", seconds(report.seconds()));
            if (report.exit() != ExitCode.OK) {
                xml.writeStartElement(report.isFailure() ? "failure" : "error");
                xml.writeAttribute("message", PrintableText.lines(report.line()));
                if (!report.type().isEmpty()) {
                    xml.writeAttribute("type", report.type());
                }
                xml.writeCharacters(PrintableText.lines(report.text()));
                xml.writeEndElement();
            } else if (!report.text().isEmpty()) {
                xml.writeStartElement("system-out");
                xml.writeCharacters(PrintableText.lines(report.text()));
                xml.writeEndElement();
            }
            xml.writeEndElement();
        }
        xml.writeCharacters("\n");
        xml.writeEndElement();
        xml.writeEndDocument();
    }

    private static String seconds(double seconds) {
        return String.format(Locale.ROOT, "%.3f", seconds);
    }
}
