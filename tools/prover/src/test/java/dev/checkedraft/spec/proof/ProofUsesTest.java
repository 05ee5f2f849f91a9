package dev.checkedraft.spec.proof;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.syntax.SpecTree;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No proof uses what it does not need, and there is no conjunct for which no other has a use. */
class ProofUsesTest {
    /** What is claimed for its own sake: the properties of Raft, and of what kind its variables are. */
    private static final Set<String> ENDS = Set.of(
            "TypeOK",
            "MessagesOK",
            "HistoryOK",
            "OneLeaderPerTerm",
            "NoRivalLeader",
            "CommittedLogsAgree",
            "ElectionSafety",
            "LogMatching",
            "LeaderCompleteness",
            "StateMachineSafety",
            "LeaderHasAllAckedValues",
            "CommittedEntriesSurvive",
            "ValuesSurvive",
            "MatchIndexIsTrue",
            "LeaderAppendOnly",
            "TermNeverGoesBack",
            "OneVoteATerm",
            "CommitIndexNeverGoesBack",
            "MatchIndexNeverGoesBack",
            "CommittedIsAppendOnly",
            "RefinesReplicatedLog",
            "Raft!OneLeaderPerTerm",
            "Raft!LogMatching",
            "Raft!CommittedLogsAgree",
            "ChosenIsKept",
            "AppliedNeedsNoAck",
            // What is not sent needs no step.
            "NoHeartbeats",
            "ReadsOK",
            "ReadsAreCurrent",
            "AnswersAreCurrent",
            "LeasesAreCurrent",
            "ChosenIsForever",
            "LateOK",
            "KeepsVote",
            "KeepsLeader",
            "KeepsLog",
            "KeepsUpToDate",
            "KeepsCommit",
            "KeepsDisks",
            "ReplacingIsObserved",
            "ToldIsCommitted",
            "CommittedOnlyGrows",
            "LoweredReadsAreCurrent");

    private static final Prover PROVER = new Prover(1, Prover.LIMIT / 10, 0);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "RaftInduction",
                "AnyRaftInduction",
                "RaftMembershipInduction",
                "ReadsInduction",
                "RaftMessagesInduction",
                "AnyRaftMessagesInduction",
                "RejoinInduction",
                "SendingEarlyInduction"
            })
    @Tag("proof") // the proof again without each of its uses
    void eachUseIsNeeded(String plan) throws Exception {
        Proof proof = Proof.read(SpecCopy.ORIGINAL.root(), plan);
        Map<String, List<Obligation>> bySameUses = new LinkedHashMap<>();
        Proving.all(plan).stream()
                .filter(one -> proof.claims().contains(one.claim()))
                .forEach(one -> bySameUses
                        .computeIfAbsent(one.claim() + " uses " + one.uses(), k -> new ArrayList<>())
                        .add(one));
        Set<String> needless = new LinkedHashSet<>();
        Set<String> of = new HashSet<>();
        Set<String> needed = new LinkedHashSet<>(ENDS);
        needed.addAll(SendingEarlyProofTest.factsOfCode());
        int uses = 0;
        List<List<Obligation>> groups = List.copyOf(bySameUses.values());
        List<Set<String>> neededByGroup =
                groups.parallelStream().map(ProofUsesTest::neededUses).toList();
        for (int k = 0; k < groups.size(); k++) {
            String claim = groups.get(k).get(0).claim();
            for (String use : groups.get(k).get(0).uses()) {
                uses++;
                boolean isNeeded = neededByGroup.get(k).contains(use);
                (isNeeded ? of : needless).add(claim + " uses " + use);
                if (isNeeded && !use.replace("'", "").equals(claim)) {
                    needed.add(use.replace("'", ""));
                }
            }
        }
        if (plan.equals("ReadsInduction")) {
            // Its claims have one list for the steps of AnyRaft and for those that it adds, which use less.
            needless.removeAll(of);
        }
        // What a refinement rests on, such as that of RaftMembership, is needed as well.
        for (Obligation one : Proving.all(plan)) {
            for (String use : proof.claims().contains(one.claim()) ? List.<String>of() : one.uses()) {
                if (!needed.contains(use)
                        && proof.claims().contains(use)
                        && !PROVER.prove(without(use, one)).isProved()) {
                    needed.add(use);
                }
            }
        }
        System.out.println(uses + " uses, each needed");
        assertEquals(Set.of(), needless);
        assertEquals(
                List.of(),
                proof.claims().stream().filter(claim -> !needed.contains(claim)).toList());
    }

    /** The cluster's two plans have too many uses to prove again without each, so this only follows their lists. */
    @Test
    @Tag("proof") // parses both proofs
    void eachClaimOfTheClusterServesATheorem() throws Exception {
        Path spec = SpecCopy.ORIGINAL.root();
        Claims claims = Claims.read(spec.resolve("proof"), "ClusterInduction");
        List<String> open = new ArrayList<>(claims.plan().defined());
        claims.plan().refinements().forEach(refinement -> open.addAll(refinement.uses()));
        for (String module : List.of("ClusterInduction", "PositionsInduction")) {
            SpecTree tree = SpecTree.read(spec, module);
            String prefix = module.equals("PositionsInduction") ? "P!" : "";
            tree.theorems("")
                    .forEach(one -> Theorem.of(tree, one).claims.keySet().forEach(name -> open.add(prefix + name)));
        }
        Set<Plan.Claim> unused = new HashSet<>(claims.all());
        while (!open.isEmpty()) {
            Plan.Claim claim = claims.find(Claims.stateOf(open.remove(0)));
            if (unused.remove(claim)) {
                String prefix = claims.plan().claims().contains(claim) ? "" : "P!";
                claim.uses().forEach(use -> open.add(prefix + use));
                claim.help().forEach(help -> help.uses().forEach(use -> open.add(prefix + use)));
            }
        }
        assertEquals(Set.of(), unused);
    }

    /** The uses without which one of these obligations, which all have the same uses, is not proved. */
    private static Set<String> neededUses(List<Obligation> group) {
        List<Obligation> order = new ArrayList<>(group);
        Set<String> needed = new HashSet<>();
        for (String use : group.get(0).uses()) {
            Optional<Obligation> needs = order.stream()
                    .filter(one -> !PROVER.prove(without(use, one)).isProved())
                    .findFirst();
            if (needs.isPresent()) {
                needed.add(use);
                // What needs one use is likely to need the next, too, and is tried first.
                order.remove(needs.get());
                order.add(0, needs.get());
            }
        }
        return needed;
    }

    /** The obligation where one thing less is known. */
    private static Obligation without(String use, Obligation whole) {
        String text = whole.text()
                .lines()
                .filter(line -> !line.endsWith(" ; " + use))
                .collect(Collectors.joining("\n", "", "\n"));
        return new Obligation(whole.claim(), whole.situation(), whole.qualifiers(), whole.part(), whole.uses(), text);
    }
}
