use super::elections::Elections;
use super::leadership::Leadership;
use super::leadership_transfer::LeadershipTransfer;
use super::snapshot_sender::SnapshotSender;
use super::{Body, FollowerState, Node, Outcome, Packet, Reason};
use crate::{Name, Names, Result};
use std::collections::BTreeMap;
use std::mem::replace;

/// Begins and ends a [`Leadership`] with the core's, and gives it the requests. Without one, it refuses them.
#[derive(Default)]
pub struct LeaderSide {
    pub leadership: Option<Leadership>,
    pub transfer: Option<LeadershipTransfer>,
    pub sender: SnapshotSender,
    /// The ticks since the start.
    pub now: u64,
}

fn refuse(node: &mut Node, elections: &Elections, request: u64, reason: Reason) -> Result<()> {
    let leader = elections.leader(node);
    node.outbox.answer(request, Outcome::Refused(reason), leader);
    Ok(())
}

impl LeaderSide {
    pub fn follower_states(&self, node: &Node) -> BTreeMap<Name, FollowerState> {
        let states = |leadership: &Leadership| leadership.followers.by_name(|each| each.public_state(node, self.now));
        self.leadership.as_ref().map(states).unwrap_or_default()
    }

    /// False if another entry would cost a successor its election.
    fn may_append(&self) -> bool {
        !self.transfer.as_ref().is_some_and(LeadershipTransfer::has_asked)
    }

    // Inputs

    pub fn tick(&mut self, node: &mut Node, elections: &Elections) {
        self.now += 1;
        let may_append = self.may_append();
        let Some(leadership) = &mut self.leadership else { return };
        if let Some(transfer) = &mut self.transfer {
            transfer.tick(node, &leadership.followers, self.now);
        }
        if leadership.has_quorum(node, self.now) {
            leadership.tick(node, elections, &self.sender, self.now, may_append);
        } else {
            node.step_down();
        }
    }

    /// Handles a packet that is meant for a leader.
    pub fn handle(&mut self, node: &mut Node, packet: &Packet) -> Result<()> {
        match packet.body {
            // Before a crash, the server may have sent entries that it had not saved.
            Body::AppendResponse { .. } if self.leadership.is_none() && packet.term <= node.term() => {}
            Body::AppendResponse { message, .. } => {
                node.step(|raft| raft.handle_append_response(packet.term, &packet.from, message))?;
            }
            Body::ConfirmResponse(m) => node.guard.confirmed(&node.raft, packet.term, &packet.from, m),
            _ => {}
        }
        if let Some(leadership) = &mut self.leadership {
            leadership.handle(node, &mut self.sender, packet, self.now);
        }
        Ok(())
    }

    pub fn update_followers(&mut self, node: &Node, elections: &Elections) {
        if let Some(leadership) = &mut self.leadership {
            leadership.update_followers(node, elections, &self.sender, self.now);
        }
    }

    pub fn offer_snapshot(&mut self, node: &mut Node, index: u64, name: &Name) {
        if let Some(leadership) = &mut self.leadership {
            leadership.offer_snapshot(node, &mut self.sender, index, name, self.now);
        }
        self.sender.answered();
    }

    /// Drops the entries behind the snapshot that no follower is to get, from this leader or as a later one.
    pub fn trim_tail(&mut self, node: &mut Node) {
        match &mut self.leadership {
            Some(leadership) => leadership.followers.trim_tail(node, self.now),
            None => node.trim_tail(u64::MAX, node.settings.kept_tail_bytes()),
        }
    }

    /// Draws the consequences of an input.
    pub fn settle(&mut self, node: &mut Node, elections: &mut Elections) -> Result<()> {
        if let Some(mut leadership) = self.leadership.take() {
            if leadership.settle(node, self.now, self.may_append())? {
                self.leadership = Some(leadership);
            } else {
                leadership.end(node, elections.leader(node));
                elections.reset_timer();
            }
        }
        if self.leadership.is_none() && node.raft.is_leader() {
            self.leadership = Some(Leadership::new(node));
            elections.reset_timer();
            self.update_followers(node, elections);
        }
        let followers = self.leadership.as_ref().map(|leadership| &leadership.followers);
        self.transfer.take_if(|transfer| transfer.settle(node, followers, self.now));
        Ok(())
    }

    // Requests

    pub fn propose(&mut self, node: &mut Node, elections: &mut Elections, request: u64, command: &[u8]) -> Result<()> {
        let Some(leadership) = &mut self.leadership else { return refuse(node, elections, request, Reason::NotLeader) };
        let is_refused = |transfer: &LeadershipTransfer| transfer.refuses_writes(node, &leadership.followers, self.now);
        if leadership.is_leaving || self.transfer.as_ref().is_some_and(is_refused) {
            return refuse(node, elections, request, Reason::Transferring);
        }
        let committed = node.commit_index();
        leadership.writes.add(node, request, command, self.now);
        if node.commit_index() > committed {
            self.settle(node, elections)?;
        }
        Ok(())
    }

    pub fn read(&mut self, node: &mut Node, elections: &Elections, request: u64) -> Result<()> {
        match &mut self.leadership {
            Some(leadership) => leadership.reads.add(node, request, self.now),
            None => refuse(node, elections, request, Reason::NotLeader),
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
        // The request may become a read, which must not fail after it has changed anything.
        node.read_clock()?;
        let Some(leadership) = &mut self.leadership else { return refuse(node, elections, request, Reason::NotLeader) };
        if self.transfer.is_some() {
            return refuse(node, elections, request, Reason::Transferring);
        }
        if leadership.changes.add(node, request, expected, voters, self.now) {
            leadership.ask_for_responses(node);
        }
        self.update_followers(node, elections);
        self.settle(node, elections)
    }

    pub fn transfer(
        &mut self,
        node: &mut Node,
        elections: &mut Elections,
        request: u64,
        successor: Name,
    ) -> Result<()> {
        let may_append = self.may_append();
        let Some(leadership) = &mut self.leadership else { return refuse(node, elections, request, Reason::NotLeader) };
        if !may_append {
            return refuse(node, elections, request, Reason::Transferring);
        } else if successor == *node.id() {
            self.replace_transfer(node, None);
            return self.read(node, elections, request);
        } else if leadership.followers.named(&successor).is_none() || !node.voters().include(&successor) {
            return refuse(node, elections, request, Reason::NotAVoter);
        }
        leadership.ask_for_responses(node);
        let transfer = LeadershipTransfer::new(node, successor, request, self.now);
        self.replace_transfer(node, Some(transfer));
        self.settle(node, elections)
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
            leadership.send(node, &mut self.sender, self.now);
        }
    }
}
