use super::preconditions::{reject, require};
use super::{Body, CompactedPrefix, Envelope, Kernel, Node, StoredSnapshot};
use crate::core::Snapshot;
use crate::exact::add_exact;
use crate::{Name, Names};
use std::collections::BTreeMap;

/// Tracks the application's snapshots by name, so that none is sent or installed under a wrong index, or deleted while
/// it is needed.
#[derive(Default)]
pub struct SnapshotStore {
    known: BTreeMap<Name, u64>,
}

impl SnapshotStore {
    pub(super) fn add(&mut self, index: u64, name: &Name) {
        require(self.index_of(name).is_none_or(|known| known == index), "a snapshot name must keep its index");
        self.known.insert(name.clone(), index);
    }

    pub(super) fn delete(&mut self, node: &Node, name: &Name) {
        require(!node.disk.needs_snapshot(name), "a snapshot that recovery needs must not be deleted");
        require(!node.outbox.needs_snapshot(name), "a snapshot must not be deleted before it is restored");
        self.known.remove(name);
    }

    pub fn index_of(&self, name: &Name) -> Option<u64> {
        self.known.get(name).copied()
    }

    /// Makes a snapshot the latest if it is newer, or has the same nonzero index and gains or loses a name.
    pub(super) fn adopt(kernel: &mut Kernel, index: u64, name: Option<&Name>) -> bool {
        require(
            name.is_none_or(|name| kernel.snapshots.index_of(name) == Some(index)),
            "compaction needs a snapshot of the same index",
        );
        let latest = kernel.node.disk.snapshot();
        let gains_or_loses_name = name.is_some() != latest.name.is_some();
        let is_latest = index > latest.index || (index == latest.index && index > 0 && gains_or_loses_name);
        if is_latest {
            let last_command = Self::last_command_up_to(kernel, index);
            kernel.node.disk.set_snapshot(StoredSnapshot { index, last_command, name: name.cloned() });
        }
        is_latest
    }

    /// Returns an upper bound on the index of the last client command at or before `index`.
    pub fn last_command_up_to(kernel: &Kernel, index: u64) -> u64 {
        let (latest, log) = (kernel.node.disk.snapshot(), kernel.node.log());
        (add_exact(latest.index, 1)..=index).rfind(|&at| log.at(at).is_command()).unwrap_or(latest.last_command)
    }

    /// Frees the memory of the entries that [`super::Disk::trim`] has given up.
    pub fn trim_memory(kernel: &mut Kernel) {
        kernel.node.core.raft.compact(kernel.node.disk.compacted_index());
    }

    /// Sends a snapshot. Its data may be older than `index` if no command lies in between. Spec: SendEntries.
    pub fn send(kernel: &mut Kernel, peer: &Name, index: u64, name: &Name, target: Names) -> Envelope {
        let Some(taken) = kernel.snapshots.index_of(name) else { reject("only a registered snapshot may be sent") };
        require(
            taken == index || (taken < index && Self::last_command_up_to(kernel, index) <= taken),
            "a snapshot must contain exactly the commands up to its index",
        );
        let (snapshot, leader_commit) = Self::message(&kernel.node, index);
        let prefix = CompactedPrefix::new(snapshot, target).unwrap_or_else(|why| reject(&why.to_string()));
        kernel.node.send(peer, Body::Install { prefix, leader_commit, name: name.clone() }).clone()
    }

    /// Tells a follower to install a snapshot that it already has. Spec: SendEntries.
    pub fn send_use(kernel: &mut Kernel, peer: &Name, index: u64) {
        let (snapshot, leader_commit) = Self::message(&kernel.node, index);
        kernel.node.send(peer, Body::UseSnapshot { snapshot, leader_commit });
    }

    fn message(node: &Node, index: u64) -> (Snapshot, u64) {
        require(index <= node.durable_commit_index(), "only committed entries may be sent as a snapshot");
        node.core.raft.snapshot(index)
    }
}
