use super::log_sizes::ENTRY_OVERHEAD;
use super::Context;
use crate::server::kernel::{Reason, Writes};
use crate::Name;

/// Limits and times out the [`Writes`] that a leader appends in its term.
#[derive(Default)]
pub struct PendingWrites {
    /// The index of this leader's no-op, which precedes all its writes.
    no_op_index: u64,
}

impl PendingWrites {
    pub fn new(cx: &Context) -> PendingWrites {
        PendingWrites { no_op_index: cx.node().last_index() }
    }

    pub fn add(&self, cx: &mut Context, request: u64, size: u64, tick: u64) {
        let limit = cx.settings.max_waiting_bytes;
        if self.uncommitted_bytes(cx) + size > limit {
            cx.refuse_as_leader(request, if size > limit { Reason::TooLarge } else { Reason::Busy });
        } else {
            cx.append_write(request, tick + cx.settings.request_ticks());
        }
    }

    /// The size of this term's writes above the durable commit index, including those that have timed out. The only
    /// other entry that can be among them is the latest configuration.
    fn uncommitted_bytes(&self, cx: &Context) -> u64 {
        let after = self.no_op_index.max(cx.node().durable_commit_index());
        if after >= cx.node().last_index() {
            return 0;
        }
        let configuration = if cx.node().voters_index() > after { ENTRY_OVERHEAD } else { 0 };
        cx.sizes.bytes_up_to(cx.node().last_index()) - cx.sizes.bytes_up_to(after) - configuration
    }

    pub fn tick(&self, cx: &mut Context, tick: u64) {
        let leader = Some(cx.node().id().clone());
        Writes::abandon_up_to(&mut cx.kernel, tick, Reason::Timeout, leader);
    }

    pub fn fail_all(self, cx: &mut Context, leader: Option<Name>) {
        Writes::abandon_up_to(&mut cx.kernel, u64::MAX, Reason::NotLeader, leader);
    }
}
