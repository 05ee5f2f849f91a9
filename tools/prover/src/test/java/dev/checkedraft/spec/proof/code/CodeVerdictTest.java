package dev.checkedraft.spec.proof.code;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.Obligation;
import dev.checkedraft.spec.proof.Prover;
import dev.checkedraft.spec.proof.code.EditedCore.Edit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a developer learns from a proof of an edited core, and how an invariant helps it. */
@Tag("code") // a call is proved for each
class CodeVerdictTest {
    /** Counts in steps of two, for which there is no guess. */
    private static final List<Edit> BY_TWO = List.of(new Edit("RaftNode.java", "        return elapsed;\n", """
                    int even = 0;
                    while (even < config.heartbeatInterval()) {
                        even += 2;
                    }
                    return even >= 0 ? elapsed : 0;
            """));

    /** Appends in some rounds only, for which there is no guess either. */
    private static final List<Edit> SOME =
            List.of(new Edit("RaftNode.java", "        return raft.log().lastIndex();\n", """
                            List<Entry> some = new java.util.ArrayList<>();
                            for (int k = 0; k < 7 && k - 3 < elapsed; k++) {
                                if (elapsed > k) {
                                    some.add(new Entry(1 + k, Entry.NO_OP));
                                }
                            }
                            return some.isEmpty() || some.get(0).term() < 8 ? raft.log().lastIndex() : 0;
                    """));

    @TempDir
    private Path directory;

    /** Without {@code permits}, each version of javac lists the kinds in an order of its own. */
    @Test
    void theOrderOfASealedInterfacesKindsChangesNoObligation() throws Exception {
        assertEquals(
                texts(withRoles("Role.Follower, Role.Candidate, Role.Leader")),
                texts(withRoles("Role.Leader, Role.Candidate, Role.Follower")));
    }

    /** The call would be proved for one kind alone. */
    @Test
    void aValueOfASealedInterfaceMustNameItsClass() throws Exception {
        Path spec = SpecCopy.of(SpecFiles.in(EditedCore.SPEC), directory).root();
        Path module = spec.resolve("RaftCode.tla");
        Files.writeString(module, Files.readString(module).replace("[class |-> \"RequestVoteResponse\", ", "["));
        CodeProof proof = CodeProof.read(spec, EditedCore.CORE, 0);
        Refusal refusal = assertThrows(Refusal.class, () -> proof.goals("Voted"::equals));
        assertTrue(refusal.reasons().get(0).contains("Message without the field class"), refusal::getMessage);
    }

    private Path withRoles(String kinds) throws IOException {
        return core(List.of(new Edit("Role.java", "interface Role {", "interface Role permits " + kinds + " {")));
    }

    @Test
    void namesTheDefinitionTheFieldAndTheLinesThatWriteIt() throws Exception {
        String wrong = "logChangedFrom = log.snapshot().index() + 1;";
        Path core = core(List.of(new Edit("Raft.java", "logChangedFrom = log.lastIndex();", wrong)));
        String report = report(EditedCore.SPEC, core, "Change");
        assertTrue(report.contains(": in SavesNoMore: "), report);
        assertTrue(report.matches("(?s).*result\\.log\\.from: [^\n]*" + line(core, "Raft.java", wrong) + ".*"), report);
    }

    @Test
    void namesAFieldThatIsNotDescribed() throws Exception {
        Path core = core(List.of(
                new Edit("RaftNode.java", "    private int elapsed = 0;", "    private int elapsed, offset;"),
                new Edit("RaftNode.java", "return elapsed;", "return elapsed + offset;")));
        String report = report(EditedCore.SPEC, core, "Elapsed");
        assertTrue(report.contains("does not describe the field RaftNode.offset"), report);
        assertTrue(report.contains(line(core, "RaftNode.java", "elapsed + offset")), report);
    }

