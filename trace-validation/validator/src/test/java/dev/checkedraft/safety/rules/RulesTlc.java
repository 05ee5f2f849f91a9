package dev.checkedraft.safety.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.trace.Quorums;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Has TLC follow lists of messages through RaftMessages.tla.
 *
 * @param terms the highest term in any message
 * @param indexes the highest index in any message
 * @param infersOwn whether TLC may add a leader's own vote and acknowledgement, which are never sent
 */
public record RulesTlc(List<String> servers, Quorums quorums, int terms, int indexes, boolean infersOwn) {
    /**
     * Follows each case as far as the rules allow. A message that says nothing new is no step.
     */
    @SuppressWarnings("InlineFormatString") // too long to read inline
    private static final String MODULE = """
        ---- MODULE Cases ----
        EXTENDS RaftMessages, TLC
        Terms == 1..%d
        Indexes == 1..%d
        Servers == {%s}
        Everyone == {Servers}
        Election == [n \\in 1..Cardinality(Servers) |-> IF n = Cardinality(Servers) THEN %d ELSE n]
        Commit == [n \\in 1..Cardinality(Servers) |-> IF n = Cardinality(Servers) THEN %d ELSE n]
        Cases == <<%s>>
        VARIABLES case, done
        M == Cases[case][done + 1]
        At == [term |-> M.t, index |-> M.k]
        Request(s) == CHOOSE c \\in asked : c.from = s /\\ c.term = M.term
        IsElected == IsElectionQuorum(Initial, Voters(M.term, M.from))
        Sent ==
            CASE M.is = "ask" -> Ask(M.from, M.term, At)
              [] M.is = "vote" -> IF M.term \\in Led \\/ M.from \\in Voters(M.term, M.for)
                                  THEN UNCHANGED vars ELSE Vote(M.from, Request(M.for))
              [] M.is = "lead" -> Lead(Request(M.from))
              [] M.is = "send" -> MaySend(M.from, M.term, M.t, M.k) /\\ UNCHANGED vars
              [] M.is = "ack" -> IF Written(M.t, M.k) /\\ ~Acked(M.from, M.t, M.k)
                                 THEN Acknowledge(M.from, At) ELSE UNCHANGED vars
              [] M.is = "commit" -> MayApply(M.t, M.k) /\\ UNCHANGED vars
              [] M.is = "entry" -> M.term \\in Led /\\ TermAt(M.term, M.k) = M.t /\\ UNCHANGED vars
              [] M.is = "ends" -> /\\ \\A t \\in Led, k \\in Index : MustKeep(M.from, t, k) => k <= M.k /\\ TermAt(M.t, k) = t
                                  /\\ UNCHANGED vars
        Own ==
            \\/ M.is = "lead" /\\ ~IsElected /\\ Vote(M.from, Request(M.from))
            \\/ /\\ M.is = "commit" /\\ ~MayApply(M.t, M.k)
               /\\ \\E l \\in led, p \\in Positions : p.term = l.term /\\ Acknowledge(l.from, p) /\\ MayApply(M.t, M.k)'
        CasesInit == Init /\\ case \\in DOMAIN Cases /\\ done = 0
        CasesNext ==
            /\\ done < Len(Cases[case])
            /\\ case' = case
            /\\ \\/ done' = done + 1 /\\ Sent /\\ PrintT(<<"allowed", case, done + 1>>)
               \\/ done' = done /\\ %s /\\ Own
        ====
        """;

    private static final String CONFIG = """
        CONSTANTS Server <- Servers Initial <- Everyone ElectionQuorum <- Election CommitQuorum <- Commit
                  Term <- Terms Index <- Indexes
        INIT CasesInit
        NEXT CasesNext
        CHECK_DEADLOCK FALSE
        """;

    /**
     * One thing that a server has said or holds.
     *
     * @param is the kind. Besides messages, "entry" is an entry in the log of a term's leader, and "ends" the end of a
     *     server's log, which must have all that the server must keep
     * @param candidate for whom a vote is; empty in other messages
     */
    public record Message(String is, String from, long term, Position at, String candidate) {
        @Override
        public String toString() {
            return "[is |-> \"%s\", from |-> \"%s\", term |-> %d, t |-> %d, k |-> %d, for |-> \"%s\"]"
                    .formatted(is, from, term, at.term(), at.index(), candidate);
        }
    }

    /** For each case, how many of its messages the spec allows. */
    public int[] allowed(List<List<Message>> cases) throws IOException, InterruptedException {
        String names = servers.stream().map(server -> '"' + server + '"').collect(Collectors.joining(", "));
        String texts = cases.stream()
                .map(one -> one.stream().map(Message::toString).collect(Collectors.joining(",\n ", "<<", ">>")))
                .collect(Collectors.joining(",\n "));
        Path folder = Files.createTempDirectory("rules");
        String output;
        try {
            Files.copy(Path.of("../spec/RaftMessages.tla"), folder.resolve("RaftMessages.tla"));
            Files.writeString(
                    folder.resolve("Cases.tla"),
                    MODULE.formatted(
                            terms,
                            indexes,
                            names,
                            quorums.election(),
                            quorums.commit(),
                            texts,
                            infersOwn ? "TRUE" : "FALSE"));
            Files.writeString(folder.resolve("Cases.cfg"), CONFIG);
            String java =
                    Path.of(System.getProperty("java.home"), "bin", "java").toString();
            String jar = Path.of(URI.create(tlc2.TLC
                            .class
                            .getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toString()))
                    .toString();
            Process tlc = new ProcessBuilder(
                            java,
                            "-XX:+UseSerialGC",
                            "-XX:TieredStopAtLevel=1",
                            "-Djava.io.tmpdir=" + folder,
                            "-cp",
                            jar,
                            "tlc2.TLC",
                            "Cases")
                    .directory(folder.toFile())
                    .redirectErrorStream(true)
                    .start();
            output = new String(tlc.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertEquals(0, tlc.waitFor(), () -> output.substring(Math.max(0, output.length() - 2000)));
        } finally {
            try (Stream<Path> files = Files.walk(folder)) {
                files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
            }
        }
        int[] allowed = new int[cases.size()];
        Matcher line = Pattern.compile("<<\"allowed\", (\\d+), (\\d+)>>").matcher(output);
        while (line.find()) {
            int number = Integer.parseInt(line.group(1)) - 1;
            allowed[number] = Math.max(allowed[number], Integer.parseInt(line.group(2)));
        }
        return allowed;
    }
}
