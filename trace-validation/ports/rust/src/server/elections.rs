use super::{Body, Node, Packet};
use crate::core::LastEntry;
use crate::{Name, Names, Result};
use std::collections::BTreeMap;

/// For so many of the longest election timeouts, a server without a vote leaves elections to the voters.
const LEARNER_DELAY: u64 = 4;

/// The election timer, and PreVote: a server stands only if a quorum would vote for it.
#[derive(Default)]
pub struct Elections {
    pub learners: Names,
    /// The ticks since the timer was reset, and since a leader was heard.
    elapsed: u64,
    silence: u64,
    /// For each server that has asked for a PreVote in this silence, the value of `silence` when it first did.
    askers: BTreeMap<Name, u64>,
    /// The value of `elapsed` at which the server asks again, once it has asked.
    retry_at: Option<u64>,
    /// The servers that have granted a PreVote for `asked_term`; None if no answer counts.
    granted: Option<Names>,
    asked_term: u64,
    /// How often a quorum has granted a PreVote since the reset.
    quorums: u64,
}

impl Elections {
    /// The other servers that vote or learn.
    pub fn peers(&self, node: &Node) -> Names {
        self.learners.iter().chain(node.voters().all()).filter(|peer| *peer != node.id()).cloned().collect()
    }

    /// The leader, if it has been heard within the shortest election timeout.
    pub fn leader(&self, node: &Node) -> Option<Name> {
        node.raft
            .leader()
            .filter(|_| node.raft.is_leader() || self.silence < node.settings.min_election_timeout)
            .cloned()
    }

    pub fn heard_leader(&mut self) {
        self.silence = 0;
        self.askers.clear();
        self.reset_timer();
    }

    pub fn reset_timer(&mut self) {
        self.elapsed = 0;
        self.retry_at = None;
        self.granted = None;
        self.quorums = 0;
    }

    /// A tick of a server that does not lead.
    pub fn tick(&mut self, node: &mut Node) -> Result<()> {
        self.elapsed += 1;
        self.silence += 1;
        if self.elapsed >= self.retry_at.unwrap_or_else(|| node.settings.election_timeout(node.term())) {
            self.ask_for_pre_votes(node)?;
        }
        Ok(())
    }

    // PreVotes

    pub fn ask_for_pre_votes(&mut self, node: &mut Node) -> Result<()> {
        self.retry_at = Some(self.elapsed + node.settings.min_election_timeout);
        self.asked_term = node.term() + 1;
        self.granted = Some(Names::new());
        for peer in self.peers(node) {
            node.outbox.send(self.asked_term, &peer, Body::PreVote(node.raft.log().last_entry()));
        }
        if self.leader(node).is_none() {
            self.count(node, node.id().clone())?;
        }
        Ok(())
    }

    pub fn handle_pre_vote(&mut self, node: &mut Node, packet: &Packet, last: LastEntry) -> Result<()> {
        let now = node.read_clock()?;
        let granted = !node.guard.is_bound(now)
            && last >= node.raft.log().last_entry()
            && (self.leader(node).is_none() || self.has_asked_long_ago(node, &packet.from));
        node.outbox.send(packet.term, &packet.from, Body::PreVoteResponse { granted });
        Ok(())
    }

    /// Whether this server has asked before, and the leader has missed three heartbeats since.
    fn has_asked_long_ago(&mut self, node: &Node, server: &Name) -> bool {
        if node.raft.is_leader() {
            return false;
        }
        let first = *self.askers.entry(server.clone()).or_insert(self.silence);
        self.silence - first > 3 * node.settings.heartbeat_interval
    }

    pub fn handle_pre_vote_response(&mut self, node: &mut Node, packet: &Packet, granted: bool) -> Result<()> {
        if granted && packet.term == self.asked_term && self.asked_term == node.term() + 1 {
            self.count(node, packet.from.clone())?;
        }
        Ok(())
    }

    fn count(&mut self, node: &mut Node, server: Name) -> Result<()> {
        let Some(granted) = &mut self.granted else { return Ok(()) };
        if !granted.insert(server) || !node.voters().is_quorum(granted) {
            return Ok(());
        }
        self.granted = None;
        let waited = self.quorums * node.settings.min_election_timeout;
        self.quorums += 1;
        if node.is_voter() || waited >= LEARNER_DELAY * node.settings.max_election_timeout {
            self.stand(node, false)?;
        }
        Ok(())
    }

    // Votes

    pub fn handle_timeout_now(&mut self, node: &mut Node, packet: &Packet) -> Result<()> {
        if packet.term == node.term() && node.raft.leader() == Some(&packet.from) && node.is_voter() {
            self.stand(node, true)?;
        }
        Ok(())
    }

    /// Starts an election, unless a promise forbids it.
    fn stand(&mut self, node: &mut Node, released: bool) -> Result<()> {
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
            return Ok(()); // A refusal would be a fence, and the leader's Appends tell its peers as much.
        }
        let now = node.read_clock()?;
        if !node.guard.begins_vote(packet.term, released, now) {
            return Ok(());
        }
        let granted = node.step(|raft| raft.handle_request_vote(packet.term, &packet.from, last));
        // Even a response that changes nothing depends on the whole log.
        node.fence();
        node.send(&packet.from, Body::VoteResponse { granted, request: is_named.then_some(last) });
        let is_own_late_successor = released
            && packet.term == node.guard.released_term() + 1
            && packet.term == node.term()
            && node.raft.leader().is_none();
        if granted {
            self.reset_timer();
        } else if is_own_late_successor && last < node.raft.log().last_entry() && node.is_voter() {
            // It has deposed this leader, and will hardly win. So do not wait for a timeout.
            self.stand(node, false)?;
        }
        Ok(())
    }

    /// A server that has rejoined may have stood in this term before, with another log. Votes for that do not count.
    pub fn handle_vote_response(node: &mut Node, packet: &Packet, granted: bool, request: Option<LastEntry>) {
        if !node.saves.has_rejoined || !granted || request == Some(node.raft.log().last_entry()) {
            node.step(|raft| raft.handle_request_vote_response(packet.term, &packet.from, granted));
        }
    }
}
