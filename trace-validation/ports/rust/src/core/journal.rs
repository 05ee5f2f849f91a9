use super::{Entry, Log, Raft, Snapshot};
use crate::exact::{add_exact, subtract_exact};
use crate::Name;

/// Entries that replace the log from an index on.
pub struct LogChange {
    pub from: u64,
    pub entries: Vec<Entry>,
}

impl LogChange {
    pub(super) fn suffix(log: &Log, from: u64) -> LogChange {
        LogChange { from, entries: log.between(subtract_exact(from, 1), log.last_index()).to_vec() }
    }
}

/// One atomic write.
pub struct Change {
    pub term: u64,
    pub voted_for: Option<Name>,
    /// The compacted log prefix, which is no longer persisted.
    pub prefix: Snapshot,
    pub log: LogChange,
}

/// Batches a node's unpersisted changes into one atomic write.
pub struct Journal {
    /// The log is unchanged up to this index since the last write.
    unchanged: u64,
    is_due: bool,
    has_fence: bool,
}

impl Journal {
    pub(super) fn new(log: &Log) -> Journal {
        Journal { unchanged: log.last_index(), is_due: false, has_fence: false }
    }

    pub(super) fn add_hard_state(&mut self) {
        self.is_due = true;
        self.has_fence = true;
    }

    pub(super) fn add_snapshot(&mut self) {
        *self = Journal { unchanged: 0, is_due: true, has_fence: true };
    }

    /// `last_index` is the last log index before the change. A leader appends one entry per step.
    pub(super) fn add_log(&mut self, log: &LogChange, last_index: u64, leads: bool) {
        self.is_due = true;
        self.unchanged = self.unchanged.min(subtract_exact(log.from, 1));
        self.has_fence |= log.from <= last_index || (leads && !log.entries[0].is_command());
    }

    /// Whether the term, vote or log have changed since the last [`Journal::take`].
    pub fn is_due(&self) -> bool {
        self.is_due
    }

    /// Whether such a change must be durable before any message is sent: a new term or vote, a truncation, an installed
    /// snapshot, or a leader's own no-op or configuration entry.
    pub fn has_fence(&self) -> bool {
        self.has_fence
    }

    /// Returns all changes since the last call. The entries up to `index` no longer need to be persisted.
    pub fn take(&mut self, raft: &Raft, index: u64, wants_whole: bool) -> Change {
        let after = if wants_whole { index } else { self.unchanged.max(index) };
        *self = Journal::new(raft.log());
        Change {
            term: raft.term(),
            voted_for: raft.voted_for().cloned(),
            prefix: raft.log().snapshot_at(index),
            log: LogChange::suffix(raft.log(), add_exact(after, 1)),
        }
    }
}
