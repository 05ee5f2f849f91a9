use super::preconditions::{reject, require};
use super::requests::Request;
use super::{Kernel, Node, Outcome, Reason};
use crate::core::Ready;
use crate::Name;
use std::collections::VecDeque;

struct Appended {
    request: u64,
    term: u64,
    index: u64,
    deadline: u64,
}

/// The writes that this server has appended as leader and not yet answered, oldest first.
#[derive(Default)]
pub struct Writes {
    pending: VecDeque<Appended>,
}

impl Writes {
    /// Appends a write to the log. A leader without a vote accepts none: it steps down as soon as its core commits, so
    /// its whole log must be durable. The deadline is for [`Writes::abandon_up_to`], in any unit. Spec: AppendWrite.
    pub fn append(kernel: &mut Kernel, id: u64, deadline: u64) -> Ready {
        let Kernel { node, requests, writes, .. } = kernel;
        let Request::Write(value) = requests.take(id) else { reject("only a write may be appended") };
        require(node.is_voter(), "a leader without a vote must not accept writes");
        let ready = node.step(|raft| raft.propose(value));
        writes.pending.push_back(Appended { request: id, term: node.term(), index: node.last_index(), deadline });
        ready
    }

    /// Answers the writes whose entries the next effects deliver. Call it whenever the durable commit index advances,
    /// because a write cannot be completed after its entry was delivered. Spec: AnswerWrite.
    pub fn complete_committed(kernel: &mut Kernel) {
        let Kernel { node, writes, .. } = kernel;
        let count = writes.pending.iter().take_while(|write| Self::is_delivered_next(node, write)).count();
        for write in writes.pending.drain(..count) {
            node.outbox.complete_write(write.request, write.index, node.id().clone());
        }
    }

    /// The index is not enough, because a later leader may have replaced the entry.
    fn is_delivered_next(node: &Node, write: &Appended) -> bool {
        node.outbox.applied_index() < write.index
            && write.index <= node.durable_commit_index()
            && node.disk.is_gate_open()
            && node.core.raft.is_committed(write.term, write.index)
    }

    /// Gives up on the oldest writes, up to this deadline. They cannot be refused, since they may still commit.
    pub fn abandon_up_to(kernel: &mut Kernel, deadline: u64, reason: Reason, leader: Option<Name>) {
        let Kernel { node, writes, .. } = kernel;
        let count = writes.pending.iter().take_while(|write| write.deadline <= deadline).count();
        for write in writes.pending.drain(..count) {
            node.outbox.fail(write.request, Outcome::Unknown(reason), leader.clone());
        }
    }
}
