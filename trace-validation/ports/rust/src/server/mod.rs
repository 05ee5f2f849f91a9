//! The server around the core.

mod builder;
mod configurations;
mod durability_gate;
mod elections;
mod follower_activity;
mod follower_progress;
mod follower_side;
mod inflight_window;
mod leader_side;
mod leadership;
mod leadership_transfer;
mod lease_clock;
mod log_sizes;
mod membership_changes;
mod node;
mod outbox;
mod output;
mod packet;
mod pending_reads;
mod pending_writes;
mod progress_tracker;
mod rejoining;
mod reorder_buffer;
mod response_buffer;
mod save;
mod save_builder;
mod snapshot_refs;
mod snapshot_sender;
mod snapshots;
mod status;

pub use builder::{Builder, Leases};
pub use output::{Answer, Command, Outcome, Output, Reason};
pub use packet::{Append, Body, Packet};
pub use save::{CompactedPrefix, Save, ServerIdentity, StoredSnapshot};
pub use status::{FollowerState, Role, Status};

use crate::{require, Error, Name, Names, Result};
use elections::Elections;
use follower_side::FollowerSide;
use leader_side::LeaderSide;
use node::Node;
use rejoining::Rejoining;
use status::StatusChanges;

/// A whole Raft server without I/O, from a [`Builder`]. Give it any number of inputs, then [`Server::take_output`] once
/// for all of them. Its caller has the duties that `impl/core/README.md` lists.
///
/// Each request returns a number, and a later [`Output`] has its [`Answer`].
pub struct Server {
    node: Node,
    elections: Elections,
    follower_side: FollowerSide,
    leader_side: LeaderSide,
    status_changes: StatusChanges,
    rejoining: Option<Rejoining>,
    last_request_id: u64,
}

impl Server {
    fn new(settings: Builder, state: &Save, applied_index: u64, rejoin_id: Option<Name>) -> Server {
        let mut node = Node::new(settings, state, applied_index);
        if rejoin_id.is_none() {
            // Forces a write at startup. Its fsync also flushes unsynced data that a killed process left in the same
            // file.
            node.save_with_fence();
        }
        Server {
            node,
            elections: Elections::default(),
            follower_side: FollowerSide::default(),
            leader_side: LeaderSide::default(),
            status_changes: StatusChanges::default(),
            rejoining: rejoin_id.map(Rejoining::new),
            last_request_id: 0,
        }
    }

    // Inputs

    /// Advances the timers. Call it at regular intervals, and do not make up for missed ticks.
    pub fn tick(&mut self) -> Result<()> {
        self.node.read_clock()?;
        if self.rejoining.is_some() {
            return Ok(());
        }
        self.node.gate.tick();
        self.follower_side.tick(&mut self.node)?;
        let was_leader = self.node.raft.is_leader();
        self.leader_side.tick(&mut self.node, &self.elections);
        if !was_leader {
            self.elections.tick(&mut self.node)?;
        }
        self.after_input()?;
        self.leader_side.trim_log(&mut self.node);
        self.status_changes.tick(self.leader_side.follower_states(&self.node));
        if self.node.gate.is_disk_stalled() {
            self.node.outbox.drop_packets();
        }
        Ok(())
    }

    /// Reports that the Save of an Output is durable. Never call this earlier: safety depends on it.
    pub fn saved(&mut self, save: &Save) -> Result<()> {
        self.node.gate.on_save_durable(save)?;
        self.node.advance_durable_commit();
        self.node.release_replaced_snapshots();
        self.after_input()
    }

    /// Handles a packet that has no snapshot.
    pub fn receive(&mut self, packet: &Packet) -> Result<()> {
        require(packet.snapshot().is_none(), "the packet needs the data of its snapshot")?;
        self.check_address(packet)?;
        match &mut self.rejoining {
            Some(rejoining) => rejoining.handle(&mut self.node, packet),
            None => self.handle(packet)?,
        }
        self.after_input()
    }

    /// Handles a packet that has a snapshot, once a whole copy of that is durable under a new name.
    pub fn receive_snapshot(&mut self, packet: &Packet, name: &Name) -> Result<()> {
        let Body::Install { prefix, leader_commit, .. } = &packet.body else {
            return Err(Error::Invalid("the packet has no snapshot"));
        };
        self.check_address(packet)?;
        self.node.snapshots.refs.add(prefix.index(), name)?;
        if self.rejoining.as_ref().is_some_and(|rejoining| !rejoining.accepts_snapshot(prefix.index())) {
            return Ok(());
        }
        self.rejoining = None;
        self.follower_side.install(&mut self.node, packet, prefix, *leader_commit, name)?;
        self.record_leader_contact(packet);
        if packet.term < self.node.term() {
            self.follower_side.keep_orphan(&mut self.node, prefix, name);
        }
        self.after_input()
    }

    /// Reports that sending a packet with a snapshot has ended, whether it arrived or not.
    pub fn report_snapshot(&mut self, packet: &Packet) -> Result<()> {
        require(
            packet.snapshot().is_some() && packet.from == *self.node.id(),
            "expected an own packet with a snapshot",
        )?;
        self.leader_side.snapshot_sender.on_transfer_ended(&mut self.node, packet, self.leader_side.now);
        Ok(())
    }

    /// Compacts the log up to a durable snapshot. Without a name, a persistent state machine takes its place.
    pub fn compact(&mut self, index: u64, name: Option<&Name>) -> Result<()> {
        self.add_snapshot(index, name)?;
        self.node.on_snapshot_taken(index, name.cloned());
        if let Some(name) = name {
            self.leader_side.offer_snapshot(&mut self.node, index, name);
        }
        self.leader_side.trim_log(&mut self.node);
        Ok(())
    }

