package dev.checkedraft.validate;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.replay.AlteredSpec;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.trace.TraceFormatException;
import dev.checkedraft.trace.TraceInput;
import dev.checkedraft.trace.TraceLimits;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the rules by which events match the steps of a variant, with the cases in {@code variant-traces.txt}. */
class NextReplayTest {
    private static final String VARIANT = AlteredSpec.original()
            .replace("\nNext ==", "\nOriginal ==")
            .replace(
                    "m \\in messages : Receive(m)",
                    "m \\in messages : m.type \\notin {\"Ping\", \"Pong\"} /\\ Receive(m)")
            .replace("VARIABLE messages", "VARIABLES messages, peer, clock, waits")
            .replace("<<serverVars, messages>>", "<<serverVars, messages, peer, clock, waits>>")
            .replace("Spec == Init /\\ [][Next]_vars", """
                CONSTANTS Limit, Hidden
                ASSUME Limit \\in 1..3
                ASSUME "x" \\notin Value /\\ Cardinality(Value) <= 2
                Note(type, i, j) == [type |-> type, from |-> i, to |-> j]
                Ping(i) == \\E j \\in Server : j # i /\\ peer' = [peer EXCEPT ![i] = j]
                    /\\ messages' = messages \\cup {Note("Ping", i, j)} /\\ UNCHANGED <<serverVars, clock, waits>>
                Pong(p) == UNCHANGED <<serverVars, peer, clock, waits>>
                    /\\ Send({Note(IF j = p.from THEN "Pong" ELSE "Ping", p.to, j) : j \\in Server \\ {p.to}})
                Forget(i) == (\\E w \\in Server : peer[i] = w) /\\ peer' = [peer EXCEPT ![i] = Nil]
                Hide(i) == peer' = [peer EXCEPT ![i] = Hidden]
                Tick == clock < Limit /\\ clock' = clock + 1 /\\ UNCHANGED <<serverVars, messages, peer, waits>>
                Wait(i, span) == \\E n \\in 1..2 : waits' = [waits EXCEPT ![i][n] = span]
                    /\\ UNCHANGED <<serverVars, messages, peer, clock>>
                Beat == \\E i, j \\in Server : role[i] = Candidate /\\ Send({Note("Pong", i, j)})
                    /\\ UNCHANGED <<serverVars, peer, clock, waits>>
                Hail(i) == UNCHANGED <<serverVars, peer, clock, waits>>
                    /\\ Send({Note("Pong", i, CHOOSE j \\in Server : j # i /\\ peer[i] \\in {Nil, j})})
                Grow(i) == waits' = [waits EXCEPT ![i] = Append(@, 0)] /\\ UNCHANGED <<serverVars, messages, peer, clock>>
                Usurp(i) == BecomeLeader(i, currentTerm[i]) /\\ UNCHANGED <<currentTerm, votedFor, messages>>
                Commit(i, n) == commitIndex' = [commitIndex EXCEPT ![i] = n]
                    /\\ UNCHANGED <<durableVars, role, candidateVars, leaderVars, messages>>
                Next ==
                    \\/ (Original \\/ \\E i \\in Server : Usurp(i) \\/ Commit(i, 1)) /\\ UNCHANGED <<peer, clock, waits>>
                    \\/ \\E i \\in Server : (Forget(i) \\/ Hide(i)) /\\ UNCHANGED <<serverVars, messages, clock, waits>>
                    \\/ \\E i \\in Server : Ping(i) \\/ \\E t \\in Nat : Wait(i, t)
                    \\/ \\E p \\in messages : p.type = "Ping" /\\ Pong(p)
                    \\/ Tick \\/ Beat \\/ \\E i \\in Server : Grow(i) \\/ Hail(i)
                Spec == Init /\\ [][Next]_vars
                ShortWaits == \\A i \\in Server : waits[i][1] < 100
                THEOREM Spec => []ShortWaits
                """)
            .replace(
                    "\nInit ==",
                    "\nInit ==\n    /\\ peer = [i \\in Server |-> Nil] /\\ clock = 0 /\\ waits = [i \\in Server |-> <<0, 0>>]");

    @Test
    void eventsMatchStepsByTheDocumentedRules() throws IOException {
        checkCases(VARIANT);
    }

    @Test
    @Tag("long") // loads a second spec
    void theRulesAreTheSameIfTheSpecReadsAllMessages() throws IOException {
        checkCases(
                VARIANT.replace("Tick == ", "Tick == Cardinality(messages) # 1 /\\ ")
                        .replace("messages \\cup {Note(\"Ping\", i, j)}", "UNION {messages, {Note(\"Ping\", i, j)}}"),
                """
                > Rejected: Cardinality(messages) # 1 is false
                {'event':'Ping','node':'a'}
                {'event':'Tick'}""");
    }

