package dev.checkedraft.spec.proof;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.syntax.SpecTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;

/**
 * Generates the part of {@code RaftElectionSafety.tla} that proves each claim for each action, from the plan of the
 * proof, and compares it with the file. {@code -Draft.rewrite=true} rewrites the file. TLAPS checks the proof; this test
 * only has SANY parse it.
 */
class TlapsProofTest {
    private static final SpecFiles SPEC = SpecFiles.in(Path.of(""));
    private static final Path MODULE = SPEC.root().resolve("RaftElectionSafety.tla");
    private static final String BEGIN = "with -Draft.rewrite=true.\n";
    private static final String END = "\\* Generated up to here.\n";

    /** The claims to prove. Their proofs use others, which are proved as well. */
    private static final List<String> GOALS = List.of("ElectionSafety", "OneLeaderPerTerm", "NoRivalLeader");

    /** The types before a step, and what a step does to {@code elected}: facts of every proof. */
    private static final String TYPES = "VoteTypes";

    private static final String ELECTED = "ElectedStep";

    /** Claims about steps, which the module itself defines. */
    private static final List<String> STEP_CLAIMS = List.of("TermsGrow", "LeadersHaveVotes");

    /** The lemmas that replace generated proofs, by claim and action. */
    private static final Map<String, String> LEMMAS = Map.of(
            "LeadersHaveVotes StartElection", "StartElectionHasVotes",
            "LeadersHaveVotes HandleRequestVoteResponse", "ResponseHasVotes");

    /** The claim whose step is proved by hand. */
    private static final String BY_HAND = "LeaderVotes";

    /** Operators whose definitions do not help here, and slow the solvers down. */
    private static final Set<String> CLOSED = Set.of("IsMajority", "LeaderCommit", "LastTerm", "TermAt", "Entry");

    /** The assumptions about a step of each action, as in the lemma ActionOfStep. */
    private static final Map<String, String> ACTIONS = actions();

    @TempDir
    private Path directory;

    private static Map<String, String> actions() {
        Map<String, String> actions = new LinkedHashMap<>();
        actions.put("StartElection", "NEW i \\in Server, StartElection(i)");
        actions.put("Propose", "NEW i \\in Server, NEW value \\in Value, Propose(i, value)");
        actions.put(
                "SendAppendEntries",
                "NEW i \\in Server, NEW j \\in Server, NEW index, NEW count, NEW commit,\n"
                        + "               SendAppendEntries(i, j, index, count, commit)");
        for (String type : List.of("RequestVote", "RequestVoteResponse", "AppendEntries", "AppendEntriesResponse")) {
            actions.put("Handle" + type, "NEW m \\in messages, m.type = \"" + type + "\", Handle" + type + "(m.to, m)");
        }
        actions.put("Restart", "NEW i \\in Server, Restart(i)");
        return actions;
    }