    /// Answers [`Output::wants_snapshot`] with a snapshot that is only sent.
    pub fn offer_snapshot(&mut self, index: u64, name: &Name) -> Result<()> {
        self.add_snapshot(index, Some(name))?;
        self.leader_side.offer_snapshot(&mut self.node, index, name);
        Ok(())
    }

    fn add_snapshot(&mut self, index: u64, name: Option<&Name>) -> Result<()> {
        require(index <= self.node.outbox.applied_index, "no Output has handed out the snapshot's index")?;
        name.map_or(Ok(()), |name| self.node.snapshots.refs.add(index, name))
    }

    /// Asks for PreVotes now, without waiting for the election timeout.
    pub fn campaign(&mut self) -> Result<()> {
        self.node.read_clock()?;
        if !self.node.raft.is_leader() && self.rejoining.is_none() {
            self.elections.start_pre_vote(&mut self.node)?;
            self.after_input()?;
        }
        Ok(())
    }

    /// Replaces the set of learners, which is neither persisted nor replicated.
    pub fn set_learners(&mut self, learners: Names) {
        self.elections.learners = learners;
        self.leader_side.update_followers(&self.node, &self.elections);
    }

    // Requests

    /// Requests a write.
    pub fn propose(&mut self, command: &[u8]) -> Result<u64> {
        self.last_request_id += 1;
        self.leader_side.propose(&mut self.node, &mut self.elections, self.last_request_id, command)?;
        Ok(self.last_request_id)
    }

    /// Requests a linearizable read. When it is done, read the state machine.
    pub fn read_index(&mut self) -> Result<u64> {
        self.last_request_id += 1;
        self.leader_side.read(&mut self.node, &self.elections, self.last_request_id)?;
        Ok(self.last_request_id)
    }

    /// Requests a membership change. Given `expected`, it is rejected unless the current voters equal that or `voters`.
    pub fn change_voters(&mut self, expected: Option<&Names>, voters: Names) -> Result<u64> {
        require(!voters.is_empty(), "expected one voter or more")?;
        self.last_request_id += 1;
        self.leader_side.change_voters(&mut self.node, &mut self.elections, self.last_request_id, expected, voters)?;
        Ok(self.last_request_id)
    }

    /// Transfers leadership to another voter.
    pub fn transfer_leadership(&mut self, successor: Name) -> Result<u64> {
        self.last_request_id += 1;
        self.leader_side.transfer(&mut self.node, &mut self.elections, self.last_request_id, successor)?;
        Ok(self.last_request_id)
    }

    // Outputs

    /// Whether [`Server::take_output`] may return anything to do.
    pub fn has_output(&self) -> bool {
        let node = &self.node;
        let may_send = node.gate.is_open();
        node.outbox.has_output(may_send)
            || node.has_save()
            || (may_send && (self.follower_side.responses.has_output(node) || self.leader_side.has_output(node)))
            || node.snapshots.refs.may_have_unused
            || self.status_changes.has_output(node, &self.elections)
    }

    /// Returns the work produced by all inputs since the last call.
    pub fn take_output(&mut self) -> Output {
        let may_send = self.node.gate.is_open();
        if may_send {
            self.follower_side.responses.send(&mut self.node);
            self.leader_side.send(&mut self.node);
        }
        let save = self.node.take_save();
        let status = self.status_changes.take(&self.node, &self.elections).then(|| self.status());
        let unused_snapshots = self.node.snapshots.refs.take_unused();
        Output { save, status, unused_snapshots, ..self.node.outbox.take(may_send) }
    }

    fn check_address(&self, packet: &Packet) -> Result<()> {
        require(packet.to == *self.node.id(), "the packet is for another server")?;
        require(packet.cluster == self.node.outbox.cluster, "the packet comes from another cluster")
    }

    fn handle(&mut self, packet: &Packet) -> Result<()> {
        let Server { node, elections, follower_side, .. } = self;
        match &packet.body {
            Body::Append(append) => {
                follower_side.handle_append(node, packet, append)?;
                self.record_leader_contact(packet);
            }
            Body::UseSnapshot { snapshot, leader_commit } => {
                if follower_side.use_orphan(node, packet, snapshot, *leader_commit)? {
                    self.record_leader_contact(packet);
                }
            }
            &Body::Confirm(m) => follower_side.handle_confirm(node, packet, m)?,
            &Body::Vote { last, released, is_named } => {
                elections.handle_vote(node, packet, last, released, is_named)?
            }
            &Body::VoteResponse { granted, request } => Elections::handle_vote_response(node, packet, granted, request),
            &Body::PreVote(last) => elections.handle_pre_vote(node, packet, last)?,
            &Body::PreVoteResponse { granted } => elections.handle_pre_vote_response(node, packet, granted)?,
            Body::TimeoutNow => elections.handle_timeout_now(node, packet)?,
            _ => self.leader_side.handle(node, packet)?,
        }
        Ok(())
    }

    /// Resets the election timer if the leader's packet is from the current term.
    fn record_leader_contact(&mut self, packet: &Packet) {
        if packet.term == self.node.term() {
            self.elections.on_leader_contact();
        }
    }

    /// Reacts to role changes, and completes any requests whose outcome is now known.
    fn after_input(&mut self) -> Result<()> {
        self.leader_side.after_input(&mut self.node, &mut self.elections)?;
        self.follower_side.release_obsolete_orphan(&mut self.node);
        Ok(())
    }
}
