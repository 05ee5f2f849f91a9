//! Decides when the safety kernel does what: timers, flow control, PreVote and log retention. This module is outside
//! `server`, so it can reach the kernel only through methods that check their own preconditions.

mod configurations;
mod context;
mod core_steps;
mod disk_watchdog;
mod elections;
mod follower_activity;
mod follower_progress;
mod follower_side;
mod inflight_window;
mod leader_side;
mod leadership;
mod leadership_transfer;
mod log_sizes;
mod membership_changes;
mod pending_reads;
mod pending_writes;
mod progress_tracker;
mod reorder_buffer;
mod response_timer;
mod snapshot_refs;
mod snapshot_sender;
mod snapshots;
mod status;
mod status_changes;

pub use configurations::Configurations;
pub use context::Context;
pub use status::{FollowerState, Role, Status};

use crate::server::kernel::{Admissions, Body, CompactedPrefix, Envelope, Following, LeaseClock, Outbox, Received};
use crate::{Name, Names, Result};
use disk_watchdog::DiskWatchdog;
use elections::Elections;
use follower_side::FollowerSide;
use leader_side::LeaderSide;
use log_sizes::ENTRY_OVERHEAD;
use status_changes::StatusChanges;
use std::mem::take;

/// The entry point, which the server calls with validated arguments.
#[derive(Default)]
pub struct Policy {
    watchdog: DiskWatchdog,
    elections: Elections,
    follower_side: FollowerSide,
    leader_side: LeaderSide,
    status_changes: StatusChanges,
}

impl Policy {
    // Inputs

    pub fn tick(&mut self, cx: &mut Context) -> Result<()> {
        LeaseClock::read(&mut cx.kernel)?;
        if cx.node().is_rejoining() {
            return Ok(());
        }
        let is_disk_stalled = self.watchdog.tick(cx);
        self.follower_side.tick(cx)?;
        let was_leader = cx.node().is_leader();
        self.leader_side.tick(cx, &self.elections);
        if !was_leader {
            self.elections.tick(cx)?;
        }
        self.after_input(cx)?;
        self.leader_side.trim_log(cx);
        self.status_changes.tick(self.leader_side.follower_states(cx));
        if is_disk_stalled {
            Outbox::drop_packets(&mut cx.kernel);
        }
        Ok(())
    }

    pub fn saved(&mut self, cx: &mut Context) -> Result<()> {
        self.watchdog.on_save_durable();
        cx.snapshots.release_replaced(cx.kernel.disk());
        self.after_input(cx)
    }

    pub fn receive(&mut self, cx: &mut Context, packet: &Received) -> Result<()> {
        let Policy { elections, follower_side, leader_side, .. } = self;
        match &packet.body {
            _ if cx.node().is_rejoining() => FollowerSide::handle_while_rejoining(cx, packet),
            Body::Append(_) => follower_side.handle_append(cx, elections, packet)?,
            Body::Confirm(_) => Following::confirm(&mut cx.kernel, packet)?,
            Body::UseSnapshot { snapshot, .. } => follower_side.handle_use_snapshot(cx, elections, packet, snapshot)?,
            Body::Vote { last, released, .. } => elections.handle_vote(cx, packet, *last, *released)?,
            Body::VoteResponse { .. } => cx.count_vote(packet),
            Body::PreVote(last) => elections.handle_pre_vote(cx, packet, *last)?,
            Body::PreVoteResponse { granted } => elections.handle_pre_vote_response(cx, packet, *granted)?,
            Body::TimeoutNow => elections.handle_timeout_now(cx, packet)?,
            _ => leader_side.handle(cx, packet)?,
        }
        self.after_input(cx)
    }

    pub fn receive_snapshot(
        &mut self,
        cx: &mut Context,
        packet: &Received,
        prefix: &CompactedPrefix,
        name: &Name,
    ) -> Result<()> {
        cx.snapshots.refs.add(name);
        if Admissions::accepts_snapshot(&cx.kernel, prefix.index()) {
            self.follower_side.handle_install(cx, &mut self.elections, packet, prefix, name)?;
            self.after_input(cx)?;
        }
        Ok(())
    }

    pub fn report_snapshot(&mut self, cx: &mut Context, packet: &Envelope) {
        self.leader_side.snapshot_sender.on_transfer_ended(cx, packet, self.leader_side.now);
    }

    /// Trims the log after the application has taken a snapshot, which the kernel may have made the latest.
    pub fn compact(&mut self, cx: &mut Context, index: u64, name: Option<&Name>, is_latest: bool) {
        if let Some(name) = name {
            self.offer_snapshot(cx, index, name);
        }
        if is_latest {
            cx.snapshots.on_latest_changed(cx.kernel.disk());
        }
        self.leader_side.trim_log(cx);
    }

    pub fn offer_snapshot(&mut self, cx: &mut Context, index: u64, name: &Name) {
        cx.snapshots.refs.add(name);
        self.leader_side.offer_snapshot(cx, index, name);
    }

    pub fn campaign(&mut self, cx: &mut Context) -> Result<()> {
        LeaseClock::read(&mut cx.kernel)?;
        if !cx.node().is_leader() && !cx.node().is_rejoining() {
            self.elections.start_pre_vote(cx)?;
            self.after_input(cx)?;
        }
        Ok(())
    }

    pub fn set_learners(&mut self, cx: &Context, learners: Names) {
        self.elections.learners = learners;
        self.leader_side.update_followers(cx, &self.elections);
    }

    /// Reacts to role changes, and completes any requests whose outcome is now known.
    fn after_input(&mut self, cx: &mut Context) -> Result<()> {
        self.leader_side.after_input(cx, &mut self.elections)?;
        self.follower_side.release_obsolete_orphan(cx);
        Ok(())
    }

    // Requests

    pub fn propose(&mut self, cx: &mut Context, request: u64, length: usize) -> Result<()> {
        self.leader_side.propose(cx, &mut self.elections, request, ENTRY_OVERHEAD + length as u64)
    }

    pub fn read(&mut self, cx: &mut Context, request: u64) -> Result<()> {
        self.leader_side.read(cx, &self.elections, request)
    }

    pub fn change_voters(
        &mut self,
        cx: &mut Context,
        request: u64,
        expected: Option<&Names>,
        voters: Names,
    ) -> Result<()> {
        self.leader_side.change_voters(cx, &mut self.elections, request, expected, voters)
    }

    pub fn transfer_leadership(&mut self, cx: &mut Context, request: u64, successor: Name) -> Result<()> {
        self.leader_side.transfer(cx, &mut self.elections, request, successor)
    }

    // Outputs

    pub fn has_output(&self, cx: &Context) -> bool {
        let may_send = cx.disk().is_gate_open();
        cx.kernel.outbox().has_output(may_send)
            || cx.disk().has_output()
            || self.leader_side.snapshot_sender.wants_snapshot
            || (may_send && (self.follower_side.responses.has_output(&cx.kernel) || self.leader_side.has_output(cx)))
            || cx.snapshots.refs.may_have_unused
            || self.status_changes.has_output(cx, &self.elections)
    }

    /// Sends what is due.
    pub fn send(&mut self, cx: &mut Context) {
        if cx.disk().is_gate_open() {
            self.follower_side.responses.send(&mut cx.kernel);
            self.leader_side.send(cx);
        }
    }

    pub fn take_status_changed(&mut self, cx: &Context) -> bool {
        self.status_changes.take(cx, &self.elections)
    }

    pub fn take_wants_snapshot(&mut self) -> bool {
        take(&mut self.leader_side.snapshot_sender.wants_snapshot)
    }
}
