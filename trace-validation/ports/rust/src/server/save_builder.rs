//! Collects what has changed since the last Save, and tells the gate which changes are fences. This is Java's `SaveBuilder`
//! together with the core's `Journal`.

use super::{Node, Save};

pub struct SaveBuilder {
    number: u64,
    pub has_rejoined: bool,
    promise: u64,
    /// The log is unchanged up to this index since the last write.
    unchanged: u64,
    is_dirty: bool,
}

impl SaveBuilder {
    pub fn new(state: &Save) -> SaveBuilder {
        SaveBuilder {
            number: state.number,
            has_rejoined: state.has_rejoined,
            promise: state.promise,
            unchanged: state.last_index(),
            is_dirty: false,
        }
    }

    pub fn mark_dirty(&mut self) {
        self.is_dirty = true;
    }

    pub fn log_changed(&mut self, from: u64) {
        self.unchanged = self.unchanged.min(from - 1);
        self.mark_dirty();
    }

    /// The sequence number of the `Save`, issued or upcoming, that covers all changes so far.
    pub fn required_number(&self) -> u64 {
        self.number + u64::from(self.is_dirty)
    }
}

impl Node {
    /// Holds back outgoing packets until all changes so far are durable.
    pub fn fence(&mut self) {
        self.gate.fence_number = self.saves.required_number();
    }

    pub fn save_with_fence(&mut self) {
        self.saves.mark_dirty();
        self.fence();
    }

    /// Updates the lease duration that the server must wait out after a restart, and schedules a write if it changed.
    pub fn save_promise(&mut self) {
        if self.saves.promise != self.clock.max_promise() {
            self.saves.promise = self.clock.max_promise();
            self.save_with_fence();
        }
    }

    pub fn has_save(&self) -> bool {
        self.saves.is_dirty && self.gate.in_flight.is_none()
    }

    /// Returns all changes since the last `Save`, unless there are none or that write is still in flight.
    pub fn take_save(&mut self) -> Option<Save> {
        if !self.has_save() {
            return None;
        }
        let after = self.saves.unchanged.max(self.snapshots.compacted_index);
        let save = Save {
            number: self.saves.required_number(),
            owner: self.settings.owner(),
            has_rejoined: self.saves.has_rejoined,
            prefix: self.prefix_at(self.snapshots.compacted_index),
            snapshot: self.snapshots.latest.clone(),
            term: self.term(),
            voted_for: self.raft.voted_for().cloned(),
            promise: self.saves.promise,
            from: after + 1,
            entries: self.raft.log().between(after, self.last_index()).to_vec(),
        };
        self.saves = SaveBuilder::new(&save);
        self.gate.in_flight = Some(save.number);
        Some(save)
    }
}
