use super::elections::Elections;
use super::leadership::Leadership;
use super::leadership_transfer::LeadershipTransfer;
use super::snapshot_sender::SnapshotSender;
use super::{Body, FollowerState, Node, Outcome, Packet, Reason};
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

fn reject(node: &mut Node, elections: &Elections, request: u64, reason: Reason) -> Result<()> {
    let leader = elections.leader(node);
    node.outbox.answer(request, Outcome::Refused(reason), leader);
    Ok(())
}

impl LeaderSide {
    pub fn follower_states(&self, node: &Node) -> BTreeMap<Name, FollowerState> {
        let states = |leadership: &Leadership| leadership.followers.by_name(|each| each.public_state(node, self.now));
        self.leadership.as_ref().map(states).unwrap_or_default()
    }

    /// False after TimeoutNow has been sent, when a new entry would make the transfer target's log stale.
    fn may_append(&self) -> bool {
        !self.transfer.as_ref().is_some_and(LeadershipTransfer::has_sent_timeout_now)
    }

    // Inputs

    pub fn tick(&mut self, node: &mut Node, elections: &Elections) {
        self.now += 1;
        let may_append = self.may_append();
        let Some(leadership) = &mut self.leadership else { return };
        if let Some(transfer) = &mut self.transfer {
            transfer.tick(node, &leadership.followers, self.now);
        }
        if leadership.is_quorum_active(node, self.now) {
            leadership.tick(node, elections, &self.snapshot_sender, self.now, may_append);
        } else {
            node.step_down();
        }
    }

    /// Handles a packet from a follower.
    pub fn handle(&mut self, node: &mut Node, packet: &Packet) -> Result<()> {
        match packet.body {
            // A former leader may have sent entries and crashed before persisting them.
            Body::AppendResponse { .. } if self.leadership.is_none() && packet.term <= node.term() => {}
            Body::AppendResponse { message, .. } => {
                node.step(|raft| raft.handle_append_response(packet.term, &packet.from, message))?;
            }
            Body::ConfirmResponse(m) => node.guard.confirmed(&node.raft, packet.term, &packet.from, m),
            _ => {}
        }
        if let Some(leadership) = &mut self.leadership {
            leadership.handle(node, &mut self.snapshot_sender, packet, self.now);
        }
        Ok(())
    }

    pub fn update_followers(&mut self, node: &Node, elections: &Elections) {
        if let Some(leadership) = &mut self.leadership {
            leadership.update_followers(node, elections, &self.snapshot_sender, self.now);
        }
    }

    pub fn offer_snapshot(&mut self, node: &mut Node, index: u64, name: &Name) {
        if let Some(leadership) = &mut self.leadership {
            leadership.offer_snapshot(node, &mut self.snapshot_sender, index, name, self.now);
        }
        self.snapshot_sender.clear_requests();
    }

    /// Discards log entries that the latest snapshot covers, except those retained for lagging followers. Non-leaders
    /// retain some too, in case they are elected.
    pub fn trim_log(&mut self, node: &mut Node) {
        match &mut self.leadership {
            Some(leadership) => leadership.followers.trim_log(node, self.now),
            None => node.trim_log(u64::MAX, node.settings.kept_tail_bytes()),
        }
    }

    /// Reacts to winning or losing leadership, and completes any requests whose outcome is now known.
    pub fn after_input(&mut self, node: &mut Node, elections: &mut Elections) -> Result<()> {
        if let Some(mut leadership) = self.leadership.take() {
            if leadership.after_input(node, self.now, self.may_append())? {
                self.leadership = Some(leadership);
            } else {
                leadership.on_step_down(node, elections.leader(node));
                elections.reset_timer();
            }
        }
        if self.leadership.is_none() && node.raft.is_leader() {
            self.leadership = Some(Leadership::new(node));
            elections.reset_timer();
            self.update_followers(node, elections);
        }
        let followers = self.leadership.as_ref().map(|leadership| &leadership.followers);
        self.transfer.take_if(|transfer| transfer.after_input(node, followers, self.now));
        Ok(())
    }

    // Requests

    pub fn propose(&mut self, node: &mut Node, elections: &mut Elections, request: u64, command: &[u8]) -> Result<()> {
        let Some(leadership) = &mut self.leadership else { return reject(node, elections, request, Reason::NotLeader) };
        let is_refused = |transfer: &LeadershipTransfer| transfer.blocks_writes(node, &leadership.followers, self.now);
        if leadership.is_being_removed || self.transfer.as_ref().is_some_and(is_refused) {
            return reject(node, elections, request, Reason::Transferring);
        }
        let committed = node.durable_commit_index();
        leadership.writes.add(node, request, command, self.now);
        if node.durable_commit_index() > committed {
            self.after_input(node, elections)?;
        }
        Ok(())
    }

    pub fn read(&mut self, node: &mut Node, elections: &Elections, request: u64) -> Result<()> {
        match &mut self.leadership {
            Some(leadership) => leadership.reads.add(node, request, self.now),
            None => reject(node, elections, request, Reason::NotLeader),
        }
    }

    pub fn change_voters(
        &mut self,
        node: &mut Node,
        elections: &mut Elections,
        request: u64,
        expected: Option<&Names>,
        voters: Names,
    ) -> Result<()> {
        // A membership change to the current voters is served as a linearizable read, which needs the lease clock.
        // Check the clock first, so that a failure leaves the state unchanged.
        node.read_clock()?;
        let Some(leadership) = &mut self.leadership else { return reject(node, elections, request, Reason::NotLeader) };
        if self.transfer.is_some() {
            return reject(node, elections, request, Reason::Transferring);
        }
        if leadership.membership.add(node, request, expected, voters, self.now) {
            leadership.recheck_followers(node);
        }
        self.update_followers(node, elections);
        self.after_input(node, elections)
    }

    pub fn transfer(
        &mut self,
        node: &mut Node,
        elections: &mut Elections,
        request: u64,
        successor: Name,
    ) -> Result<()> {
        let may_append = self.may_append();
        let Some(leadership) = &mut self.leadership else { return reject(node, elections, request, Reason::NotLeader) };
        if !may_append {
            return reject(node, elections, request, Reason::Transferring);
        } else if successor == *node.id() {
            self.replace_transfer(node, None);
            return self.read(node, elections, request);
        } else if leadership.followers.get(&successor).is_none() || !node.voters().include(&successor) {
            return reject(node, elections, request, Reason::NotAVoter);
        }
        leadership.recheck_followers(node);
        let transfer = LeadershipTransfer::new(node, successor, request, self.now);
        self.replace_transfer(node, Some(transfer));
        self.after_input(node, elections)
    }

    fn replace_transfer(&mut self, node: &mut Node, next: Option<LeadershipTransfer>) {
        if let Some(before) = replace(&mut self.transfer, next) {
            before.fail(node, Reason::Replaced);
        }
    }

    // Outputs

    pub fn has_output(&self, node: &Node) -> bool {
        self.leadership.as_ref().is_some_and(|leadership| leadership.has_output(node))
    }

    pub fn send(&mut self, node: &mut Node) {
        if let Some(leadership) = &mut self.leadership {
            leadership.send(node, &mut self.snapshot_sender, self.now);
        }
    }
}
