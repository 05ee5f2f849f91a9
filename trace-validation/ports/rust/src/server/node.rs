use super::configurations::Configurations;
use super::durability_gate::DurabilityGate;
use super::lease_clock::LeaseClock;
use super::log_sizes::LogSizes;
use super::outbox::Outbox;
use super::save_builder::SaveBuilder;
use super::snapshots::Snapshots;
use super::{Body, Builder, Command, CompactedPrefix, Outcome, Packet, Save};
use crate::core::{Guard, Log, Payload, Raft, Voters};
use crate::{trust, Name, Result};

/// The core and the components that consume its results, like Java's `GuardedNode`. The other components borrow it.
pub struct Node {
    pub settings: Builder,
    /// Change it only through [`Node::step`].
    pub raft: Raft,
    pub guard: Guard,
    pub clock: LeaseClock,
    pub saves: SaveBuilder,
    pub gate: DurabilityGate,
    pub outbox: Outbox,
    pub snapshots: Snapshots,
    pub configurations: Configurations,
    pub sizes: LogSizes,
    /// The last index delivered to the outbox, skipped as applied, or compacted. It never decreases.
    handed_out: u64,
}

impl Node {
    pub fn new(settings: Builder, state: &Save, applied_index: u64) -> Node {
        let log = Log::new(state.prefix.snapshot.clone(), &state.entries);
        let mut outbox = Outbox::new(&state.owner, applied_index);
        let mut node = Node {
            raft: Raft::restart(settings.id.clone(), state.term, state.voted_for.clone(), log),
            guard: Guard::resume(state.promise),
            clock: LeaseClock::new(settings.leases.clone(), state.promise),
            saves: SaveBuilder::new(state),
            gate: DurabilityGate::new(settings.max_election_timeout, state),
            snapshots: Snapshots::new(state, &mut outbox),
            outbox,
            configurations: Configurations::new(&state.prefix),
            sizes: LogSizes::new(state.prefix.index()),
            handed_out: applied_index.max(state.snapshot.index),
            settings,
        };
        node.configurations.on_log_change(state.from, &state.entries);
        node.sizes.on_log_change(state.from, &state.entries);
        node.save_promise();
        node
    }

    // Steps of the core

    /// Steps the core, and forwards its state changes and committed entries.
    pub fn step<T>(&mut self, step: impl FnOnce(&mut Raft) -> T) -> T {
        let result = self.step_without_commit(step);
        self.advance_durable_commit();
        result
    }

    pub fn step_without_commit<T>(&mut self, step: impl FnOnce(&mut Raft) -> T) -> T {
        let (term, voted_for, last_index) = (self.term(), self.raft.voted_for().cloned(), self.last_index());
        let result = step(&mut self.raft);
        if term != self.term() || voted_for.as_ref() != self.raft.voted_for() {
            self.save_with_fence();
        }
        if let Some(from) = self.raft.take_log_change() {
            self.log_changed(from, last_index);
        }
        self.hand_out();
        result
    }

    /// Records a log change. A truncation, or a leader's own no-op or configuration entry, must be durable before
    /// sending.
    fn log_changed(&mut self, from: u64, last_index_before: u64) {
        let entries = self.raft.log().between(from - 1, self.last_index());
        self.configurations.on_log_change(from, entries);
        self.sizes.on_log_change(from, entries);
        self.saves.log_changed(from);
        if from <= last_index_before || (self.raft.is_leader() && !entries[0].is_command()) {
            self.fence();
        }
    }

    fn hand_out(&mut self) {
        self.handed_out = self.handed_out.max(self.raft.log().snapshot().index);
        while self.handed_out < self.raft.commit_index() {
            self.handed_out += 1;
            if let Payload::Command(bytes) = &self.raft.log().at(self.handed_out).payload {
                self.outbox.commands.push(Command { index: self.handed_out, bytes: bytes.clone() });
            }
        }
    }

