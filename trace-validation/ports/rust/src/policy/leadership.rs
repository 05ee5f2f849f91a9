use super::elections::Elections;
use super::follower_progress::FollowerProgress;
use super::membership_changes::MembershipChanges;
use super::pending_reads::PendingReads;
use super::pending_writes::PendingWrites;
use super::progress_tracker::ProgressTracker;
use super::snapshot_sender::SnapshotSender;
use super::{Context, FollowerState};
use crate::server::kernel::{Body, Leading, Reads, Reason, Received, Writes};
use crate::{Name, Result};
use std::mem::take;

/// The leader's state for a single term. Pending writes, reads and membership changes fail when leadership is lost, so
/// a message from another term can never complete them.
#[derive(Default)]
pub struct Leadership {
    term: u64,
    pub followers: ProgressTracker,
    pub writes: PendingWrites,
    pub reads: PendingReads,
    pub membership: MembershipChanges,
    heartbeat_elapsed: u64,
    is_confirm_due: bool,
    /// Whether the latest configuration excludes this leader. If so, it rejects writes and steps down once that
    /// configuration commits.
    pub is_being_removed: bool,
}

impl Leadership {
    pub fn new(cx: &mut Context) -> Leadership {
        let mut leadership = Leadership {
            term: cx.node().term(),
            writes: PendingWrites::new(cx),
            is_confirm_due: cx.kernel.clock().has_leases(),
            ..Leadership::default()
        };
        leadership.check_own_removal(cx);
        leadership
    }

    /// Updates the replication targets: voters, learners, and servers catching up before promotion to voter.
    pub fn update_followers(
        &mut self,
        cx: &Context,
        elections: &Elections,
        snapshot_sender: &SnapshotSender,
        tick: u64,
    ) {
        let mut targets = elections.peers(cx);
        targets.extend(self.membership.target().into_iter().flatten().cloned());
        self.followers.set_targets(cx, snapshot_sender, &targets, tick);
    }

    /// CheckQuorum.
    pub fn is_quorum_active(&self, cx: &Context, tick: u64) -> bool {
        let is_heard = |follower: &FollowerProgress| {
            follower.activity.ticks_since_response(tick) <= cx.settings.max_election_timeout
        };
        cx.node().voters().is_quorum(&self.followers.leader_and_matching(cx, is_heard))
    }

    pub fn tick(
        &mut self,
        cx: &mut Context,
        elections: &Elections,
        snapshot_sender: &SnapshotSender,
        tick: u64,
        may_append: bool,
    ) {
        self.writes.tick(cx, tick);
        self.reads.tick(cx, tick);
        self.membership.tick(cx, tick);
        self.update_followers(cx, elections, snapshot_sender, tick);
        if may_append && self.followers.all.iter().any(|follower| follower.needs_barrier(cx)) {
            MembershipChanges::reappend_configuration(cx);
        }
        self.throttle_for_catch_up(cx, tick);
        self.followers.all.iter_mut().for_each(|follower| follower.schedule_commit_update(cx));
        self.heartbeat_elapsed += 1;
        if self.heartbeat_elapsed >= cx.settings.heartbeat_interval {
            self.schedule_heartbeats(cx);
        }
    }

    /// Caps the in-flight windows of up-to-date followers at half of their maximum while a membership change waits for
    /// a server to catch up. Under full load, that server would otherwise replicate no faster than the log grows.
    fn throttle_for_catch_up(&mut self, cx: &Context, tick: u64) {
        let awaited = self.membership.awaited(cx, &self.followers, tick);
        let is_any_catching_up = self.followers.all.iter().any(|follower| {
            awaited.contains(&follower.name) && follower.public_state(cx, tick) == FollowerState::CatchesUp
        });
        for follower in &mut self.followers.all {
            follower.window.is_throttled = is_any_catching_up && follower.is_keeping_up(cx, tick);
        }
    }

    fn schedule_heartbeats(&mut self, cx: &Context) {
        self.heartbeat_elapsed = 0;
        self.followers.all.iter_mut().for_each(|follower| follower.is_heartbeat_due = true);
        self.is_confirm_due = cx.kernel.clock().has_leases() || cx.kernel.reads().has_unconfirmed_round();
    }

    /// Clears the followers' activity flags and schedules heartbeats, to find out which are reachable now.
    pub fn recheck_followers(&mut self, cx: &Context) {
        self.followers.all.iter_mut().for_each(|follower| follower.activity.clear_responses());
        self.schedule_heartbeats(cx);
    }

