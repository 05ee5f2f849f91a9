use crate::Builder;
use std::collections::VecDeque;

/// A sliding window that limits the unacknowledged bytes sent to one follower.
pub struct InflightWindow {
    /// The last index and total size of the entries in each AppendEntries, in log order.
    in_flight: VecDeque<(u64, u64)>,
    bytes_in_flight: u64,
    /// The congestion window, from 1 to `max_bytes_in_flight`. On packet loss it shrinks to half the bytes in flight,
    /// but not below one packet. It grows by each acknowledged byte.
    limit: u64,
    /// While throttled, the window is capped at half of `max_bytes`.
    pub is_throttled: bool,
    max_bytes: u64,
    packet_bytes: u64,
}

impl InflightWindow {
    pub fn new(settings: &Builder) -> InflightWindow {
        InflightWindow {
            in_flight: VecDeque::new(),
            bytes_in_flight: 0,
            limit: settings.max_bytes_in_flight,
            is_throttled: false,
            max_bytes: settings.max_bytes_in_flight,
            packet_bytes: settings.max_packet_bytes,
        }
    }

    /// The number of bytes that may still be sent.
    pub fn available(&self) -> u64 {
        let max_bytes = if self.is_throttled { self.max_bytes.div_ceil(2) } else { self.max_bytes };
        self.limit.min(max_bytes).saturating_sub(self.bytes_in_flight)
    }

    pub fn on_sent(&mut self, last_index: u64, bytes: u64) {
        self.in_flight.push_back((last_index, bytes));
        self.bytes_in_flight += bytes;
    }

    pub fn on_ack(&mut self, index: u64) {
        let count = self.in_flight.partition_point(|&(last_index, _)| last_index <= index);
        let bytes: u64 = self.in_flight.drain(..count).map(|(_, bytes)| bytes).sum();
        self.bytes_in_flight -= bytes;
        self.limit = self.max_bytes.min(self.limit + bytes);
    }

    pub fn on_loss(&mut self) {
        if self.bytes_in_flight > 0 {
            self.limit = self.limit.min(self.packet_bytes.max(self.bytes_in_flight / 2));
        }
        self.in_flight.clear();
        self.bytes_in_flight = 0;
    }
}
