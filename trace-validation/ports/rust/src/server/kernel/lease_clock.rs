use super::{Disk, Kernel};
use crate::exact::add_exact;
use crate::{Error, Result, LIMIT};

type NanoClock = Box<dyn Fn() -> u64 + Send + Sync>;

/// The monotonic clock for leases, in nanoseconds since startup. It always reads 0 if leases are disabled.
pub struct LeaseClock {
    nano_clock: NanoClock,
    pub(super) duration: u64,
    pub(super) drift: u64,
    /// The longest lease that this server may have granted before it restarted.
    promise_before_restart: u64,
    last_read: u64,
    is_broken: bool,
}

impl LeaseClock {
    pub(super) fn new(
        disk: &mut Disk,
        nano_clock: NanoClock,
        duration: u64,
        drift: u64,
        promise_before_restart: u64,
    ) -> LeaseClock {
        let clock = LeaseClock { nano_clock, duration, drift, promise_before_restart, last_read: 0, is_broken: false };
        disk.set_promise(clock.max_promise());
        clock
    }

    /// Reads the clock. A clock that has gone backwards stops the server, because a lease could then outlast the
    /// followers' promises not to vote. Spec: PassTime.
    pub fn read(kernel: &mut Kernel) -> Result<u64> {
        let Kernel { node, clock, .. } = kernel;
        let Some(now) = clock.peek() else {
            clock.is_broken = true;
            return Err(Error::Broken("the clock for leases has gone back or jumped"));
        };
        clock.last_read = now;
        node.disk.set_promise(clock.max_promise());
        Ok(now)
    }

    /// Reads the clock without side effects. Returns None if it has gone backwards or is out of range.
    pub(super) fn peek(&self) -> Option<u64> {
        let now = (self.nano_clock)();
        (!self.is_broken && (self.last_read..LIMIT).contains(&now)).then_some(now)
    }

    /// The lease duration to persist: the longest that may be outstanding now or be granted before the next restart.
    fn max_promise(&self) -> u64 {
        if self.has_passed(self.promise_before_restart) {
            self.duration
        } else {
            self.duration.max(self.promise_before_restart)
        }
    }

    pub(super) fn last_read(&self) -> u64 {
        self.last_read
    }

    pub fn has_leases(&self) -> bool {
        self.duration > 0
    }

    /// The time by which every lease that this leader has requested so far will have expired.
    pub fn promise_expiry(&self) -> u64 {
        add_exact(self.last_read, self.duration)
    }

    pub fn has_passed(&self, time: u64) -> bool {
        self.last_read >= time
    }
}
