package dev.checkedraft.spec.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The known ways in which TLC passes a false property, or fails without a reason. */
@Tag("long") // starts TLC for each case
class TlcFaultsTest {
    private final List<String> workers = new ArrayList<>();

    @TempDir
    private Path directory;

    private CheckResult check(String sections) throws IOException, InterruptedException {
        Files.writeString(directory.resolve("Turns.tla"), """
                ---- MODULE Turns ----
                EXTENDS TLC, Naturals, FiniteSets
                CONSTANT Server
                VARIABLE leader
                Next == leader' \\in Server \\ {leader}
                Spec == leader \\in Server /\\ [][Next]_leader /\\ WF_leader(Next)
                Symmetry == Permutations(Server)
                IsServer == leader \\in Server
                IsFirst == leader = CHOOSE i \\in Server : TRUE
                Settles == \\E i \\in Server : <>[](leader = i)
                Steps == [][Next]_leader
                Overflows == Cardinality(Server \\cup {leader}) * 2000000000 > 0
                ====
                """);
        Files.writeString(directory.resolve("Turns.cfg"), "CONSTANT Server = {s1, s2} SPECIFICATION Spec " + sections);
        CheckOptions options = CheckOptions.defaults()
                .withWorkers(2)
                .withMetadir(directory.resolve("states"))
                .forBriefRun();
        return new ModelChecker(SpecFiles.in(directory), options, command -> {
                    workers.add(command.arguments().get(command.arguments().lastIndexOf("-workers") + 1));
                    return TlcProcess.start(command);
                })
                .check(Tiny.modelOf("Turns", "Turns.cfg"));
    }

    @Test
    void livenessIsCheckedWithOneWorker() throws Exception {
        assertInstanceOf(CheckOutcome.Violation.class, check("PROPERTY Settles").outcome());
        assertEquals(List.of("2", "1"), workers);
    }

    @Test
    void actionPropertyKeepsItsWorkersAndReductions() throws Exception {
        assertEquals(
                new CheckOutcome.Ok(), check("PROPERTY Steps SYMMETRY Symmetry").outcome());
        assertEquals(List.of("2"), workers);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SYMMETRY Symmetry", "VIEW IsServer", "CONSTRAINT IsFirst"})
    void livenessUnderAReductionIsUndecided(String reduction) throws Exception {
        CheckResult result = check("PROPERTY Settles " + reduction);
        assertInstanceOf(CheckOutcome.Undecided.class, result.outcome());
        assertEquals(
                reduction.startsWith("SYMMETRY"), result.warnings().toString().contains("symmetry"), result.toString());
    }

    @Test
    void overflowHasAReason() throws Exception {
        String outcome = check("INVARIANT Overflows").outcome().toString();
        assertTrue(outcome.contains("Overflow when computing"), outcome);
    }
}
