use super::elections::Elections;
use super::leadership::Leadership;
use super::leadership_transfer::LeadershipTransfer;
use super::snapshot_sender::SnapshotSender;
use super::snapshots::Snapshots;
use super::{Context, FollowerState};
use crate::server::kernel::{Body, Leading, LeaseClock, Reads, Reason, Received, Requests};
use crate::{Name, Names, Result};
use std::collections::BTreeMap;
use std::mem::replace;

/// Routes client requests and follower responses to the current `Leadership`, which it creates on election and discards
/// on stepping down. Requests to a non-leader are rejected.
#[derive(Default)]
pub struct LeaderSide {
    pub leadership: Option<Leadership>,
    pub transfer: Option<LeadershipTransfer>,
    pub snapshot_sender: SnapshotSender,
    /// The number of ticks since startup.
    pub now: u64,
}

fn reject(cx: &mut Context, elections: &Elections, request: u64, reason: Reason) -> Result<()> {
    let leader = elections.leader(cx);
    Requests::refuse(&mut cx.kernel, request, reason, leader);
    Ok(())
}

impl LeaderSide {
    pub fn follower_states(&self, cx: &Context) -> BTreeMap<Name, FollowerState> {
        let states = |leadership: &Leadership| leadership.followers.by_name(|each| each.public_state(cx, self.now));
        self.leadership.as_ref().map(states).unwrap_or_default()
    }

    /// False after TimeoutNow has been sent, when a new entry would make the transfer target's log stale.
    fn may_append(&self) -> bool {
        !self.transfer.as_ref().is_some_and(LeadershipTransfer::has_sent_timeout_now)
    }

    // Inputs

    pub fn tick(&mut self, cx: &mut Context, elections: &Elections) {
        self.now += 1;
        let may_append = self.may_append();
        let Some(leadership) = &mut self.leadership else { return };
        if let Some(transfer) = &mut self.transfer {
            transfer.tick(cx, &leadership.followers, self.now);
        }
        if leadership.is_quorum_active(cx, self.now) {
            leadership.tick(cx, elections, &self.snapshot_sender, self.now, may_append);
        } else {
            Leading::step_down(&mut cx.kernel);
        }
    }

    /// Handles a packet from a follower.
    pub fn handle(&mut self, cx: &mut Context, packet: &Received) -> Result<()> {
        match packet.body {
            Body::AppendResponse { .. } => cx.count_entries(packet)?,
            Body::ConfirmResponse(_) => Reads::count(&mut cx.kernel, packet),
            _ => {}
        }
        if let Some(leadership) = &mut self.leadership {
            leadership.handle(cx, &mut self.snapshot_sender, packet, self.now);
        }
        Ok(())
    }

    pub fn update_followers(&mut self, cx: &Context, elections: &Elections) {
        if let Some(leadership) = &mut self.leadership {
            leadership.update_followers(cx, elections, &self.snapshot_sender, self.now);
        }
    }

    pub fn offer_snapshot(&mut self, cx: &mut Context, index: u64, name: &Name) {
        if let Some(leadership) = &mut self.leadership {
            leadership.offer_snapshot(cx, &mut self.snapshot_sender, index, name, self.now);
        }
        self.snapshot_sender.clear_requests();
    }

    /// Discards log entries that the latest snapshot covers, except those retained for lagging followers. Non-leaders
    /// retain some too, in case they are elected.
    pub fn trim_log(&mut self, cx: &mut Context) {
        match &mut self.leadership {
            Some(leadership) => leadership.followers.trim_log(cx, self.now),
            None => Snapshots::trim_log(cx, u64::MAX, cx.settings.kept_tail_bytes()),
        }
    }

