use super::log_sizes::LEAST_SIZE;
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

/// The writes that a leader has appended in its term, until they are committed.
#[derive(Default)]
pub struct Writes {
    waiting: VecDeque<Write>,
    /// Those that were answered at their deadline. They are still in the log, so they count against the limit.
    overdue: VecDeque<Write>,
    bytes: u64,
}

impl Writes {
    pub fn add(&mut self, node: &mut Node, request: u64, command: &[u8], tick: u64) {
        let bytes = LEAST_SIZE + command.len() as u64;
        let most = node.settings.max_waiting_bytes;
        if self.bytes + bytes > most {
            let reason = if bytes > most { Reason::TooLarge } else { Reason::Busy };
            return node.outbox.answer_as_leader(request, Outcome::Refused(reason));
        }
        node.append(Payload::Command(command.into()));
        self.bytes += bytes;
        let deadline = tick + node.settings.request_ticks();
        self.waiting.push_back(Write { request, term: node.term(), index: node.last_index(), bytes, deadline });
    }

    /// Answers the committed writes.
    pub fn settle(&mut self, node: &mut Node) {
        let count = self.overdue.partition_point(|write| write.index <= node.commit_index());
        self.bytes -= self.overdue.drain(..count).map(|write| write.bytes).sum::<u64>();
        let count = self.waiting.iter().take_while(|write| node.is_committed(write.term, write.index)).count();
        for write in self.waiting.drain(..count) {
            self.bytes -= write.bytes;
            node.outbox.written(write.request, write.index);
        }
    }

    pub fn tick(&mut self, node: &mut Node, tick: u64) {
        let count = self.waiting.partition_point(|write| write.deadline <= tick);
        for write in self.waiting.drain(..count) {
            node.outbox.answer_as_leader(write.request, Outcome::Unknown(Reason::Timeout));
            self.overdue.push_back(write);
        }
    }

    pub fn end(self, node: &mut Node, leader: &Option<Name>) {
        for write in self.waiting {
            node.outbox.answer(write.request, Outcome::Unknown(Reason::NotLeader), leader.clone());
        }
    }
}
