package dev.checkedraft.cli;

import dev.checkedraft.report.AtomicFile;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.invariant.ClusterSearch;
import dev.checkedraft.report.invariant.FormulaAnswer;
import dev.checkedraft.report.invariant.InvariantSearch;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.substitute.Substitutes;
import dev.checkedraft.text.PrintableText;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.checkerframework.checker.nullness.qual.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raft invariant}: proves or refutes a user's own invariants. */
@Command(
        name = "invariant",
        description = {
            "Prove or refute your own TLA+ invariant.",
            "Takes a state or action formula over Raft.tla or Cluster.tla. Proves it for any number of servers, terms"
                    + " and entries, or finds a counterexample. If neither succeeds, shows a small"
                    + " counterexample to induction. See docs/INVARIANTS.md."
        },
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Example:",
            "  ${sys:raft.launcher:-./raft} invariant '\\A i \\in Server : role[i] = Leader =>" + " votedFor[i] = i'",
            "",
            "Exit codes: 0 proved, 1 refuted, 2 invalid or unsupported formula, 3 neither proved nor"
                    + " refuted. With several formulas, 2 takes precedence over 1, and 1 over 3."
        })
final class InvariantCommand implements Callable<Integer> {
    @Parameters(
            index = "0",
            paramLabel = "FORMULA",
            description = "a formula, or a file of definitions whose proofs may depend on each other")
    private String argument = "";

    @Option(
            names = "--members",
            description = "check against RaftMembership.tla, which adds membership changes; implied if the file"
                    + " extends that module")
    private boolean members;

    @Option(
            names = "--runs",
            paramLabel = "N",
            description =
                    "search N random runs of the core for a violation; default: about 15 seconds' worth per formula, or 4,000 walks of Cluster.tla")
    private @Nullable Integer runs;

    @Option(names = "--save", paramLabel = "FILE", description = "write the schedule of the first violation to FILE")
    private @Nullable Path save;

    @Option(
            names = "--spec",
            paramLabel = "DIR",
            description = "use the specs in DIR, an edited copy of the spec directory; also checks their proofs, and"
                    + " does not run the core")
    private @Nullable Path folder;

    private boolean followsLongAnswer = false;

    @Mixin
    private GivenOptions given = new GivenOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Integer count = runs;
        if (count != null && count < 0) {
            throw new WrongUsage("--runs must be 0 or more, not " + count);
        }
        AtomicFile.check(save);
        Formulas formulas = FormulaArgument.of(argument).parse(SpecFolder.of(folder), members);
        if (formulas.isOfCluster()) {
            given.noteIgnored("on formulas of Cluster.tla, which always has membership changes", "--members");
        } else if (folder != null) {
            given.noteIgnored("with --spec, which does not run the core", "--runs");
        }
        formulas.helpers().forEach(name -> System.out.println(name + ": not checked, since it is a helper"));
        int code = ExitCode.OK;
        Schedule first = null;
        for (FormulaAnswer answer : answers(formulas)) {
            code = ExitCode.worse(code, answer.exit());
            first = first == null ? answer.schedule() : first;
        }
        Path file = save;
        if (file != null && first != null) {
            AtomicFile.writeString(file, first.text());
            System.out.println("written to " + file);
        } else if (file != null && code == ExitCode.FAILED) {
            System.err.println("raft: " + file + " was not written: only a run of the core has a schedule");
        }
        List<String> roots = List.of(Formulas.MODULE + "!*", formulas.spec() + "!Spec");
        return EditReport.account(code, Substitutes.of(formulas.files()), roots);
    }

    private List<FormulaAnswer> answers(Formulas formulas) throws IOException, InterruptedException {
        if (formulas.isOfCluster()) {
            return new ClusterSearch(formulas, runs, this::print).answers();
        }
        return new InvariantSearch(formulas, runs, folder == null, this::print).answers();
    }

    private void print(FormulaAnswer answer) {
        PrintStream out = answer.exit() == ExitCode.USAGE ? System.err : System.out;
        out.println((followsLongAnswer ? "\n" : "") + PrintableText.lines(answer.text()));
        out.flush();
        followsLongAnswer = answer.details().size() > 1;
    }
}
