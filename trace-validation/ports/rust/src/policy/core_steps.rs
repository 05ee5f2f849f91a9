//! Makes the policy's kernel calls that step the core. After each one, it updates the log sizes and the configurations.
//! The rest of the policy never handles a [`Ready`].

use super::log_sizes::LogSizes;
use super::{Configurations, Context};
use crate::core::{AppendResponse, Entry, Ready, Voters};
use crate::server::kernel::{Body, CompactedPrefix, Following, Leading, Received, SnapshotStore, Votes, Writes};
use crate::{Name, Names, Result};

impl Context {
    /// Returns whether an election has started.
    pub fn campaign(&mut self, order: Option<&Received>, peers: &Names) -> Result<bool> {
        let Some(ready) = Votes::campaign(&mut self.kernel, order, peers)? else { return Ok(false) };
        self.after_step(ready);
        Ok(true)
    }

    /// Returns whether the vote is granted, or None if the request is ignored.
    pub fn vote(&mut self, packet: &Received) -> Result<Option<bool>> {
        Ok(Votes::vote(&mut self.kernel, packet)?.map(|ready| self.after_step(ready)))
    }

    pub fn count_vote(&mut self, packet: &Received) {
        if let Some(ready) = Votes::count(&mut self.kernel, packet) {
            self.after_step(ready);
        }
    }

    pub fn count_entries(&mut self, packet: &Received) -> Result<()> {
        if let Some(ready) = Leading::count(&mut self.kernel, packet)? {
            self.after_step(ready);
        }
        Ok(())
    }

    pub fn append(&mut self, packet: &Received) -> Result<AppendResponse> {
        let ready = Following::append(&mut self.kernel, packet)?;
        Ok(self.after_step(ready))
    }

    pub fn append_write(&mut self, request: u64, deadline: u64) {
        let ready = Writes::append(&mut self.kernel, request, deadline);
        self.after_step(ready);
    }

    pub fn change_voters(&mut self, next: Voters) {
        let ready = Leading::change_voters(&mut self.kernel, next);
        self.after_step(ready);
    }

    fn after_step<T>(&mut self, ready: Ready<T>) -> T {
        if let Some(log) = ready.log {
            self.on_log_change(log.from, &log.entries);
        }
        ready.response
    }

    pub(super) fn on_log_change(&mut self, from: u64, entries: &[Entry]) {
        self.configurations.on_log_change(from, entries);
        self.sizes.on_log_change(from, entries);
    }

    /// Returns whether the snapshot has replaced the log.
    pub fn install(&mut self, packet: &Received, prefix: &CompactedPrefix, name: &Name) -> Result<bool> {
        let ready = match packet.body {
            Body::Install { .. } => Following::install(&mut self.kernel, packet, name)?,
            _ => Following::use_snapshot(&mut self.kernel, packet, name)?,
        };
        if ready.has_snapshot {
            self.configurations = Configurations::new(prefix);
            self.sizes = LogSizes::new(prefix.index());
        }
        Ok(ready.has_snapshot)
    }

    pub fn trim_memory(&mut self) {
        SnapshotStore::trim_memory(&mut self.kernel);
        self.configurations.compact_to(self.node().base_index());
        self.sizes.compact_to(self.node().base_index());
    }
}
