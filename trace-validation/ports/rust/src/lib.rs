//! A whole Raft server without I/O: a port of Checked Raft's `RaftServer`. Begin with [`Server`].
//!
//! Files and types have the names of the Java classes, whose comments give the reasons for what they do. Comments that
//! begin with "As in Java" mark choices that only the comparison of bytes forces.
//!
//! The port supports every feature, and can share a cluster and records with Java servers, except for the old record
//! format 65. It is not published as a crate, and its API is unstable. As in Java, a forged packet with a valid
//! checksum can crash it, in this case with a panic. `cargo test` runs the vectors and unit tests, without a JVM.
//!
//! | Folder | Contents | In Java |
//! | --- | --- | --- |
//! | `core` | The log, the actions of `Raft.tla`, `Guard` and `Journal` | Proved |
//! | `server/kernel` | The safety kernel, with one file for each Java class | Proved |
//! | `server` | The API layer | Trusted |
//! | `codec` | The wire and disk formats | Trusted |
//! | `policy` | Timers, flow control, `PreVote` and log retention | Free to change |
//! | `bin/adapter` | The lockstep protocol, which you do not need to embed the server | |
//!
//! The structure differs from Java's where Rust calls for it:
//!
//! - Components hold no references to each other. `Kernel` owns its parts, so `controls.reads().enqueue(id)` becomes
//!   `Reads::enqueue(kernel, id)`. The policy's parts borrow one `Context` for each call.
//! - Visibility replaces `Controls`. Only `server` can report a fact to the kernel, such as a durable write, or create
//!   the `Received` packets that the kernel accepts.
//! - `Error::Invalid` replaces `IllegalArgumentException`, and `Error::Broken` replaces `IllegalStateException`. A
//!   violated precondition of the kernel panics. After `Broken` or a panic in a step, the server rejects further calls.
//! - An overflow in the kernel panics in every build profile, and Clippy rejects arithmetic operators there.
//! - Settings are plain fields, which are validated when a server is created or opened.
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
