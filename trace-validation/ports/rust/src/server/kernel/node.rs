use super::preconditions::require;
use super::{Body, Disk, Envelope, Outbox};
use crate::core::{LastEntry, Log, Raft, RaftNode, Ready, Voters};
use crate::Name;

/// The core, with the [`Disk`] and the [`Outbox`] that receive its results.
///
/// Invariant: while the gate is open, [`Node::durable_commit_index`] is the minimum of [`RaftNode::handed_out`] and
/// [`Disk::durable_index`].
pub struct Node {
    pub(super) core: RaftNode,
    pub(super) disk: Disk,
    pub(super) outbox: Outbox,
    /// Set from a start after disk loss until the server accepts a snapshot. The core is not stepped meanwhile.
    pub(super) rejoin_id: Option<Name>,
}

impl Node {
    pub(super) fn require_recipient(&self, recipient: &Name) {
        require(recipient == self.id(), "a packet must be addressed to this server");
    }

    /// Requires that a packet is for this server, and that the server is not rejoining.
    pub(super) fn require_member(&self, recipient: &Name) {
        self.require_recipient(recipient);
        require(!self.is_rejoining(), "a rejoining server must not vote or replicate");
    }

    pub(super) fn step<T>(&mut self, action: impl FnOnce(&mut Raft) -> T) -> Ready<T> {
        let ready = self.core.after(action);
        self.after_step();
        ready
    }

    /// Records the results of a step of the core.
    pub(super) fn after_step(&mut self) {
        if self.core.journal.is_due() {
            self.disk.mark_dirty(self.core.journal.has_fence());
        }
        self.advance_durable_commit();
    }

    /// Releases the entries that are committed and also durable on this server. Spec: Apply.
    pub(super) fn advance_durable_commit(&mut self) {
        if self.disk.is_gate_open() {
            self.outbox.release_restore();
            let index = self.core.handed_out().min(self.disk.durable_index());
            if index > self.durable_commit_index() {
                self.outbox.commit(self.core.raft.log().between(self.durable_commit_index(), index));
            }
        }
    }

    /// Sends a packet in the current term.
    pub(super) fn send(&mut self, to: &Name, body: Body) -> &Envelope {
        self.send_in_term(self.term(), to, body)
    }

    pub(super) fn send_in_term(&mut self, term: u64, to: &Name, body: Body) -> &Envelope {
        self.outbox.send(Envelope { term, from: self.id().clone(), to: to.clone(), body })
    }

    // The state

    pub(super) fn log(&self) -> &Log {
        self.core.raft.log()
    }

    pub fn id(&self) -> &Name {
        self.core.raft.id()
    }

    pub fn term(&self) -> u64 {
        self.core.raft.term()
    }

    pub fn is_leader(&self) -> bool {
        self.core.raft.is_leader()
    }

    pub fn is_candidate(&self) -> bool {
        self.core.raft.is_candidate()
    }

    pub fn is_rejoining(&self) -> bool {
        self.rejoin_id.is_some()
    }

    /// The leader of the current term, regardless of when it was last heard from; None if unknown.
    pub fn leader(&self) -> Option<&Name> {
        self.core.raft.leader()
    }

    /// The highest index that is committed and on the local disk. It never decreases. The server uses it instead of the
    /// core's commit index, which counts a leader's unpersisted entries and resets to 0 when CheckQuorum fails.
    pub fn durable_commit_index(&self) -> u64 {
        self.outbox.durable_commit_index()
    }

    pub fn has_committed_in_term(&self) -> bool {
        self.term_at(self.durable_commit_index()) == self.term()
    }

    /// The index just before the first entry in memory.
    pub fn base_index(&self) -> u64 {
        self.log().snapshot().index
    }

    pub fn last_index(&self) -> u64 {
        self.log().last_index()
    }

    pub fn last_entry(&self) -> LastEntry {
        self.log().last_entry()
    }

    pub fn term_at(&self, index: u64) -> u64 {
        self.log().term_at(index)
    }

    pub fn match_index(&self, peer: &Name) -> u64 {
        self.core.raft.match_index(peer)
    }

    pub fn voters(&self) -> &Voters {
        self.log().voters()
    }

    pub fn is_voter(&self) -> bool {
        self.voters().include(self.id())
    }

    /// The index of the latest configuration entry, or the snapshot index if that entry has been compacted.
    pub fn voters_index(&self) -> u64 {
        self.log().voters_index()
    }
}
