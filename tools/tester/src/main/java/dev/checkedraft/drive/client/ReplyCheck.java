package dev.checkedraft.drive.client;

import dev.checkedraft.drive.client.ClientProblem.Claim;
import dev.checkedraft.port.ShortText;
import dev.checkedraft.safety.rules.CommitMonitor.Permission;
import dev.checkedraft.safety.rules.Position;
import dev.checkedraft.schedule.NodeIds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Checks the replies to writes. A write that is acknowledged as committed must pass three tests:
 *
 * <ol>
 *   <li>At the time of the reply, enough servers for a quorum can know of the proposal.
 *   <li>At that time, the Commit rule allows an entry that can hold the proposal. This test needs described logs.
 *   <li>The proposal is applied before any value that was first proposed after the reply. That value's entry did not exist
 *       when the write was acknowledged, so it comes after all entries that were committed then.
 * </ol>
 *
 * <p>Each acknowledged proposal needs an entry of its own. It gets the earliest free one that can hold it, in the order of the
 * replies, which finds an assignment if there is any. A rejected proposal must not be the only explanation of an applied entry.
 */
public final class ReplyCheck {
    /** The name of the finding for a write that was acknowledged, but not committed. */
    public static final String LOST_WRITE = "LostWrite";

    /** The name of the finding for a write that was rejected, but applied. */
    public static final String REJECTED_BUT_APPLIED = "RejectedButApplied";

    /** A reply that says that a proposal is committed. */
    private static final class Acknowledgement {
        final Proposal proposal;
        final String server;
        /** The number of proposals before the reply. */
        final int proposalsBefore;
        /** The index of the applied entry that is assigned to the proposal; 0 while there is none. */
        long index = 0;
        /** Whether the Commit rule was seen to allow the reply. */
        boolean isAllowed = false;

        boolean isLost = false;

        Acknowledgement(Proposal proposal, String server, int proposalsBefore) {
            this.proposal = proposal;
            this.server = server;
            this.proposalsBefore = proposalsBefore;
        }

        boolean isChecked() {
            return index > 0 || isAllowed || isLost;
        }
    }

    private final Proposals proposals;
    private final Consumer<ClientProblem> problems;
    private final BiConsumer<String, Position> commits;

    /** In the order of the replies. Only the first acknowledgement of a proposal counts. */
    private final Map<Proposal, Acknowledgement> acknowledgements = new LinkedHashMap<>();

    /** The acknowledgements that are neither assigned an entry nor reported as lost, in the order of the replies. */
    private final Set<Acknowledgement> waiting = new LinkedHashSet<>();

    /** By value, the applied entries that are assigned to no acknowledgement, in the order in which they were applied. */
    private final Map<String, List<ValueHistory.Applied>> freeEntries = new HashMap<>();

    /** The server that first rejected each proposal. */
    private final Map<Proposal, String> rejections = new LinkedHashMap<>();

    /** @param commits is told when a server's reply shows that it treats the entry at a position as committed */
    public ReplyCheck(Proposals proposals, Consumer<ClientProblem> problems, BiConsumer<String, Position> commits) {
        this.proposals = proposals;
        this.problems = problems;
        this.commits = commits;
    }

    /** A server tells a client that its proposal is committed. No fewer servers than {@code quorum} can commit an entry. */
    public void onCommitted(String server, Proposal proposal, int quorum) {
        Acknowledgement reply = new Acknowledgement(proposal, server, proposals.count());
        if (acknowledgements.putIfAbsent(proposal, reply) != null) {
            return;
        }
        List<String> informed = proposals.informedOf(proposal);
        if (informed.size() < quorum) {
            reportLost(
                    reply,
                    "only " + String.join(", ", informed) + " can have it, and a commit needs " + quorum + " servers");
        } else if (proposals.areLogsVerbatim()) {
            checkCommitRule(reply);
        }
        for (Iterator<ValueHistory.Applied> free = free(proposal.value()).iterator();
                free.hasNext() && !reply.isLost; ) {
            ValueHistory.Applied entry = free.next();
            if (entry.knowledge().includes(proposal)) {
                reply.index = entry.index();
                free.remove();
                return;
            }
        }
        if (!reply.isLost) {
            waiting.add(reply);
        }
    }

    private List<ValueHistory.Applied> free(String value) {
        return freeEntries.computeIfAbsent(value, _ -> new ArrayList<>());
    }

