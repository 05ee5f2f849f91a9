use super::{Body, Node, Packet};
use crate::core::LastEntry;
use crate::{Name, Names, Result};
use std::collections::BTreeMap;

/// How many maximum election timeouts a non-voter waits before campaigning.
const LEARNER_DELAY: u64 = 4;

/// Runs the election timer and PreVote (section 9.6 of the Raft thesis). A server campaigns only if a quorum would vote
/// for it, so a server that returns from a partition cannot depose a healthy leader.
#[derive(Default)]
pub struct Elections {
    pub learners: Names,
    /// The number of ticks since the election timer was reset.
    election_elapsed: u64,
    ticks_since_leader: u64,
    /// When each peer first requested a PreVote, in `ticks_since_leader`. Cleared on contact with the leader.
    first_pre_vote_at: BTreeMap<Name, u64>,
    /// The value of `election_elapsed` at which to retry PreVote, once a round has started.
    retry_at: Option<u64>,
    /// The servers that granted a PreVote for `pre_vote_term`; None if no PreVote round is in progress.
    granted: Option<Names>,
    pre_vote_term: u64,
    /// The number of PreVote rounds won since the timer was reset. A non-voter uses it to delay its campaign.
    pre_vote_wins: u64,
}

impl Elections {
    /// Returns all voters and learners except this server.
    pub fn peers(&self, node: &Node) -> Names {
        self.learners.iter().chain(node.voters().all()).filter(|peer| *peer != node.id()).cloned().collect()
    }

    /// The current leader, unless it is unknown or has not been heard from within the minimum election timeout.
    pub fn leader(&self, node: &Node) -> Option<Name> {
        node.raft
            .leader()
            .filter(|_| node.raft.is_leader() || self.ticks_since_leader < node.settings.min_election_timeout)
            .cloned()
    }

    pub fn on_leader_contact(&mut self) {
        self.ticks_since_leader = 0;
        self.first_pre_vote_at.clear();
        self.reset_timer();
    }

    pub fn reset_timer(&mut self) {
        self.election_elapsed = 0;
        self.retry_at = None;
        self.granted = None;
        self.pre_vote_wins = 0;
    }

    /// Advances the election timer of a follower or candidate, and starts a PreVote round when it expires.
    pub fn tick(&mut self, node: &mut Node) -> Result<()> {
        self.election_elapsed += 1;
        self.ticks_since_leader += 1;
        if self.election_elapsed >= self.retry_at.unwrap_or_else(|| node.settings.election_timeout(node.term())) {
            self.start_pre_vote(node)?;
        }
        Ok(())
    }

    // PreVotes

    pub fn start_pre_vote(&mut self, node: &mut Node) -> Result<()> {
        self.retry_at = Some(self.election_elapsed + node.settings.min_election_timeout);
        self.pre_vote_term = node.term() + 1;
        self.granted = Some(Names::new());
        for peer in self.peers(node) {
            node.outbox.send(self.pre_vote_term, &peer, Body::PreVote(node.raft.log().last_entry()));
        }
        if self.leader(node).is_none() {
            self.record_pre_vote(node, node.id().clone())?;
        }
        Ok(())
    }

    pub fn handle_pre_vote(&mut self, node: &mut Node, packet: &Packet, last: LastEntry) -> Result<()> {
        let now = node.read_clock()?;
        let granted = !node.guard.is_bound(now)
            && last >= node.raft.log().last_entry()
            && (self.leader(node).is_none() || self.is_leader_overdue(node, &packet.from));
        node.outbox.send(packet.term, &packet.from, Body::PreVoteResponse { granted });
        Ok(())
    }

    /// Whether the leader has missed three heartbeats since the given server first requested a PreVote. If so, the
    /// PreVote may be granted early, so that one server with a long election timeout cannot delay failover.
    fn is_leader_overdue(&mut self, node: &Node, server: &Name) -> bool {
        if node.raft.is_leader() {
            return false;
        }
        let first = *self.first_pre_vote_at.entry(server.clone()).or_insert(self.ticks_since_leader);
        self.ticks_since_leader - first > 3 * node.settings.heartbeat_interval
    }

    pub fn handle_pre_vote_response(&mut self, node: &mut Node, packet: &Packet, granted: bool) -> Result<()> {
        if granted && packet.term == self.pre_vote_term && self.pre_vote_term == node.term() + 1 {
            self.record_pre_vote(node, packet.from.clone())?;
        }
        Ok(())
    }

    fn record_pre_vote(&mut self, node: &mut Node, server: Name) -> Result<()> {
        let Some(granted) = &mut self.granted else { return Ok(()) };
        if !granted.insert(server) || !node.voters().is_quorum(granted) {
            return Ok(());
        }
        self.granted = None;
        let waited = self.pre_vote_wins * node.settings.min_election_timeout;
        self.pre_vote_wins += 1;
        if node.is_voter() || waited >= LEARNER_DELAY * node.settings.max_election_timeout {
            self.campaign(node, false)?;
        }
        Ok(())
    }

    // Votes

    pub fn handle_timeout_now(&mut self, node: &mut Node, packet: &Packet) -> Result<()> {
        if packet.term == node.term() && node.raft.leader() == Some(&packet.from) && node.is_voter() {
            self.campaign(node, true)?;
        }
        Ok(())
    }

    /// Starts an election, unless a promise forbids it.
    fn campaign(&mut self, node: &mut Node, released: bool) -> Result<()> {
        let now = node.read_clock()?;
        if node.raft.is_leader() || !node.guard.begins_vote(node.raft.term() + 1, released, now) {
            return Ok(());
        }
        let last = node.raft.log().last_entry();
        node.step(|raft| raft.start_election());
        for peer in self.peers(node) {
            node.send(&peer, Body::Vote { last, released, is_named: node.saves.has_rejoined });
        }
        self.reset_timer();
        Ok(())
    }

    pub fn handle_vote(
        &mut self,
        node: &mut Node,
        packet: &Packet,
        last: LastEntry,
        released: bool,
        is_named: bool,
    ) -> Result<()> {
        if node.raft.is_leader() && packet.term <= node.term() {
            return Ok(()); // A rejection would stall replication until the next fsync.
        }
        let now = node.read_clock()?;
        if !node.guard.begins_vote(packet.term, released, now) {
            return Ok(());
        }
        let granted = node.step(|raft| raft.handle_request_vote(packet.term, &packet.from, last));
        // The vote decision depends on the whole log, so even a rejection must wait until the log is durable.
        node.fence();
        node.send(&packet.from, Body::VoteResponse { granted, request: is_named.then_some(last) });
        let is_from_transfer_target = released
            && packet.term == node.guard.released_term() + 1
            && packet.term == node.term()
            && node.raft.leader().is_none();
        if granted {
            self.reset_timer();
        } else if is_from_transfer_target && last < node.raft.log().last_entry() && node.is_voter() {
            // The transfer target has deposed this leader, but is unlikely to win with its stale log. Campaign now
            // instead of waiting for the election timeout.
            self.campaign(node, false)?;
        }
        Ok(())
    }

    /// Counts a vote. A server that lost its persistent state may have campaigned in this term before with a different
    /// log, so it counts only responses that carry its current lastLogIndex and lastLogTerm.
    pub fn handle_vote_response(node: &mut Node, packet: &Packet, granted: bool, request: Option<LastEntry>) {
        if !node.saves.has_rejoined || !granted || request == Some(node.raft.log().last_entry()) {
            node.step(|raft| raft.handle_request_vote_response(packet.term, &packet.from, granted));
        }
    }
}
