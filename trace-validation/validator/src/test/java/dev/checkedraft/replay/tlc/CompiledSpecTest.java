package dev.checkedraft.replay.tlc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Voters;
import dev.checkedraft.replay.AlteredSpec;
import dev.checkedraft.trace.Membership;
import dev.checkedraft.trace.Quorums;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceHeader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tlc2.tool.TLCState;
import tlc2.tool.impl.ReplayTool;

/**
 * Checks that the files with the compiled spec agree with what TLC parses. After a change of Raft.tla or RaftTrace.tla,
 * {@code -Draft.rewrite=true} writes them anew. Without that the verdicts are still right, but every start takes
 * longer.
 */
class CompiledSpecTest {
    private static final Path FOLDER = Path.of("validator/src/main/resources/dev/checkedraft/replay/tlc");

    @ParameterizedTest
    @CsvSource({"1, true", "3, true", "5, true", "1, false", "3, false", "5, false"})
    void compiledFileAgreesWithParsedSpec(int size, boolean isFixed) throws IOException {
        List<String> servers = List.of("e", "b", "d", "a", "c").subList(0, size);
        ReplayTool tool = TraceSpec.BUILT_IN
                .model(
                        servers,
                        isFixed
                                ? SpecEvaluator.fixed(servers, Quorums.majorities(size))
                                : new Membership(Voters.of(servers.subList(size / 2, size)), size == 3, Map.of()),
                        isFixed)
                .load();
        String text = text(new ParsedSpec(tool, isFixed, TraceSpec.BUILT_IN), isFixed);
        Path file = FOLDER.resolve(CompiledSpec.file(isFixed));
        if (Boolean.getBoolean("raft.rewrite")) {
            Files.writeString(file, text);
        }
        assertEquals(Files.readString(file), text);
    }

    @Test
    void initialStateAgreesWithParsedSpec() {
        List<String> servers = List.of("b", "a");
        CompiledSpec prepared = prepared(servers, TraceSpec.BUILT_IN);
        assumeFalse(
                Boolean.getBoolean("raft.rewrite"), "the rewritten file is on the class path from the next build on");
        assertNotNull(prepared);
        SpecEvaluator parsed = evaluator(servers, AlteredSpec.original() + " ");
        assertEquals(parsed.initial(), prepared.initial());
    }

    @Test
    void anEditedSpecIsParsedOnlyForTheFirstCluster() {
        TraceSpec spec = TraceSpec.BUILT_IN.with("Raft", AlteredSpec.original().replace("IF a > b", "IF a >= b"));
        SpecEvaluator.of(new TraceHeader(List.of("a"), Set.of(), Map.of()), spec);
        List<String> servers = List.of("b", "c");
        Membership fixed = SpecEvaluator.fixed(servers, null);
        CompiledSpec second = spec.compile(new TlcValues(servers), fixed, true, () -> fail("parsed again"));
        assertEquals(Set.copyOf(Action.OF_RAFT), second.actions().keySet());
        assertEquals(SpecEvaluator.of(servers).initial(), second.initial());
    }

    @Test
    void ignoresCompiledFileOfAnotherSpec() {
        assertNull(prepared(List.of("a"), TraceSpec.BUILT_IN.with("Raft", AlteredSpec.original() + " ")));
    }

    private static SpecEvaluator evaluator(List<String> servers, String raft) {
        return SpecEvaluator.of(new TraceHeader(servers, Set.of(), Map.of()), TraceSpec.BUILT_IN.with("Raft", raft));
    }

    private static @Nullable CompiledSpec prepared(List<String> servers, TraceSpec spec) {
        return CompiledSpec.load(
                new TlcValues(servers),
                SpecEvaluator.fixed(servers, Quorums.majorities(servers.size())),
                true,
                spec.hash());
    }

    private static String text(ParsedSpec parsed, boolean isFixed) {
        CompiledSpec spec = parsed.compiled();
        StringBuilder text = new StringBuilder(TraceSpec.BUILT_IN.hash());
        text.append('\n')
                .append(Arrays.stream(TLCState.vars)
                        .map(variable -> variable.getName().toString())
                        .collect(Collectors.joining(" ")));
        for (Branch branch : spec.branches()) {
            text.append('\n')
                    .append(String.join("\t", branch.operator(), branch.location(), branch.end(), branch.text()));
        }
        for (Action action : isFixed ? Action.OF_RAFT : List.of(Action.values())) {
            text.append('\n')
                    .append(action.label())
                    .append('\t')
                    .append(spec.actions().get(action));
        }
        List<String> anyRaftActions = new ArrayList<>(List.of(
                "SendSnapshot",
                "RaiseTerm",
                "Resume",
                "Acknowledge",
                "RemoveConflict",
                "ForgetMatch",
                "HandleFirstEntries",
                "AcknowledgeByTerm",
                "RemoveExtra",
                "WithdrawVote",
                "ForgetVote",
                "StartElectionWithoutVote",
                "ForgetVoteAsLeader",
                "SendCommitIndex",
                "HandleCommitIndex",
                "CommitByFormerVoters",
                "CommitHeldByAll",
                "CommitLate"));
        for (TraceAction action : TraceAction.values()) {
            if (!action.isRead() && !action.isOfRejoin()) {
                anyRaftActions.add(action.label());
            }
        }
        anyRaftActions.remove(TraceAction.IGNORE.label());
        for (String action : anyRaftActions) {
            text.append('\n').append(CompiledSpec.ANY).append(action);
            text.append('\t').append(spec.any().apply(action));
        }
        return text.append('\n')
                .append(CompiledSpec.INITIAL)
                .append('\t')
                .append(spec.init())
                .append('\n')
                .toString();
    }

    @Test
    void aTypoInAnEditedSpecHasItsFileAndLine() {
        String edited = AlteredSpec.original().replace("Max(a, b) == IF a", "Max(a, b) == IF c");
        String message = assertThrows(UncheckedIOException.class, () -> evaluator(List.of("n1"), edited))
                .getCause()
                .getMessage();
        assertTrue(message.matches("Raft\\.tla:\\d+:\\d+: Unknown operator.*"), message);
    }
}
