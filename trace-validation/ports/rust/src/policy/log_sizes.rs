use crate::core::{Entry, Payload};

/// The fixed overhead that each entry adds to its payload, for the purpose of byte limits.
pub const ENTRY_OVERHEAD: u64 = 16;

pub fn size_of(entry: &Entry) -> u64 {
    match &entry.payload {
        Payload::Command(bytes) => ENTRY_OVERHEAD + bytes.len() as u64,
        _ => ENTRY_OVERHEAD,
    }
}

/// Prefix sums of the log entries' sizes, so that byte limits can be checked without scanning the log.
pub struct LogSizes {
    base_index: u64,
    /// `sums[k]` is the cumulative size of the log up to index `base_index + k`. The sums are strictly increasing, and
    /// only their differences are meaningful.
    sums: Vec<u64>,
}

impl LogSizes {
    pub fn new(base_index: u64) -> LogSizes {
        LogSizes { base_index, sums: vec![0] }
    }

    pub fn on_log_change(&mut self, from: u64, entries: &[Entry]) {
        let mut sum = self.bytes_up_to(from - 1);
        self.sums.truncate((from - self.base_index) as usize);
        for entry in entries {
            sum += size_of(entry);
            self.sums.push(sum);
        }
    }

    pub fn compact_to(&mut self, index: u64) {
        self.sums.drain(..(index - self.base_index) as usize);
        self.base_index = index;
    }

    pub fn bytes_up_to(&self, index: u64) -> u64 {
        self.sums[(index - self.base_index) as usize]
    }

    pub fn uncompacted_bytes_up_to(&self, index: u64) -> u64 {
        self.bytes_up_to(index) - self.sums[0]
    }

    /// Returns the highest index `i` such that the entries in `(after, i]` fit in `bytes`.
    pub fn last_within(&self, after: u64, bytes: u64) -> u64 {
        let most = self.bytes_up_to(after) + bytes;
        self.base_index + self.sums.partition_point(|&sum| sum <= most) as u64 - 1
    }

    /// Returns the lowest index `i` such that the entries in `(i, last]` fit in `bytes`.
    pub fn first_within(&self, last: u64, bytes: u64) -> u64 {
        let least = self.bytes_up_to(last).saturating_sub(bytes);
        self.base_index + self.sums.partition_point(|&sum| sum < least) as u64
    }
}
