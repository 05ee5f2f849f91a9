use super::{Packet, Save};
use crate::{Answer, Name, Status};
use std::sync::Arc;

/// What a server asks its caller to do, in the order of these fields.
#[derive(Debug)]
pub struct Output {
    /// Begin to write it, and call [`crate::Server::saved`] once it is durable. Nothing else waits for it.
    pub save: Option<Save>,
    pub packets: Vec<Packet>,
    /// The snapshot that replaces the state machine, after the index that this has then reached.
    pub restore: Option<(u64, Name)>,
    pub commands: Vec<Command>,
    /// The index that the state machine has reached after this Output.
    pub applied_index: u64,
    pub answers: Vec<Answer>,
    pub unused_snapshots: Vec<Name>,
    /// Whether another server waits for a snapshot: make one, and call [`crate::Server::offer_snapshot`].
    pub wants_snapshot: bool,
    /// There is one if the role, term, leader or voters have changed, or the state of a follower.
    pub status: Option<Status>,
}

/// A committed command. Indexes rise, with gaps.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Command {
    pub index: u64,
    pub bytes: Arc<[u8]>,
}
