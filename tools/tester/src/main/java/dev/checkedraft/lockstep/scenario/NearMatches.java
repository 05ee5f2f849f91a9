package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.cluster.SeededRandom;
import dev.checkedraft.lockstep.protocol.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;

/**
 * Directed cases for comparisons of log positions. Each packet names the server's last entry, or a position that
 * differs only in its index or only in its term. Mutation testing cannot supply these cases, because the Java server
 * compares both numbers with a single equals call.
 */
final class NearMatches {
    private record Position(long index, long term) {}

    private static final Position LAST = new Position(3, 2);
    private static final List<Position> PROBES =
            List.of(LAST, new Position(2, 2), new Position(4, 2), new Position(3, 1), new Position(3, 3));

    /** A term high enough that its candidate or leader can have any of the {@link #PROBES} in its log. */
    private static final long LATER_TERM = 4;

    private static final List<String> VOTERS = List.of(ScriptedPeers.ID, "b", "c");
    private static final int TIMEOUT = 3;
    private static final String TIMING = "heartbeatInterval=1 electionTimeout=2:" + TIMEOUT;

    private final ScriptedPeers peers = new ScriptedPeers(new SeededRandom(0), VOTERS, "status");

    private NearMatches() {}

    static List<TestCase> all() {
        List<TestCase> cases = new ArrayList<>();
        for (Position probe : PROBES) {
            for (String kind : List.of("PreVote", "Vote", "NamedVote", "Append", "Install")) {
                cases.add(new NearMatches().request(kind, probe));
            }
            cases.add(new NearMatches().voteAfterRejoin(probe));
        }
        return cases;
    }

    /** A follower whose log ends at {@link #LAST} times out, and then receives a request for position {@code probe}. */
    private TestCase request(String kind, Position probe) {
        peers.open(TIMING);
        peers.append("b", LAST.term, /* prevLogIndex= */ 0, /* prevLogTerm= */ 0, (int) LAST.index);
        timeOut();
        switch (kind) {
            case "Append" -> peers.append("c", LATER_TERM, probe.index, probe.term, /* count= */ 1);
            case "Install" -> install(probe);
            case "PreVote" -> peers.send("c", LATER_TERM, kind, probe.index, probe.term);
            default -> peers.send("c", LATER_TERM, kind, probe.index, probe.term, /* released */ 0);
        }
        return finish();
    }

    /** Tests that a rejoined candidate counts only votes for its current log, and not votes for the log that it lost. */
    private TestCase voteAfterRejoin(Position probe) {
        String rejoinId = new UUID(0, 1).toString();
        peers.submit("rejoin " + ScriptedPeers.ID + " " + Tokens.list(VOTERS) + " " + rejoinId + " " + TIMING);
        LongStream.Builder admit = LongStream.builder();
        addName(admit, rejoinId);
        peers.send("c", LATER_TERM, "Admit", admit.add(LAST.index).build().toArray());
        install(LAST);
        timeOut();
        peers.send("b", LATER_TERM + 1, "PreVoteResponse", /* voteGranted */ 1);
        peers.flush();
        peers.send("b", LATER_TERM + 1, "NamedVoteResponse", /* voteGranted */ 1, probe.index, probe.term);
        return finish();
    }

    private void install(Position last) {
        LongStream.Builder fields = LongStream.builder();
        fields.add(last.index).add(last.term).add(/* voter sets */ 1).add(VOTERS.size());
        VOTERS.forEach(voter -> addName(fields, voter));
        fields.add(/* leaderCommit */ last.index).add(/* target voters */ VOTERS.size());
        VOTERS.forEach(voter -> addName(fields, voter));
        addName(fields, "remote");
        String packet = peers.packet("c", LATER_TERM, "Install", fields.build().toArray());
        peers.submit("receiveSnapshot " + packet + " local");
    }

    /** Adds a name as a sequence of numbers. This works because an ASCII character is its own varint encoding. */
    private static void addName(LongStream.Builder fields, String name) {
        fields.add(name.length());
        name.chars().forEach(fields::add);
    }

    private void timeOut() {
        peers.flush();
        for (int tick = 0; tick < TIMEOUT; tick++) {
            peers.submit("tick");
        }
        peers.flush();
    }

    private TestCase finish() {
        peers.flush();
        peers.submit("status");
        return peers.testCase();
    }
}
