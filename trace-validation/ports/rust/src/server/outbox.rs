use super::{Answer, Body, Command, Outcome, Output, Packet, Reason, ServerIdentity};
use crate::Name;
use std::mem::take;

pub struct Restore {
    pub index: u64,
    pub name: Name,
    /// The leader that sent the snapshot; None for the local snapshot at startup.
    pub leader: Option<Name>,
}

/// Accumulates the outgoing packets, committed commands and client responses for the next `Output`. Committed commands
/// are held back until they are also durable on this server.
pub struct Outbox {
    pub cluster: u32,
    id: Name,
    packets: Vec<Packet>,
    /// The committed commands above `applied_index`, in log order.
    pub commands: Vec<Command>,
    answers: Vec<Answer>,
    /// The client responses for committed writes. Each must be delivered in the same `Output` as its command.
    write_answers: Vec<Answer>,
    restore: Option<Restore>,
    /// A snapshot to restore once the server's state is durable. [`Outbox::commit_to`] moves it to `restore`.
    pub pending_restore: Option<Restore>,
    pub wants_snapshot: bool,
    pub applied_index: u64,
    pub durable_commit_index: u64,
}

impl Outbox {
    pub fn new(owner: &ServerIdentity, applied_index: u64) -> Outbox {
        Outbox {
            cluster: owner.cluster(),
            id: owner.id.clone(),
            packets: Vec::new(),
            commands: Vec::new(),
            answers: Vec::new(),
            write_answers: Vec::new(),
            restore: None,
            pending_restore: None,
            wants_snapshot: false,
            applied_index,
            durable_commit_index: applied_index,
        }
    }

    pub fn send(&mut self, term: u64, to: &Name, body: Body) -> &Packet {
        self.packets.push(Packet { cluster: self.cluster, term, from: self.id.clone(), to: to.clone(), body });
        &self.packets[self.packets.len() - 1]
    }

    /// Drops the queued packets, which is safe because Raft tolerates message loss. Snapshot packets are kept, because
    /// the server waits for the application to report their transfer.
    pub fn drop_packets(&mut self) {
        self.packets.retain(|packet| packet.snapshot().is_some());
    }

    /// Releases the commands up to `index`, and any pending snapshot, to the state machine. Commands that the snapshot
    /// covers are never applied here and produce no result, so their writes fail with an unknown outcome.
    pub fn commit_to(&mut self, index: u64) {
        if let Some(next) = self.pending_restore.take() {
            self.commands.retain(|command| command.index > next.index);
            for write in take(&mut self.write_answers) {
                self.answer(write.request, Outcome::Unknown(Reason::NotLeader), next.leader.clone());
            }
            self.restore = Some(next);
        }
        self.durable_commit_index = index;
    }

    pub fn complete_write(&mut self, request: u64, index: u64) {
        self.write_answers.push(Answer { request, outcome: Outcome::Done(index), leader: Some(self.id.clone()) });
    }

    pub fn answer(&mut self, request: u64, outcome: Outcome, leader: Option<Name>) {
        self.answers.push(Answer { request, outcome, leader });
    }

    pub fn answer_as_leader(&mut self, request: u64, outcome: Outcome) {
        self.answer(request, outcome, Some(self.id.clone()));
    }

    pub fn has_output(&self, may_send: bool) -> bool {
        (may_send && !self.packets.is_empty())
            || !self.answers.is_empty()
            || !self.write_answers.is_empty()
            || self.restore.is_some()
            || self.durable_commit_index > self.applied_index
            || self.wants_snapshot
    }

    /// Returns the next Output, except for the fields that other components supply.
    pub fn take(&mut self, may_send: bool) -> Output {
        self.answers.append(&mut self.write_answers);
        self.applied_index = self.durable_commit_index;
        let committed = self.commands.partition_point(|command| command.index <= self.durable_commit_index);
        Output {
            save: None,
            packets: if may_send { take(&mut self.packets) } else { Vec::new() },
            restore: self.restore.take().map(|restore| (restore.index, restore.name)),
            commands: self.commands.drain(..committed).collect(),
            applied_index: self.applied_index,
            answers: take(&mut self.answers),
            unused_snapshots: Vec::new(),
            wants_snapshot: take(&mut self.wants_snapshot),
            status: None,
        }
    }
}
