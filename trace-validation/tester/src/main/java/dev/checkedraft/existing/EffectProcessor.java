package dev.checkedraft.existing;

import dev.checkedraft.core.MessageKind;
import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.RunAborted;
import dev.checkedraft.drive.check.SnapshotBounds;
import dev.checkedraft.existing.Deeds.Applied;
import dev.checkedraft.existing.Deeds.Deed;
import dev.checkedraft.existing.Deeds.Sent;
import dev.checkedraft.existing.Deeds.Written;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.PortMessage;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.trace.ReportedMessage;
import java.util.List;
import java.util.Objects;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Routes a server's effects: writes to its disk, messages to the network, and client results to the checks. */
record EffectProcessor(ClusterRun run, ExistingNode node, SimulatedDisk disk, ReceivedMessages received) {
    /**
     * The input that caused the effects.
     *
     * @param message the delivered message; null for other inputs
     * @param handlesDeferred whether the server also handled messages that it had queued
     * @param committedBefore the server's commit index before the input
     */
    record Trigger(@Nullable Sent message, boolean handlesDeferred, long committedBefore) {
        @Nullable
        ReportedMessage description() {
            return message == null ? null : message.description;
        }
    }

    /** Applied values are compared with the log after all writes, and reads with all applied values. */
    void process(List<Deed> effects, Trigger trigger) {
        writeAndSend(effects, trigger);
        effects.forEach(effect -> apply(effect, trigger));
        effects.forEach(this::answerRead);
    }

    private void writeAndSend(List<Deed> effects, Trigger trigger) {
        ReportedMessage handled = trigger.description();
        int[] unsynced = new int[effects.size()];
        for (int k = 0; k < effects.size(); k++) {
            Deed effect = effects.get(k);
            if (effect instanceof Sent sent) {
                transmit(sent, handled, trigger);
            } else if (effect instanceof Deeds.Handles earlier) {
                handled = received.find(earlier);
            } else if (!disk.fits(effect)) {
                run.monitor.onLogGap(node);
            }
            run.counts.describedLogs += Step.changesLog(effect) ? 1 : 0;
            disk.apply(effect);
            if (effect instanceof Written written) {
                run.history.wrote(written.file);
            } else if (effect instanceof Deeds.Synced synced) {
                run.history.synced(synced.file(), disk.isSynced());
            }
            unsynced[k] = disk.unsynced();
        }
        run.record().offerCrashPoints(node.number, decision -> WriteBoundaries.of(decision, effects, unsynced));
    }

    /**
     * Sends a message. Schedules know only four message kinds, so a heartbeat counts as an AppendEntries. An undescribed
     * message counts as a RequestVote, or as its response if a message triggered it.
     */
    private void transmit(Sent sent, @Nullable ReportedMessage handled, Trigger trigger) {
        ReportedMessage description = sent.description;
        MessageKind fallback = trigger.message == null ? MessageKind.REQUEST_VOTE : MessageKind.REQUEST_VOTE_RESPONSE;
        MessageKind kind = description == null
                ? Objects.requireNonNullElse(sent.estimatedKind, fallback)
                : MessageKind.named(description.kind().label());
        run.counts.describedMessages += description == null ? 0 : 1;
        int to = NodeIds.number(sent.to);
        if (to != node.number) {
            run.monitor.onSend(node, sent.to, description, handled);
            run.send(
                    node.number,
                    to,
                    kind == null ? MessageKind.APPEND_ENTRIES : kind,
                    description == null
                            ? PortMessage.NONE
                            : new PortMessage(Descriptions.fields(description).map()),
                    sent);
        }
    }

    private void apply(Deed effect, Trigger trigger) {
        if (effect instanceof Written written && written.snapshotIndex > 0) {
            recordSnapshot(written.snapshotIndex, trigger);
        } else if (effect instanceof Deeds.Skipped skipped) {
            run.history.skipped(skipped.index());
            run.monitor.onSkip(node, skipped.index());
        } else if (effect instanceof Applied applied && !node.isWitness()) {
            run.counts.applied++;
            run.counts.hasAppliedValue |= !applied.value().isEmpty();
            run.history.applied(applied.index(), applied.value());
            String problem = run.monitor.onApply(node, applied.index(), applied.value());
            boolean mayHideSnapshots = !run.context.hasStates() && run.monitor.machines.snapshots.areEnabled();
            if (problem != null && run.checker.isEnabled() && !mayHideSnapshots) {
                RunAborted cause = new RunAborted(Failure.Kind.APPLIED, problem);
                run.findings.add(run.context.failed(cause).failure());
            }
        }
    }

    /** Only an initial or received snapshot can supply entries. A server's own has just those that it has applied. */
    private void recordSnapshot(long lastIndex, Trigger trigger) {
        SnapshotBounds snapshots = run.monitor.machines.snapshots;
        ReportedMessage input = trigger.description();
        boolean isExternal = run.context.step() == 0 || (input != null && input.hasEntries() && input.logIndex() == 0);
        long end = isExternal ? lastIndex : Math.min(lastIndex, snapshots.maxReceived(node.number));
        snapshots.enable();
        snapshots.onPersist(node.number, end);
        if (end > 0 && (trigger.message != null || trigger.handlesDeferred)) {
            run.monitor.machines.onSnapshotInstall(node.number, end, trigger.committedBefore);
        }
    }

    private void answerRead(Deed effect) {
        if (effect instanceof Deeds.Told read && read.event().answersRead()) {
            Long index = read.index();
            run.monitor.onReadResult(
                    node, read.read(), index == null ? 0 : index, index == null ? node.commitIndex() : 0);
        }
    }
}