    @Test
    void givesAllRefusalsAtOnce() throws Exception {
        List<String> refused = List.of("boolean same = votedFor == m.from();", "Object any = m;", "static int calls;");
        Path core = core(List.of(
                new Edit(
                        "Raft.java",
                        "    void handleRequestVote(RequestVote m) {\n",
                        refused.get(2) + "\nvoid handleRequestVote(RequestVote m) {\n" + refused.get(0)
                                + "\nboolean derived = !same;\n" + refused.get(1) + "\n"),
                new Edit("Voters.java", "Arrays.sort(sorted);", "")));
        Refusal refusal = assertThrows(Refusal.class, () -> report(EditedCore.SPEC, core, "Vote"));
        assertEquals(
                Stream.concat(
                                refused.stream().map(text -> line(core, "Raft.java", text)),
                                Stream.of(line(core, "Voters.java", "List<String> sorted(List")))
                        .sorted()
                        .toList(),
                refusal.reasons().stream()
                        .map(reason -> reason.substring(0, reason.indexOf(": ")))
                        .distinct()
                        .sorted()
                        .toList());
    }

    @Test
    void commentsLayoutAndHiddenFilesChangeNothing() throws Exception {
        Path core = core(List.of(
                new Edit(
                        "Voters.java", "sets = List.copyOf(sorted);", "sets /* \" */ = List\n.copyOf( sorted ); // \""),
                new Edit("Config.java", "    ", "\t"),
                new Edit("Raft.java", "\n", " // a remark\r\n\r\n"),
                new Edit("._Raft.java", "", "no Java"),
                new Edit(".history/Raft.java", "", "no Java")));
        assertEquals(texts(EditedCore.CORE), texts(core));
    }

    @Test
    void aCommentCannotHideCodeFromAChecksum() throws Exception {
        Path core = core(List.of(
                new Edit("Voters.java", "Arrays.sort(sorted);", "Arrays.sort(sorted); // \\u000a sorted = null;")));
        assertThrows(Refusal.class, () -> texts(core));
    }

    @Test
    void showsTheGuessThatFails() throws Exception {
        String report = report(EditedCore.SPEC, core(BY_TWO), "Elapsed");
        assertTrue(report.contains("even is unconstrained after the first iteration"), report);
        assertTrue(report.contains("put \"RaftNode.elapsed()\": "), report);
    }

    @Test
    void provesAndUsesAGivenInvariant() throws Exception {
        Path core = core(BY_TWO);
        String right = "new.even = 2 * done /\\\\ new.even <= old.this.config.heartbeatInterval + 1";
        assertEquals("", report(specWith("RaftNode.elapsed()", right), core, "Elapsed"));
        String wrong = report(specWith("RaftNode.elapsed()", right.replace(" + 1", "")), core, "Elapsed");
        assertTrue(wrong.contains("each iteration preserves the loop invariant"), wrong);
    }

    @Test
    void aGivenInvariantDescribesTheElementsOfAList() throws Exception {
        Path core = core(SOME);
        String loop = "RaftNode.lastIndex()";
        String size = "new.k = done /\\\\ done <= 7 /\\\\ new.some.size \\\\in 0..done";
        String terms = size + " /\\\\ \\\\A p \\\\in 1..new.some.size : new.some.at[p].term <= ";
        assertEquals("", report(specWith(loop, terms + "7"), core, "LastIndex"));
        assertTrue(report(specWith(loop, terms + "6"), core, "LastIndex").contains("each iteration preserves"));
        assertTrue(report(specWith(loop, size), core, "LastIndex").contains("LastIndexResult"));
        assertTrue(report(specWith(loop, "FALSE"), core, "LastIndex").contains("holds on entry"));
    }