    @ParameterizedTest
    @Tag("long") // loads a spec for each
    @ValueSource(
            strings = {
                "FALSE \\/ \\E m \\in messages : m.term = clock'",
                "(\\E m \\in messages : m.term = clock') /\\ (\\E m \\in messages : m.term = clock')",
                "UNCHANGED (clock = 0 \\/ messages # {})"
            })
    void unusualConditionsSeeAllMessages(String condition) throws IOException {
        String tick = "UNCHANGED <<serverVars, messages, peer, waits>>";
        check(optionsFor(VARIANT.replace(tick, tick + " /\\ (" + condition + ")")), """
        > Accepted:
        {'event':'StartElection','node':'a'}
        {'event':'Tick','node':'b'}""");
    }

    @Test
    @Tag("long") // loads a second spec
    void aRenamedParameterMayHaveAnotherMeaning() throws IOException {
        String raft = VARIANT.replace(
                        "count, leaderCommit) ==", "last, leaderCommit) == LET count == last - prevLogIndex IN")
                .replace("count \\in 0..(Len(log[i]) - prevLogIndex)", "count \\in prevLogIndex..Len(log[i])");
        check(optionsFor(raft), """
        > Accepted:
        {'event':'StartElection','node':'a'}
        {'event':'HandleRequestVote','node':'b'}
        {'event':'HandleRequestVoteResponse','node':'a'}
        {'event':'SendAppendEntries','node':'a','msg':{'to':'b','prevLogIndex':1,'entries':[]}}""");
    }

    @Test
    @Tag("long") // loads a second spec
    void aNetworkThatLosesMessagesSendsNone() throws IOException {
        ValidatorOptions options = optionsFor(VARIANT.replace("\nNext ==\n", """

                Lose == UNCHANGED <<serverVars, peer, clock, waits>> /\\ \\E rest \\in {messages} : messages' = rest
                Mix == UNCHANGED <<serverVars, peer, clock, waits>>
                    /\\ messages' = (messages \\ {}) \\cup {m \\in messages : m.type = "Ping"}
                Next ==
                    \\/ Lose \\/ Mix
                """));
        check(options, """
        > Undecided: may keep a message or send it again
        {'event':'Ping','node':'a','args':{'j':'b'}}
        {'event':'Lose','sent':[]}
        {'event':'Mix','sent':[]}""");
    }

    private static ValidatorOptions optionsFor(String raft) {
        return new ValidatorOptions(5, 1).withSpec(TraceSpec.BUILT_IN.with("Raft", raft));
    }

    private static void checkCases(String raft, String... more) throws IOException {
        ValidatorOptions options = optionsFor(raft);
        String cases = Files.readString(Path.of("validator/src/test/resources/variant-traces.txt"));
        assertAll(Stream.concat(Stream.of(cases.strip().split("\n\n", -1)).skip(1), Stream.of(more))
                .map(text -> () -> check(options, text)));
    }

    private static void check(ValidatorOptions options, String text) throws IOException {
        List<String> lines = new ArrayList<>(text.lines().toList());
        String[] expected = lines.remove(0).substring(2).split(": ?", 2);
        String keys = lines.get(0).startsWith("header") ? lines.remove(0).substring("header".length()) : "";
        lines.add(
                0,
                "{'format':'checked-raft-trace','version':2,'servers':['a','b','c']" + keys
                        + (keys.contains("constants") ? "}" : ",'constants':{'Limit':2}}"));
        String actual;
        try {
            Verdict verdict = validate(options, String.join("\n", lines).replace('\'', '"'));
            if (verdict instanceof Verdict.Rejected rejected) {
                actual = "Rejected " + rejected.headline();
            } else {
                actual = verdict instanceof Verdict.Undecided open
                        ? "Undecided " + open.where() + ": " + open.limit()
                        : "Accepted trace:" + (verdict.evidence().safe() + 1) + ":";
            }
        } catch (TraceFormatException e) {
            actual = "Malformed " + e.getMessage();
        }
        assertTrue(
                actual.startsWith(expected[0] + " trace:" + lines.size() + ":") && actual.contains(expected[1]),
                text + "\n" + actual);
    }

    static Verdict validate(ValidatorOptions options, String trace) throws IOException {
        InputStream in = new ByteArrayInputStream(trace.getBytes(StandardCharsets.UTF_8));
        return new VariantValidator(options).validate(new TraceInput(in, "trace", TraceLimits.DEFAULT), 0);
    }
}
