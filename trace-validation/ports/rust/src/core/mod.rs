//! What the server uses of the core. The core's own timers and AppendEntries are left out: the server has others.

mod guard;
mod log;
mod raft;
mod voters;

pub use guard::{Confirm, Guard, Round};
pub use log::{Entry, LastEntry, Log, Payload, Snapshot};
pub use raft::{AppendEntries, AppendResponse, Raft};
pub use voters::Voters;
