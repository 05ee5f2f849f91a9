use super::preconditions::{require, wrong_packet};
use super::{Body, Kernel, LeaseClock, Received};
use crate::core::{Raft, Ready};
use crate::exact::add_exact;
use crate::{Names, Result};

/// Campaigns, votes and counts votes. Each step returns the core's result, or None if the core was not called.
pub struct Votes;

impl Votes {
    /// Starts an election, unless this server is the leader or has promised a leaseholder not to vote. An `order` is
    /// the evidence that this term's leader has released all promises made to it. Spec: Stand.
    pub fn campaign(kernel: &mut Kernel, order: Option<&Received>, peers: &Names) -> Result<Option<Ready>> {
        let node = &kernel.node;
        require(!node.is_rejoining(), "a rejoining server must not campaign");
        require(
            order.is_none_or(|m| m.body == Body::TimeoutNow && m.term == node.term() && m.to == *node.id()),
            "a TimeoutNow must be for this server and its current term",
        );
        let released = order.is_some();
        let now = LeaseClock::read(kernel)?;
        let node = &mut kernel.node;
        if node.is_leader() || !node.core.guard.begins_vote(add_exact(node.term(), 1), released, now) {
            return Ok(None);
        }
        let last = node.last_entry();
        let ready = node.step(Raft::start_election);
        for peer in peers {
            node.send(peer, Body::Vote { last, released, is_named: node.disk.has_rejoined });
        }
        Ok(Some(ready))
    }

    /// Responds to a RequestVote, unless this server has promised a leaseholder not to vote. The response is whether
    /// the vote is granted. Spec: Vote.
    pub fn vote(kernel: &mut Kernel, packet: &Received) -> Result<Option<Ready<bool>>> {
        let Body::Vote { last, released, is_named } = packet.body else { wrong_packet() };
        kernel.node.require_member(&packet.to);
        // A leader ignores vote requests without a newer term. Rejecting one would stall replication until the log is
        // durable, and heartbeats already tell peers who the leader is.
        if kernel.node.is_leader() && packet.term <= kernel.node.term() {
            return Ok(None);
        }
        let now = LeaseClock::read(kernel)?;
        let node = &mut kernel.node;
        if !node.core.guard.begins_vote(packet.term, released, now) {
            return Ok(None);
        }
        let ready = node.step(|raft| raft.handle_request_vote(packet.term, &packet.from, last));
        // The vote decision depends on the whole log, so even a rejection must wait until the log is durable.
        node.disk.fence();
        node.send(&packet.from, Body::VoteResponse { granted: ready.response, request: is_named.then_some(last) });
        Ok(Some(ready))
    }

    /// Counts a vote. A server that lost its persistent state may have campaigned in this term before with a different
    /// log, so it counts only responses that carry its current lastLogIndex and lastLogTerm. Spec: CountVote.
    pub fn count(kernel: &mut Kernel, packet: &Received) -> Option<Ready> {
        let node = &mut kernel.node;
        let Body::VoteResponse { granted, request } = packet.body else { wrong_packet() };
        node.require_member(&packet.to);
        if node.disk.has_rejoined && granted && request != Some(node.last_entry()) {
            return None;
        }
        Some(node.step(|raft| raft.handle_request_vote_response(packet.term, &packet.from, granted)))
    }

    pub fn has_active_promise(kernel: &mut Kernel) -> Result<bool> {
        let now = LeaseClock::read(kernel)?;
        Ok(kernel.node.core.guard.is_bound(now))
    }
}
