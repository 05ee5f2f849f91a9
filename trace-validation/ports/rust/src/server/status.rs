use super::elections::Elections;
use super::{Node, Server};
use crate::core::Voters;
use crate::{Name, Names};
use std::collections::BTreeMap;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role {
    Follower,
    Candidate,
    Leader,
    Rejoining,
}

/// What a leader sees of a server to which it replicates.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FollowerState {
    KeepsUp,
    CatchesUp,
    NeedsSnapshot,
    Rejoining,
    Silent,
}

/// What a server knew at one moment. It is a hint, so never answer a client from it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Status {
    pub role: Role,
    pub term: u64,
    pub leader: Option<Name>,
    /// The current voters or, in joint consensus, the outgoing voters.
    pub voters: Names,
    /// The target voters of a membership change that is waiting to start or is in joint consensus.
    pub next_voters: Option<Names>,
    pub commit_index: u64,
    pub applied_index: u64,
    pub last_index: u64,
    pub snapshot_index: u64,
    pub snapshot: Option<Name>,
    pub match_indexes: BTreeMap<Name, u64>,
    pub followers: BTreeMap<Name, FollowerState>,
    /// The servers that a membership change is waiting for.
    pub awaited_servers: Names,
    pub has_lease: bool,
    pub successor: Option<Name>,
}

impl Server {
    /// Returns what the server knows now.
    pub fn status(&self) -> Status {
        let Server { node, leader_side, .. } = self;
        let leadership = leader_side.leadership.as_ref();
        let joint_target = node.configurations.is_joint().then(|| node.configurations.target());
        Status {
            role: self.role(),
            term: node.term(),
            leader: self.elections.leader(node),
            voters: node.configurations.outgoing().clone(),
            next_voters: joint_target.or_else(|| leadership?.membership.target()).cloned(),
            commit_index: node.durable_commit_index(),
            applied_index: node.outbox.applied_index,
            last_index: node.last_index(),
            snapshot_index: node.snapshots.latest.index,
            snapshot: node.snapshots.latest.name.clone(),
            match_indexes: leadership.map(|it| it.followers.by_name(|each| each.match_index)).unwrap_or_default(),
            followers: leader_side.follower_states(node),
            awaited_servers: leadership
                .map(|it| it.membership.awaited(node, &it.followers, leader_side.now))
                .unwrap_or_default(),
            has_lease: node.clock.peek().is_some_and(|now| node.holds_lease(now)),
            successor: leader_side.transfer.as_ref().map(|transfer| transfer.successor.clone()),
        }
    }

    fn role(&self) -> Role {
        if self.rejoining.is_some() {
            Role::Rejoining
        } else if self.node.raft.is_leader() {
            Role::Leader
        } else if self.node.raft.is_candidate() {
            Role::Candidate
        } else {
            Role::Follower
        }
    }
}

/// Detects when an output needs a new `Output::status`, without building a status for every output.
#[derive(Default)]
pub struct StatusChanges {
    // The values in the last status reported.
    term: u64,
    was_candidate: bool,
    leader: Option<Name>,
    voters: Option<Voters>,
    /// The followers' replication states as of the last tick.
    followers: BTreeMap<Name, FollowerState>,
    have_followers_changed: bool,
}

impl StatusChanges {
    pub fn tick(&mut self, states: BTreeMap<Name, FollowerState>) {
        self.have_followers_changed |= states != self.followers;
        self.followers = states;
    }

    pub fn has_output(&self, node: &Node, elections: &Elections) -> bool {
        self.have_followers_changed
            || self.term != node.term()
            || self.leader != elections.leader(node)
            || (self.was_candidate && !node.raft.is_candidate())
            || self.voters.as_ref() != Some(node.voters())
    }

    /// Returns whether the status has changed, and marks it as reported.
    pub fn take(&mut self, node: &Node, elections: &Elections) -> bool {
        if !self.has_output(node, elections) {
            return false;
        }
        self.term = node.term();
        self.was_candidate = node.raft.is_candidate();
        self.leader = elections.leader(node);
        self.voters = Some(node.voters().clone());
        self.have_followers_changed = false;
        true
    }
}
