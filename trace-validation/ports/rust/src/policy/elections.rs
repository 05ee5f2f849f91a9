use super::Context;
use crate::core::LastEntry;
use crate::server::kernel::{Body, Outbox, Received, Votes};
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
    pub fn peers(&self, cx: &Context) -> Names {
        self.learners.iter().chain(cx.node().voters().all()).filter(|peer| *peer != cx.node().id()).cloned().collect()
    }

    /// The current leader, unless it is unknown or has not been heard from within the minimum election timeout.
    pub fn leader(&self, cx: &Context) -> Option<Name> {
        cx.node()
            .leader()
            .filter(|_| cx.node().is_leader() || self.ticks_since_leader < cx.settings.min_election_timeout)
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
    pub fn tick(&mut self, cx: &mut Context) -> Result<()> {
        self.election_elapsed += 1;
        self.ticks_since_leader += 1;
        if self.election_elapsed >= self.retry_at.unwrap_or_else(|| cx.settings.election_timeout(cx.node().term())) {
            self.start_pre_vote(cx)?;
        }
        Ok(())
    }

    // PreVotes

    pub fn start_pre_vote(&mut self, cx: &mut Context) -> Result<()> {
        self.retry_at = Some(self.election_elapsed + cx.settings.min_election_timeout);
        self.pre_vote_term = cx.node().term() + 1;
        self.granted = Some(Names::new());
        let last = cx.node().last_entry();
        for peer in self.peers(cx) {
            Outbox::send_hint(&mut cx.kernel, self.pre_vote_term, &peer, Body::PreVote(last));
        }
        if self.leader(cx).is_none() {
            self.record_pre_vote(cx, cx.node().id().clone())?;
        }
        Ok(())
    }

    pub fn handle_pre_vote(&mut self, cx: &mut Context, packet: &Received, last: LastEntry) -> Result<()> {
        let granted = !Votes::has_active_promise(&mut cx.kernel)?
            && last >= cx.node().last_entry()
            && (self.leader(cx).is_none() || self.is_leader_overdue(cx, &packet.from));
        Outbox::send_hint(&mut cx.kernel, packet.term, &packet.from, Body::PreVoteResponse { granted });
        Ok(())
    }

    /// Whether the leader has missed three heartbeats since the given server first requested a PreVote. If so, the
    /// PreVote may be granted early, so that one server with a long election timeout cannot delay failover.
    fn is_leader_overdue(&mut self, cx: &Context, server: &Name) -> bool {
        if cx.node().is_leader() {
            return false;
        }
        let first = *self.first_pre_vote_at.entry(server.clone()).or_insert(self.ticks_since_leader);
        self.ticks_since_leader - first > 3 * cx.settings.heartbeat_interval
    }

    pub fn handle_pre_vote_response(&mut self, cx: &mut Context, packet: &Received, granted: bool) -> Result<()> {
        if granted && packet.term == self.pre_vote_term && self.pre_vote_term == cx.node().term() + 1 {
            self.record_pre_vote(cx, packet.from.clone())?;
        }
        Ok(())
    }

    fn record_pre_vote(&mut self, cx: &mut Context, server: Name) -> Result<()> {
        let Some(granted) = &mut self.granted else { return Ok(()) };
        if !granted.insert(server) || !cx.node().voters().is_quorum(granted) {
            return Ok(());
        }
        self.granted = None;
        let waited = self.pre_vote_wins * cx.settings.min_election_timeout;
        self.pre_vote_wins += 1;
        if cx.node().is_voter() || waited >= LEARNER_DELAY * cx.settings.max_election_timeout {
            self.campaign(cx, None)?;
        }
        Ok(())
    }

    // Votes

    pub fn handle_timeout_now(&mut self, cx: &mut Context, packet: &Received) -> Result<()> {
        if packet.term == cx.node().term() && cx.node().leader() == Some(&packet.from) && cx.node().is_voter() {
            self.campaign(cx, Some(packet))?;
        }
        Ok(())
    }

    /// Starts an election, unless a promise forbids it.
    fn campaign(&mut self, cx: &mut Context, order: Option<&Received>) -> Result<()> {
        if cx.campaign(order, &self.peers(cx))? {
            self.reset_timer();
        }
        Ok(())
    }

    pub fn handle_vote(&mut self, cx: &mut Context, packet: &Received, last: LastEntry, released: bool) -> Result<()> {
        let Some(granted) = cx.vote(packet)? else { return Ok(()) };
        let is_from_transfer_target = released
            && packet.term == cx.kernel.leading().released_term() + 1
            && packet.term == cx.node().term()
            && cx.node().leader().is_none();
        if granted {
            self.reset_timer();
        } else if is_from_transfer_target && last < cx.node().last_entry() && cx.node().is_voter() {
            // The transfer target has deposed this leader, but is unlikely to win with its stale log. Campaign now
            // instead of waiting for the election timeout.
            self.campaign(cx, None)?;
        }
        Ok(())
    }
}
