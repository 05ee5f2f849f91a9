use super::follower_activity::FollowerActivity;
use super::follower_progress::FollowerProgress;
use super::progress_tracker::ProgressTracker;
use super::{Node, Outcome, Reason};
use crate::Name;

/// A leadership transfer in progress (section 3.10 of the Raft thesis). Once the successor has nearly caught up, the
/// leader stops accepting writes. When the whole log is committed and replicated to the successor, the leader sends
/// TimeoutNow. The transfer succeeds when this server hears from the successor as the new leader.
pub struct LeadershipTransfer {
    pub successor: Name,
    request: u64,
    term: u64,
    deadline: u64,
    /// The tick of the last TimeoutNow. It is resent on every tick in case of packet loss.
    timeout_now_sent_at: Option<u64>,
}

impl LeadershipTransfer {
    pub fn new(node: &Node, successor: Name, request: u64, tick: u64) -> LeadershipTransfer {
        let deadline = tick + node.settings.max_election_timeout;
        LeadershipTransfer { successor, request, term: node.term(), deadline, timeout_now_sent_at: None }
    }

    /// Whether TimeoutNow has been sent. The leader must then stop appending, or the successor could lose the election.
    pub fn has_sent_timeout_now(&self) -> bool {
        self.timeout_now_sent_at.is_some()
    }

    fn is_still_leader(&self, node: &Node) -> bool {
        node.raft.is_leader() && node.term() == self.term
    }

    fn successor_matches(&self, followers: &ProgressTracker, condition: impl Fn(&FollowerProgress) -> bool) -> bool {
        followers.get(&self.successor).is_some_and(condition)
    }

    fn successor_and_quorum_match(
        &self,
        node: &Node,
        followers: &ProgressTracker,
        condition: impl Fn(&FollowerActivity) -> bool,
    ) -> bool {
        let holders = followers.leader_and_matching(node, |follower| condition(&follower.activity));
        holders.contains(&self.successor) && node.voters().is_quorum(&holders)
    }

    /// Whether the leader should reject new writes. It keeps accepting them while the successor could not win anyway,
    /// because it is unresponsive, far behind or blocked by an earlier lease.
    pub fn blocks_writes(&self, node: &Node, followers: &ProgressTracker, tick: u64) -> bool {
        let is_close = |successor: &FollowerProgress| {
            successor.is_keeping_up(node, tick)
                && successor.activity.ticks_since_response(tick) <= node.settings.heartbeat_interval + 1
        };
        self.has_sent_timeout_now()
            || (self.successor_matches(followers, is_close)
                && self.successor_and_quorum_match(node, followers, |voter| !voter.is_vote_blocked(node)))
    }

    /// Extends the deadline while the transfer is waiting for the leader's own fsync. A slow disk may be the very
    /// reason for the transfer.
    pub fn tick(&mut self, node: &Node, followers: &ProgressTracker, tick: u64) {
        if self.is_still_leader(node)
            && node.gate.durable_index < node.last_index()
            && self.successor_matches(followers, |successor| successor.match_index == node.last_index())
            && self.blocks_writes(node, followers, tick)
        {
            self.deadline += 1;
        }
    }

    /// Advances the transfer after an input. Returns true once it has succeeded or failed.
    pub fn after_input(&mut self, node: &mut Node, followers: Option<&ProgressTracker>, tick: u64) -> bool {
        let leader = node.raft.leader().cloned();
        if node.term() > self.term && leader.as_ref() == Some(&self.successor) {
            node.outbox.answer(self.request, Outcome::Done(node.durable_commit_index()), leader);
            return true;
        }
        let followers = followers.filter(|_| self.is_still_leader(node));
        if let Some(reason) = self.failure(node, followers, tick) {
            self.fail(node, reason);
            return true;
        }
        let asks = |followers| {
            self.timeout_now_sent_at.map_or_else(|| self.can_win(node, followers, tick), |last| last < tick)
        };
        if followers.is_some_and(asks) {
            node.send_timeout_now(&self.successor);
            self.timeout_now_sent_at = Some(tick);
        }
        false
    }

    /// Returns why the transfer has failed, if it has. `followers` is None after stepping down.
    fn failure(&self, node: &Node, followers: Option<&ProgressTracker>, tick: u64) -> Option<Reason> {
        let is_silent = |successor: &FollowerProgress| {
            successor.activity.ticks_since_response(tick) > node.settings.min_election_timeout
        };
        match followers {
            None if !self.has_sent_timeout_now() || node.raft.leader().is_some() => Some(Reason::NotLeader),
            _ if tick >= self.deadline => Some(Reason::Timeout),
            Some(_) if !node.voters().include(&self.successor) => Some(Reason::NotAVoter),
            Some(followers) if !self.has_sent_timeout_now() && self.successor_matches(followers, is_silent) => {
                Some(Reason::Unavailable)
            }
            _ => None,
        }
    }

    fn can_win(&self, node: &Node, followers: &ProgressTracker, tick: u64) -> bool {
        let is_ready = |successor: &FollowerProgress| {
            successor.match_index == node.last_index()
                && successor.is_keeping_up(node, tick)
                && successor.activity.is_recently_active(node, tick)
        };
        node.durable_commit_index() == node.last_index()
            && self.successor_matches(followers, is_ready)
            && self.successor_and_quorum_match(node, followers, |voter| {
                voter.is_lease_state_known(node) && !voter.is_vote_blocked(node)
            })
    }

    pub fn fail(&self, node: &mut Node, reason: Reason) {
        let outcome = if self.has_sent_timeout_now() { Outcome::Unknown(reason) } else { Outcome::Refused(reason) };
        node.outbox.answer(self.request, outcome, node.raft.leader().cloned());
    }
}
