use super::preconditions::{reject, require};
use super::{Kernel, Outcome, Reason};
use crate::exact::add_exact;
use crate::Name;
use std::collections::BTreeMap;
use std::sync::Arc;

pub(super) enum Request {
    Write(Arc<[u8]>),
    Read,
    Admin,
}

/// The requests that have been neither accepted nor answered. Each is taken from here once, so it gets at most one
/// reply, and a refused write is never in the log.
#[derive(Default)]
pub struct Requests {
    undecided: BTreeMap<u64, Request>,
    last_id: u64,
}

impl Requests {
    pub(super) fn invoke(&mut self, request: Request) -> u64 {
        self.last_id = add_exact(self.last_id, 1);
        self.undecided.insert(self.last_id, request);
        self.last_id
    }

    pub(super) fn take(&mut self, id: u64) -> Request {
        self.undecided.remove(&id).unwrap_or_else(|| reject("a request must be accepted or answered only once"))
    }

    /// Answers that a request has had no effect. Spec: RefuseWrite.
    pub fn refuse(kernel: &mut Kernel, id: u64, reason: Reason, leader: Option<Name>) {
        kernel.requests.take(id);
        kernel.node.outbox.fail(id, Outcome::Refused(reason), leader);
    }

    /// Answers that the outcome is unknown.
    pub fn abandon(kernel: &mut Kernel, id: u64, reason: Reason, leader: Option<Name>) {
        kernel.requests.take(id);
        kernel.node.outbox.fail(id, Outcome::Unknown(reason), leader);
    }

    /// Reports that a membership change or leadership transfer has succeeded. The kernel does not check this.
    pub fn complete_admin(kernel: &mut Kernel, id: u64, leader: Option<Name>) {
        let request = kernel.requests.take(id);
        require(matches!(request, Request::Admin), "only the kernel may complete a read or a write");
        kernel.node.outbox.complete(id, kernel.node.durable_commit_index(), leader);
    }
}
