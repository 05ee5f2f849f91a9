use super::StoredSnapshot;
use crate::core::Change;
use crate::exact::{add_exact, subtract_exact};

/// One atomic write to the disk or, at startup, the sum of all of them.
pub struct DiskWrite {
    /// The write sequence number.
    pub number: u64,
    pub change: Change,
    /// The longest lease that may be outstanding. After a restart, the server waits this long before voting.
    pub promise: u64,
    pub snapshot: StoredSnapshot,
    /// Whether the server has ever lost its disk.
    pub has_rejoined: bool,
}

impl DiskWrite {
    pub(super) fn last_index(&self) -> u64 {
        subtract_exact(add_exact(self.change.log.from, self.change.log.entries.len() as u64), 1)
    }
}
