use super::Leases;
use crate::{trust, Result, LIMIT};

/// The time of leases, in nanoseconds since the server started, and the length of its promises. Without leases, 0.
pub struct LeaseClock {
    leases: Option<Leases>,
    origin: u64,
    /// The longest promise that the server may have made before this start.
    earlier_promise: u64,
    pub last_read: u64,
    is_broken: bool,
}

impl LeaseClock {
    pub fn new(leases: Option<Leases>, earlier_promise: u64) -> LeaseClock {
        let origin = leases.as_ref().map_or(0, |leases| (leases.clock)());
        LeaseClock { leases, origin, earlier_promise, last_read: 0, is_broken: false }
    }

    /// Reads the clock. One that has gone back once is never trusted again.
    pub fn now(&mut self) -> Result<u64> {
        let now = self.peek();
        self.is_broken = now.is_none();
        trust(!self.is_broken, "the clock for leases has gone back or jumped")?;
        self.last_read = now.unwrap_or(self.last_read);
        Ok(self.last_read)
    }

    /// Reads the clock without remembering the time. None if it is broken.
    pub fn peek(&self) -> Option<u64> {
        let now = self.leases.as_ref().map_or(0, |leases| (leases.clock)().wrapping_sub(self.origin));
        (!self.is_broken && (self.last_read..LIMIT).contains(&now)).then_some(now)
    }

    pub fn duration(&self) -> u64 {
        self.leases.as_ref().map_or(0, |leases| leases.duration)
    }

    pub fn drift(&self) -> u64 {
        self.leases.as_ref().map_or(0, |leases| leases.drift)
    }

    pub fn has_leases(&self) -> bool {
        self.duration() > 0
    }

    /// The time after which a leader relies on no promise that it has asked for so far.
    pub fn end_of_promises(&self) -> u64 {
        self.last_read + self.duration()
    }

    pub fn has_passed(&self, time: u64) -> bool {
        self.last_read >= time
    }

    pub fn longest_promise(&self) -> u64 {
        if self.has_passed(self.earlier_promise) {
            self.duration()
        } else {
            self.duration().max(self.earlier_promise)
        }
    }
}
