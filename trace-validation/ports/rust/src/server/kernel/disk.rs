use super::preconditions::require;
use super::{DiskWrite, Kernel, StoredSnapshot};
use crate::core::RaftNode;
use crate::exact::add_exact;
use crate::Name;

/// The sequence number, last log index and snapshot of a write.
#[derive(Clone)]
struct Summary {
    number: u64,
    index: u64,
    snapshot: Option<Name>,
}

impl Summary {
    fn of(write: &DiskWrite) -> Summary {
        Summary { number: write.number, index: write.last_index(), snapshot: write.snapshot.name.clone() }
    }
}

/// Batches changes into [`DiskWrite`]s, and enforces Raft's persist-before-send rule under asynchronous log writes.
///
/// A *fence* is an event, such as a new term or a truncation, that must be durable before the server acts on it. While
/// one is pending, the gate is *closed*: the server sends no packets, confirms no reads and commits no further entries.
///
/// Invariant: while the gate is open, the term and vote on disk are current, and the log on disk is the prefix of the
/// in-memory log that ends at [`Disk::durable_index`].
pub struct Disk {
    pub(super) has_rejoined: bool,
    issued: Summary,
    /// At most one write behind `issued`.
    durable: Summary,
    /// The write that must be durable before the server may send again.
    fence_number: u64,
    is_dirty: bool,
    is_stalled: bool,
    // The header fields for the next write. Invariant: compacted_index <= snapshot.index.
    promise: u64,
    compacted_index: u64,
    snapshot: StoredSnapshot,
}

impl Disk {
    pub(super) fn new(state: &DiskWrite) -> Disk {
        Disk {
            has_rejoined: state.has_rejoined,
            issued: Summary::of(state),
            durable: Summary::of(state),
            fence_number: 0,
            is_dirty: false,
            is_stalled: false,
            promise: state.promise,
            compacted_index: state.change.prefix.index,
            snapshot: state.snapshot.clone(),
        }
    }

    /// Schedules a write. If `is_fence` is set, no packets are sent until it is durable.
    pub(super) fn mark_dirty(&mut self, is_fence: bool) {
        self.is_dirty = true;
        if is_fence {
            self.fence();
        }
    }

    /// Closes the gate until all changes so far are durable.
    pub(super) fn fence(&mut self) {
        self.fence_number = self.required_number();
    }

    pub(super) fn set_promise(&mut self, longest: u64) {
        if longest != self.promise {
            self.promise = longest;
            self.mark_dirty(true);
        }
    }

    pub(super) fn set_snapshot(&mut self, latest: StoredSnapshot) {
        self.snapshot = latest;
        self.mark_dirty(false);
    }

    pub(super) fn install(&mut self, received: StoredSnapshot) {
        self.compacted_index = received.index;
        self.set_snapshot(received);
    }

    pub(super) fn take(&mut self, core: &mut RaftNode) -> DiskWrite {
        let write = DiskWrite {
            number: add_exact(self.issued.number, 1),
            change: core.journal.take(&core.raft, self.compacted_index, self.issued.number == 0),
            promise: self.promise,
            snapshot: self.snapshot.clone(),
            has_rejoined: self.has_rejoined,
        };
        self.issued = Summary::of(&write);
        self.is_dirty = false;
        write.checked()
    }

    pub(super) fn on_durable(&mut self) {
        require(self.has_write_in_flight(), "only a write in flight can become durable");
        self.durable = self.issued.clone();
        self.is_stalled = false;
    }

    /// Whether recovery may need this snapshot: the durable write, the one in flight or the next one refers to it.
    pub(super) fn needs_snapshot(&self, name: &Name) -> bool {
        [&self.durable.snapshot, &self.issued.snapshot, &self.snapshot.name].into_iter().flatten().any(|it| it == name)
    }

    /// Closes the gate until the write in flight is durable.
    pub fn stall(kernel: &mut Kernel) {
        let disk = &mut kernel.node.disk;
        require(disk.has_write_in_flight(), "only a write in flight can stall");
        disk.is_stalled = true;
    }

    /// Gives up the entries up to `index`. This is piggybacked on the next write.
    pub fn trim(kernel: &mut Kernel, index: u64) {
        let disk = &mut kernel.node.disk;
        require(
            (disk.compacted_index..=disk.snapshot.index).contains(&index),
            "the log must be trimmed forward, and only up to the snapshot",
        );
        disk.compacted_index = index;
    }

    pub fn is_gate_open(&self) -> bool {
        self.is_durable(self.fence_number) && !self.is_stalled
    }

    pub fn is_durable(&self, number: u64) -> bool {
        number <= self.durable.number
    }

    pub fn has_write_in_flight(&self) -> bool {
        !self.is_durable(self.issued.number)
    }

    pub fn has_output(&self) -> bool {
        self.is_dirty && !self.has_write_in_flight()
    }

    /// The sequence number of the write, issued or upcoming, that covers all changes so far.
    pub fn required_number(&self) -> u64 {
        add_exact(self.issued.number, self.is_dirty.into())
    }

    /// The index of the last entry on disk. The disk is only guaranteed to match memory while [`Disk::is_gate_open`].
    pub fn durable_index(&self) -> u64 {
        self.durable.index
    }

    /// The index of the last discarded entry. Only later entries can be sent to followers.
    pub fn compacted_index(&self) -> u64 {
        self.compacted_index
    }

    pub fn snapshot(&self) -> &StoredSnapshot {
        &self.snapshot
    }
}