    /// Advances `durable_commit_index` to the last entry that is committed and, with asynchronous writes, on the local
    /// disk.
    pub fn advance_durable_commit(&mut self) {
        if self.gate.is_open() {
            self.outbox.commit_to(self.handed_out.min(self.gate.durable_index));
        }
    }

    /// Fails if a leader's entry conflicts with a committed one. The core makes the same check, but only up to its own
    /// commit index, which resets to 0 on restart and when CheckQuorum fails.
    pub fn check_against_committed(&self, term: u64, index: u64, entry_term: u64) -> Result<()> {
        let log = self.raft.log();
        let is_committed = log.snapshot().index < index && index <= self.durable_commit_index().min(self.last_index());
        let may_differ = term < self.term() || !is_committed;
        trust(may_differ || log.has_term(index, entry_term), "a leader contradicts a committed entry")
    }

    pub fn append(&mut self, payload: Payload) {
        self.step(|raft| raft.append(payload));
    }

    pub fn step_down(&mut self) {
        self.raft.step_down();
        self.fence();
    }

    /// Sends a packet in the current term.
    pub fn send(&mut self, to: &Name, body: Body) -> &Packet {
        self.outbox.send(self.raft.term(), to, body)
    }

    // Leases

    /// Reads the lease clock, and fails if it has gone backwards. If the server restarted with a shorter lease
    /// duration, this also schedules a write of that duration once the old leases have expired.
    pub fn read_clock(&mut self) -> Result<u64> {
        let now = self.clock.now()?;
        self.save_promise();
        Ok(now)
    }

    pub fn holds_lease(&self, now: u64) -> bool {
        self.clock.has_leases() && self.gate.is_open() && self.guard.holds_lease(&self.raft, self.clock.drift(), now)
    }

    /// Completes a read immediately if this leader holds a lease. Returns whether it did.
    pub fn try_lease_read(&mut self, request: u64) -> Result<bool> {
        if !self.clock.has_leases() {
            return Ok(false);
        }
        let now = self.read_clock()?;
        let holds_lease = self.holds_lease(now);
        if holds_lease {
            self.outbox.answer_as_leader(request, Outcome::Done(self.durable_commit_index()));
        }
        Ok(holds_lease)
    }

    /// Releases the lease and tells the successor to campaign. After stepping down, this sends nothing unless the lease
    /// was released beforehand.
    pub fn send_timeout_now(&mut self, successor: &Name) {
        self.guard.release(&self.raft);
        if self.guard.released_term() == self.term() {
            self.send(successor, Body::TimeoutNow);
        }
    }

    // The state

    pub fn id(&self) -> &Name {
        self.raft.id()
    }

    pub fn term(&self) -> u64 {
        self.raft.term()
    }

    pub fn last_index(&self) -> u64 {
        self.raft.log().last_index()
    }

    /// The highest index that is committed and, with asynchronous writes, on the local disk. It never decreases. The
    /// server uses it instead of the core's commit index, which counts a leader's unpersisted entries and resets to 0
    /// when CheckQuorum fails.
    pub fn durable_commit_index(&self) -> u64 {
        self.outbox.durable_commit_index
    }

    pub fn has_committed_in_term(&self) -> bool {
        self.raft.log().term_at(self.durable_commit_index()) == self.term()
    }

    /// Whether the entry with this term and index is committed and, with asynchronous writes, on the local disk.
    pub fn is_committed(&self, term: u64, index: u64) -> bool {
        let log = self.raft.log();
        let committed = log.snapshot().index + 1..=self.durable_commit_index().min(self.raft.commit_index());
        committed.contains(&index) && log.term_at(index) == term
    }

    pub fn prefix_at(&self, index: u64) -> CompactedPrefix {
        self.configurations.prefix_at(index, self.raft.log().term_at(index))
    }

    pub fn voters(&self) -> &Voters {
        self.raft.voters()
    }

    pub fn is_voter(&self) -> bool {
        self.voters().include(self.id())
    }
}
