use super::elections::Elections;
use super::follower_progress::FollowerProgress;
use super::membership_changes::MembershipChanges;
use super::pending_reads::PendingReads;
use super::pending_writes::PendingWrites;
use super::progress_tracker::ProgressTracker;
use super::snapshot_sender::SnapshotSender;
use super::{Body, FollowerState, Node, Packet, Reason};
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
    pub fn new(node: &mut Node) -> Leadership {
        let mut leadership =
            Leadership { term: node.term(), is_confirm_due: node.clock.has_leases(), ..Leadership::default() };
        leadership.check_own_removal(node);
        leadership
    }

    /// Updates the replication targets: voters, learners, and servers catching up before promotion to voter.
    pub fn update_followers(
        &mut self,
        node: &Node,
        elections: &Elections,
        snapshot_sender: &SnapshotSender,
        tick: u64,
    ) {
        let mut targets = elections.peers(node);
        targets.extend(self.membership.target().into_iter().flatten().cloned());
        self.followers.set_targets(node, snapshot_sender, &targets, tick);
    }

    /// CheckQuorum.
    pub fn is_quorum_active(&self, node: &Node, tick: u64) -> bool {
        let is_heard = |follower: &FollowerProgress| {
            follower.activity.ticks_since_response(tick) <= node.settings.max_election_timeout
        };
        node.voters().is_quorum(&self.followers.leader_and_matching(node, is_heard))
    }

    pub fn tick(
        &mut self,
        node: &mut Node,
        elections: &Elections,
        snapshot_sender: &SnapshotSender,
        tick: u64,
        may_append: bool,
    ) {
        self.writes.tick(node, tick);
        self.reads.tick(node, tick);
        self.membership.tick(node, tick);
        self.update_followers(node, elections, snapshot_sender, tick);
        if may_append && self.followers.all.iter().any(|follower| follower.needs_barrier(node)) {
            MembershipChanges::reappend_configuration(node);
        }
        self.throttle_for_catch_up(node, tick);
        self.followers.all.iter_mut().for_each(|follower| follower.schedule_commit_update(node));
        self.heartbeat_elapsed += 1;
        if self.heartbeat_elapsed >= node.settings.heartbeat_interval {
            self.schedule_heartbeats(node);
        }
    }

    /// Caps the in-flight windows of up-to-date followers at half of their maximum while a membership change waits for
    /// a server to catch up. Under full load, that server would otherwise replicate no faster than the log grows.
    fn throttle_for_catch_up(&mut self, node: &Node, tick: u64) {
        let awaited = self.membership.awaited(node, &self.followers, tick);
        let is_any_catching_up = self.followers.all.iter().any(|follower| {
            awaited.contains(&follower.name) && follower.public_state(node, tick) == FollowerState::CatchesUp
        });
        for follower in &mut self.followers.all {
            follower.window.is_throttled = is_any_catching_up && follower.is_keeping_up(node, tick);
        }
    }

    fn schedule_heartbeats(&mut self, node: &Node) {
        self.heartbeat_elapsed = 0;
        self.followers.all.iter_mut().for_each(|follower| follower.is_heartbeat_due = true);
        self.is_confirm_due = node.clock.has_leases() || self.reads.has_unconfirmed_round();
    }

    /// Clears the followers' activity flags and schedules heartbeats, to find out which are reachable now.
    pub fn recheck_followers(&mut self, node: &Node) {
        self.followers.all.iter_mut().for_each(|follower| follower.activity.clear_responses());
        self.schedule_heartbeats(node);
    }

    /// Updates a follower's progress from one of its packets, after the core has processed it.
    pub fn handle(&mut self, node: &mut Node, snapshot_sender: &mut SnapshotSender, packet: &Packet, tick: u64) {
        let is_of_term = packet.term == self.term && node.term() == self.term;
        let from = self.followers.all.iter_mut().find(|follower| follower.name == packet.from);
        let Some(follower) = from.filter(|_| is_of_term) else { return };
        match &packet.body {
            Body::AppendResponse { message, attempt } => {
                follower.on_append_response(node, *message, *attempt, tick);
                snapshot_sender.on_ack(&packet.from, follower.match_index);
            }
            Body::ConfirmResponse(m) => follower.activity.on_confirm_response(node, m.promise),
            Body::HasSnapshot { index } => snapshot_sender.on_has_snapshot(node, follower, *index, tick),
            Body::Rejoin { start, barrier } => follower.on_rejoin(node, start, *barrier, tick),
            _ => {}
        }
    }

    /// Offers a new snapshot from the application to the responsive followers that need one.
    pub fn offer_snapshot(
        &mut self,
        node: &mut Node,
        snapshot_sender: &mut SnapshotSender,
        index: u64,
        name: &Name,
        tick: u64,
    ) {
        for follower in &mut self.followers.all {
            if follower.needs_snapshot()
                && follower.remove_at.is_none()
                && !follower.activity.is_unresponsive(node, tick)
            {
                snapshot_sender.offer(node, follower, index, name, tick);
            }
        }
    }

    /// Completes finished requests and advances any membership change. Returns whether this server is still the leader.
    pub fn after_input(&mut self, node: &mut Node, tick: u64, may_append: bool) -> Result<bool> {
        if node.term() != self.term {
            return Ok(false);
        }
        // Run at least once: a leader that has just committed its own removal has stepped down, but can still complete
        // the requests it committed.
        loop {
            self.writes.complete_committed(node);
            self.reads.complete_confirmed(node);
            if let Some(request) = self.membership.complete_if_committed(node) {
                self.reads.add(node, request, tick)?;
            }
            if !(node.raft.is_leader() && may_append && self.membership.advance(node, &self.followers, tick)) {
                return Ok(node.raft.is_leader());
            }
            self.check_own_removal(node);
        }
    }

    fn check_own_removal(&mut self, node: &mut Node) {
        self.is_being_removed = !node.is_voter();
        if self.is_being_removed {
            node.guard.release(&node.raft);
        }
    }

    /// Fails all pending requests. A leader that has removed itself also sends TimeoutNow to an up-to-date voter, so
    /// that the cluster need not wait for an election timeout.
    pub fn on_step_down(mut self, node: &mut Node, leader: Option<Name>) {
        if self.is_being_removed && node.term() == self.term && node.durable_commit_index() == node.last_index() {
            let could_win = |follower: &&FollowerProgress| {
                node.voters().include(&follower.name) && follower.match_index == node.last_index()
            };
            let candidates = self.followers.all.iter().filter(could_win);
            if let Some(successor) = candidates.min_by_key(|follower| follower.activity.is_vote_blocked(node)) {
                node.send_timeout_now(&successor.name);
            }
        }
        self.writes.fail_all(node, &leader);
        self.reads.fail_all(node, &leader);
        self.membership.fail(node, Reason::NotLeader, leader);
    }

    pub fn has_output(&self, node: &Node) -> bool {
        self.followers.all.iter().any(|follower| self.is_confirm_due || follower.has_output(node))
            || self.reads.can_begin_round(node)
    }

    /// Sends the entries, heartbeats, snapshots and ReadIndex heartbeats batched since the last `Output`.
    pub fn send(&mut self, node: &mut Node, snapshot_sender: &mut SnapshotSender, tick: u64) {
        let has_new_round = self.reads.begin_round(node);
        let sends_confirm = take(&mut self.is_confirm_due) || has_new_round;
        // An older timestamp only shortens the lease, so use the last clock reading.
        let confirm = node.guard.ask(&node.raft, node.clock.duration(), node.clock.last_read).filter(|_| sends_confirm);
        for follower in &mut self.followers.all {
            follower.send(node);
            if follower.take_snapshot_due() && follower.remove_at.is_none() {
                snapshot_sender.send_latest(node, follower, tick);
            }
            if let Some(m) = confirm.filter(|_| node.voters().include(&follower.name)) {
                node.send(&follower.name, Body::Confirm(m));
            }
        }
    }
}
