use super::Save;
use crate::{require, Result};

/// The disk is considered stalled once a write has taken more than this many maximum election timeouts.
const STALL_TIMEOUT_FACTOR: u64 = 3;

/// Enforces persist-before-send. While a *fence*, such as a new term or a truncation, is not yet durable, the gate is
/// closed and no packets are sent.
pub struct DurabilityGate {
    stall_timeout: u64,
    /// The sequence number of the last durable `Save`.
    durable_number: u64,
    pub fence_number: u64,
    /// The index of the last entry on disk. The disk is only guaranteed to match the in-memory log up to this index
    /// while `is_open` is true.
    pub durable_index: u64,
    /// The sequence number of the write in progress.
    pub in_flight: Option<u64>,
    in_flight_ticks: u64,
}

impl DurabilityGate {
    pub fn new(max_election_timeout: u64, state: &Save) -> DurabilityGate {
        DurabilityGate {
            stall_timeout: STALL_TIMEOUT_FACTOR * max_election_timeout,
            durable_number: state.number,
            fence_number: 0,
            durable_index: state.last_index(),
            in_flight: None,
            in_flight_ticks: 0,
        }
    }

    pub fn on_save_durable(&mut self, save: &Save) -> Result<()> {
        require(self.in_flight == Some(save.number), "expected the Save that is being written")?;
        self.durable_number = save.number;
        self.durable_index = save.last_index();
        self.in_flight = None;
        self.in_flight_ticks = 0;
        Ok(())
    }

    pub fn tick(&mut self) {
        if self.in_flight.is_some() {
            self.in_flight_ticks += 1;
        }
    }

    pub fn is_durable(&self, number: u64) -> bool {
        number <= self.durable_number
    }

    pub fn is_disk_stalled(&self) -> bool {
        self.in_flight_ticks > self.stall_timeout
    }

    pub fn is_open(&self) -> bool {
        self.is_durable(self.fence_number) && !self.is_disk_stalled()
    }
}
