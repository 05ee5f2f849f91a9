use super::{Change, Guard, Journal, Log, LogChange, Raft};
use crate::{Name, Result};

/// The results of one step.
#[must_use]
pub struct Ready<T = ()> {
    pub response: T,
    /// Whether a snapshot has replaced the log.
    pub has_snapshot: bool,
    pub log: Option<LogChange>,
}

impl<T> Ready<Result<T>> {
    /// Fails if the step has failed.
    pub fn transpose(self) -> Result<Ready<T>> {
        Ok(Ready { response: self.response?, has_snapshot: self.has_snapshot, log: self.log })
    }
}

/// A server's Raft state, with its promises and its unpersisted changes.
pub struct RaftNode {
    /// Run its actions only through [`RaftNode::after`].
    pub raft: Raft,
    pub guard: Guard,
    pub journal: Journal,
    handed_out: u64,
}

impl RaftNode {
    /// Starts from a complete state. The server may have promised not to vote until the time `promise`.
    pub fn restart(id: Name, state: Change, promise: u64, applied_index: u64) -> RaftNode {
        let log = Log::new(state.prefix, &state.log.entries);
        RaftNode {
            guard: Guard::resume(promise),
            journal: Journal::new(&log),
            handed_out: applied_index.max(log.snapshot().index),
            raft: Raft::restart(id, state.term, state.voted_for, log),
        }
    }

    /// Runs an action, and records what it has changed.
    pub fn after<T>(&mut self, action: impl FnOnce(&mut Raft) -> T) -> Ready<T> {
        let RaftNode { raft, journal, .. } = self;
        let (term, voted_for) = (raft.term(), raft.voted_for().cloned());
        let (base_index, last_index) = (raft.log().snapshot().index, raft.log().last_index());
        let response = action(raft);

        if term != raft.term() || voted_for.as_ref() != raft.voted_for() {
            journal.add_hard_state();
        }
        let has_snapshot = raft.log().snapshot().index != base_index;
        if has_snapshot {
            journal.add_snapshot();
        }
        let log = raft.take_log_change().map(|from| LogChange::suffix(raft.log(), from));
        if let Some(log) = &log {
            journal.add_log(log, last_index, raft.is_leader());
        }
        self.handed_out = self.handed_out.max(raft.surely_committed());
        Ready { response, has_snapshot, log }
    }

    /// The last index that was ever committed, skipped as applied, or compacted. It never decreases.
    pub fn handed_out(&self) -> u64 {
        self.handed_out
    }
}