    private void checkCommitRule(Acknowledgement reply) {
        ValueHistory history = proposals.history(reply.proposal.value());
        Map<Position, Permission> allowed = new LinkedHashMap<>();
        List<Position> own = new ArrayList<>();
        history.logged.forEach((position, entry) -> {
            Permission permission = proposals.mayApply(position);
            if (permission != Permission.DENIED) {
                allowed.put(position, permission);
            }
            if (entry.knowledge().includes(reply.proposal)) {
                own.add(position);
            }
        });
        if (own.isEmpty()) {
            return; // the only voter may reply before it writes the entry
        }
        List<Position> committed = own.stream().filter(allowed::containsKey).toList();
        long replies =
                history.proposals.stream().filter(acknowledgements::containsKey).count();
        if (committed.isEmpty()) {
            reportLost(reply, "its entry at " + own.getLast() + " is not committed");
        } else if (replies > allowed.size()) {
            reportLost(
                    reply,
                    replies + " proposals of that value are now acknowledged, and at most " + allowed.size()
                            + " committed");
        } else if (committed.size() == 1 && allowed.get(committed.getFirst()) == Permission.GRANTED) {
            reply.isAllowed = true;
            commits.accept(reply.server, committed.getFirst());
        }
    }

    private void reportLost(Acknowledgement reply, String why) {
        reply.isLost = true;
        String text = reply.server + " told a client that " + ShortText.of(reply.proposal.value())
                + " is committed, but " + why;
        problems.accept(new ClientProblem(LOST_WRITE, reply.proposal.id(), Claim.COMMITTED, text));
    }

    /** A server tells a client that its proposal will never be committed. */
    public void onRejected(String server, Proposal proposal) {
        if (rejections.putIfAbsent(proposal, server) == null) {
            proposals.onReject(proposal);
            ValueHistory history = proposals.history(proposal.value());
            history.applied.forEach(entry -> checkNotRejected(history, entry));
        }
    }

    /** Called when {@link Proposals#onApply} has recorded a new entry with this value. */
    public void onNewEntry(String value) {
        ValueHistory history = proposals.history(value);
        if (history.applied.isEmpty()) {
            return;
        }
        ValueHistory.Applied entry = history.applied.getLast();
        checkNotRejected(history, entry);
        boolean isFree = true;
        for (Iterator<Acknowledgement> replies = waiting.iterator(); replies.hasNext(); ) {
            Acknowledgement reply = replies.next();
            if (isFree
                    && reply.proposal.value().equals(value)
                    && entry.knowledge().includes(reply.proposal)) {
                reply.index = entry.index();
                isFree = false;
                replies.remove();
            } else if (reply.proposalsBefore < history.proposals.getFirst().number()
                    && !proposals.mayBeAppliedUnseen(reply.proposal)) {
                replies.remove();
                reportLost(
                        reply,
                        NodeIds.name(entry.node()) + " applied the later proposal " + ShortText.of(value) + " at index "
                                + entry.index() + " without it");
            }
        }
        if (isFree) {
            free(value).add(entry);
        }
    }

    private void checkNotRejected(ValueHistory history, ValueHistory.Applied entry) {
        Proposal owner = entry.owner();
        Proposal last = null;
        for (Proposal proposal : owner == null ? history.proposals : List.of(owner)) {
            if (entry.knowledge().includes(proposal)) {
                if (!proposals.isRejected(proposal)) {
                    return;
                }
                last = proposal;
            }
        }
        if (last != null) {
            String text = rejections.get(last) + " told a client that " + ShortText.of(last.value())
                    + " is rejected, but " + NodeIds.name(entry.node()) + " applied it at index " + entry.index();
            problems.accept(new ClientProblem(REJECTED_BUT_APPLIED, last.id(), Claim.REJECTED, text));
        }
    }

    /** Whether some write is acknowledged, and only a later proposal can show whether it is committed. */
    public boolean needsLaterProposal() {
        return waiting.stream().anyMatch(reply -> !reply.isAllowed && !proposals.mayBeAppliedUnseen(reply.proposal));
    }

    public int acknowledged() {
        return acknowledgements.size();
    }

    public int rejected() {
        return rejections.size();
    }

    /** The lowest index that covers the first {@code count} acknowledged writes; {@code MAX_VALUE} while one is not applied. */
    long indexCovering(int count) {
        return acknowledgements.values().stream()
                .limit(count)
                .mapToLong(reply -> isUnapplied(reply) ? Long.MAX_VALUE : reply.index)
                .max()
                .orElse(0);
    }

    private boolean isUnapplied(Acknowledgement reply) {
        return waiting.contains(reply) && !proposals.mayBeAppliedUnseen(reply.proposal);
    }

    /** The number of replies whose truth the run has shown or refuted. */
    public long checked() {
        return acknowledgements.values().stream()
                        .filter(Acknowledgement::isChecked)
                        .count()
                + rejections.keySet().stream().filter(this::isRejectionChecked).count();
    }

    /** False if the proposal may have been applied unseen, or its value more often than the other proposals explain. */
    private boolean isRejectionChecked(Proposal proposal) {
        ValueHistory history = proposals.history(proposal.value());
        return !proposals.mayBeAppliedUnseen(proposal)
                && history.applied.size()
                        <= history.proposals.stream()
                                .filter(other -> !proposals.isRejected(other))
                                .count();
    }
}
