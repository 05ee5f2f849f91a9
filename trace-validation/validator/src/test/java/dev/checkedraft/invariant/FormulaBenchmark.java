package dev.checkedraft.invariant;

import dev.checkedraft.safety.StepChecker;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.Simulation;
import dev.checkedraft.spec.evaluation.Evaluator;
import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Prints the CPU time of an election run with each true formula of the command's tests, evaluated from scratch and incrementally. */
class FormulaBenchmark {
    private static final int RUNS = 300;

    @Test
    void printRatios() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("../cli/src/test/resources/formulas/true"))) {
            for (Path file : files.sorted().toList()) {
                Formulas formulas = Formulas.parse(SpecFiles.extract(), Files.readString(file), "formula", false);
                Evaluator evaluator = formulas.evaluator();
                millis(formulas, evaluator, true);
                double plain = millis(formulas, evaluator, false);
                double fast = millis(formulas, evaluator, true);
                System.out.printf(
                        Locale.ROOT, "%-28s %6.2f ms %6.2f ms %5.1fx%n", file.getFileName(), plain, fast, plain / fast);
            }
        }
    }

    private static double millis(Formulas formulas, Evaluator evaluator, boolean isIncremental) {
        List<String> names = formulas.names();
        long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        for (int seed = 1; seed <= RUNS; seed++) {
            Setup setup = ElectionRun.setup(seed, ElectionRun.size(seed), false);
            FormulaMonitor monitor =
                    new FormulaMonitor(formulas, evaluator, names, setup.traceHeader(Map.of()), null, isIncremental);
            try (Simulation simulation = new Simulation(setup, monitor, StepChecker.NONE)) {
                new ElectionRun(simulation, seed).run();
            }
        }
        return (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start) / 1e6 / RUNS;
    }
}