    /// Updates a follower's progress from one of its packets, after the core has processed it.
    pub fn handle(&mut self, cx: &mut Context, snapshot_sender: &mut SnapshotSender, packet: &Received, tick: u64) {
        let is_of_term = packet.term == self.term && cx.node().term() == self.term;
        let from = self.followers.all.iter_mut().find(|follower| follower.name == packet.from);
        let Some(follower) = from.filter(|_| is_of_term) else { return };
        match &packet.body {
            Body::AppendResponse { message, attempt } => {
                follower.on_append_response(cx, *message, *attempt, tick);
                snapshot_sender.on_ack(&packet.from, follower.match_index);
            }
            Body::ConfirmResponse(m) => follower.activity.on_confirm_response(cx, m.promise),
            Body::HasSnapshot { index } => snapshot_sender.on_has_snapshot(cx, follower, *index, tick),
            Body::Rejoin { rejoin_id, barrier } => follower.on_rejoin(cx, packet, rejoin_id, *barrier, tick),
            _ => {}
        }
    }

    /// Offers a new snapshot from the application to the responsive followers that need one.
    pub fn offer_snapshot(
        &mut self,
        cx: &mut Context,
        snapshot_sender: &mut SnapshotSender,
        index: u64,
        name: &Name,
        tick: u64,
    ) {
        for follower in &mut self.followers.all {
            if follower.needs_snapshot() && follower.remove_at.is_none() && !follower.activity.is_unresponsive(cx, tick)
            {
                snapshot_sender.offer(cx, follower, index, name, tick);
            }
        }
    }

    /// Completes finished requests and advances any membership change. Returns whether this server is still the leader.
    pub fn after_input(&mut self, cx: &mut Context, tick: u64, may_append: bool) -> Result<bool> {
        if cx.node().term() != self.term {
            return Ok(false);
        }
        // Run at least once: a leader that has just committed its own removal has stepped down, but can still complete
        // the requests it committed.
        loop {
            Writes::complete_committed(&mut cx.kernel);
            self.reads.complete_confirmed(cx);
            if let Some(request) = self.membership.complete_if_committed(cx) {
                self.reads.add(cx, request, tick)?;
            }
            if !(cx.node().is_leader() && may_append && self.membership.advance(cx, &self.followers, tick)) {
                return Ok(cx.node().is_leader());
            }
            self.check_own_removal(cx);
        }
    }

    fn check_own_removal(&mut self, cx: &mut Context) {
        self.is_being_removed = !cx.node().is_voter();
        if self.is_being_removed {
            Leading::release_lease(&mut cx.kernel);
        }
    }

    /// Fails all pending requests. A leader that has removed itself also sends TimeoutNow to an up-to-date voter, so
    /// that the cluster need not wait for an election timeout.
    pub fn on_step_down(mut self, cx: &mut Context, leader: Option<Name>) {
        if self.is_being_removed
            && cx.node().term() == self.term
            && cx.node().durable_commit_index() == cx.node().last_index()
        {
            let could_win = |follower: &&FollowerProgress| {
                cx.node().voters().include(&follower.name) && follower.match_index == cx.node().last_index()
            };
            let candidates = self.followers.all.iter().filter(could_win);
            if let Some(successor) = candidates.min_by_key(|follower| follower.activity.is_vote_blocked(cx)) {
                Leading::send_timeout_now(&mut cx.kernel, &successor.name);
            }
        }
        self.writes.fail_all(cx, leader.clone());
        self.reads.fail_all(cx, leader.clone());
        self.membership.fail(cx, Reason::NotLeader, leader);
    }

    pub fn has_output(&self, cx: &Context) -> bool {
        self.followers.all.iter().any(|follower| self.is_confirm_due || follower.has_output(cx))
            || self.reads.can_begin_round(cx)
    }

    /// Sends the entries, heartbeats, snapshots and ReadIndex heartbeats batched since the last `Output`.
    pub fn send(&mut self, cx: &mut Context, snapshot_sender: &mut SnapshotSender, tick: u64) {
        let has_new_round = self.reads.begin_round(cx);
        let sends_confirm = take(&mut self.is_confirm_due) || has_new_round;
        for follower in &mut self.followers.all {
            follower.send(cx);
            if follower.take_snapshot_due() && follower.remove_at.is_none() {
                snapshot_sender.send_latest(cx, follower, tick);
            }
            if sends_confirm && cx.node().voters().include(&follower.name) {
                Reads::send_confirm(&mut cx.kernel, &follower.name);
            }
        }
    }
}
