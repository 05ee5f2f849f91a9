use super::log_sizes::LogSizes;
use super::snapshots::Snapshots;
use super::Configurations;
use crate::core::Entry;
use crate::server::kernel::{CompactedPrefix, Disk, Kernel, Node, Reason, Requests};
use crate::{Builder, Name};

/// What the policy's parts share. In Java, they hold references to it; here, each borrows it for a call.
pub struct Context {
    pub kernel: Kernel,
    pub configurations: Configurations,
    pub(super) settings: Builder,
    pub(super) sizes: LogSizes,
    pub(super) snapshots: Snapshots,
}

impl Context {
    pub fn new(settings: Builder, kernel: Kernel, prefix: &CompactedPrefix, entries: &[Entry]) -> Context {
        let (configurations, sizes) = (Configurations::new(prefix), LogSizes::new(prefix.index()));
        let mut cx = Context { snapshots: Snapshots::new(kernel.disk()), kernel, configurations, settings, sizes };
        cx.on_log_change(prefix.index() + 1, entries);
        cx
    }

    pub fn node(&self) -> &Node {
        self.kernel.node()
    }

    pub fn disk(&self) -> &Disk {
        self.kernel.disk()
    }

    /// Refuses a request, and names this server as the leader.
    pub fn refuse_as_leader(&mut self, request: u64, reason: Reason) {
        let leader = Some(self.node().id().clone());
        Requests::refuse(&mut self.kernel, request, reason, leader);
    }

    pub fn take_unused_snapshots(&mut self) -> Vec<Name> {
        self.snapshots.refs.take_unused()
    }
}
