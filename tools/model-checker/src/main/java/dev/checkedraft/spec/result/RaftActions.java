package dev.checkedraft.spec.result;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Infers which action of Raft.tla a counterexample's step is, if the model does not record it. TLC reports only the
 * enclosing definition, which may contain several actions. Traces and the Java core use the same action names.
 */
final class RaftActions {
    static final List<String> NAMES = List.of(
            "StartElection",
            "HandleRequestVote",
            "HandleRequestVoteResponse",
            "Propose",
            "SendAppendEntries",
            "HandleAppendEntries",
            "HandleAppendEntriesResponse",
            "Restart");

    private RaftActions() {}

    /**
     * The name of a step's action. This is the name TLC reports if it is one of Raft's actions; otherwise the only
     * action of Raft in the text at the reported location, or the only one that changes a server in this way. If all of
     * that fails, it is the name TLC reports.
     */
    static String nameOf(String label, String text, @Nullable String node, ModelState before, ModelState after) {
        if (NAMES.contains(label)) {
            return label;
        }
        List<String> named = NAMES.stream()
                .filter(name ->
                        Pattern.compile("\\b" + name + "\\b").matcher(text).find())
                .toList();
        if (named.size() == 1) {
            return named.get(0);
        }
        return node == null ? label : byEffect(node, before, after).orElse(label);
    }

    private static Optional<String> byEffect(String node, ModelState before, ModelState after) {
        boolean newTerm = after.term(node) > before.term(node);
        boolean newVote = !Objects.equals(
                before.node(node).get("votedFor"), after.node(node).get("votedFor"));
        if (newTerm && newVote && after.is(node, "Candidate")) {
            return Optional.of("StartElection");
        } else if (after.commitIndex(node) < before.commitIndex(node)
                || (before.is(node, "Leader") && after.is(node, "Follower") && !newTerm)) {
            return Optional.of("Restart");
        } else if (before.is(node, "Candidate")
                && (after.is(node, "Leader") || (after.is(node, "Candidate") && !newTerm))) {
            return Optional.of("HandleRequestVoteResponse");
        } else if (before.is(node, "Leader") && after.is(node, "Leader")) {
            boolean longer = after.log(node).size() > before.log(node).size();
            return Optional.of(longer ? "Propose" : "HandleAppendEntriesResponse");
        } else if (!after.log(node).equals(before.log(node)) || after.commitIndex(node) > before.commitIndex(node)) {
            return Optional.of("HandleAppendEntries");
        } else if (newVote && after.votedAgainst(node, node)) {
            return Optional.of("HandleRequestVote");
        }
        // Otherwise the step is ambiguous: any message can carry a newer term.
        return Optional.empty();
    }
}
