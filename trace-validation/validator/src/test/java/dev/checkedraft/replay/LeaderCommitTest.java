package dev.checkedraft.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.spec.syntax.SpecTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.EvalControl;
import tlc2.tool.StateVec;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.tool.impl.ReplayTool;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;
import util.ToolIO;
import util.UniqueString;

/**
 * Checks that {@code LeaderCommitByMatch} and {@code MemberLeaderCommit}, which replace {@code LeaderCommit} of Raft.tla
 * and of RaftMembership.tla in replays, have the same values.
 */
class LeaderCommitTest {
    /**
     * All logs of up to three entries with non-decreasing terms, all leaders of the last of these terms or a later one,
     * and all match indexes.
     */
    private static final String MODULE = """
        ---- MODULE SameCommit ----
        EXTENDS RaftTraceMembers
        Logs(term) ==
            {entries \\in UNION {[1..n -> [term : 1..term, value : {"v"}]] : n \\in 0..3} :
                 \\A k \\in 2..Len(entries) : entries[k - 1].term <= entries[k].term}
        BothCommitTheSame ==
            \\A term \\in 1..3 : \\A entries \\in Logs(term) :
                commitIndex["n1"] <= Len(entries) =>
                    \\A match \\in [Server -> 0..Len(entries)] :
                        /\\ LeaderCommit("n1", term, entries, match) = LeaderCommitByMatch("n1", term, entries, match)
                        /\\ Membership!LeaderCommit("n1", term, entries, match) = MemberLeaderCommit("n1", term, entries, match)
        SameInit ==
            /\\ commitIndex \\in {[j \\in Server |-> index] : index \\in 0..3}
            /\\ currentTerm = 0 /\\ votedFor = 0 /\\ log = 0 /\\ role = 0 /\\ votesGranted = 0 /\\ votesRefused = 0
            /\\ matchIndex = 0 /\\ messages = 0 /\\ event = 0 /\\ stored = 0
        ====
        """;

    private record Cluster(String servers, String voters) {}

    /** The leader n1 is the only voter, one of several, none, or in joint consensus. */
    private static final List<Cluster> CLUSTERS = List.of(
            new Cluster("n1", "{n1}"),
            new Cluster("n1, n2", "{n1}"),
            new Cluster("n1, n2, n3", "{n1, n2, n3}"),
            new Cluster("n1, n2, n3", "{n2, n3}"),
            new Cluster("n1, n2, n3, n4", "{n1, n2, n3}, {n3, n4}"));

    @TempDir
    Path dir;

    /** Runs in a separate JVM, because TLC keeps global state, and this test evaluates a different module. */
    @Test
    void leaderCommitByMatchEqualsLeaderCommit() throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElse("java"),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        LeaderCommitTest.class.getName(),
                        dir.toString())
                .redirectErrorStream(true)
                .start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), out);
        assertEquals("the same in 20 states", out.strip());
    }

    private static String quoted(String names) {
        return names.replaceAll("n\\d", "\"$0\"");
    }

    /** Compares the definitions, with one to four servers. */
    public static void main(String[] args) throws IOException {
        Path dir = Path.of(args[0]);
        Files.writeString(dir.resolve("SameCommit.tla"), MODULE);
        for (String module :
                List.of("Raft", "AnyRaft", "RaftMembership", "RaftTrace", "RaftReplay", "RaftTraceMembers")) {
            Files.write(dir.resolve(module + ".tla"), TraceSpec.BUILT_IN.source(module));
        }
        ToolIO.setMode(ToolIO.TOOL);
        int same = 0;
        for (Cluster cluster : CLUSTERS) {
            String servers = quoted(cluster.servers());
            Files.writeString(
                    dir.resolve("SameCommit.cfg"),
                    "CONSTANTS\n Server = {" + servers
                            + "}\n"
                            + " Value = {}\n"
                            + " NoOp = \"\"\n"
                            + " Nil = \"\"\n"
                            + " Initial = {" + quoted(cluster.voters()) + "}\n"
                            + " Configurations = {}\n"
                            + " OnAppend = TRUE\n"
                            + "INIT SameInit\n"
                            + "NEXT ReplayNext\n");
            ReplayTool tool = new ReplayTool(dir.toString(), "SameCommit", "SameCommit", new SpecTree.InFolder(dir));
            SemanticNode body = tool.getRootModule()
                    .getOpDef(UniqueString.uniqueStringOf("BothCommitTheSame"))
                    .getBody();
            StateVec states = tool.getInitStates();
            for (int k = 0; k < states.size(); k++) {
                Object value = tool.eval(
                        body,
                        Context.Empty,
                        states.elementAt(k),
                        TLCState.Empty,
                        EvalControl.Clear,
                        CostModel.DO_NOT_RECORD);
                if (!value.equals(BoolValue.ValTrue)) {
                    throw new AssertionError("servers " + servers + ": " + states.elementAt(k));
                }
                same++;
            }
        }
        System.out.println("the same in " + same + " states");
    }
}
