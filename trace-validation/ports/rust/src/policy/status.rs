use super::{Context, Policy};
use crate::server::kernel::Reads;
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

impl Policy {
    /// Returns what the server knows now.
    pub fn status(&self, cx: &Context) -> Status {
        let leader_side = &self.leader_side;
        let leadership = leader_side.leadership.as_ref();
        let joint_target = cx.configurations.is_joint().then(|| cx.configurations.target());
        Status {
            role: Self::role(cx),
            term: cx.node().term(),
            leader: self.elections.leader(cx),
            voters: cx.configurations.outgoing().clone(),
            next_voters: joint_target.or_else(|| leadership?.membership.target()).cloned(),
            commit_index: cx.node().durable_commit_index(),
            applied_index: cx.kernel.outbox().applied_index(),
            last_index: cx.node().last_index(),
            snapshot_index: cx.disk().snapshot().index,
            snapshot: cx.disk().snapshot().name.clone(),
            match_indexes: leadership.map(|it| it.followers.by_name(|each| each.match_index)).unwrap_or_default(),
            followers: leader_side.follower_states(cx),
            awaited_servers: leadership
                .map(|it| it.membership.awaited(cx, &it.followers, leader_side.now))
                .unwrap_or_default(),
            has_lease: Reads::peek_lease(&cx.kernel),
            successor: leader_side.transfer.as_ref().map(|transfer| transfer.successor.clone()),
        }
    }

    fn role(cx: &Context) -> Role {
        if cx.node().is_rejoining() {
            Role::Rejoining
        } else if cx.node().is_leader() {
            Role::Leader
        } else if cx.node().is_candidate() {
            Role::Candidate
        } else {
            Role::Follower
        }
    }
}
