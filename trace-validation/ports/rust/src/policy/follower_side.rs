use super::elections::Elections;
use super::reorder_buffer::ReorderBuffer;
use super::response_timer::ResponseTimer;
use super::Context;
use crate::core::Snapshot;
use crate::server::kernel::{Admissions, Body, CompactedPrefix, Outbox, Received};
use crate::{trust, Name, Result};
use std::mem::replace;

/// A snapshot whose transfer finished after its sender was deposed, so that the core rejected it for its stale term.
/// The follower reports it to the new leader, which can have it installed without a second transfer.
struct OrphanedSnapshot {
    prefix: CompactedPrefix,
    name: Name,
}

/// Handles the AppendEntries and snapshots that a follower receives from the leader.
#[derive(Default)]
pub struct FollowerSide {
    pub responses: ResponseTimer,
    reorder_buffer: ReorderBuffer,
    orphan: Option<OrphanedSnapshot>,
}

impl FollowerSide {
    pub fn handle_append(&mut self, cx: &mut Context, elections: &mut Elections, packet: &Received) -> Result<()> {
        // Only the leader of a later term can truncate acknowledged entries. Otherwise, a shorter log means data loss.
        let has_acknowledged =
            packet.term < cx.node().term() || packet.as_append().acknowledged <= cx.node().last_index();
        trust(has_acknowledged, "this server has lost entries that it has acknowledged")?;
        if !self.reorder_buffer.hold(cx, packet) {
            self.step(cx, Some(packet.clone()))?;
        }
        record_leader_contact(cx, elections, packet.term);
        Ok(())
    }

    /// Passes an AppendEntries to the core, followed by any buffered ones that are now contiguous with the log.
    fn step(&mut self, cx: &mut Context, mut next: Option<Received>) -> Result<()> {
        while let Some(packet) = next.take() {
            let m = &packet.as_append().message;
            for (index, entry) in (m.prev_log_index + 1..=cx.node().durable_commit_index()).zip(&m.entries) {
                check_against_committed(cx, packet.term, index, entry.term)?;
            }
            if cx.append(&packet)?.success {
                next = self.reorder_buffer.on_accepted(cx, &packet);
            } else {
                self.report_orphan(cx);
            }
        }
        Ok(())
    }

    pub fn tick(&mut self, cx: &mut Context) -> Result<()> {
        self.responses.tick(&cx.kernel);
        let overdue = self.reorder_buffer.tick(cx);
        self.step(cx, overdue)
    }

    /// Handles an InstallSnapshot whose data the application has stored locally under `name`.
    pub fn handle_install(
        &mut self,
        cx: &mut Context,
        elections: &mut Elections,
        packet: &Received,
        prefix: &CompactedPrefix,
        name: &Name,
    ) -> Result<()> {
        install(cx, elections, packet, prefix, name)?;
        let is_stale_term = packet.term < cx.node().term();
        if is_stale_term && prefix.index() > cx.node().durable_commit_index().max(self.orphan_index().unwrap_or(0)) {
            self.set_orphan(cx, Some(OrphanedSnapshot { prefix: prefix.clone(), name: name.clone() }));
            self.report_orphan(cx);
        }
        Ok(())
    }

    pub fn handle_use_snapshot(
        &self,
        cx: &mut Context,
        elections: &mut Elections,
        packet: &Received,
        snapshot: &Snapshot,
    ) -> Result<()> {
        match self.orphan.as_ref().filter(|orphan| orphan.prefix.snapshot == *snapshot) {
            Some(orphan) => install(cx, elections, packet, &orphan.prefix, &orphan.name),
            None => Ok(()),
        }
    }

    /// Handles any packet while this server is rejoining after disk loss.
    pub fn handle_while_rejoining(cx: &mut Context, packet: &Received) {
        let asks = match packet.body {
            Body::Append(_) => true,
            Body::Admit { .. } => Admissions::accept(&mut cx.kernel, packet),
            _ => false,
        };
        if asks {
            Admissions::ask(&mut cx.kernel, packet.term, &packet.from);
        }
    }

    fn orphan_index(&self) -> Option<u64> {
        self.orphan.as_ref().map(|orphan| orphan.prefix.index())
    }

    fn report_orphan(&self, cx: &mut Context) {
        let leader = cx.node().leader().filter(|_| !cx.node().is_leader()).cloned();
        if let (Some(index), Some(leader)) = (self.orphan_index(), leader) {
            let term = cx.node().term();
            Outbox::send_hint(&mut cx.kernel, term, &leader, Body::HasSnapshot { index });
        }
    }

    /// Releases the snapshot from a deposed leader once the commit index has reached it.
    pub fn release_obsolete_orphan(&mut self, cx: &mut Context) {
        if self.orphan_index().is_some_and(|index| index <= cx.node().durable_commit_index()) {
            self.set_orphan(cx, None);
        }
    }

    fn set_orphan(&mut self, cx: &mut Context, orphan: Option<OrphanedSnapshot>) {
        cx.snapshots.refs.retain(orphan.as_ref().map(|orphan| &orphan.name));
        let previous = replace(&mut self.orphan, orphan);
        cx.snapshots.refs.release(previous.as_ref().map(|orphan| &orphan.name));
    }
}

fn install(
    cx: &mut Context,
    elections: &mut Elections,
    packet: &Received,
    prefix: &CompactedPrefix,
    name: &Name,
) -> Result<()> {
    check_against_committed(cx, packet.term, prefix.index(), prefix.snapshot.term)?;
    if cx.install(packet, prefix, name)? {
        cx.snapshots.on_latest_changed(cx.kernel.disk());
    }
    record_leader_contact(cx, elections, packet.term);
    Ok(())
}

fn record_leader_contact(cx: &Context, elections: &mut Elections, term: u64) {
    if term == cx.node().term() {
        elections.on_leader_contact();
    }
}

/// Fails if a leader's entry conflicts with a committed one. The core makes the same check, but only up to its own
/// commit index, which resets to 0 on restart and when CheckQuorum fails.
fn check_against_committed(cx: &Context, term: u64, index: u64, entry_term: u64) -> Result<()> {
    let node = cx.node();
    let is_committed = node.base_index() < index && index <= node.durable_commit_index().min(node.last_index());
    let may_differ = term < node.term() || !is_committed;
    trust(may_differ || node.term_at(index) == entry_term, "a leader contradicts a committed entry")
}
