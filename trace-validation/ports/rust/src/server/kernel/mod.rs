//! The safety kernel, whose Java original is proved linearizable. It wraps the core, and is the only source of packets,
//! disk writes, committed commands and replies. A comment such as "Spec: Follow" names an action of `spec/Cluster.tla`.
//!
//! The kernel is passive and has two users:
//!
//! - The *API layer*, which is the parent module, is trusted to report facts: a client has made a request, a packet has
//!   arrived, a write is durable. It calls the methods in this file.
//! - The *policy* is not trusted. It sees only what is `pub`, and may call that at any time with any arguments.
//!
//! An unsafe call does nothing or panics, and an overflow panics. The kernel must not be used after a panic or error.
#![deny(clippy::arithmetic_side_effects)]

mod admissions;
mod body;
mod controls;
mod disk;
mod disk_write;
mod effects;
mod following;
mod leading;
mod lease_clock;
mod node;
mod outbox;
mod preconditions;
mod reads;
mod reason;
mod requests;
mod snapshot_store;
mod stored_snapshot;
#[cfg(test)]
mod tests;
mod votes;
mod writes;

pub use admissions::{Admission, Admissions};
pub use body::{Append, Body, CompactedPrefix, Envelope, Received};
pub use disk::Disk;
pub use disk_write::DiskWrite;
pub use effects::{Effects, Outcome, Reply, Restore};
pub use following::Following;
pub use leading::Leading;
pub use lease_clock::LeaseClock;
pub use node::Node;
pub use outbox::Outbox;
pub use reads::Reads;
pub use reason::Reason;
pub use requests::Requests;
pub use snapshot_store::SnapshotStore;
pub use stored_snapshot::StoredSnapshot;
pub use votes::Votes;
pub use writes::Writes;

use crate::core::RaftNode;
use crate::Name;
use preconditions::{require, wrong_packet};
use requests::Request;

/// Owns all parts of the kernel.
pub struct Kernel {
    node: Node,
    clock: LeaseClock,
    following: Following,
    leading: Leading,
    snapshots: SnapshotStore,
    admissions: Admissions,
    requests: Requests,
    writes: Writes,
    reads: Reads,
}

/// The API layer's side of the kernel. Safety depends on these methods' arguments, so the policy cannot call them.
impl Kernel {
    /// Starts from a complete, durable state. Spec: Crash and LoseDisk.
    ///
    /// `rejoin_id` is a unique name for this start if the disk was lost, and `nano_clock` is the time since this start.
    pub(super) fn new(
        id: Name,
        state: DiskWrite,
        applied_index: u64,
        rejoin_id: Option<Name>,
        nano_clock: impl Fn() -> u64 + Send + Sync + 'static,
        lease_duration: u64,
        lease_drift: u64,
    ) -> Kernel {
        let snapshot = state.snapshot.clone();
        let needs_restore = applied_index < snapshot.last_command;
        require(applied_index <= state.last_index(), "the applied index must be in the log");
        require(!needs_restore || snapshot.name.is_some(), "a state machine behind the compacted log needs a snapshot");

        let skipped = applied_index.max(snapshot.index);
        let mut disk = Disk::new(&state);
        let clock = LeaseClock::new(&mut disk, Box::new(nano_clock), lease_duration, lease_drift, state.promise);
        let outbox = Outbox::new(if needs_restore { applied_index } else { skipped });
        let core = RaftNode::restart(id, state.change, state.promise, skipped);
        let mut node = Node { core, disk, outbox, rejoin_id };
        let mut snapshots = SnapshotStore::default();

        if let Some(name) = snapshot.name {
            snapshots.add(snapshot.index, &name);
            if node.outbox.applied_index() < snapshot.index {
                node.outbox.schedule_restore(Restore { name, index: snapshot.index, leader: None });
            }
        }
        if !node.is_rejoining() {
            // This write's fsync also flushes unsynced data that a killed process left in the same file.
            node.disk.mark_dirty(true);
        }
        Kernel {
            node,
            clock,
            following: Following::default(),
            leading: Leading::default(),
            snapshots,
            admissions: Admissions::default(),
            requests: Requests::default(),
            writes: Writes::default(),
            reads: Reads::default(),
        }
    }

    /// Registers a write, and returns its request ID. Spec: InvokeWrite.
    pub(super) fn invoke_write(&mut self, value: &[u8]) -> u64 {
        self.requests.invoke(Request::Write(value.into()))
    }

    /// Registers a read, and returns its request ID. Spec: InvokeRead.
    pub(super) fn invoke_read(&mut self) -> u64 {
        self.requests.invoke(Request::Read)
    }

    /// Returns an ID for a membership change or leadership transfer, whose outcome the policy decides.
    pub(super) fn invoke_admin(&mut self) -> u64 {
        self.requests.invoke(Request::Admin)
    }

    /// Registers a snapshot of the state machine at this index.
    pub(super) fn add_snapshot(&mut self, index: u64, name: &Name) {
        require(index <= self.node.outbox.applied_index(), "a snapshot must cover only applied entries");
        self.snapshots.add(index, name);
    }

    /// Registers a durable copy of the snapshot that came with a packet.
    pub(super) fn add_copy(&mut self, packet: &Received, name: &Name) {
        let Body::Install { prefix, .. } = &packet.body else { wrong_packet() };
        self.snapshots.add(prefix.index(), name);
    }

    /// Reports that a snapshot is durable. Without a name, a persistent state machine takes its place. Returns whether
    /// it replaces the latest one. Spec: Compact.
    pub(super) fn compact(&mut self, index: u64, name: Option<&Name>) -> bool {
        require(index <= self.node.outbox.applied_index(), "only applied entries may be compacted");
        SnapshotStore::adopt(self, index, name)
    }

    /// Unregisters a snapshot, or panics if it is still needed. The application may delete it after processing the
    /// [`Effects`] taken so far.
    pub(super) fn delete_snapshot(&mut self, name: &Name) {
        self.snapshots.delete(&self.node, name);
    }

    /// Reports that the write in flight is durable. Spec: Save and Apply.
    pub(super) fn saved(&mut self) {
        self.node.disk.on_durable();
        self.node.advance_durable_commit();
    }

    /// Returns all changes since the last write, unless there are none or that write is still in flight.
    pub(super) fn take_write(&mut self) -> Option<DiskWrite> {
        let node = &mut self.node;
        (node.disk.has_output() && !node.is_rejoining()).then(|| node.disk.take(&mut node.core))
    }

    pub(super) fn take_effects(&mut self) -> Effects {
        self.node.outbox.take(self.node.disk.is_gate_open())
    }
}
