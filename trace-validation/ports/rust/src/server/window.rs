use super::Builder;
use std::collections::VecDeque;

/// The entries that are on their way to one follower, and the limit on their size.
pub struct Window {
    /// For each packet, the index of its last entry, and their size.
    in_flight: VecDeque<(u64, u64)>,
    bytes_in_flight: u64,
    /// It is halved by a loss, and then regrows.
    limit: u64,
    /// While it is, only half of the most is used.
    pub is_throttled: bool,
    most: u64,
    packet_bytes: u64,
}

impl Window {
    pub fn new(settings: &Builder) -> Window {
        Window {
            in_flight: VecDeque::new(),
            bytes_in_flight: 0,
            limit: settings.max_bytes_in_flight,
            is_throttled: false,
            most: settings.max_bytes_in_flight,
            packet_bytes: settings.max_packet_bytes,
        }
    }

    /// How many more bytes may be sent.
    pub fn room(&self) -> u64 {
        let most = if self.is_throttled { self.most.div_ceil(2) } else { self.most };
        self.limit.min(most).saturating_sub(self.bytes_in_flight)
    }

    pub fn sent(&mut self, last: u64, bytes: u64) {
        self.in_flight.push_back((last, bytes));
        self.bytes_in_flight += bytes;
    }

    pub fn acknowledged(&mut self, index: u64) {
        let count = self.in_flight.partition_point(|&(last, _)| last <= index);
        let bytes: u64 = self.in_flight.drain(..count).map(|(_, bytes)| bytes).sum();
        self.bytes_in_flight -= bytes;
        self.limit = self.most.min(self.limit + bytes);
    }

    pub fn lost(&mut self) {
        if self.bytes_in_flight > 0 {
            self.limit = self.limit.min(self.packet_bytes.max(self.bytes_in_flight / 2));
        }
        self.in_flight.clear();
        self.bytes_in_flight = 0;
    }
}