    /// Reacts to winning or losing leadership, and completes any requests whose outcome is now known.
    pub fn after_input(&mut self, cx: &mut Context, elections: &mut Elections) -> Result<()> {
        if let Some(mut leadership) = self.leadership.take() {
            if leadership.after_input(cx, self.now, self.may_append())? {
                self.leadership = Some(leadership);
            } else {
                leadership.on_step_down(cx, elections.leader(cx));
                elections.reset_timer();
            }
        }
        if self.leadership.is_none() && cx.node().is_leader() {
            self.leadership = Some(Leadership::new(cx));
            elections.reset_timer();
            self.update_followers(cx, elections);
        }
        let followers = self.leadership.as_ref().map(|leadership| &leadership.followers);
        self.transfer.take_if(|transfer| transfer.after_input(cx, followers, self.now));
        Ok(())
    }

    // Requests

    pub fn propose(&mut self, cx: &mut Context, elections: &mut Elections, request: u64, size: u64) -> Result<()> {
        let Some(leadership) = &mut self.leadership else { return reject(cx, elections, request, Reason::NotLeader) };
        let is_refused = |transfer: &LeadershipTransfer| transfer.blocks_writes(cx, &leadership.followers, self.now);
        if leadership.is_being_removed || self.transfer.as_ref().is_some_and(is_refused) {
            return reject(cx, elections, request, Reason::Transferring);
        }
        let committed = cx.node().durable_commit_index();
        leadership.writes.add(cx, request, size, self.now);
        if cx.node().durable_commit_index() > committed {
            self.after_input(cx, elections)?;
        }
        Ok(())
    }

    pub fn read(&mut self, cx: &mut Context, elections: &Elections, request: u64) -> Result<()> {
        match &mut self.leadership {
            Some(leadership) => leadership.reads.add(cx, request, self.now),
            None => reject(cx, elections, request, Reason::NotLeader),
        }
    }

    pub fn change_voters(
        &mut self,
        cx: &mut Context,
        elections: &mut Elections,
        request: u64,
        expected: Option<&Names>,
        voters: Names,
    ) -> Result<()> {
        LeaseClock::read(&mut cx.kernel)?;
        let Some(leadership) = &mut self.leadership else { return reject(cx, elections, request, Reason::NotLeader) };
        if self.transfer.is_some() {
            return reject(cx, elections, request, Reason::Transferring);
        }
        if leadership.membership.add(cx, request, expected, voters, self.now) {
            leadership.recheck_followers(cx);
        }
        self.update_followers(cx, elections);
        self.after_input(cx, elections)
    }

    pub fn transfer(
        &mut self,
        cx: &mut Context,
        elections: &mut Elections,
        request: u64,
        successor: Name,
    ) -> Result<()> {
        let may_append = self.may_append();
        let Some(leadership) = &mut self.leadership else { return reject(cx, elections, request, Reason::NotLeader) };
        if !may_append {
            return reject(cx, elections, request, Reason::Transferring);
        } else if successor == *cx.node().id() {
            self.replace_transfer(cx, None);
            return self.read(cx, elections, request);
        } else if leadership.followers.get(&successor).is_none() || !cx.node().voters().include(&successor) {
            return reject(cx, elections, request, Reason::NotAVoter);
        }
        leadership.recheck_followers(cx);
        let transfer = LeadershipTransfer::new(cx, successor, request, self.now);
        self.replace_transfer(cx, Some(transfer));
        self.after_input(cx, elections)
    }

    fn replace_transfer(&mut self, cx: &mut Context, next: Option<LeadershipTransfer>) {
        if let Some(before) = replace(&mut self.transfer, next) {
            before.fail(cx, Reason::Replaced);
        }
    }

    // Outputs

    pub fn has_output(&self, cx: &Context) -> bool {
        self.leadership.as_ref().is_some_and(|leadership| leadership.has_output(cx))
    }

    pub fn send(&mut self, cx: &mut Context) {
        if let Some(leadership) = &mut self.leadership {
            leadership.send(cx, &mut self.snapshot_sender, self.now);
        }
    }
}
