use super::follower_activity::FollowerActivity;
use super::follower_progress::FollowerProgress;
use super::progress_tracker::ProgressTracker;
use super::Context;
use crate::server::kernel::{Leading, Reason, Requests};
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
    pub fn new(cx: &Context, successor: Name, request: u64, tick: u64) -> LeadershipTransfer {
        let deadline = tick + cx.settings.max_election_timeout;
        LeadershipTransfer { successor, request, term: cx.node().term(), deadline, timeout_now_sent_at: None }
    }

    /// Whether TimeoutNow has been sent. The leader must then stop appending, or the successor could lose the election.
    pub fn has_sent_timeout_now(&self) -> bool {
        self.timeout_now_sent_at.is_some()
    }

    fn is_still_leader(&self, cx: &Context) -> bool {
        cx.node().is_leader() && cx.node().term() == self.term
    }

    fn successor_matches(&self, followers: &ProgressTracker, condition: impl Fn(&FollowerProgress) -> bool) -> bool {
        followers.get(&self.successor).is_some_and(condition)
    }

    fn successor_and_quorum_match(
        &self,
        cx: &Context,
        followers: &ProgressTracker,
        condition: impl Fn(&FollowerActivity) -> bool,
    ) -> bool {
        let holders = followers.leader_and_matching(cx, |follower| condition(&follower.activity));
        holders.contains(&self.successor) && cx.node().voters().is_quorum(&holders)
    }

    /// Whether the leader should reject new writes. It keeps accepting them while the successor could not win anyway,
    /// because it is unresponsive, far behind or blocked by an earlier lease.
    pub fn blocks_writes(&self, cx: &Context, followers: &ProgressTracker, tick: u64) -> bool {
        let is_close = |successor: &FollowerProgress| {
            successor.is_keeping_up(cx, tick)
                && successor.activity.ticks_since_response(tick) <= cx.settings.heartbeat_interval + 1
        };
        self.has_sent_timeout_now()
            || (self.successor_matches(followers, is_close)
                && self.successor_and_quorum_match(cx, followers, |voter| !voter.is_vote_blocked(cx)))
    }

    /// Extends the deadline while the transfer is waiting for the leader's own fsync. A slow disk may be the very
    /// reason for the transfer.
    pub fn tick(&mut self, cx: &Context, followers: &ProgressTracker, tick: u64) {
        if self.is_still_leader(cx)
            && cx.disk().durable_index() < cx.node().last_index()
            && self.successor_matches(followers, |successor| successor.match_index == cx.node().last_index())
            && self.blocks_writes(cx, followers, tick)
        {
            self.deadline += 1;
        }
    }

    /// Advances the transfer after an input. Returns true once it has succeeded or failed.
    pub fn after_input(&mut self, cx: &mut Context, followers: Option<&ProgressTracker>, tick: u64) -> bool {
        let leader = cx.node().leader().cloned();
        if cx.node().term() > self.term && leader.as_ref() == Some(&self.successor) {
            Requests::complete_admin(&mut cx.kernel, self.request, leader);
            return true;
        }
        let followers = followers.filter(|_| self.is_still_leader(cx));
        if let Some(reason) = self.failure(cx, followers, tick) {
            self.fail(cx, reason);
            return true;
        }
        let asks =
            |followers| self.timeout_now_sent_at.map_or_else(|| self.can_win(cx, followers, tick), |last| last < tick);
        if followers.is_some_and(asks) {
            Leading::send_timeout_now(&mut cx.kernel, &self.successor);
            self.timeout_now_sent_at = Some(tick);
        }
        false
    }

    /// Returns why the transfer has failed, if it has. `followers` is None after stepping down.
    fn failure(&self, cx: &Context, followers: Option<&ProgressTracker>, tick: u64) -> Option<Reason> {
        let is_silent = |successor: &FollowerProgress| {
            successor.activity.ticks_since_response(tick) > cx.settings.min_election_timeout
        };
        match followers {
            None if !self.has_sent_timeout_now() || cx.node().leader().is_some() => Some(Reason::NotLeader),
            _ if tick >= self.deadline => Some(Reason::Timeout),
            Some(_) if !cx.node().voters().include(&self.successor) => Some(Reason::NotAVoter),
            Some(followers) if !self.has_sent_timeout_now() && self.successor_matches(followers, is_silent) => {
                Some(Reason::Unavailable)
            }
            _ => None,
        }
    }

    fn can_win(&self, cx: &Context, followers: &ProgressTracker, tick: u64) -> bool {
        let is_ready = |successor: &FollowerProgress| {
            successor.match_index == cx.node().last_index()
                && successor.is_keeping_up(cx, tick)
                && successor.activity.is_recently_active(cx, tick)
        };
        cx.node().durable_commit_index() == cx.node().last_index()
            && self.successor_matches(followers, is_ready)
            && self.successor_and_quorum_match(cx, followers, |voter| {
                voter.is_lease_state_known(cx) && !voter.is_vote_blocked(cx)
            })
    }

    pub fn fail(&self, cx: &mut Context, reason: Reason) {
        let leader = cx.node().leader().cloned();
        if self.has_sent_timeout_now() {
            Requests::abandon(&mut cx.kernel, self.request, reason, leader);
        } else {
            Requests::refuse(&mut cx.kernel, self.request, reason, leader);
        }
    }
}
