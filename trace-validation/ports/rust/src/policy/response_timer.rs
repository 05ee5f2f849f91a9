use crate::server::kernel::{Following, Kernel};

/// Decides when a follower sends the responses that [`Following`] holds.
#[derive(Default)]
pub struct ResponseTimer {
    // The last acknowledgement sent.
    last_acked_term: u64,
    last_acked_index: u64,
    /// Set on each tick while an acknowledgement waits for fsync. The follower then acknowledges its durable index
    /// again, so that the leader still considers it active.
    is_keep_alive_due: bool,
}

impl ResponseTimer {
    pub fn tick(&mut self, kernel: &Kernel) {
        self.is_keep_alive_due = kernel.following().pending_ack_index().is_some();
    }

    fn is_ack_due(&self, kernel: &Kernel) -> bool {
        let Some(pending) = kernel.following().pending_ack_index() else { return false };
        let acked = if self.last_acked_term == kernel.node().term() { self.last_acked_index } else { 0 };
        let durable = kernel.disk().durable_index();
        self.is_keep_alive_due || pending <= durable || durable > acked
    }

    pub fn has_output(&self, kernel: &Kernel) -> bool {
        Following::is_current(kernel) && (kernel.following().has_responses() || self.is_ack_due(kernel))
    }

    /// Sends the pending responses. The gate must be open.
    pub fn send(&mut self, kernel: &mut Kernel) {
        if self.is_ack_due(kernel) {
            if let Some(index) = Following::acknowledge(kernel) {
                self.last_acked_term = kernel.node().term();
                self.last_acked_index = index;
                self.is_keep_alive_due = false;
            }
        }
        Following::send_responses(kernel);
    }
}
