package dev.checkedraft.safety.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.trace.Quorums;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Compares the monitor with RaftMessages.tla: both must refuse the same step of a random list of messages, or none. */
class RuleMonitorAgainstTlcTest {
    private static final int CASES = 400;
    private static final int TERMS = 4;
    private static final int INDEXES = 3;

    /**
     * Follows each case as far as the rules allow. A leader's own vote and acknowledgement are not sent, so they are extra
     * steps. A message that says nothing new is no step.
     */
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
        Own ==
            \\/ M.is = "lead" /\\ ~IsElected /\\ Vote(M.from, Request(M.from))
            \\/ /\\ M.is = "commit" /\\ ~MayApply(M.t, M.k)
               /\\ \\E l \\in led, p \\in Positions : p.term = l.term /\\ Acknowledge(l.from, p) /\\ MayApply(M.t, M.k)'
        CasesInit == Init /\\ case \\in DOMAIN Cases /\\ done = 0
        CasesNext ==
            /\\ done < Len(Cases[case])
            /\\ case' = case
            /\\ \\/ done' = done + 1 /\\ Sent /\\ PrintT(<<"allowed", case, done + 1>>)
               \\/ done' = done /\\ Own
        ====
        """;

    private static final String CONFIG = """
        CONSTANTS Server <- Servers Initial <- Everyone ElectionQuorum <- Election CommitQuorum <- Commit
                  Term <- Terms Index <- Indexes
        INIT CasesInit
        NEXT CasesNext
        CHECK_DEADLOCK FALSE
        """;

    /** @param candidate for whom a vote is; empty in other messages */
    private record Message(String is, String from, long term, Position at, String candidate) {
        void tell(RuleMonitor monitor) {
            switch (is) {
                case "ask" -> monitor.ask(from, term, at);
                case "vote" -> monitor.vote(from, term, candidate);
                case "lead" ->
                    monitor.lead(from, term, Objects.requireNonNull(monitor.advertised(from, term)), List.of());
                case "send" -> monitor.send(term, at);
                case "ack" -> monitor.acknowledge(from, term, at.index());
                default -> monitor.commit(from, at, true);
            }
        }

        @Override
        public String toString() {
            return "[is |-> \"%s\", from |-> \"%s\", term |-> %d, t |-> %d, k |-> %d, for |-> \"%s\"]"
                    .formatted(is, from, term, at.term(), at.index(), candidate);
        }
    }

    /** @param broken the rule that the monitor finds broken by the last message; null if it accepts all */
    private record Case(List<Message> messages, @Nullable Rule broken) {
        int allowed() {
            return messages.size() - (broken == null ? 0 : 1);
        }
    }

    @Property(tries = 1, shrinking = ShrinkingMode.OFF)
    @Tag("long") // TLC in a JVM of its own
    void agreeOnMajorities(@ForAll long seed) throws IOException, InterruptedException {
        compare(new Random(seed), List.of("a", "b", "c"), Quorums.majorities(3));
    }

    @Property(tries = 1, shrinking = ShrinkingMode.OFF)
    @Tag("long") // TLC in a JVM of its own
    void agreeOnUnequalQuorums(@ForAll long seed) throws IOException, InterruptedException {
        compare(new Random(seed), List.of("a", "b", "c", "d"), new Quorums(3, 2));
    }

    private static void compare(Random random, List<String> servers, Quorums quorums)
            throws IOException, InterruptedException {
        List<Case> cases = Stream.generate(() -> randomCase(random, servers, quorums))
                .limit(CASES)
                .toList();
        int[] allowed = allowedByTlc(cases, servers, quorums);
        Set<Rule> broken = EnumSet.noneOf(Rule.class);
        for (int k = 0; k < CASES; k++) {
            Case one = cases.get(k);
            assertEquals(allowed[k], one.allowed(), one::toString);
            if (one.broken != null) {
                broken.add(one.broken);
            }
        }
        assertEquals(EnumSet.complementOf(EnumSet.of(Rule.READ)), broken); // RaftMessages.tla has no reads
    }

    /** Most messages that break a rule are left out again, so that cases get far. A commit ends its case. */
    private static Case randomCase(Random random, List<String> servers, Quorums quorums) {
        List<Message> messages = new ArrayList<>();
        int length = 10 + random.nextInt(100);
        for (int k = 0; k <= length; k++) {
            Message next = randomMessage(
                    random, servers, messages, replayed(messages, quorums, new ArrayList<>()), k == length);
            if (next == null) {
                continue;
            }
            messages.add(next);
            List<RuleViolation> found = new ArrayList<>();
            replayed(messages, quorums, found);
            if (!found.isEmpty()) {
                Rule rule = found.get(0).rule();
                if (k == length || random.nextInt(rule == Rule.UP_TO_DATE ? 5 : 40) == 0) {
                    return new Case(messages, rule);
                }
                messages.remove(messages.size() - 1);
            }
        }
        return new Case(messages, null);
    }

    private static RuleMonitor replayed(List<Message> messages, Quorums quorums, List<RuleViolation> found) {
        RuleMonitor monitor = new RuleMonitor(quorums, "", found::add);
        messages.forEach(message -> message.tell(monitor));
        return monitor;
    }

    /** A message that refers only to candidates and leaders that exist; null if the one that was drawn does not. */
    private static @Nullable Message randomMessage(
            Random random, List<String> servers, List<Message> sent, RuleMonitor monitor, boolean commits) {
        String from = servers.get(random.nextInt(servers.size()));
        Message asked = any(random, sent, "ask");
        Message led = any(random, sent, "lead");
        Position position = led == null ? Position.EMPTY : monitor.positionAt(led.term, 1 + random.nextInt(INDEXES));
        int kind = random.nextInt(12);
        if (commits) {
            return led == null ? null : new Message("commit", from, led.term, position, "");
        } else if (kind < 2 || asked == null) {
            Position last = random.nextInt(4) == 0 ? Position.EMPTY : position;
            long term = last.term() + 1 + random.nextInt(2);
            return term > TERMS || monitor.advertised(from, term) != null
                    ? null
                    : new Message("ask", from, term, last, "");
        } else if (kind < 6) {
            // The monitor also refuses a second vote that elects nobody. The spec has no step for any late vote.
            boolean isLate = servers.stream().anyMatch(server -> monitor.leads(server, asked.term));
            boolean mayHaveVoted = monitor.leads(from, asked.term)
                    || sent.stream()
                            .anyMatch(other ->
                                    other.is.equals("vote") && other.from.equals(from) && other.term == asked.term);
            return isLate && mayHaveVoted ? null : new Message("vote", from, asked.term, Position.EMPTY, asked.from);
        } else if (kind < 8 || led == null) {
            return new Message("lead", asked.from, asked.term, Position.EMPTY, "");
        } else if (kind < 9) {
            return new Message(
                    "send", led.from, led.term, new Position(1 + random.nextInt((int) led.term), position.index()), "");
        }
        return new Message("ack", from, led.term, new Position(led.term, position.index()), "");
    }

    private static @Nullable Message any(Random random, List<Message> sent, String is) {
        List<Message> all =
                sent.stream().filter(message -> message.is.equals(is)).toList();
        return all.isEmpty() ? null : all.get(random.nextInt(all.size()));
    }

    /** For each case, how many of its messages the spec allows. */
    private static int[] allowedByTlc(List<Case> cases, List<String> servers, Quorums quorums)
            throws IOException, InterruptedException {
        String names = servers.stream().map(server -> '"' + server + '"').collect(Collectors.joining(", "));
        String texts = cases.stream()
                .map(one ->
                        one.messages.stream().map(Message::toString).collect(Collectors.joining(",\n ", "<<", ">>")))
                .collect(Collectors.joining(",\n "));
        Path folder = Files.createTempDirectory("rules");
        String output;
        try {
            Files.copy(Path.of("../spec/RaftMessages.tla"), folder.resolve("RaftMessages.tla"));
            Files.writeString(
                    folder.resolve("Cases.tla"),
                    MODULE.formatted(TERMS, INDEXES, names, quorums.election(), quorums.commit(), texts));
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
