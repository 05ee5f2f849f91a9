use super::log_sizes::ENTRY_OVERHEAD;
use super::Context;
use crate::server::kernel::{Reads, Reason};
use crate::{Name, Result};

/// Limits and times out the leader's [`Reads`]. Those that arrive between two outputs share one ReadIndex round.
#[derive(Default)]
pub struct PendingReads {
    /// The reads waiting for the next ReadIndex round share the deadline of the oldest.
    queued_deadline: u64,
}

impl PendingReads {
    /// Serves a read immediately under a lease, or else queues it for the next ReadIndex round.
    pub fn add(&mut self, cx: &mut Context, request: u64, tick: u64) -> Result<()> {
        if Reads::try_lease(&mut cx.kernel, request)? {
            return Ok(());
        }
        if (cx.kernel.reads().pending_count() + 1) * ENTRY_OVERHEAD > cx.settings.max_waiting_bytes {
            cx.refuse_as_leader(request, Reason::Busy);
            return Ok(());
        }
        if !cx.kernel.reads().has_queued() {
            self.queued_deadline = tick + cx.settings.request_ticks();
        }
        Reads::enqueue(&mut cx.kernel, request);
        Ok(())
    }

    pub fn can_begin_round(&self, cx: &Context) -> bool {
        cx.kernel.reads().has_queued() && cx.node().has_committed_in_term()
    }

    /// Starts a ReadIndex round if reads are queued and the leader has committed an entry in its term. Returns whether
    /// it did.
    pub fn begin_round(&self, cx: &mut Context) -> bool {
        let has_begun = cx.kernel.reads().has_queued() && Reads::begin_round(&mut cx.kernel, self.queued_deadline);
        if has_begun {
            self.complete_confirmed(cx);
        }
        has_begun
    }

    pub fn complete_confirmed(&self, cx: &mut Context) {
        while Reads::complete_oldest(&mut cx.kernel) {}
    }

    pub fn tick(&self, cx: &mut Context, tick: u64) {
        self.reject_up_to(cx, tick, Reason::Timeout, Some(cx.node().id().clone()));
    }

    pub fn fail_all(self, cx: &mut Context, leader: Option<Name>) {
        self.reject_up_to(cx, u64::MAX, Reason::NotLeader, leader);
    }

    fn reject_up_to(&self, cx: &mut Context, deadline: u64, reason: Reason, leader: Option<Name>) {
        Reads::refuse_rounds_up_to(&mut cx.kernel, deadline, reason, leader.clone());
        if self.queued_deadline <= deadline {
            Reads::refuse_queued(&mut cx.kernel, reason, leader);
        }
    }
}
