use super::snapshot_refs::SnapshotRefs;
use super::Context;
use crate::server::kernel::Disk;
use crate::Name;
use std::collections::VecDeque;
use std::mem::replace;

/// Compacting the in-memory log copies the remaining entries, so it is deferred until it frees this many bytes per
/// entry copied.
const BYTES_PER_COPIED_ENTRY: u64 = 4;

/// Decides how far to compact the log, and when a snapshot can be deleted. Some entries that the latest snapshot covers
/// are retained, so that lagging followers can catch up without a snapshot transfer.
pub struct Snapshots {
    pub refs: SnapshotRefs,
    latest_name: Option<Name>,
    /// Superseded snapshots. Crash recovery needs each until the write with the given sequence number is durable.
    replaced: VecDeque<(Option<Name>, u64)>,
}

impl Snapshots {
    pub fn new(disk: &Disk) -> Snapshots {
        let latest_name = disk.snapshot().name.clone();
        let mut refs = SnapshotRefs::default();
        if let Some(name) = &latest_name {
            refs.add(name);
            refs.retain(Some(name));
        }
        Snapshots { refs, latest_name, replaced: VecDeque::new() }
    }

    pub fn on_latest_changed(&mut self, disk: &Disk) {
        let previous = replace(&mut self.latest_name, disk.snapshot().name.clone());
        self.replaced.push_back((previous, disk.required_number()));
        self.refs.retain(self.latest_name.as_ref());
    }

    /// Releases the superseded snapshots that crash recovery no longer needs.
    pub fn release_replaced(&mut self, disk: &Disk) {
        let count = self.replaced.partition_point(|(_, save_number)| disk.is_durable(*save_number));
        self.replaced.drain(..count).for_each(|(name, _)| self.refs.release(name.as_ref()));
    }

    /// Discards the entries that the latest snapshot covers, except for the last `retained_bytes` and any after index
    /// `retain_after`.
    pub fn trim_log(cx: &mut Context, retain_after: u64, retained_bytes: u64) {
        let index = retain_after.min(cx.sizes.first_within(cx.disk().snapshot().index, retained_bytes));
        if index > cx.disk().compacted_index() {
            Disk::trim(&mut cx.kernel, index);
            if cx.sizes.uncompacted_bytes_up_to(index) >= BYTES_PER_COPIED_ENTRY * (cx.node().last_index() - index) {
                cx.trim_memory();
            }
        }
    }
}
