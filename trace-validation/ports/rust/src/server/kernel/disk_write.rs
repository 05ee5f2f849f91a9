use super::preconditions::require;
use super::StoredSnapshot;
use crate::core::Change;
use crate::exact::{add_exact, subtract_exact};
use crate::LIMIT;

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
    /// Whether recovery accepts this header. The decoder calls this too. A `Name` is never empty.
    pub fn is_readable(&self) -> bool {
        let (base, last, snapshot) = (self.change.prefix.index, self.last_index(), &self.snapshot);
        [self.number, self.promise, self.change.term, last].iter().all(|number| *number < LIMIT)
            && snapshot.last_command <= snapshot.index
            && (base..=last).contains(&snapshot.index)
            && base < self.change.log.from
            && (snapshot.index > 0 || snapshot.name.is_none())
    }

    /// Returns this write, unless recovery would reject its header, or Java could not hold its log in one list.
    pub(super) fn checked(self) -> DiskWrite {
        require(
            self.is_readable() && i32::try_from(subtract_exact(self.last_index(), self.change.prefix.index)).is_ok(),
            "a write must pass recovery's validation",
        );
        self
    }

    pub(super) fn last_index(&self) -> u64 {
        subtract_exact(add_exact(self.change.log.from, self.change.log.entries.len() as u64), 1)
    }
}
