use super::{Envelope, Reason};
use crate::core::Entry;
use crate::Name;

/// What the caller may do now, in this order.
pub struct Effects {
    pub packets: Vec<Envelope>,
    pub restore: Option<Restore>,
    /// The consecutive entries to apply, which end at `applied_index`.
    pub entries: Vec<Entry>,
    /// The state machine's index after the restore and the entries.
    pub applied_index: u64,
    pub replies: Vec<Reply>,
}

/// A snapshot to load into the state machine.
pub struct Restore {
    pub name: Name,
    pub index: u64,
    /// The leader that sent it; None for the local snapshot at startup.
    pub leader: Option<Name>,
}

/// How a request has ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Reply {
    pub request: u64,
    pub outcome: Outcome,
    /// Only a hint.
    pub leader: Option<Name>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Outcome {
    /// It has taken effect. The index is a write's own, or else one that the state machine has reached.
    Done(u64),
    /// It has had no effect, and never will.
    Refused(Reason),
    /// It may have taken effect, or may do so later.
    Unknown(Reason),
}
