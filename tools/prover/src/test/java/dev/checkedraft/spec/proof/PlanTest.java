package dev.checkedraft.spec.proof;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.ModelConfig;
import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.Plan.Claim;
import dev.checkedraft.spec.proof.Plan.Sort;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No plan makes a wrong proof pass: what is false stays open, whatever is said of it, or the plan is refused. */
class PlanTest {
    private static final SpecFiles SPEC = SpecCopy.ORIGINAL;

    /** An action that every spec has, and whose paths are few. */
    private static final Set<String> FEW = Set.of("", "Init", "Restart", "Raft!Restart");

    @TempDir
    private Path directory;

    /** Each property that a model checks must be a claim in the plan. A proof would still pass without that claim. */
    @ParameterizedTest
    @CsvSource({
        "RaftInduction, compare-tiny",
        "AnyRaftInduction, any-smoke",
        "ReadsInduction, reads",
        "GuardedReadsInduction, guarded-reads",
        "RejoinInduction, rejoin",
        "RaftMessagesInduction, messages",
        "AnyRaftMessagesInduction, any-messages"
    })
    void claimsAllThatModelsCheck(String plan, String model) throws IOException {
        List<String> missing = new ArrayList<>(
                ModelConfig.of(SPEC.models().find(model).orElseThrow(), SPEC).allProperties());
        assertTrue(!missing.isEmpty(), model);
        Claims claims = Claims.read(SPEC.root().resolve("proof"), plan);
        claims.plan().claims().forEach(claim -> missing.removeIf(claim.name()::equals));
        assertEquals(List.of(), missing);
    }

    /** {@code raft verify} skips this proof, so no other per-commit check reads its plan together with its module. */
    @Test
    void guardedReadsPlanMatchesItsModule() throws IOException {
        assertTrue(Proof.read(SPEC.root(), "GuardedReadsInduction").claims().contains("GuardedReadsAreCurrent"));
    }

