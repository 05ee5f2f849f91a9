import dev.checkedraft.explain.TraceAssertions;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Asserts that traces conform which omit much. All but the last are correct. */
public final class Assertions {
    private static final String ELECTION = """
        {"format":"checked-raft-trace","version":1,"servers":["a","b","c"],"observes":["currentTerm","role"]}
        {"event":"StartElection","node":"a","state":{"currentTerm":1,"role":"Candidate"}}
        {"event":"HandleRequestVote","node":"b","state":{"currentTerm":1}}
        {"event":"HandleRequestVoteResponse","node":"a","state":{"role":"Leader"}}
        """;

    private static final String UNKNOWN_ENTRIES = """
        {"event":"Propose","node":"a","value":"x"}
        {"event":"SendAppendEntries","node":"a","msg":{"to":"b"}}
        {"event":"HandleAppendEntries","node":"b"}
        {"event":"HandleAppendEntriesResponse","node":"a"}
        """;

    private static final String READ_WITHOUT_COMMIT_INDEX = """
        {"event":"SendAppendEntries","node":"a","msg":{"to":"b","prevLogIndex":0,"entries":[{"term":1,"value":""}]}}
        {"event":"HandleAppendEntries","node":"b"}
        {"event":"HandleAppendEntriesResponse","node":"a"}
        {"event":"StartElection","node":"c","state":{"currentTerm":1,"role":"Candidate"}}
        {"event":"StartElection","node":"c","state":{"currentTerm":2}}
        {"event":"LeaseRead","node":"a","value":"r"}
        """;

    private static final String SECOND_LEADER = """
        {"event":"StartElection","node":"c","state":{"currentTerm":1,"role":"Leader"}}
        """;

    private Assertions() {}

    public static void run(PrintStream out) throws IOException {
        for (String rest : new String[] {"", UNKNOWN_ENTRIES, READ_WITHOUT_COMMIT_INDEX, SECOND_LEADER}) {
            Path trace = Files.writeString(Files.createTempFile("trace", ".ndjson"), ELECTION + rest);
            try {
                out.println("passes: " + TraceAssertions.assertConforms(trace).events());
            } catch (AssertionError e) {
                out.println("fails");
            } finally {
                Files.delete(trace);
            }
        }
    }
}
