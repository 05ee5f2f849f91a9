package dev.checkedraft.cli;

import static dev.checkedraft.cli.CommandRun.raft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Does what docs/VARIANTS.md says. */
@Tag("long") // searches, validates, fuzzes and proves variants
class VariantTutorialTest {
    private static List<String> blocks(String language) throws IOException {
        return Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(Files.readString(Path.of("..", "docs", "VARIANTS.md")))
                .results()
                .map(found -> String.valueOf(found.group(1)))
                .toList();
    }

    @Test
    void everyCommandPrintsWhatThePageShows(@TempDir Path checkout) throws IOException, InterruptedException {
        Shell shell = Shell.in(checkout);
        shell.copyCheckout();
        for (String step : String.join("", blocks("text")).substring(2).split("\n\\$ ", -1)) {
            String command = step.lines().findFirst().orElseThrow();
            String output = step.substring(command.length()).strip();
            if (command.startsWith("./raft fuzz")) {
                shell.build();
            }
            shell.expect(
                    command,
                    output.matches("(?s).*(is violated|diverged|FAILED).*") ? 1 : 0,
                    output.split("\\.\\.\\.", -1));
        }
        assertTrue(Files.readString(checkout.resolve("variant/Raft.tla"))
                .contains(blocks("tla").get(0)));
    }

    @Test
    void aForkNeedsNoOtherEditAndHearsOfUntakenActions(@TempDir Path checkout)
            throws IOException, InterruptedException {
        Shell shell = Shell.in(checkout);
        shell.copyCheckout();
        shell.expect("git apply --stat --apply docs/commit-notice.patch", 0, "9 files changed");
        EditedSpecs.edit(
                checkout.resolve("impl/core/src/main/java/dev/checkedraft/core/RaftNode.java"),
                "raft.hasUnannouncedCommit()",
                "false");
        shell.build();
        shell.compile("impl \"$CHECKOUT\"/{trace-validation/validator,tools/tester,tools/cli}/src/main");
        shell.expect(
                "./raft verify --part faults --runs 10",
                3,
                "no run took AnnounceCommit, HandleCommitNotice",
                "ElectionInTime");
    }

    /** Follows "Forks of the core" in docs/VARIANT-REFERENCE.md, which shows that the Java resets the field as the spec does. */
    @Test
    void aForkCanTraceItsNewVariable(@TempDir Path checkout) throws IOException, InterruptedException {
        Shell shell = Shell.in(checkout);
        shell.copyCheckout();
        shell.expect("git apply docs/commit-notice.patch", 0);
        Path core = checkout.resolve("impl/core/src/main/java/dev/checkedraft/core");
        Path simulator = checkout.resolve("impl/simulator/src/main/java/dev/checkedraft");
        EditedSpecs.edit(
                simulator.resolve("trace/StateField.java"),
                "LOG(\"log\"",
                "ANNOUNCED(\"announced\", Type.NUMBER, (node, peers) -> node.announced()), LOG(\"log\"");
        addAccessor(core.resolve("RaftState.java"), ";");
        addAccessor(core.resolve("Raft.java"), "{ return announced; }");
        addAccessor(core.resolve("RaftNode.java"), "{ return raft.announced(); }");
        addAccessor(simulator.resolve("sim/CompactedState.java"), "{ return node.announced(); }");
        addAccessor(simulator.resolve("trace/TracedState.java"), "{ return node.announced(); }");
        shell.build();
        shell.compile("impl/simulator/src/main/java/dev/checkedraft/sim/CompactedState.java");
        shell.expect("./raft simulate --crash 0.01 --partition 0.01 -o run.ndjson", 0);
        assertTrue(Files.readString(checkout.resolve("run.ndjson")).contains("\"announced\":0"));
        shell.expect("./raft validate --strict run.ndjson", 0, "accepted", "AnnounceCommit");
    }

    private static void addAccessor(Path file, String body) throws IOException {
        String source = Files.readString(file);
        Files.writeString(file, source.substring(0, source.lastIndexOf('}')) + "public long announced()" + body + "}");
    }

    @Test
    void jqwikPassesTheForkAndShrinksItsBug(@TempDir Path checkout) throws IOException, InterruptedException {
        Shell shell = Shell.in(checkout);
        shell.copyCheckout();
        shell.expect("git apply docs/commit-notice.patch", 0);
        shell.build();
        Path property = Files.copy(
                Path.of("../testkit/src/test/java/example/MessageOrderingsTest.java"),
                checkout.resolve("MessageOrderingsTest.java"));
        EditedSpecs.edit(property, "tries = 500", "seed = \"1\"");
        shell.compile("MessageOrderingsTest.java \"$CHECKOUT\"/testkit/src/main");
        String jqwik = "\"$JAVA\" -XX:TieredStopAtLevel=1 '" + PropertyRun.class.getName() + "' ";
        shell.expect(jqwik + 100, 0, "2 passed", "skipped, because they assume the original spec");
        EditedSpecs.edit(
                checkout.resolve("impl/core/src/main/java/dev/checkedraft/core/Raft.java"),
                "log.hasTerm(m.index(), m.indexTerm())",
                "m.index() <= log.lastIndex()");
        shell.build();
        shell.expect(jqwik + 2000, 1, "Shrunk Sample", "HandleCommitNotice");
    }

    /** Runs the page's jqwik property, with the given number of tries. */
    static final class PropertyRun {
        private PropertyRun() {}

        public static void main(String[] args) {
            SummaryGeneratingListener results = new SummaryGeneratingListener();
            LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request()
                    .selectors(DiscoverySelectors.selectClass("example.MessageOrderingsTest"))
                    .configurationParameter("jqwik.database", "")
                    .configurationParameter("jqwik.tries.default", args[0]);
            LauncherFactory.create().execute(request.build(), results);
            results.getSummary().printFailuresTo(new PrintWriter(System.out, true, StandardCharsets.UTF_8));
            System.out.println(results.getSummary().getTestsSucceededCount() + " passed");
            System.exit(results.getSummary().getTotalFailureCount() == 0 ? 0 : 1);
        }
    }

    @Test
    void steppingDownIsProved() throws IOException {
        Path spec = EditedSpecs.withStepDown();
        Path file = spec.resolve("proof/RaftInduction.json");
        ObjectNode plan = (ObjectNode) new ObjectMapper().readTree(file.toFile());
        plan.remove("refinements");
        Files.writeString(file, plan.toPrettyString());
        CommandRun run = raft("prove", "--module=Raft", "--spec=" + spec);
        assertEquals(0, run.exit(), run.out() + run.err());
    }
}