    /** A false claim of each sort, with all others as its reason. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "RaftInduction",
                "AnyRaftInduction",
                "RaftMembershipInduction",
                "ReadsInduction",
                "GuardedReadsInduction",
                "AnyRaftMessagesInduction",
                "RejoinInduction",
                "RaftSnapshotsInduction",
                "RaftRunsInduction",
                "RaftProgressInduction",
                "RaftStandingInduction"
            })
    @Tag("prover") // seconds of Z3
    void falseIsNotProved(String plan) throws Exception {
        List<ProofVerdict> verdicts = ofFalse(plan, name -> name.startsWith("Never"), FEW::contains);
        assertEquals(
                Set.of("NeverSeen", "NeverSo Init", "NeverSo Restart", "NeverDone Restart"),
                verdicts.stream()
                        .map(verdict -> (verdict.obligation().claim() + " "
                                        + verdict.obligation().action().replace("Raft!", ""))
                                .strip())
                        .collect(Collectors.toSet()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "RaftInduction",
                "AnyRaftInduction",
                "RaftMembershipInduction",
                "ReadsInduction",
                "GuardedReadsInduction",
                "RaftMessagesInduction",
                "AnyRaftMessagesInduction",
                "RejoinInduction",
                "RaftSnapshotsInduction",
                "RaftRunsInduction",
                "RaftProgressInduction",
                "RaftStandingInduction",
                "SendingEarlyInduction",
                "PositionsInduction",
                "ClusterInduction"
            })
    @Tag("proof") // each path through each action
    void falseIsProvedOfNoStep(String plan) throws Exception {
        Proof proof = Proof.read(SPEC.root(), plan);
        Set<Situation> steps =
                proof.listed(proof.claims()::contains, action -> !action.isEmpty() && !action.equals("Init")).stream()
                        .filter(obligation -> !obligation.claim().equals("IMPOSSIBLE"))
                        .map(Obligation::situation)
                        .collect(Collectors.toSet());
        List<ProofVerdict> verdicts = ofFalse(plan, "NeverDone"::equals, action -> !action.equals("Init"));
        assertEquals(
                steps,
                verdicts.stream()
                        .map(verdict -> verdict.obligation().situation())
                        .collect(Collectors.toSet()));
    }

    /** A claim about steps is held to be well-defined only if it is: what is known of two states contradicts nothing. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "RaftInduction",
                "AnyRaftInduction",
                "RaftMembershipInduction",
                "ReadsInduction",
                "GuardedReadsInduction",
                "AnyRaftMessagesInduction",
                "RaftSnapshotsInduction",
                "RaftRunsInduction",
                "SendingEarlyInduction"
            })
    @Tag("prover") // seconds of Z3
    void aStepThatAsksForWhatIsNotThereIsSeen(String plan) throws Exception {
        Path spec = with(
                plan, "Lie == \\A i \\in Server : log'[i][Len(log'[i]) + 1].term > 0", claim("Lie", "step", List.of()));
        List<Obligation> some = Proof.read(spec, plan).obligations("DEFINED"::equals, ""::equals).stream()
                .filter(one -> one.qualifiers().contains("Lie"))
                .toList();
        assertEquals(Set.of("DEFINED"), Proving.lost(Proving.prove(some)));
    }

    /** What another proof has shown is taken only from a module whose steps these are. */
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "ReadsInduction.tla; ReadStep /\\ UNCHANGED proofVars; ReadStep /\\ UNCHANGED <<vars,"
                        + " history>>; StartRead: no equation assigns a value to began",
                "ReadsInduction.tla; \\/ ProofNext /\\ KeepsPromises; \\/ Next /\\ KeepsPromises; no"
                        + " equation assigns a value to began",
                "proof/ReadsInduction.json; \"as\": \"\"; \"as\": \"Any!\"; ReadsOK uses TypeOK, which"
                        + " is not a claim",
                "proof/ReadsInduction.json; AnyRaftInduction; RaftInduction; uses LogsAreLogs, which is not a claim",
            })
    void aProofIsTakenOnlyForItsOwnSteps(String file, String right, String wrong, String reason) throws IOException {
        SpecFiles copy = SpecCopy.of(SPEC, directory);
        Path changed = copy.root().resolve(file);
        String text = Files.readString(changed);
        assertTrue(text.contains(right), right);
        Files.writeString(changed, text.replace(right, wrong));
        Exception e = assertThrows(
                Exception.class, () -> Proof.read(copy.root(), "ReadsInduction").listed("ReadsOK"::equals, a -> true));
        assertTrue(String.valueOf(e.getMessage()).contains(reason), e::toString);
    }

    /** The proof of the core omits the histories. If one blocked a step, the core could take a step that is not proved safe. */
    @Test
    void aHistoryMayBlockNoStep() throws IOException {
        SpecFiles copy = SpecCopy.of(SPEC, directory);
        Path changed = copy.root().resolve("AnyRaftInduction.tla");
        Files.writeString(
                changed,
                Files.readString(changed).replace("TermDiskNext ==", "TermDiskNext == Len(committed) < 5 /\\"));
        Proof proof = Proof.read(copy.root(), "RaftMembershipInduction");
        Exception e = assertThrows(Exception.class, () -> proof.listed("NoHeartbeats"::equals, action -> true));
        assertTrue(String.valueOf(e.getMessage()).contains("also requires Len(committed) < 5"), e::toString);
    }

    /** What the solver says of three false claims; none is proved. */
    private List<ProofVerdict> ofFalse(String plan, Predicate<String> claims, Predicate<String> actions)
            throws Exception {
        Claims right = Claims.read(SPEC.root().resolve("proof"), plan);
        Predicate<Claim> isStep = claim -> claim.sort() == Sort.STEP;
        List<String> states =
                right.all().stream().filter(isStep.negate()).map(Claim::name).toList();
        List<String> all = new ArrayList<>(states);
        states.forEach(state -> all.add(state + "'"));
        right.all().stream().filter(isStep).map(Claim::name).forEach(all::add);
        String never = switch (plan) {
            case "RaftMessagesInduction" -> "\\E a \\in acked? : a.term # a.term";
            case "RejoinInduction", "PositionsInduction" -> "\\A i \\in Server : currentTerm?[i] # currentTerm?[i]";
            default -> "\\A i \\in Server : commitIndex?[i] # commitIndex?[i]";
        };
        Path spec = with(
                plan,
                "NeverSeen == " + never.replace("?", "") + "\nNeverSo == NeverSeen\nNeverDone == "
                        + never.replace("?", "'"),
                claim("NeverDone", "step", all),
                claim("NeverSo", "invariant", all),
                claim("NeverSeen", "consequence", states));
        List<Obligation> obligations = Proof.read(spec, plan).obligations(claims, actions).stream()
                .filter(one -> claims.test(one.claim()))
                .toList();
        // One attempt each: all of them fail, and a list of obligations would be tried three times.
        Prover prover = new Prover(1, Prover.LIMIT / 20, 0);
        List<ProofVerdict> verdicts =
                obligations.parallelStream().map(prover::prove).toList();
        assertEquals(List.of(), verdicts.stream().filter(ProofVerdict::isProved).toList());
        return verdicts;
    }

    /** What would be taken for proved, though it is not: each is refused, with the reason. */
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            value = {
                "step; \\A i \\in Server : currentTerm[i] = 0; is declared as an action formula, but has"
                        + " no primed variable",
                "step; LET none == {} IN messages = none; is declared as an action formula, but has no"
                        + " primed variable",
                "step; [](messages = {}); is declared as an action formula, but has no primed variable",
                "invariant; messages' = {}; is declared as a state",
                "consequence; messages' = {}; is declared as a state",
                "invariant; \\A i \\in Server : 1 * currentTerm'[i] = 0; is declared as a state",
            })
    void aClaimOfAnotherSortIsRefused(String sort, String formula, String reason) throws IOException {
        Path spec = with("RaftInduction", "Lie == " + formula, claim("Lie", sort, List.of()));
        IOException e = assertThrows(IOException.class, () -> Proof.read(spec, "RaftInduction"));
        assertTrue(String.valueOf(e.getMessage()).contains(".json: Lie " + reason), e::toString);
    }

    /** A plan could assume such an ASSUME of each state, and such a [] would be translated as if it were not there. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "ASSUME Quiet == \\A i \\in Server : 1 * currentTerm[i] = 0\nLie == \\A i \\in Server : currentTerm[i] <= 1",
                "Lie == messages = {} => 1 * (IF [](messages = {}) THEN 1 ELSE 0) = 1",
            })
    void aProductHidesNoVariableFromTheParser(String definitions) throws IOException {
        Path spec = with("RaftInduction", definitions, claim("Lie", "invariant", List.of()));
        IOException e = assertThrows(IOException.class, () -> Proof.read(spec, "RaftInduction"));
        assertTrue(
                Pattern.compile("Level error|a state predicate")
                        .matcher(e.toString())
                        .find(),
                e::toString);
    }

    /** A symbol of the solver has the value of its argument in only one state. */
    @Test
    void aNamedOperatorMayPrimeItsParameter() throws Exception {
        Path spec = with(
                "RaftInduction",
                "Same(x) == x' = x\nLie == \\A i \\in Server : Same(role[i])",
                claim("Lie", "step", List.of()));
        Path plan = spec.resolve("proof/RaftInduction.json");
        Files.writeString(plan, Files.readString(plan).replace("\"named\": [", "\"named\": [\"Same\", "));
        List<Obligation> restarts = Proof.read(spec, "RaftInduction").obligations("Lie"::equals, "Restart"::equals);
        assertEquals(Set.of("Lie"), Proving.lost(Proving.prove(restarts)));
    }

    /** Adopt is a step of the module that RaftRunsInduction extends, but not of the one that proves TermLogGrows. */
    @ParameterizedTest
    @CsvSource({"Raft!Restart, true", "Adopt, false", "Crash, false"})
    @Tag("prover") // four modules are read
    void aClaimAboutStepsIsUsedOnlyOfTheStepsOfItsProof(String action, boolean isUsed) throws IOException {
        String lie = "Lie == \\A i \\in Server : commitIndex'[i] > 7";
        Path spec = with("RaftRunsInduction", lie, claim("Lie", "step", List.of("Any!TermLogGrows")));
        assertEquals(
                Set.of(isUsed),
                Proof.read(spec, "RaftRunsInduction").listed("Lie"::equals, action::equals).stream()
                        .filter(one -> one.claim().equals("Lie"))
                        .map(one -> one.uses().contains("Any!TermLogGrows"))
                        .collect(Collectors.toSet()));
    }

    /** A step that begins with a definition is a step. */
    @Test
    void aDefinitionBeforeAClaimHidesNothing() throws Exception {
        Path spec = with("RaftInduction", "Lie == LET none == {} IN messages' = none", claim("Lie", "step", List.of()));
        List<Obligation> restarts = Proof.read(spec, "RaftInduction").obligations("Lie"::equals, "Restart"::equals);
        assertEquals(Set.of("Lie"), Proving.lost(Proving.prove(restarts)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            value = {
                // There may be no step from a state, and then nothing is known of one.
                "[\"TermLogTerms\", \"LaterLeaders\"]; [\"NewLeader\"]; which is an action formula",
                "[\"TermLogTerms\", \"LaterLeaders\"]; [\"LaterLeaders'\"]; which is an action formula",
                "\"kinds\": [\"TypeOK\",; \"kinds\": [\"IndInv\",; \"kinds\" lists IndInv, which is not an invariant",
            })
    void aPlanThatTakesMoreThanIsProvedIsRefused(String right, String wrong, String reason) throws IOException {
        SpecFiles copy = SpecCopy.of(SPEC, directory);
        Path plan = copy.root().resolve("proof/RaftInduction.json");
        String text = Files.readString(plan);
        assertTrue(text.contains(right), right);
        Files.writeString(plan, text.replace(right, wrong));
        IOException e = assertThrows(IOException.class, () -> Proof.read(copy.root(), "RaftInduction"));
        assertTrue(String.valueOf(e.getMessage()).contains(reason), e::toString);
    }

    /** In such a run, one action may change its variables while the other's stay: that is no step of both. */
    @Test
    void aTheoremWithTwoKindsOfStepsIsRefused() throws IOException {
        String split = "THEOREM ProofInit /\\ [][Next]_vars /\\ [][HistoryNext]_history"
                + " /\\ [][TermLogNext]_termLog => []LeaderLed";
        Path spec = with("RaftInduction", split + "\nTrue == TRUE", claim("True", "consequence", List.of()));
        UntranslatableException e = assertThrows(
                UntranslatableException.class,
                () -> Proof.read(spec, "RaftInduction").listed(name -> false, action -> false));
        assertTrue(String.valueOf(e.getMessage()).contains("more than one [][Next]_v"), e::toString);
    }

    private static String claim(String name, String sort, List<String> uses) {
        return "{\"name\": \"" + name + "\", \"sort\": \"" + sort + "\", \"uses\": ["
                + uses.stream().map(use -> '"' + use + '"').collect(Collectors.joining(", ")) + "]}";
    }

    /** A copy of the spec with more definitions in the module of a plan, and more claims at the end of the plan. */
    private Path with(String plan, String definitions, String... claims) throws IOException {
        SpecFiles copy = SpecCopy.of(SPEC, directory);
        Path module = copy.root()
                .resolve(Plan.read(copy.root().resolve("proof/" + plan + ".json"))
                                .root() + ".tla");
        String text = Files.readString(module);
        Files.writeString(module, text.substring(0, text.indexOf("\n====")) + "\n" + definitions + "\n====\n");
        Path file = copy.root().resolve("proof/" + plan + ".json");
        String json = Files.readString(file);
        int end = json.lastIndexOf(']');
        Files.writeString(file, json.substring(0, end) + ", " + String.join(", ", claims) + json.substring(end));
        return copy.root();
    }
}
