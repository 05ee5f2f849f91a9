use super::preconditions::{require, wrong_packet};
use super::requests::Request;
use super::{Body, Kernel, LeaseClock, Outcome, Reason, Received};
use crate::core::Round;
use crate::exact::{add_exact, subtract_exact};
use crate::{Name, Result};
use std::collections::VecDeque;
use std::mem::take;

struct Batch {
    round: Round,
    reads: Vec<u64>,
    deadline: u64,
}

/// Linearizable reads, by lease or by ReadIndex (section 6.4 of the Raft thesis).
///
/// Invariant: a read never joins a round that began before it arrived.
#[derive(Default)]
pub struct Reads {
    /// The reads waiting for the next round.
    queued: Vec<u64>,
    rounds: VecDeque<Batch>,
    /// The number of reads in `queued` and `rounds`.
    pending_count: u64,
}

impl Reads {
    fn take_read(kernel: &mut Kernel, id: u64) {
        let request = kernel.requests.take(id);
        require(!matches!(request, Request::Write(_)), "a write must not be served as a read");
    }

    /// Completes a read if this leader holds a lease now. Returns whether it does. Spec: ReadByLease.
    pub fn try_lease(kernel: &mut Kernel, id: u64) -> Result<bool> {
        if !kernel.clock.has_leases() {
            return Ok(false);
        }
        let now = LeaseClock::read(kernel)?;
        if !Self::holds_lease(kernel, now) {
            return Ok(false);
        }
        Self::take_read(kernel, id);
        let node = &mut kernel.node;
        node.outbox.complete(id, node.durable_commit_index(), Some(node.id().clone()));
        Ok(true)
    }

    /// Whether this leader holds a lease, for status reporting only. It has no side effects on the clock.
    pub fn peek_lease(kernel: &Kernel) -> bool {
        kernel.clock.has_leases() && kernel.clock.peek().is_some_and(|now| Self::holds_lease(kernel, now))
    }

    fn holds_lease(kernel: &Kernel, now: u64) -> bool {
        let Kernel { node, clock, .. } = kernel;
        node.disk.is_gate_open()
            && node.core.guard.holds_lease(&node.core.raft, clock.drift, now)
            && node.has_committed_in_term()
    }

    /// Queues a read for the next round.
    pub fn enqueue(kernel: &mut Kernel, id: u64) {
        Self::take_read(kernel, id);
        kernel.reads.queued.push(id);
        kernel.reads.pending_count = add_exact(kernel.reads.pending_count, 1);
    }

    /// Starts a round for the queued reads, if this leader has committed an entry in its term. Returns whether it did.
    /// The deadline is for [`Reads::refuse_rounds_up_to`], in any unit. Spec: BeginRound.
    pub fn begin_round(kernel: &mut Kernel, deadline: u64) -> bool {
        let Kernel { node, reads, .. } = kernel;
        require(node.disk.is_gate_open(), "a ReadIndex round must wait for the pending fence");
        if !node.has_committed_in_term() {
            return false;
        }
        let Some(round) = node.core.guard.begin(&node.core.raft) else { return false };
        reads.rounds.push_back(Batch { round, reads: take(&mut reads.queued), deadline });
        true
    }

    /// Sends a ReadIndex heartbeat. It reuses the last clock reading, because reading the clock can fail and an older
    /// timestamp only shortens the lease. Spec: Ask.
    pub fn send_confirm(kernel: &mut Kernel, peer: &Name) {
        let Kernel { node, clock, .. } = kernel;
        require(node.disk.is_gate_open(), "a ReadIndex heartbeat must wait for the pending fence");
        if let Some(m) = node.core.guard.ask(&node.core.raft, clock.duration, clock.last_read()) {
            node.send(peer, Body::Confirm(m));
        }
    }

    /// Handles the response to a ReadIndex heartbeat. Spec: Confirmed.
    pub fn count(kernel: &mut Kernel, packet: &Received) {
        let node = &mut kernel.node;
        let Body::ConfirmResponse(m) = packet.body else { wrong_packet() };
        node.require_member(&packet.to);
        node.core.guard.confirmed(&node.core.raft, packet.term, &packet.from, m);
    }

    /// Completes the oldest round if a quorum has confirmed it. Returns whether it did. Spec: ReadByRound.
    pub fn complete_oldest(kernel: &mut Kernel) -> bool {
        let Kernel { node, reads, .. } = kernel;
        let Some(batch) = reads.rounds.front() else { return false };
        if !node.disk.is_gate_open() || !node.core.guard.is_confirmed(&node.core.raft, &batch.round) {
            return false;
        }
        reads.pending_count = subtract_exact(reads.pending_count, batch.reads.len() as u64);
        let index = batch.round.index.min(node.durable_commit_index());
        for &id in &batch.reads {
            node.outbox.complete(id, index, Some(node.id().clone()));
        }
        reads.rounds.pop_front();
        true
    }

    /// Refuses the reads of the oldest rounds, up to this deadline.
    pub fn refuse_rounds_up_to(kernel: &mut Kernel, deadline: u64, reason: Reason, leader: Option<Name>) {
        let rounds = &mut kernel.reads.rounds;
        let count = rounds.iter().take_while(|batch| batch.deadline <= deadline).count();
        let expired = rounds.drain(..count).flat_map(|batch| batch.reads).collect();
        Self::refuse(kernel, expired, reason, leader);
    }

    pub fn refuse_queued(kernel: &mut Kernel, reason: Reason, leader: Option<Name>) {
        let queued = take(&mut kernel.reads.queued);
        Self::refuse(kernel, queued, reason, leader);
    }

    fn refuse(kernel: &mut Kernel, reads: Vec<u64>, reason: Reason, leader: Option<Name>) {
        kernel.reads.pending_count = subtract_exact(kernel.reads.pending_count, reads.len() as u64);
        for id in reads {
            kernel.node.outbox.fail(id, Outcome::Refused(reason), leader.clone());
        }
    }

    pub fn has_queued(&self) -> bool {
        !self.queued.is_empty()
    }

    pub fn has_unconfirmed_round(&self) -> bool {
        !self.rounds.is_empty()
    }

    pub fn pending_count(&self) -> u64 {
        self.pending_count
    }
}
