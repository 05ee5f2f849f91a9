use super::Context;
use crate::server::kernel::Disk;

/// The disk is considered stalled once a write has taken more than this many maximum election timeouts.
const STALL_TIMEOUT_FACTOR: u64 = 3;

/// Silences a server whose write has timed out. Heartbeats do not wait for fsync, so a leader with a hung disk would
/// otherwise remain leader forever.
#[derive(Default)]
pub struct DiskWatchdog {
    in_flight_ticks: u64,
}

impl DiskWatchdog {
    /// Returns whether the disk is stalled.
    pub fn tick(&mut self, cx: &mut Context) -> bool {
        if cx.disk().has_write_in_flight() {
            self.in_flight_ticks += 1;
        }
        let is_stalled = self.in_flight_ticks > STALL_TIMEOUT_FACTOR * cx.settings.max_election_timeout;
        if is_stalled {
            Disk::stall(&mut cx.kernel);
        }
        is_stalled
    }

    pub fn on_save_durable(&mut self) {
        self.in_flight_ticks = 0;
    }
}
