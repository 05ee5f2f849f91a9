//! A whole Raft server without I/O: a port of Checked Raft's `RaftServer`. Begin with [`Server`].
//!
//! Files and types have the names of the Java classes, whose comments give the reasons for what they do. Comments that
//! begin with "As in Java" mark choices that only the comparison of bytes forces.
#![forbid(unsafe_code)]

mod codec;
mod core;
mod exact;
mod name;
mod policy;
mod server;

pub use codec::Row;
pub use name::{Name, Names};
pub use policy::{FollowerState, Role, Status};
pub use server::kernel::{Outcome, Reason, Reply as Answer};
pub use server::{Builder, Command, Leases, Output, Packet, Save, Server};

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Error {
    /// An argument is wrong, and nothing has changed.
    Invalid(&'static str),
    /// Saved data is lost, or the clock is broken. The server has stopped for good.
    Broken(&'static str),
}

impl std::fmt::Display for Error {
    fn fmt(&self, f: &mut std::fmt::Formatter) -> std::fmt::Result {
        let (Error::Invalid(why) | Error::Broken(why)) = self;
        f.write_str(why)
    }
}

impl std::error::Error for Error {}

pub type Result<T> = std::result::Result<T, Error>;

/// Terms, indexes and times are below this.
const LIMIT: u64 = 1 << 59;

/// Refuses an argument.
fn require(holds: bool, otherwise: &'static str) -> Result<()> {
    holds.then_some(()).ok_or(Error::Invalid(otherwise))
}

/// Notices what no correct cluster does.
fn trust(holds: bool, otherwise: &'static str) -> Result<()> {
    holds.then_some(()).ok_or(Error::Broken(otherwise))
}
