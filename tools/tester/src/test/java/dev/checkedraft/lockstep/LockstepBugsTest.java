package dev.checkedraft.lockstep;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.embedded.ServerBug;
import dev.checkedraft.lockstep.protocol.Feature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A default lockstep run and the vectors each find the bugs of {@code server-bugs.txt}. */
@Tag("planted") // compiles a server for each bug
class LockstepBugsTest {
    private static final Set<Feature> ALL = EnumSet.allOf(Feature.class);

    /**
     * Lockstep cannot show these bugs. The first two need calls of the kernel that the server never makes, because a
     * fence keeps its commit index in place. The others need records of format 65, which ports do not read.
     */
    private static final Set<String> OUT_OF_REACH = Set.of(
            "takes a later leader's commit index for its writes",
            "restores the first of two snapshots in one Output",
            "restarts with the promise of the last whole record",
            "starts from the snapshot of a replaced record that is not deleted yet");

    private static final Set<Feature> WITHOUT_SLIPS = EnumSet.complementOf(EnumSet.of(Feature.SLIPS));

    /** All other bugs must also be found in a port that lacks slips. */
    private static final String NEEDS_SLIPS = "compacts beyond its disk";

    static List<ServerBug> bugs() throws IOException {
        return ServerBug.all(EditedServer.MODULE).stream()
                .filter(bug -> !OUT_OF_REACH.contains(bug.name()))
                .toList();
    }

    private static boolean differs(ServerPort port, Set<Feature> features) {
        return features.stream()
                .anyMatch(
                        feature -> Lockstep.check(port, feature, features, 0, 1).difference() != null);
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(ServerBug bug, @TempDir Path temporary) throws IOException {
        EditedServer server = new EditedServer(bug.sources(EditedServer.MODULE), temporary);
        ServerPort port = InProcessPort.of(server::start);
        // Every run has the directed cases, whatever its seed and its number of inputs.
        Set<Feature> features = bug.name().equals(NEEDS_SLIPS) ? ALL : WITHOUT_SLIPS;
        assertTrue(differs(port, features), bug + " is missed: run DirectedCasesTest with -Draft.choose=true");
        boolean isInVectors = false;
        for (Feature feature : ALL) {
            isInVectors = isInVectors
                    || PortDifference.find(port, TestCaseFile.read(ServerVectorsTest.file(feature))) != null;
        }
        assertTrue(isInVectors, bug + " is missed: run ServerVectorsTest with -Draft.choose=true -Draft.rewrite=true");
    }

    @Test
    void leaseThatSurvivesItsTermIsFound(@TempDir Path temporary) throws IOException {
        ServerBug.Edit edit = new ServerBug.Edit("core/Guard.java", " || last.term() != node.currentTerm()", "");
        isFound(new ServerBug("keeps a lease from an earlier term", List.of(edit), ""), temporary);
    }

    @Test
    void unchangedServerPassesTheDirectedCases(@TempDir Path temporary) throws IOException {
        String source = Files.readString(EditedServer.SOURCES.resolve("server/RaftServer.java"));
        EditedServer server = new EditedServer(Map.of("RaftServer.java", source), temporary);
        assertFalse(differs(InProcessPort.of(server::start), ALL));
    }
}
