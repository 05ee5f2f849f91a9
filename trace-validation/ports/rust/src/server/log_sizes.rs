use crate::core::{Entry, Payload};

/// What an empty command counts for in the limits on bytes.
pub const LEAST_SIZE: u64 = 16;

pub fn size_of(entry: &Entry) -> u64 {
    match &entry.payload {
        Payload::Command(bytes) => LEAST_SIZE + bytes.len() as u64,
        _ => LEAST_SIZE,
    }
}

/// The sizes of the entries in the log, added up.
pub struct LogSizes {
    before: u64,
    /// For each index from `before` on, the size of the log up to there. Only differences mean anything.
    sums: Vec<u64>,
}

impl LogSizes {
    pub fn new(before: u64) -> LogSizes {
        LogSizes { before, sums: vec![0] }
    }

    pub fn log_changed(&mut self, from: u64, entries: &[Entry]) {
        let mut sum = self.up_to(from - 1);
        self.sums.truncate((from - self.before) as usize);
        for entry in entries {
            sum += size_of(entry);
            self.sums.push(sum);
        }
    }

    pub fn compacted(&mut self, index: u64) {
        self.sums.drain(..(index - self.before) as usize);
        self.before = index;
    }

    pub fn up_to(&self, index: u64) -> u64 {
        self.sums[(index - self.before) as usize]
    }

    pub fn uncompacted_up_to(&self, index: u64) -> u64 {
        self.up_to(index) - self.sums[0]
    }

    /// The highest index such that the entries after another and up to it have at most these bytes.
    pub fn last_within(&self, after: u64, bytes: u64) -> u64 {
        let most = self.up_to(after) + bytes;
        self.before + self.sums.partition_point(|&sum| sum <= most) as u64 - 1
    }

    /// The lowest index such that the entries after it and up to another have at most these bytes.
    pub fn first_within(&self, last: u64, bytes: u64) -> u64 {
        let least = self.up_to(last).saturating_sub(bytes);
        self.before + self.sums.partition_point(|&sum| sum < least) as u64
    }
}
