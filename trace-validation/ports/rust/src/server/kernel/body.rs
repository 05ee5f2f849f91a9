use super::preconditions::wrong_packet;
use crate::core::{AppendEntries, AppendResponse, Confirm, LastEntry, Snapshot, Voters};
use crate::{require, Name, Names, Result};
use std::ops::Deref;

/// A body, with the fields that all message types have.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Envelope {
    pub term: u64,
    pub from: Name,
    pub to: Name,
    pub body: Body,
}

/// A packet that has really arrived. The policy can keep and copy one, but can neither create nor change it.
#[derive(Clone)]
pub struct Received(pub(in crate::server) Envelope);

impl Received {
    /// Panics unless this is an Append.
    pub fn as_append(&self) -> &Append {
        let Body::Append(append) = &self.body else { wrong_packet() };
        append
    }
}

impl Deref for Received {
    type Target = Envelope;

    fn deref(&self) -> &Envelope {
        &self.0
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Append {
    pub message: AppendEntries,
    pub attempt: u64,
    pub acknowledged: u64,
}

/// The payload of a packet, with one variant per message type.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Body {
    Vote { last: LastEntry, released: bool, is_named: bool },
    VoteResponse { granted: bool, request: Option<LastEntry> },
    Append(Append),
    AppendResponse { message: AppendResponse, attempt: u64 },
    Install { prefix: CompactedPrefix, leader_commit: u64, name: Name },
    PreVote(LastEntry),
    PreVoteResponse { granted: bool },
    TimeoutNow,
    Confirm(Confirm),
    ConfirmResponse(Confirm),
    Rejoin { rejoin_id: Name, barrier: u64 },
    Admit { rejoin_id: Name, barrier: u64 },
    HasSnapshot { index: u64 },
    UseSnapshot { snapshot: Snapshot, leader_commit: u64 },
}

impl Body {
    /// The sender's name for the snapshot of an Install.
    pub fn snapshot(&self) -> Option<&Name> {
        match self {
            Body::Install { name, .. } => Some(name),
            _ => None,
        }
    }
}

/// Metadata for the log prefix that compaction has discarded.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CompactedPrefix {
    pub snapshot: Snapshot,
    /// The voters at the snapshot index or, in joint consensus, the incoming voters.
    pub target: Names,
}

impl CompactedPrefix {
    pub fn new(snapshot: Snapshot, target: Names) -> Result<CompactedPrefix> {
        require(snapshot.voters.sets().contains(&target), "a snapshot's voters do not lead to its target")?;
        Ok(CompactedPrefix { snapshot, target })
    }

    /// Creates the metadata for a compacted log that still has the initial configuration.
    pub fn of(index: u64, term: u64, first_voters: &Names) -> CompactedPrefix {
        CompactedPrefix {
            snapshot: Snapshot { index, term, voters: Voters::of(first_voters) },
            target: first_voters.clone(),
        }
    }

    pub fn index(&self) -> u64 {
        self.snapshot.index
    }
}
