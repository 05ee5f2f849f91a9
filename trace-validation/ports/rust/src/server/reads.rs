use super::log_sizes::LEAST_SIZE;
use super::{Node, Outcome, Reason};
use crate::core::Round;
use crate::{Name, Result};
use std::collections::VecDeque;
use std::mem::take;

#[derive(Default)]
struct Batch {
    requests: Vec<u64>,
    /// That of the first.
    deadline: u64,
}

/// The reads that wait at a leader. Those that arrive before an Output share a round.
#[derive(Default)]
pub struct Reads {
    rounds: VecDeque<(Round, Batch)>,
    /// Those that are in no round yet.
    fresh: Batch,
    count: u64,
}

impl Reads {
    /// Adds a request that is done once this server is known to have led when it arrived.
    pub fn add(&mut self, node: &mut Node, request: u64, tick: u64) -> Result<()> {
        if node.read_by_lease(request)? {
            return Ok(());
        }
        if (self.count + 1) * LEAST_SIZE > node.settings.max_waiting_bytes {
            node.outbox.answer_as_leader(request, Outcome::Refused(Reason::Busy));
            return Ok(());
        }
        if self.fresh.requests.is_empty() {
            self.fresh.deadline = tick + node.settings.request_ticks();
        }
        self.fresh.requests.push(request);
        self.count += 1;
        Ok(())
    }

    pub fn can_begin_round(&self, node: &Node) -> bool {
        !self.fresh.requests.is_empty() && node.has_committed_in_term()
    }

    pub fn has_open_round(&self) -> bool {
        !self.rounds.is_empty()
    }

    /// Begins a round for the new reads, if there are any and it can. Returns whether it did.
    pub fn begin_round(&mut self, node: &mut Node) -> bool {
        if self.fresh.requests.is_empty() {
            return false;
        }
        let Some(round) = node.guard.begin(&node.raft) else { return false };
        self.rounds.push_back((round, take(&mut self.fresh)));
        self.settle(node);
        true
    }

    /// Answers the reads whose rounds a quorum has confirmed.
    pub fn settle(&mut self, node: &mut Node) {
        let is_confirmed = |round: &Round| node.gate.is_open() && node.guard.is_confirmed(&node.raft, round);
        let count = self.rounds.iter().take_while(|(round, _)| is_confirmed(round)).count();
        for (round, batch) in self.rounds.drain(..count) {
            self.count -= batch.requests.len() as u64;
            for request in batch.requests {
                node.outbox.answer_as_leader(request, Outcome::Done(round.index.min(node.commit_index())));
            }
        }
    }

    pub fn tick(&mut self, node: &mut Node, tick: u64) {
        self.refuse_up_to(node, tick, Reason::Timeout, &Some(node.id().clone()));
    }

    pub fn end(mut self, node: &mut Node, leader: &Option<Name>) {
        self.refuse_up_to(node, u64::MAX, Reason::NotLeader, leader);
    }

    fn refuse_up_to(&mut self, node: &mut Node, deadline: u64, reason: Reason, leader: &Option<Name>) {
        let count = self.rounds.partition_point(|(_, batch)| batch.deadline <= deadline);
        let fresh = (self.fresh.deadline <= deadline).then(|| take(&mut self.fresh));
        for request in self.rounds.drain(..count).map(|(_, batch)| batch).chain(fresh).flat_map(|batch| batch.requests)
        {
            node.outbox.answer(request, Outcome::Refused(reason), leader.clone());
            self.count -= 1;
        }
    }
}
