package dev.checkedraft.drive;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.drive.client.ClientProblem;
import dev.checkedraft.drive.client.ClientProblem.Claim;
import dev.checkedraft.drive.client.Knowledge;
import dev.checkedraft.drive.client.Proposal;
import dev.checkedraft.drive.client.Proposals;
import dev.checkedraft.drive.client.ReadResultCheck;
import dev.checkedraft.drive.client.ReplyCheck;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.Failure.Blame;
import dev.checkedraft.port.ShortText;
import dev.checkedraft.safety.rules.CommitMonitor.Permission;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.safety.rules.Position;
import dev.checkedraft.safety.rules.Rule;
import dev.checkedraft.schedule.Setup;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Feeds proposals, replies and read results to the checks in {@code drive.client}, and records their findings and counts. */
public final class ClientMonitor {
    private final RunContext context;
    private final Proposals proposals;
    private final ReplyCheck replies;
    private final ReadResultCheck reads;

    /** Whether state machines have lost a value or differ. That finding explains whatever clients get from then on. */
    private boolean isExplained = false;

    /**
     * @param commitRule says whether the Commit rule would now let a server apply the entry at a position
     * @param commits is told when a server's reply shows that it treats the entry at a position as committed
     */
    @SuppressWarnings("nullness:methodref.receiver.bound") // the constructors of the checks report nothing
    ClientMonitor(
            Setup setup,
            RunContext context,
            Function<Position, Permission> commitRule,
            BiConsumer<String, Position> commits) {
        this.context = context;
        proposals = new Proposals(setup.nodes(), setup.firstVoters(), commitRule);
        replies = new ReplyCheck(proposals, this::report, commits);
        reads = new ReadResultCheck(proposals, replies, this::report);
    }

    private void report(ClientProblem problem) {
        if (isExplained) {
            return;
        }
        context.history().answeredFalsely(problem);
        Failure failure = new Failure(
                Failure.Kind.APPLIED,
                Grade.LOSES_DATA,
                context.step(),
                null,
                problem.name(),
                problem.text(),
                List.of());
        boolean isOfRead = problem.claim() == Claim.READ_RESULT;
        context.findings().add(isOfRead ? failure.blaming(new Blame("", Rule.READ, "")) : failure);
    }

    void onStateMachineLoss() {
        isExplained = true;
    }

    /** Returns the ID of the new proposal. */
    String onPropose(DrivenNode node, String value) {
        String id = proposals
                .onPropose(node.number, value, !context.isInProgressCheck())
                .id();
        context.history().requested(id);
        return id;
    }

    void afterInput() {
        proposals.afterInput();
    }

    Knowledge knowledgeOf(int node) {
        return proposals.knowledgeOf(node);
    }

    void onReceive(DrivenNode node, NetworkMessage message) {
        proposals.onReceive(node.number, message.knowledge);
    }

    /** Called after a node has made a described change to its log. */
    public void onLogChange(DrivenNode node, LogChange change) {
        proposals.onLogChange(node, change);
    }

    void onApply(DrivenNode node, long index, String value, @Nullable String contents) {
        boolean isNew = proposals.onApply(node, index, value);
        if (isNew) {
            replies.onNewEntry(value);
        }
        reads.onApply(index, value, contents, isNew);
    }

    void onInterruptedApply(DrivenNode node, long index, String value, @Nullable String contents) {
        proposals.onInterruptedApply(node.number, index, value);
        reads.onInterruptedApply(index, contents);
    }

    /** The value of the proposal with this ID. Ends the run if the tester has made no such proposal. */
    public String valueOf(String id) {
        return proposal(id).value();
    }

    private Proposal proposal(String id) {
        Proposal proposal = proposals.find(id);
        if (proposal == null) {
            throw new RunAborted(
                    Failure.Kind.MALFORMED,
                    "replies to the unknown proposal \"" + ShortText.of(id)
                            + "\"; expected the ID that came with the proposal, such as p1, not its value");
        }
        return proposal;
    }

    /** Checks a reply that says that a proposal is committed, or else that it never will be. */
    public void onReply(DrivenNode node, String id, boolean isCommitted) {
        Proposal proposal = proposal(id);
        context.history().answered(id, isCommitted ? Claim.COMMITTED : Claim.REJECTED);
        if (isCommitted) {
            replies.onCommitted(node.name, proposal, smallestCommitQuorum(node));
        } else {
            replies.onRejected(node.name, proposal);
        }
    }

    private int smallestCommitQuorum(DrivenNode node) {
        return proposals.smallestCommitQuorum(node::largestQuorum);
    }

    void onReadStart(String read, long lastValueIndex) {
        reads.onStart(read, lastValueIndex);
        context.history().requested(read);
    }

    /** Checks the contents that a read returned. */
    void onReadResult(DrivenNode node, String read, long readIndex, String contents) {
        context.count(Count.READ_RESULTS);
        context.history().answered(read, Claim.READ_RESULT);
        reads.onResult(node.name, read, contents, smallestCommitQuorum(node), Math.max(readIndex, node.commitIndex()));
    }

    /** Whether a reply or a read result can be judged only once a later proposal is applied. */
    boolean needsLaterProposal() {
        return replies.needsLaterProposal() || reads.needsLaterProposal();
    }

    /** A value that no client has proposed in this run, unless a schedule names it. */
    String newValue() {
        return "later" + (proposals.count() + 1);
    }

    /** Adds to the run's counts what clients got. Called at the end of the run. */
    void count(List<DrivenNode> nodes) {
        RunCounts counts = context.counts();
        List<Entry> committed = longestCommittedLog(nodes);
        counts.add(Count.PROPOSALS, proposals.countScheduled());
        counts.add(Count.COMMITTED_PROPOSALS, proposals.countCommitted(committed));
        counts.add(Count.VERBATIM_RUNS, proposals.isAnyVerbatim(committed) ? 1 : 0);
        counts.add(Count.ACKNOWLEDGED_WRITES, replies.acknowledged());
        counts.add(Count.REJECTED_WRITES, replies.rejected());
        counts.add(Count.CHECKED_REPLIES, replies.checked());
        counts.add(Count.CHECKED_READ_RESULTS, reads.checked());
    }

    private static List<Entry> longestCommittedLog(List<DrivenNode> nodes) {
        return nodes.stream()
                .map(node -> node.log()
                        .subList(0, Math.clamp(node.commitIndex(), 0, node.log().size())))
                .max(Comparator.comparingInt(List::size))
                .orElse(List.of());
    }
}