    /** The texts are JSON. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "TRUE\\nOfferGiven == compacted[self] = 0",
                "(TRUE) AppendedGenuine == (FALSE)",
                "TRUE\\nASSUME Nothing == FALSE",
                "TRUE\\nVARIABLE more",
                "TRUE\\nINSTANCE Integers",
                "TRUE\\nOfferGiven == FALSE\\n===="
            })
    void anInvariantCannotAddToTheStatement(String invariant) throws Exception {
        Path spec = specWith("RaftNode.elapsed()", invariant);
        Refusal refusal = assertThrows(Refusal.class, () -> CodeProof.read(spec, EditedCore.CORE, 0));
        assertTrue(refusal.reasons().toString().contains("expected one formula for each loop"), refusal::toString);
    }

    @Test
    void aNameWithinAnInvariantIsNotAssumed() throws Exception {
        Path spec = specWith("RaftNode.elapsed()", "LET ElapsedGiven == FALSE IN ElapsedGiven");
        assertFalse(CodeProof.read(spec, EditedCore.CORE, 0).spec.tree.knows("ElapsedGiven"));
    }

    @Test
    void thePlanCannotAssumeAnotherFormulaAsAPolicy() throws Exception {
        Path spec = specWithPlan("\"WaitsInLog\"", "\"WholeLogGiven\"");
        Refusal refusal = assertThrows(Refusal.class, () -> CodeProof.read(spec, EditedCore.CORE, 0));
        assertTrue(refusal.reasons().toString().contains("WholeLogGiven is not a policy"), refusal::toString);
    }

    @Test
    void aRestartMustEstablishWhatTheOtherCallsAssume() throws Exception {
        Path spec = specWithText("RaftCode.tla", "/\\ elapsed >= 0", "/\\ heardRound[self][self] = 0 /\\ elapsed >= 0");
        assertTrue(verdict(spec, EditedCore.CORE, "StepDown").isProved());
        assertTrue(report(spec, EditedCore.CORE, "Restart").contains("in Kept: heardRound[self][self] = 0"));
    }

    @Test
    void aSpecWithoutTheObligationForOtherServersIsRejected() throws Exception {
        Path spec = specWithText("RaftCode.tla", "OthersStay", "Renamed");
        Exception refusal = assertThrows(Exception.class, () -> verdict(spec, EditedCore.CORE, "Heartbeat"));
        assertTrue(refusal.getMessage().contains("OthersStay"), refusal::toString);
    }

    @Test
    void aStepMayNotChangeAnotherServer() throws Exception {
        Path spec = specWithText(
                "RaftSnapshotsInduction.tla",
                "[everHandedOut EXCEPT ![i] = Raft!Max(@, index)]",
                "[j \\in Server |-> Raft!Max(everHandedOut[j], index)]");
        assertTrue(report(spec, EditedCore.CORE, "Heartbeat").contains("OthersStay"));
    }

    @Test
    void findsThePolicyThatTheSourcesFollow() throws Exception {
        EditedCore pipelining = EditedCoresTest.edited().stream()
                .filter(core -> core.what().startsWith("policy: pipelining"))
                .findFirst()
                .orElseThrow();
        CodeVerdict verdict = verdict(EditedCore.SPEC, core(pipelining.edits()), "Heartbeat");
        assertTrue(verdict.isProved(), verdict.lines()::toString);
        assertTrue(verdict.lines().get(0).contains("Pipelines"), verdict.lines()::toString);
        assertFalse(verdict.verdicts().isEmpty());
    }

    private Path core(List<Edit> edits) throws IOException {
        return new EditedCore("", EditedCore.Outcome.PROVED, List.of(), edits)
                .write(Files.createTempDirectory(directory, "core"));
    }

    private Path specWith(String loop, String invariant) throws IOException {
        return specWithPlan("\"loops\": {}", "\"loops\": {\"" + loop + "\": \"" + invariant + "\"}");
    }

    private Path specWithPlan(String find, String replace) throws IOException {
        return specWithText("proof/RaftCode.json", find, replace);
    }

    private Path specWithText(String name, String find, String replace) throws IOException {
        Path spec = SpecCopy.of(SpecFiles.in(EditedCore.SPEC), Files.createTempDirectory(directory, "spec"))
                .root();
        Path file = spec.resolve(name);
        Files.writeString(file, Files.readString(file).replace(find, replace));
        return spec;
    }

    private static CodeVerdict verdict(Path spec, Path core, String call) throws IOException, InterruptedException {
        CodeProof proof = CodeProof.read(spec, core, 0);
        Predicate<String> chosen = call::equals;
        return CodeVerdict.of(proof, chosen, proof.goals(chosen), new Prover(1, Prover.LIMIT / 8, 0)::proveUntilLimit);
    }

    private static String report(Path spec, Path core, String call) throws IOException, InterruptedException {
        String report = String.join("\n", verdict(spec, core, call).lines());
        System.out.println(report);
        return report;
    }

    private static List<String> texts(Path core) throws IOException {
        return CodeProof.read(EditedCore.SPEC, core, 0).goals("Heartbeat"::equals).stream()
                .map(Goal::obligation)
                .map(Obligation::text)
                .toList();
    }

    /** Such as {@code Raft.java:120}. */
    private static String line(Path core, String file, String text) {
        try {
            String source = Files.readString(core.resolve(file));
            return file + ":"
                    + (source.substring(0, source.indexOf(text)) + ".").lines().count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
