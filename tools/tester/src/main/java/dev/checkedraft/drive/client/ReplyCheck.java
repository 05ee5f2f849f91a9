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
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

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
        /** The applied entry that is assigned to the proposal; null while there is none. */
        ValueHistory.@Nullable Applied entry = null;
        /** Whether the Commit rule was seen to allow the proposal's own entry. */
        boolean isAllowed = false;

        boolean isLost = false;

        Acknowledgement(Proposal proposal, String server, int proposalsBefore) {
            this.proposal = proposal;
            this.server = server;
            this.proposalsBefore = proposalsBefore;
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

    /** The number of acknowledged proposals of each value. */
    private final Map<String, Integer> acknowledgedByValue = new HashMap<>();

    /** A reply that says that a proposal will never be committed, with the number of proposals before the reply. */
    private record Rejection(String server, int proposalsBefore) {}

    /** The first rejection of each proposal. */
    private final Map<Proposal, Rejection> rejections = new LinkedHashMap<>();

    /** The applied entries that were certainly appended for one proposal. */
    private final Map<Proposal, ValueHistory.Applied> ownedEntries = new HashMap<>();

    /** The highest number of a proposal that is the first of its value, and whose value is applied. */
    private int latestApplied = 0;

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
        acknowledgedByValue.merge(proposal.value(), 1, Integer::sum);
        checkRepliesAgree(proposal);
        List<String> informed = proposals.informedOf(proposal);
        if (informed.size() < quorum) {
            reportLost(
                    reply,
                    "only " + String.join(", ", informed) + " can have it, and a commit needs at least " + quorum
                            + " servers");
        } else if (proposals.areLogsVerbatim()) {
            checkCommitRule(reply);
        }
        for (Iterator<ValueHistory.Applied> free = free(proposal.value()).iterator();
                free.hasNext() && !reply.isLost; ) {
            ValueHistory.Applied entry = free.next();
            if (entry.knowledge().includes(proposal)) {
                reply.entry = entry;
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
        Proposal proposal = reply.proposal;
        ValueHistory history = proposals.history(proposal.value());
        if (!history.inLog.includes(proposal)) {
            return; // the only voter may reply before it writes the entry
        }
        int replies = acknowledgedByValue.getOrDefault(proposal.value(), 0);
        if (proposals.hasAllowedEntries(proposal, replies)) {
            Position own = history.logged.size() == 1
                    ? history.logged.keySet().iterator().next()
                    : proposals.ownEntry(proposal);
            reply.isAllowed = own != null && proposals.mayApply(own) == Permission.GRANTED;
            // If the value has other entries, a retry may have put the proposal into one of those.
            if (own != null && reply.isAllowed && history.logged.size() == 1) {
                commits.accept(reply.server, own);
            }
        } else if (history.inAllowedEntries.includes(proposal)) {
            reportLost(reply, replies + " proposals of that value are now acknowledged, and fewer are committed");
        } else {
            Position last = history.logged.keySet().stream().toList().getLast();
            reportLost(
                    reply,
                    "its entry at " + Objects.requireNonNullElse(proposals.ownEntry(proposal), last)
                            + " is not committed");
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
        if (rejections.putIfAbsent(proposal, new Rejection(server, proposals.count())) == null) {
            proposals.onReject(proposal);
            checkRepliesAgree(proposal);
            checkFirstEntry(proposals.history(proposal.value()));
            checkOwnedEntry(proposal);
        }
    }

    private void checkRepliesAgree(Proposal proposal) {
        Acknowledgement reply = acknowledgements.get(proposal);
        if (reply != null && rejections.containsKey(proposal)) {
            reportRejected(proposal, reply.server + " told that client that it is committed");
        }
    }

    /** Called when {@link Proposals#onApply} has recorded a new entry with this value. */
    public void onNewEntry(String value) {
        ValueHistory history = proposals.history(value);
        if (history.applied.isEmpty()) {
            return;
        }
        ValueHistory.Applied entry = history.applied.getLast();
        latestApplied = Math.max(latestApplied, history.proposals.getFirst().number());
        checkFirstEntry(history);
        Proposal owner = entry.owner();
        if (owner != null) {
            ownedEntries.put(owner, entry);
            checkOwnedEntry(owner);
        }
        boolean isFree = true;
        for (Iterator<Acknowledgement> replies = waiting.iterator(); replies.hasNext(); ) {
            Acknowledgement reply = replies.next();
            if (isFree
                    && reply.proposal.value().equals(value)
                    && entry.knowledge().includes(reply.proposal)) {
                reply.entry = entry;
                isFree = false;
                replies.remove();
            } else if (reply.proposalsBefore < history.proposals.getFirst().number() && !mayBeAppliedUnseen(reply)) {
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

    /** Checks that an accepted proposal explains a value's first applied entry. Duplicates of that proposal explain all later ones. */
    private void checkFirstEntry(ValueHistory history) {
        ValueHistory.Applied entry = history.applied.isEmpty() ? null : history.applied.getFirst();
        if (entry != null && history.accepted.stream().noneMatch(entry.knowledge()::includes)) {
            history.proposals.reversed().stream()
                    .filter(entry.knowledge()::includes)
                    .findFirst()
                    .ifPresent(proposal -> reportApplied(proposal, entry));
        }
    }

    private void checkOwnedEntry(Proposal proposal) {
        ValueHistory.Applied entry = ownedEntries.get(proposal);
        if (entry != null && rejections.containsKey(proposal)) {
            reportApplied(proposal, entry);
        }
    }

    private void reportApplied(Proposal proposal, ValueHistory.Applied entry) {
        reportRejected(proposal, NodeIds.name(entry.node()) + " applied it at index " + entry.index());
    }

    private void reportRejected(Proposal proposal, String why) {
        Rejection rejection = rejections.get(proposal);
        if (rejection != null) {
            String text = rejection.server + " told a client that " + ShortText.of(proposal.value())
                    + " is rejected, but " + why;
            problems.accept(new ClientProblem(REJECTED_BUT_APPLIED, proposal.id(), Claim.REJECTED, text));
        }
    }

    /** Whether only a later proposal can show the fate of an acknowledged write, or of a rejected one that is in a log. */
    public boolean needsLaterProposal() {
        return waiting.stream().anyMatch(reply -> !reply.isAllowed && !mayBeAppliedUnseen(reply))
                || rejections.entrySet().stream()
                        .anyMatch(each -> proposals.ownEntry(each.getKey()) != null && !isSettled(each.getValue()));
    }

    /** Whether a value that was first proposed after the rejection is applied, so that all earlier entries have had their turn. */
    private boolean isSettled(Rejection rejection) {
        return latestApplied > rejection.proposalsBefore;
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
                .filter(reply -> !mayBeAppliedUnseen(reply))
                .mapToLong(reply -> reply.entry != null ? reply.entry.index() : reply.isLost ? 0 : Long.MAX_VALUE)
                .max()
                .orElse(0);
    }

    private boolean mayBeAppliedUnseen(Acknowledgement reply) {
        return proposals.mayBeAppliedUnseen(reply.proposal.value());
    }

    /** The number of replies whose truth the run has shown or refuted. */
    public long checked() {
        Map<String, List<Proposal>> unanswered = new HashMap<>();
        return acknowledgements.values().stream()
                        .filter(reply -> reply.isAllowed
                                || reply.isLost
                                || isEntryItsOwn(
                                        reply, unanswered.computeIfAbsent(reply.proposal.value(), this::unanswered)))
                        .count()
                + rejections.entrySet().stream()
                        .filter(each -> isRejectionChecked(each.getKey(), each.getValue()))
                        .count();
    }

    private List<Proposal> unanswered(String value) {
        return proposals.history(value).accepted.stream()
                .filter(proposal -> !acknowledgements.containsKey(proposal))
                .toList();
    }

    /** False if the reply has no entry, or the entry may as well belong to an unanswered proposal of the same value. */
    private boolean isEntryItsOwn(Acknowledgement reply, List<Proposal> unanswered) {
        ValueHistory.Applied entry = reply.entry;
        ValueHistory history = proposals.history(reply.proposal.value());
        return entry != null
                && (Objects.equals(entry.owner(), reply.proposal)
                        || history.applied.size() >= history.accepted.size()
                        || unanswered.stream().noneMatch(entry.knowledge()::includes));
    }

    /** Whether the logs have no entry for the proposal, or later values are applied and other proposals explain its value. */
    private boolean isRejectionChecked(Proposal proposal, Rejection rejection) {
        ValueHistory history = proposals.history(proposal.value());
        boolean mayHaveEntry = proposals.ownEntry(proposal) != null || history.inUnownedEntries.includes(proposal);
        return (proposals.areLogsVerbatim() && !mayHaveEntry)
                || (isSettled(rejection)
                        && !proposals.mayBeAppliedUnseen(proposal.value())
                        && history.applied.size() <= history.accepted.size());
    }
}
