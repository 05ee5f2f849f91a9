use super::Leases;
use crate::{trust, Result, LIMIT};

/// The monotonic clock for leases, in nanoseconds since startup. It always reads 0 if leases are disabled.
pub struct LeaseClock {
    leases: Option<Leases>,
    origin: u64,
    /// The longest lease that this server may have granted before it restarted, in nanoseconds.
    promise_before_restart: u64,
    pub last_read: u64,
    is_broken: bool,
}

impl LeaseClock {
    pub fn new(leases: Option<Leases>, promise_before_restart: u64) -> LeaseClock {
        let origin = leases.as_ref().map_or(0, |leases| (leases.clock)());
        LeaseClock { leases, origin, promise_before_restart, last_read: 0, is_broken: false }
    }

    /// Reads the clock. This can fail, so call it before changing any state. A clock that has gone backwards is never
    /// trusted again, because a lease could then outlast the followers' promises not to vote.
    pub fn now(&mut self) -> Result<u64> {
        let now = self.peek();
        self.is_broken = now.is_none();
        trust(!self.is_broken, "the clock for leases has gone back or jumped")?;
        self.last_read = now.unwrap_or(self.last_read);
        Ok(self.last_read)
    }

    /// Reads the clock without side effects. Returns None if it has gone backwards or is out of range.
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

    /// The time by which every lease that this leader has requested so far will have expired.
    pub fn promise_expiry(&self) -> u64 {
        self.last_read + self.duration()
    }

    pub fn has_passed(&self, time: u64) -> bool {
        self.last_read >= time
    }

    pub fn max_promise(&self) -> u64 {
        if self.has_passed(self.promise_before_restart) {
            self.duration()
        } else {
            self.duration().max(self.promise_before_restart)
        }
    }
}
