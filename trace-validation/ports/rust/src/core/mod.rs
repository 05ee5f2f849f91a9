//! What the server uses of the core. The core's own timers and AppendEntries are left out: the server has others.

#[deny(clippy::arithmetic_side_effects)]
mod guard;
#[deny(clippy::arithmetic_side_effects)]
mod journal;
mod log;
mod raft;
mod raft_node;
mod voters;

pub use guard::{Confirm, Guard, Round};
pub use journal::{Change, Journal, LogChange};
pub use log::{Entry, LastEntry, Log, Payload, Snapshot};
pub use raft::{AppendEntries, AppendResponse, Raft};
pub use raft_node::{RaftNode, Ready};
pub use voters::Voters;
