package dev.checkedraft.spec.proof;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecCopy;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each condition of the theorems on progress is needed: without it, a claim is lost. */
@Tag("prover") // a spec read anew for each
class ProgressProofTest {
    private static final String PROGRESS = "RaftProgressInduction";
    private static final String STANDING = "RaftStandingInduction";

    @TempDir
    private Path directory;

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = ';',
            value = {
                "IsInLog(call.new, call.lastIndex); IsCalm; Call",
                "SkipsNothing(call) /\\; OnTime; Call",
                "BacksOff(call) /\\; OnTime; Call",
                "call.sent.prevLogIndex < index; OnTime; Call",
                "call.sent.lastIndex > call.new.matchIndex; OnTime; Call",
                "call.sent.prevLogIndex <= call.new.matchIndex; OnTime; Call",
                "call.new.elapsed < heartbeatInterval; OnTime; Call",
                "=> SendsHeartbeat(call); OnTime; Call",
                "offer.exists; OnTime; SendSnapshot",
                "offer.lastIndex >= compacted[self]; OnTime; SendSnapshot",
                "m.prevLogIndex > 0; OnTime; Answer"
            })
    void factAboutCallsIsNeeded(String fact, String claim, String action) throws Exception {
        String without = fact.startsWith("=>") ? "=> TRUE" : fact.endsWith("/\\") ? "" : "TRUE";
        assertLost("RaftPace", fact, without, PROGRESS, claim, action);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = ';',
            value = {
                "the leader stays; calm => Stays'; calm => TRUE; IsCalm; Raft!Restart",
                "its snapshot never goes back; compacted'[self] >= compacted[self]; TRUE; OnTime; Compact",
                "it is ticked; /\\ ticks[j] >= heartbeatInterval; ''; OnTime; SendSnapshot",
                "snapshots are sent; group \\subseteq offeredTo; TRUE; OnTime; EndRound",
                "messages arrive; offeredTo /\\ awaited = {}; offeredTo; OnTime; EndRound",
                "there are enough rounds; 3 * length + 2; 3 * length + 1; OnTime; EndRound",
                "the group is a quorum; IsQuorum(Config(log[self]), group \\cup {self}); TRUE; Commits; ''",
                "the entry is of the leader's term; log[self][k].term = currentTerm[self]; TRUE; Commits; ''"
            })
    void conditionIsNeeded(String condition, String with, String without, String claim, String action)
            throws Exception {
        assertLost(PROGRESS, with, without, PROGRESS, claim, action);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = ';',
            value = {
                "a server without a vote may stand; RaftPace; \\/ wasAhead; ''",
                "they are a quorum for each; RaftStandingInduction; IsWhole(up) => \\E i; \\E i"
            })
    void nobodyMayWinUnless(String condition, String module, String with, String without) throws Exception {
        assertLost(module, with, without, STANDING, "SomeoneCanWin", "");
    }

    private void assertLost(String module, String with, String without, String plan, String claim, String action)
            throws Exception {
        Path spec = SpecCopy.of(SpecCopy.ORIGINAL, directory).root();
        Path file = spec.resolve(module + ".tla");
        String text = Files.readString(file);
        assertTrue(text.contains(with) && text.indexOf(with) == text.lastIndexOf(with), () -> "not once: " + with);
        Files.writeString(file, text.replace(with, without));
        assertTrue(Proving.leavesOpen(spec, plan, claim, action));
    }
}
