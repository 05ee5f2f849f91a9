use super::preconditions::require;
use super::{Body, Effects, Envelope, Kernel, Outcome, Reason, Reply, Restore};
use crate::core::Entry;
use crate::exact::add_exact;
use crate::Name;
use std::mem::take;

/// Accumulates the next [`Effects`].
///
/// Invariants: `applied_index <= durable_commit_index`, and neither decreases. The queued entries lead from
/// `applied_index`, or from the snapshot to restore, to `durable_commit_index`.
#[derive(Default)]
pub struct Outbox {
    packets: Vec<Envelope>,
    entries: Vec<Entry>,
    replies: Vec<Reply>,
    /// The replies to committed writes. Each must be delivered together with its command.
    write_replies: Vec<Reply>,
    restore: Option<Restore>,
    /// A snapshot to restore once the gate opens. [`Outbox::release_restore`] moves it to `restore`.
    pending_restore: Option<Restore>,
    /// The last index delivered to the application.
    applied_index: u64,
    /// The next [`Effects`] deliver entries up to here.
    durable_commit_index: u64,
}

impl Outbox {
    pub(super) fn new(applied_index: u64) -> Outbox {
        Outbox { applied_index, durable_commit_index: applied_index, ..Outbox::default() }
    }

    pub(super) fn send(&mut self, packet: Envelope) -> &Envelope {
        let position = self.packets.len();
        self.packets.push(packet);
        &self.packets[position]
    }

    /// Sends a packet that only the recipient's policy reads.
    pub fn send_hint(kernel: &mut Kernel, term: u64, to: &Name, body: Body) {
        require(
            matches!(body, Body::PreVote(_) | Body::PreVoteResponse { .. } | Body::HasSnapshot { .. }),
            "the policy may send only PreVote and HasSnapshot packets",
        );
        kernel.node.send_in_term(term, to, body);
    }

    /// Drops the queued packets, except snapshots: the policy waits for the application to report their transfer.
    pub fn drop_packets(kernel: &mut Kernel) {
        kernel.node.outbox.packets.retain(|packet| packet.body.snapshot().is_some());
    }

    pub(super) fn schedule_restore(&mut self, next: Restore) {
        self.pending_restore = Some(next);
    }

    /// Releases any pending snapshot. The entries that it covers are never applied here and produce no result, so their
    /// writes fail with an unknown outcome.
    pub(super) fn release_restore(&mut self) {
        if let Some(next) = self.pending_restore.take() {
            self.entries.clear();
            self.durable_commit_index = next.index;
            for write in take(&mut self.write_replies) {
                self.fail(write.request, Outcome::Unknown(Reason::NotLeader), next.leader.clone());
            }
            self.restore = Some(next);
        }
    }

    /// Whether later [`Effects`] may restore this snapshot.
    pub(super) fn needs_snapshot(&self, name: &Name) -> bool {
        self.restore.iter().chain(&self.pending_restore).any(|restore| restore.name == *name)
    }

    pub(super) fn commit(&mut self, next: &[Entry]) {
        self.entries.extend_from_slice(next);
        self.durable_commit_index = add_exact(self.durable_commit_index, next.len() as u64);
    }

    pub(super) fn complete_write(&mut self, request: u64, index: u64, leader: Name) {
        self.write_replies.push(Reply { request, outcome: Outcome::Done(index), leader: Some(leader) });
    }

    pub(super) fn complete(&mut self, request: u64, index: u64, leader: Option<Name>) {
        self.replies.push(Reply { request, outcome: Outcome::Done(index), leader });
    }

    pub(super) fn fail(&mut self, request: u64, outcome: Outcome, leader: Option<Name>) {
        self.replies.push(Reply { request, outcome, leader });
    }

    pub(super) fn take(&mut self, may_send: bool) -> Effects {
        self.applied_index = self.durable_commit_index;
        self.replies.append(&mut self.write_replies);
        Effects {
            packets: if may_send { take(&mut self.packets) } else { Vec::new() },
            restore: self.restore.take(),
            entries: take(&mut self.entries),
            applied_index: self.applied_index,
            replies: take(&mut self.replies),
        }
    }

    pub fn has_output(&self, may_send: bool) -> bool {
        (may_send && !self.packets.is_empty())
            || !self.replies.is_empty()
            || !self.write_replies.is_empty()
            || self.restore.is_some()
            || self.durable_commit_index > self.applied_index
    }

    pub fn applied_index(&self) -> u64 {
        self.applied_index
    }

    pub(super) fn durable_commit_index(&self) -> u64 {
        self.durable_commit_index
    }
}
