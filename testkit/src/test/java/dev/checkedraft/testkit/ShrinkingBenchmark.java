package dev.checkedraft.testkit;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.mutation.EditedClasses;
import dev.checkedraft.port.Port;
import dev.checkedraft.testkit.ExampleRun.Edit;
import dev.checkedraft.testkit.InjectedBugsTest.Bug;
import example.TinyRaft;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Prints the CPU time for testing a correct Java port, and for finding and shrinking each bug injected into it. */
class ShrinkingBenchmark {
    @Test
    void measure(@TempDir Path scratch) throws IOException, ClassNotFoundException {
        check("no bug", TinyRaft::new);
        double total = 0;
        for (Bug bug : InjectedBugsTest.bugs("TinyRaftTest")) {
            total += check(bug.name(), portWith(bug, Files.createTempDirectory(scratch, "bug")));
        }
        System.out.printf(Locale.ROOT, "%6.2f s for all bugs%n", total);
    }

    private static double check(String name, Supplier<Port> port) {
        double before = cpuSeconds();
        ConformReport report = Conformance.check(port, ConformOptions.DEFAULT);
        double seconds = cpuSeconds() - before;
        System.out.printf(
                Locale.ROOT,
                "%6.2f s, %3d steps, grade %s: %s%n",
                seconds,
                report.schedule().size(),
                report.grade(),
                name);
        return seconds;
    }

    private static double cpuSeconds() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis() / 1e3;
    }

    private static Supplier<Port> portWith(Bug bug, Path classes) throws IOException, ClassNotFoundException {
        String source = Files.readString(ExampleRun.source("TinyRaft"));
        for (Edit edit : bug.edits()) {
            source = EditedClasses.replaceOnce(edit.className(), source, edit.text(), edit.replacement());
        }
        EditedClasses.compile(Map.of("TinyRaft.java", source), classes);
        Class<?> port = new EditedClasses(name -> name.startsWith("example."), classes).loadClass("example.TinyRaft");
        return () -> {
            try {
                return (Port) port.getConstructor().newInstance();
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        };
    }
}
