use super::log_sizes::ENTRY_OVERHEAD;
use super::{Node, Outcome, Reason};
use crate::core::Round;
use crate::{Name, Result};
use std::collections::VecDeque;
use std::mem::take;

#[derive(Default)]
struct Batch {
    requests: Vec<u64>,
    /// The deadline of the oldest read.
    deadline: u64,
}

/// The leader's pending ReadIndex requests. Those that arrive between two outputs share one confirmation round.
#[derive(Default)]
pub struct PendingReads {
    rounds: VecDeque<(Round, Batch)>,
    /// The reads waiting for the next ReadIndex round. They share the deadline of the oldest.
    queued: Batch,
    count: u64,
}

impl PendingReads {
    /// Serves a read immediately under a lease, or else queues it for the next ReadIndex round.
    pub fn add(&mut self, node: &mut Node, request: u64, tick: u64) -> Result<()> {
        if node.try_lease_read(request)? {
            return Ok(());
        }
        if (self.count + 1) * ENTRY_OVERHEAD > node.settings.max_waiting_bytes {
            node.outbox.answer_as_leader(request, Outcome::Refused(Reason::Busy));
            return Ok(());
        }
        if self.queued.requests.is_empty() {
            self.queued.deadline = tick + node.settings.request_ticks();
        }
        self.queued.requests.push(request);
        self.count += 1;
        Ok(())
    }

    pub fn can_begin_round(&self, node: &Node) -> bool {
        !self.queued.requests.is_empty() && node.has_committed_in_term()
    }

    pub fn has_unconfirmed_round(&self) -> bool {
        !self.rounds.is_empty()
    }

    /// Starts a ReadIndex round if reads are queued and the leader has committed an entry in its term. Returns whether
    /// it did.
    pub fn begin_round(&mut self, node: &mut Node) -> bool {
        if self.queued.requests.is_empty() {
            return false;
        }
        let Some(round) = node.guard.begin(&node.raft) else { return false };
        self.rounds.push_back((round, take(&mut self.queued)));
        self.complete_confirmed(node);
        true
    }

    /// Completes the reads of each round in which a quorum has confirmed leadership.
    pub fn complete_confirmed(&mut self, node: &mut Node) {
        let is_confirmed = |round: &Round| node.gate.is_open() && node.guard.is_confirmed(&node.raft, round);
        let count = self.rounds.iter().take_while(|(round, _)| is_confirmed(round)).count();
        for (round, batch) in self.rounds.drain(..count) {
            self.count -= batch.requests.len() as u64;
            for request in batch.requests {
                node.outbox.answer_as_leader(request, Outcome::Done(round.index.min(node.durable_commit_index())));
            }
        }
    }

    pub fn tick(&mut self, node: &mut Node, tick: u64) {
        self.reject_up_to(node, tick, Reason::Timeout, &Some(node.id().clone()));
    }

    pub fn fail_all(mut self, node: &mut Node, leader: &Option<Name>) {
        self.reject_up_to(node, u64::MAX, Reason::NotLeader, leader);
    }

    fn reject_up_to(&mut self, node: &mut Node, deadline: u64, reason: Reason, leader: &Option<Name>) {
        let count = self.rounds.partition_point(|(_, batch)| batch.deadline <= deadline);
        let queued = (self.queued.deadline <= deadline).then(|| take(&mut self.queued));
        for request in self.rounds.drain(..count).map(|(_, batch)| batch).chain(queued).flat_map(|batch| batch.requests)
        {
            node.outbox.answer(request, Outcome::Refused(reason), leader.clone());
            self.count -= 1;
        }
    }
}
