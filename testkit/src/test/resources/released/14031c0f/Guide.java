import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.host.SimulatedHost;
import dev.checkedraft.host.SimulatedHost.Step;
import dev.checkedraft.host.service.RaftException;
import dev.checkedraft.schedule.Schedule;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Runs the guide's regression tests: saved step lists of a service, and a saved schedule of an embedded server. The jar also
 * has this commit's examples Bank, Teller, ListNode and ListNodeAdapter, moved to the default package.
 */
public class Guide {
    public static void run(PrintStream out) throws Exception {
        for (Step step : List.of(Step.OK, Step.BUSY, Step.LOSE_REQUEST, Step.TIME_OUT, Step.FULL, Step.DROP_SESSION)) {
            SimulatedHost host = new SimulatedHost(Bank::new, List.of(Step.OK, Step.LOSE_REPLY, step));
            Teller teller = new Teller(() -> host);
            try {
                out.print(step + ": " + teller.transfer("ann", "bob", 10));
            } catch (RaftException e) {
                out.print(step + ": " + e.reason());
            }
            out.println(", balance " + teller.balance("ann"));
        }

        Schedule saved = Schedule.load(Path.of("src/test/resources/released/14031c0f/crashes.schedule"));
        Set<String> starts = new LinkedHashSet<>();
        var report = Conformance.redrive(
                () -> new ListNodeAdapter() {
                    @Override
                    public List<byte[]> readRecords() {
                        List<byte[]> records = super.readRecords();
                        starts.add("a node starts with records of sizes "
                                + records.stream().map(record -> record.length).toList());
                        return records;
                    }
                },
                ConformOptions.DEFAULT,
                saved);
        starts.forEach(out::println);
        out.println(report.verdict() + " in " + report.schedule().size() + " steps");
    }
}
