use super::log_sizes::ENTRY_OVERHEAD;
use super::{Node, Outcome, Reason};
use crate::core::Payload;
use crate::Name;
use std::collections::VecDeque;

struct Write {
    request: u64,
    term: u64,
    index: u64,
    bytes: u64,
    deadline: u64,
}

/// Tracks the writes that a leader has appended in its term, until they commit.
#[derive(Default)]
pub struct PendingWrites {
    pending: VecDeque<Write>,
    /// Writes that have timed out. Their uncommitted entries are still in the log, so they count toward the size limit.
    timed_out: VecDeque<Write>,
    bytes: u64,
}

impl PendingWrites {
    pub fn add(&mut self, node: &mut Node, request: u64, command: &[u8], tick: u64) {
        let bytes = ENTRY_OVERHEAD + command.len() as u64;
        let most = node.settings.max_waiting_bytes;
        if self.bytes + bytes > most {
            let reason = if bytes > most { Reason::TooLarge } else { Reason::Busy };
            return node.outbox.answer_as_leader(request, Outcome::Refused(reason));
        }
        node.append(Payload::Command(command.into()));
        self.bytes += bytes;
        let deadline = tick + node.settings.request_ticks();
        self.pending.push_back(Write { request, term: node.term(), index: node.last_index(), bytes, deadline });
    }

    /// Completes the committed writes. Must run whenever the commit index advances, before their entries can be
    /// compacted.
    pub fn complete_committed(&mut self, node: &mut Node) {
        let count = self.timed_out.partition_point(|write| write.index <= node.durable_commit_index());
        self.bytes -= self.timed_out.drain(..count).map(|write| write.bytes).sum::<u64>();
        let count = self.pending.iter().take_while(|write| node.is_committed(write.term, write.index)).count();
        for write in self.pending.drain(..count) {
            self.bytes -= write.bytes;
            node.outbox.complete_write(write.request, write.index);
        }
    }

    pub fn tick(&mut self, node: &mut Node, tick: u64) {
        let count = self.pending.partition_point(|write| write.deadline <= tick);
        for write in self.pending.drain(..count) {
            node.outbox.answer_as_leader(write.request, Outcome::Unknown(Reason::Timeout));
            self.timed_out.push_back(write);
        }
    }

    pub fn fail_all(self, node: &mut Node, leader: &Option<Name>) {
        for write in self.pending {
            node.outbox.answer(write.request, Outcome::Unknown(Reason::NotLeader), leader.clone());
        }
    }
}
