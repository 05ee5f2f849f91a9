//! The parts of the kernel that the policy may read, as in `kernel.reads().has_queued()`.
//!
//! It never gets a mutable reference to one, with which it could replace that part. A call that changes the kernel, or
//! reads several parts, takes the whole kernel instead, as in `Reads::enqueue(kernel, id)`.

use super::{Disk, Following, Kernel, Leading, LeaseClock, Node, Outbox, Reads, SnapshotStore};

impl Kernel {
    pub fn node(&self) -> &Node {
        &self.node
    }

    pub fn disk(&self) -> &Disk {
        &self.node.disk
    }

    pub fn clock(&self) -> &LeaseClock {
        &self.clock
    }

    pub fn outbox(&self) -> &Outbox {
        &self.node.outbox
    }

    pub fn following(&self) -> &Following {
        &self.following
    }

    pub fn leading(&self) -> &Leading {
        &self.leading
    }

    pub fn snapshots(&self) -> &SnapshotStore {
        &self.snapshots
    }

    pub fn reads(&self) -> &Reads {
        &self.reads
    }
}