    /** The spec, with a replacement for the modules of TLAPS. */
    @BeforeEach
    void copySpec() throws IOException {
        SpecCopy.of(SPEC, directory);
        try (Stream<Path> files = Files.list(Path.of("src/test/resources/dev/checkedraft/spec/proof/tlaps"))) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve(file.getFileName().toString()));
            }
        }
    }

    @Test
    void followsThePlan() throws IOException {
        String text = Files.readString(MODULE);
        int begin = text.indexOf(BEGIN) + BEGIN.length();
        int end = text.indexOf(END);
        assertTrue(begin >= BEGIN.length() && end >= begin, "markers");
        // The definitions before the generated part are complete without it.
        Files.writeString(directory.resolve("RaftElectionSafety.tla"), text.substring(0, begin) + "====\n");
        String generated = generate(SpecTree.read(directory, "RaftElectionSafety"));
        String expected = text.substring(0, begin) + generated + text.substring(end);
        if (Boolean.getBoolean("raft.rewrite")) {
            Files.writeString(MODULE, expected);
            text = expected;
        }
        assertEquals(expected, text, "update the file with -Draft.rewrite=true, then run tlapm");
        Files.writeString(directory.resolve("RaftElectionSafety.tla"), text);
        SpecTree.read(directory, "RaftElectionSafety");
    }

    private static String generate(SpecTree spec) throws IOException {
        Map<String, List<String>> claims = claims();
        Set<String> opened = new LinkedHashSet<>(claims.keySet());
        opened.add(ELECTED);
        claims.values().forEach(opened::addAll);
        Set<String> used = new LinkedHashSet<>();
        opened.forEach(name -> addNames(spec.definition(name).getBody(), used));
        ACTIONS.keySet().forEach(name -> addNames(spec.definition(name).getBody(), used));
        used.removeAll(opened);
        // Names that LET defines are visible anyway.
        used.removeIf(name -> !spec.knows(name));
        String vocabulary = "NilIsNoServer DEF " + String.join(", ", used);
        StringBuilder text = new StringBuilder(wrapped("USE " + vocabulary, 4)).append('\n');
        claims.forEach((claim, facts) -> text.append(lemma(claim, facts)));
        return text + wrapped("HIDE " + vocabulary, 4);
    }

    /** The claims on which the goals rest, with the facts that the plan gives for each. */
    private static Map<String, List<String>> claims() throws IOException {
        Plan plan = Plan.read(SPEC.root().resolve("proof/RaftInduction.json"));
        Set<String> needed = new LinkedHashSet<>(GOALS);
        for (int size = 0; size < needed.size(); ) {
            size = needed.size();
            List.copyOf(needed).forEach(claim -> needed.addAll(facts(plan, claim)));
        }
        Map<String, List<String>> claims = new LinkedHashMap<>();
        claims.put(TYPES, List.of());
        for (Plan.Claim claim : plan.claims()) {
            if (needed.contains(claim.name())
                    && claim.sort() == Plan.Sort.INVARIANT
                    && !claim.name().equals(BY_HAND)) {
                claims.put(claim.name(), facts(plan, claim.name()));
            }
        }
        List<String> reasons = facts(plan, BY_HAND).stream()
                .filter(fact -> !fact.equals(BY_HAND))
                .toList();
        claims.put("TermsGrow", List.of());
        claims.put("LeadersHaveVotes", reasons);
        return claims;
    }

    /** What the plan says that the proof of a claim uses, but for TypeOK, whose part for votes is VoteTypes. */
    private static List<String> facts(Plan plan, String claim) {
        return plan.claims().stream().filter(one -> one.name().equals(claim)).findFirst().orElseThrow().uses().stream()
                .filter(use -> !use.equals("TypeOK"))
                .toList();
    }

    /** The proof that the steps of all actions preserve a claim or, for a claim about steps, satisfy it. */
    private static String lemma(String claim, List<String> facts) {
        boolean isAboutSteps = STEP_CLAIMS.contains(claim);
        String goal = isAboutSteps ? claim : claim + "'";
        Set<String> given = new LinkedHashSet<>(List.of(TYPES));
        given.addAll(facts);
        given.add(ELECTED);
        StringBuilder text = new StringBuilder();
        text.append("LEMMA ")
                .append(claim)
                .append(isAboutSteps ? "Steps" : "Stays")
                .append(" ==\n");
        text.append("    ASSUME ").append(String.join(", ", given)).append(", Next\n");
        text.append("    PROVE  ").append(goal).append('\n');
        given.add(claim);
        String definitions = String.join(", ", given);
        List<String> steps = new ArrayList<>();
        ACTIONS.forEach((action, assumptions) -> {
            String step = "<1>" + (steps.size() + 1);
            steps.add(step);
            String lemma = LEMMAS.get(claim + " " + action);
            text.append("  ").append(step).append(". ASSUME ").append(assumptions);
            text.append("\n        PROVE  ").append(goal).append('\n');
            text.append(wrapped(
                    "    BY " + step + (lemma == null ? " DEF " + action + ", " + definitions : ", " + lemma), 8));
        });
        text.append("  <1> QED\n    BY ").append(String.join(", ", steps)).append(", ActionOfStep\n\n");
        return text.toString();
    }

    /** Adds the names of the spec's operators that a definition mentions, directly or by other definitions. */
    private static void addNames(SemanticNode node, Set<String> names) {
        if (node instanceof OpApplNode application
                && application.getOperator() instanceof OpDefNode operator
                && operator.getOriginallyDefinedInModuleNode() != null
                && !SpecTree.isStandard(operator)
                && !CLOSED.contains(operator.getName().toString())
                && names.add(operator.getName().toString())) {
            addNames(operator.getBody(), names);
        }
        if (node instanceof LetInNode let) {
            for (OpDefNode definition : let.getLets()) {
                addNames(definition.getBody(), names);
            }
        }
        SemanticNode[] children = node.getChildren();
        for (SemanticNode child : children == null ? new SemanticNode[0] : children) {
            // The condition of an arm OTHER is null.
            if (child != null) {
                addNames(child, names);
            }
        }
    }

    private static String wrapped(String text, int indent) {
        StringBuilder lines = new StringBuilder();
        String line = "";
        for (String word : text.split("(?<=, )", -1)) {
            if (line.length() + word.stripTrailing().length() > 100) {
                lines.append(line.stripTrailing()).append('\n');
                line = " ".repeat(indent);
            }
            line += word;
        }
        return lines.append(line).append('\n').toString();
    }
}
