//! Tracks the latest snapshot and compacts the log. Some entries that the snapshot covers are retained, so that lagging
//! followers can catch up without a snapshot transfer.

use super::configurations::Configurations;
use super::log_sizes::LogSizes;
use super::outbox::{Outbox, Restore};
use super::snapshot_refs::SnapshotRefs;
use super::{CompactedPrefix, Node, Packet, Save, StoredSnapshot};
use crate::core::AppendResponse;
use crate::{Name, Result};
use std::collections::VecDeque;
use std::mem::replace;

/// Compacting the in-memory log copies the remaining entries, so it is deferred until it frees this many bytes per
/// entry copied.
const BYTES_PER_COPIED_ENTRY: u64 = 4;

pub struct Snapshots {
    pub refs: SnapshotRefs,
    pub latest: StoredSnapshot,
    /// The index of the last discarded entry. Only later entries can be sent to followers.
    pub compacted_index: u64,
    /// Superseded snapshots. Crash recovery needs each until the write with the given sequence number is durable.
    replaced: VecDeque<(Option<Name>, u64)>,
}

impl Snapshots {
    pub fn new(state: &Save, outbox: &mut Outbox) -> Snapshots {
        let latest = state.snapshot.clone();
        let mut refs = SnapshotRefs::default();
        if let Some(name) = &latest.name {
            refs.add_new(latest.index, name);
            refs.retain(Some(name));
            if outbox.applied_index < latest.index {
                outbox.pending_restore = Some(Restore { index: latest.index, name: name.clone(), leader: None });
            }
        }
        Snapshots { refs, latest, compacted_index: state.prefix.index(), replaced: VecDeque::new() }
    }
}

impl Node {
    /// Records a durable snapshot taken by the application. It is ignored unless it is newer than the latest, or has
    /// the same nonzero index and gains or loses a name.
    pub fn on_snapshot_taken(&mut self, index: u64, name: Option<Name>) {
        let latest = &self.snapshots.latest;
        let gains_or_loses_name = name.is_some() != latest.name.is_some();
        if index > latest.index || (index == latest.index && index > 0 && gains_or_loses_name) {
            self.replace_snapshot(StoredSnapshot { index, last_command: self.last_command_up_to(index), name });
        }
    }

    /// Returns an upper bound on the index of the last client command at or before `index`.
    pub fn last_command_up_to(&self, index: u64) -> u64 {
        let latest = &self.snapshots.latest;
        (latest.index + 1..=index).rev().find(|&at| self.raft.log().at(at).is_command()).unwrap_or(latest.last_command)
    }

    /// Handles an InstallSnapshot whose data is stored locally under `name`, and returns the response.
    pub fn install(
        &mut self,
        packet: &Packet,
        prefix: &CompactedPrefix,
        commit: u64,
        name: &Name,
    ) -> Result<AppendResponse> {
        self.check_against_committed(packet.term, prefix.index(), prefix.snapshot.term)?;
        let begun = self.raft.log().snapshot().index;
        let response =
            self.step_without_commit(|raft| raft.install(packet.term, &packet.from, &prefix.snapshot, commit))?;
        let index = self.raft.log().snapshot().index;
        if index != begun {
            self.configurations = Configurations::new(prefix);
            self.sizes = LogSizes::new(index);
            self.saves.log_changed(index + 1);
            self.fence();
            self.snapshots.compacted_index = index;
            self.replace_snapshot(StoredSnapshot { index, last_command: index, name: Some(name.clone()) });
            self.outbox.pending_restore =
                Some(Restore { index, name: name.clone(), leader: Some(packet.from.clone()) });
        }
        self.advance_durable_commit();
        Ok(response)
    }

    fn replace_snapshot(&mut self, snapshot: StoredSnapshot) {
        self.saves.mark_dirty();
        self.snapshots.refs.retain(snapshot.name.as_ref());
        let before = replace(&mut self.snapshots.latest, snapshot);
        self.snapshots.replaced.push_back((before.name, self.saves.required_number()));
    }

    /// Releases the superseded snapshots that crash recovery no longer needs.
    pub fn release_replaced_snapshots(&mut self) {
        let Snapshots { replaced, refs, .. } = &mut self.snapshots;
        let count = replaced.partition_point(|(_, save_number)| self.gate.is_durable(*save_number));
        replaced.drain(..count).for_each(|(name, _)| refs.release(name.as_ref()));
    }

    /// Discards the entries that the latest snapshot covers, except for the last `retained_bytes` and any after index
    /// `retain_after`.
    pub fn trim_log(&mut self, retain_after: u64, retained_bytes: u64) {
        let index = retain_after.min(self.sizes.first_within(self.snapshots.latest.index, retained_bytes));
        if index <= self.snapshots.compacted_index {
            return;
        }
        self.snapshots.compacted_index = index;
        if self.sizes.uncompacted_bytes_up_to(index) >= BYTES_PER_COPIED_ENTRY * (self.last_index() - index) {
            self.raft.compact(self.prefix_at(index).snapshot);
            self.configurations.compact_to(index);
            self.sizes.compact_to(index);
        }
    }
}
