use super::reorder_buffer::{Received, ReorderBuffer};
use super::response_buffer::ResponseBuffer;
use super::{Append, Body, CompactedPrefix, Node, Packet};
use crate::core::{AppendResponse, Confirm, Snapshot};
use crate::{trust, Name, Result};
use std::mem::replace;

/// A snapshot whose transfer finished after its sender was deposed, so that the core rejected it for its stale term.
/// The follower reports it to the new leader, which can have it installed without a second transfer.
#[derive(Clone)]
struct OrphanedSnapshot {
    prefix: CompactedPrefix,
    name: Name,
}

/// Handles the messages that a follower receives from the leader: AppendEntries, snapshots and ReadIndex heartbeats.
#[derive(Default)]
pub struct FollowerSide {
    pub responses: ResponseBuffer,
    reorder_buffer: ReorderBuffer,
    orphan: Option<OrphanedSnapshot>,
}

impl FollowerSide {
    pub fn handle_append(&mut self, node: &mut Node, packet: &Packet, append: &Append) -> Result<()> {
        // Only the leader of a later term can truncate acknowledged entries. Otherwise, a shorter log means data loss.
        let has_acknowledged = packet.term < node.term() || append.acknowledged <= node.last_index();
        trust(has_acknowledged, "this server has lost entries that it has acknowledged")?;
        let received = Received { term: packet.term, from: packet.from.clone(), append: append.clone() };
        if !self.reorder_buffer.hold(node, &received) {
            self.step(node, Some(received))?;
        }
        Ok(())
    }

    /// Passes an AppendEntries to the core, followed by any buffered ones that are now contiguous with the log.
    fn step(&mut self, node: &mut Node, mut next: Option<Received>) -> Result<()> {
        while let Some(m) = next.take() {
            let message = &m.append.message;
            for (index, entry) in (message.prev_log_index + 1..=node.durable_commit_index()).zip(&message.entries) {
                node.check_against_committed(m.term, index, entry.term)?;
            }
            let response = node.step(|raft| raft.handle_append_entries(m.term, &m.from, message))?;
            self.respond(node, m.term, &m.from, response, m.append.attempt);
            if response.success {
                next = self.reorder_buffer.on_accepted(node, &m);
            } else {
                self.report_orphan(node);
            }
        }
        Ok(())
    }

    pub fn tick(&mut self, node: &mut Node) -> Result<()> {
        self.responses.tick();
        let overdue = self.reorder_buffer.tick(node);
        self.step(node, overdue)
    }

    pub fn handle_confirm(&mut self, node: &mut Node, packet: &Packet, m: Confirm) -> Result<()> {
        let now = node.read_clock()?;
        if packet.term == node.term() {
            let response = node.guard.confirm(packet.term, m, node.clock.duration(), now);
            self.responses.add_confirmation(node, &packet.from, response);
        }
        Ok(())
    }

    /// Handles an InstallSnapshot whose data the application has stored locally under `name`.
    pub fn install(
        &mut self,
        node: &mut Node,
        packet: &Packet,
        prefix: &CompactedPrefix,
        commit: u64,
        name: &Name,
    ) -> Result<()> {
        let response = node.install(packet, prefix, commit, name)?;
        self.respond(node, packet.term, &packet.from, response, 0);
        Ok(())
    }

    /// Keeps a snapshot from a deposed leader, unless it is obsolete.
    pub fn keep_orphan(&mut self, node: &mut Node, prefix: &CompactedPrefix, name: &Name) {
        if prefix.index() > node.durable_commit_index().max(self.orphan_index().unwrap_or(0)) {
            self.set_orphan(node, Some(OrphanedSnapshot { prefix: prefix.clone(), name: name.clone() }));
            self.report_orphan(node);
        }
    }

    /// Handles a UseSnapshot. Returns whether this server holds that snapshot.
    pub fn use_orphan(&mut self, node: &mut Node, packet: &Packet, snapshot: &Snapshot, commit: u64) -> Result<bool> {
        let Some(orphan) = self.orphan.clone().filter(|orphan| orphan.prefix.snapshot == *snapshot) else {
            return Ok(false);
        };
        self.install(node, packet, &orphan.prefix, commit, &orphan.name)?;
        Ok(true)
    }

    fn respond(&mut self, node: &mut Node, term: u64, to: &Name, message: AppendResponse, attempt: u64) {
        if term == node.term() {
            self.responses.add(node, to, message, attempt);
        } else {
            node.send(to, Body::AppendResponse { message, attempt: 0 });
        }
    }

    fn orphan_index(&self) -> Option<u64> {
        self.orphan.as_ref().map(|orphan| orphan.prefix.index())
    }

    fn report_orphan(&self, node: &mut Node) {
        let leader = node.raft.leader().filter(|_| !node.raft.is_leader()).cloned();
        if let (Some(index), Some(leader)) = (self.orphan_index(), leader) {
            node.send(&leader, Body::HasSnapshot { index });
        }
    }

    /// Releases the snapshot from a deposed leader once the commit index has reached it.
    pub fn release_obsolete_orphan(&mut self, node: &mut Node) {
        if self.orphan_index().is_some_and(|index| index <= node.durable_commit_index()) {
            self.set_orphan(node, None);
        }
    }

    fn set_orphan(&mut self, node: &mut Node, orphan: Option<OrphanedSnapshot>) {
        node.snapshots.refs.retain(orphan.as_ref().map(|orphan| &orphan.name));
        let previous = replace(&mut self.orphan, orphan);
        node.snapshots.refs.release(previous.as_ref().map(|orphan| &orphan.name));
    }
}
