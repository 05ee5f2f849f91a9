package dev.checkedraft.cli;

import dev.checkedraft.invariant.ModelSchedule;
import dev.checkedraft.report.AtomicFile;
import dev.checkedraft.spec.result.Counterexample;
import java.io.IOException;
import java.nio.file.Path;

/** Implements {@code check --save}: writes a counterexample as a schedule, for a regression test of the code. */
final class CounterexampleSchedule {
    private CounterexampleSchedule() {}

    /** Writes the schedule and prints how it differs from the counterexample, or prints why there is no schedule. */
    static void save(Counterexample run, String model, Path file) throws IOException {
        String obstacle = ModelSchedule.obstacle(run);
        if (obstacle != null) {
            System.err.println("raft: " + file + " was not written: " + obstacle);
            return;
        }
        ModelSchedule.Conversion conversion;
        try {
            conversion = ModelSchedule.of(run);
        } catch (RuntimeException e) {
            // An edited spec may have values that no decision can hold, such as a message from a server to itself.
            System.err.println("raft: " + file + " was not written: the core cannot make this run: " + e.getMessage());
            return;
        }
        String comment = "# A run of the model " + model + ". The nodes from n1 on are its servers "
                + String.join(", ", run.servers()) + ".\n";
        AtomicFile.writeString(file, comment + conversion.schedule().text());
        System.out.println("written to " + file);
        if (conversion.firstSkipped() != null) {
            System.out.println("The core skips " + conversion.firstSkipped()
                    + ", so an implementation with the same bug may pass this schedule.");
        }
        if (!run.ending().isEmpty()) {
            System.out.println("The schedule has only the numbered steps, and not what follows them forever.");
        }
    }
}
