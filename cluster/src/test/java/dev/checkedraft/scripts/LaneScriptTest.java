package dev.checkedraft.scripts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which tests {@code .ci/run} starts, and with which seed. It runs in a small repository, where Maven only prints these. */
@Tag("saved") // tests the project's CI, which a user's "mvn verify" does not need
class LaneScriptTest {
    private static final String PROOF = "dev/checkedraft/spec/proof/";
    private static final String PROVER = "tools/prover/src/main/java/" + PROOF;
    private static final String COMMIT =
            "git add -A && git -c user.name=a -c user.email=a@example.org commit -q --allow-empty -m a";

    @TempDir
    Path checkout;

    @BeforeEach
    void createRepository() throws IOException, InterruptedException {
        Files.createDirectories(checkout.resolve(".ci"));
        Files.copy(Path.of("../.ci/run"), checkout.resolve(".ci/run"), StandardCopyOption.COPY_ATTRIBUTES);
        write("spec/models/models.json", "[]");
        write(PROVER + "Prover.java", "class Prover {}");
        write("bin/mvn", "#!/bin/sh\necho \"maven: seed=$RAFT_SEED $*\"");
        write("raft", "#!/bin/sh\necho \"raft: $*\"");
        // The script looks for a report that is newer than its call of Maven.
        String report = "tools/prover/target/surefire-reports/TEST-any.xml";
        write(report, "");
        shell("touch -t 209901010000 " + report);
        // So that the script finds nothing to install.
        for (String tool : List.of("bin/node", "bin/python3")) {
            write(tool, "#!/bin/sh");
        }
        shell("chmod +x bin/* raft && git init -q && " + COMMIT);
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(checkout.resolve(file).getParent());
        Files.writeString(checkout.resolve(file), text + "\n");
    }

    /** Runs a command that has to succeed, and returns the calls of Maven and of raft. */
    private List<String> shell(String command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", command)
                .directory(checkout.toFile())
                .redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().put("PATH", checkout.resolve("bin") + ":" + System.getenv("PATH"));
        builder.environment().put("RAFT_LEAN", checkout.toString());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), output);
        return output.lines().filter(line -> line.matches("(maven|raft): .*")).toList();
    }

    private String parts(String command) throws IOException, InterruptedException {
        return String.join(
                " ",
                shell(command).stream()
                        .map(call -> call.replaceAll(".*(?:-Dpart=|--module )(\\S+).*", "$1"))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                PROVER + "Prover.java | prover",
                PROVER + "translation/Translator.java | prover",
                "tools/prover/src/main/resources/" + PROOF + "smt/axioms.smt2 | prover",
                "tools/prover/src/test/java/" + PROOF + "ProofTest.java | prover",
                PROVER + "code/SymbolicMachine.java | code",
                "tools/prover/src/test/resources/" + PROOF + "code/edited-cores.json | code",
                "spec/proof/RaftCode.json | code",
                "spec/Forwarding.tla | models,reductions,mutants",
                "spec/Guard.tla | models,reductions,mutants lean Cluster lean RaftServer",
                "spec/Raft.tla | models,reductions,mutants lean Raft lean Cluster lean RaftServer",
                "spec/RaftMembershipProperties.tla | models,reductions,mutants lean Raft",
                "spec/lean/Proof/Moves.lean | lean Raft lean Cluster lean RaftCode lean RaftServer",
                "impl/core/src/main/java/dev/checkedraft/core/Raft.java | lean RaftCode lean RaftServer",
                PROVER + "lean/Printer.java | lean Raft lean Cluster lean RaftCode lean RaftServer",
                "tools/model-checker/src/main/java/dev/checkedraft/spec/syntax/Nodes.java | prover lean Raft lean Cluster lean RaftCode lean RaftServer",
                "impl/core/src/main/java/dev/checkedraft/kernel/Disk.java | lean RaftServer",
                "impl/core/src/main/java/dev/checkedraft/server/Elections.java | ''",
                "spec/lean/Trusted/Server/Claim.lean | lean RaftServer",
                "docs/PROOF.md | ''"
            })
    void changeStartsItsParts(String file, String parts) throws IOException, InterruptedException {
        write(file, "changed");
        assertEquals(parts, parts(".ci/run --changes"), "before the commit");
        assertEquals(parts, parts(COMMIT + " && .ci/run --changes"));
        assertEquals("", parts(COMMIT + " && .ci/run --changes"), "after a later commit");
        assertEquals(parts, parts("RAFT_BASE=HEAD~2 .ci/run --changes"));
    }

    @Test
    void laneForEveryCommitChecksChanges() throws IOException {
        assertTrue(Files.readString(checkout.resolve(".ci/run")).contains("  every_commit\n  check_changes\n"));
    }

    @Test
    void partsDrawAndPrintASeedUnlessOneIsGiven() throws IOException, InterruptedException {
        List<String> calls = shell(".ci/run --part long | tee log");
        assertNotEquals(calls, shell(".ci/run --part long"));
        assertEquals(calls, shell("eval \"$(sed -n 's/^== to repeat this run: //p' log)\""));
    }

    @Test
    void commitsAreCheckedWithOneSeed() throws IOException, InterruptedException {
        write(PROVER + "Prover.java", "changed");
        assertTrue(shell("RAFT_SEED=7 .ci/run --changes").get(0).startsWith("maven: seed=1 "));
    }

    /** The script installs all other tools itself, with apt-get or micromamba. */
    @Test
    void workflowInstallsItsToolsForEveryPart() throws IOException {
        String workflow = Files.readString(Path.of("../.github/workflows/lane.yml"));
        List.of("setup-java", "setup-node", "setup-go", "setup-micromamba", ".ci/maven")
                .forEach(tool -> assertTrue(workflow.contains(tool), tool));
        assertFalse(workflow.contains(" if:"), "a conditional step leaves some part without its tool");
    }
}
