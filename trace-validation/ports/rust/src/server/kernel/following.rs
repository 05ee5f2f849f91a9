use super::preconditions::{require, wrong_packet};
use super::{Admissions, Body, Kernel, LeaseClock, Node, Received, Restore, StoredSnapshot};
use crate::core::{AppendResponse, Confirm, Ready, Snapshot};
use crate::{Name, Result};

/// An AppendEntries response that has not been sent yet.
struct Held {
    to: Name,
    index: u64,
    attempt: u64,
}

impl Held {
    fn send(&self, node: &mut Node, success: bool, match_index: u64) {
        let message = AppendResponse { success, match_index };
        node.send(&self.to, Body::AppendResponse { message, attempt: self.attempt });
    }
}

/// Handles a leader's entries, snapshots and ReadIndex heartbeats, and holds at most one response of each kind. Safety
/// does not depend on which one is kept, but acknowledgements must never exceed the last index on disk.
#[derive(Default)]
pub struct Following {
    /// The term of all pending responses. They are dropped when the term changes, because a new leader may have
    /// truncated the entries they acknowledge.
    term: u64,
    /// It stays pending until all the entries it covers are durable and acknowledged.
    pending_ack: Option<Held>,
    pending_rejection: Option<Held>,
    pending_confirmation: Option<(Name, Confirm)>,
}

impl Following {
    /// Handles an AppendEntries. Spec: Follow.
    pub fn append(kernel: &mut Kernel, packet: &Received) -> Result<Ready<AppendResponse>> {
        let Kernel { node, following, .. } = kernel;
        let append = packet.as_append();
        node.require_member(&packet.to);
        let ready =
            node.step(|raft| raft.handle_append_entries(packet.term, &packet.from, &append.message)).transpose()?;
        following.respond(node, packet, ready.response, append.attempt);
        Ok(ready)
    }

    /// Handles an InstallSnapshot whose data is stored under `name`. Spec: Follow and Rejoin.
    pub fn install(kernel: &mut Kernel, packet: &Received, name: &Name) -> Result<Ready<AppendResponse>> {
        let Body::Install { prefix, leader_commit, .. } = &packet.body else { wrong_packet() };
        Self::install_stored(kernel, packet, &prefix.snapshot, *leader_commit, name)
    }

    /// Like [`Following::install`], for a packet without data.
    pub fn use_snapshot(kernel: &mut Kernel, packet: &Received, name: &Name) -> Result<Ready<AppendResponse>> {
        let Body::UseSnapshot { snapshot, leader_commit } = &packet.body else { wrong_packet() };
        Self::install_stored(kernel, packet, snapshot, *leader_commit, name)
    }

    fn install_stored(
        kernel: &mut Kernel,
        packet: &Received,
        snapshot: &Snapshot,
        commit: u64,
        name: &Name,
    ) -> Result<Ready<AppendResponse>> {
        let index = snapshot.index;
        require(kernel.snapshots.index_of(name) == Some(index), "the stored snapshot must have the packet's index");
        require(
            Admissions::accepts_snapshot(kernel, index),
            "a rejoining server needs a snapshot at or above its barrier",
        );
        let Kernel { node, following, .. } = kernel;
        node.require_recipient(&packet.to);
        node.rejoin_id = None;
        let ready = node.core.after(|raft| raft.install(packet.term, &packet.from, snapshot, commit)).transpose()?;
        if ready.has_snapshot {
            node.disk.install(StoredSnapshot { index, last_command: index, name: Some(name.clone()) });
            node.outbox.schedule_restore(Restore { name: name.clone(), index, leader: Some(packet.from.clone()) });
        }
        node.after_step();
        following.respond(node, packet, ready.response, 0);
        Ok(ready)
    }

    fn respond(&mut self, node: &mut Node, request: &Received, message: AppendResponse, attempt: u64) {
        if request.term == node.term() {
            self.hold(node, message.success, Held { to: request.from.clone(), index: message.match_index, attempt });
        } else {
            node.send(&request.from, Body::AppendResponse { message, attempt: 0 });
        }
    }

    fn hold(&mut self, node: &Node, success: bool, response: Held) {
        self.drop_if_term_changed(node);
        if success {
            self.pending_rejection.take_if(|rejection| rejection.index <= response.index);
            if self.pending_ack_index().is_none_or(|previous| response.index >= previous) {
                self.pending_ack = Some(response);
            }
        } else if self.pending_rejection.as_ref().is_none_or(|previous| response.attempt > previous.attempt) {
            // Keep only the first rejection of the latest replication attempt. The leader lowers nextIndex on that one,
            // and ignores the rest as stale.
            self.pending_rejection = Some(response);
        }
    }

    /// Handles a ReadIndex heartbeat, unless the terms differ. Spec: Confirm.
    pub fn confirm(kernel: &mut Kernel, packet: &Received) -> Result<()> {
        let Body::Confirm(request) = packet.body else { wrong_packet() };
        kernel.node.require_member(&packet.to);
        let now = LeaseClock::read(kernel)?;
        let Kernel { node, clock, following, .. } = kernel;
        if packet.term == node.term() {
            let m = node.core.guard.confirm(packet.term, request, clock.duration, now);
            following.drop_if_term_changed(node);
            let pending = &mut following.pending_confirmation;
            if pending.as_ref().is_none_or(|(_, previous)| m.round >= previous.round && m.stamp >= previous.stamp) {
                *pending = Some((packet.from.clone(), m));
            }
        }
        Ok(())
    }

    fn drop_if_term_changed(&mut self, node: &Node) {
        if self.term != node.term() {
            *self = Following { term: node.term(), ..Following::default() };
        }
    }

    /// Sends the pending acknowledgement, if any, capped at the durable index. Returns its index. Spec: Respond.
    pub fn acknowledge(kernel: &mut Kernel) -> Option<u64> {
        let Kernel { node, following, .. } = kernel;
        require(node.disk.is_gate_open(), "an acknowledgement must wait for the pending fence");
        following.drop_if_term_changed(node);
        let ack = following.pending_ack.as_ref()?;
        let index = ack.index.min(node.disk.durable_index());
        ack.send(node, true, index);
        if index == ack.index {
            following.pending_ack = None;
        }
        Some(index)
    }

    /// Sends the pending rejection and the pending response to a ReadIndex heartbeat.
    pub fn send_responses(kernel: &mut Kernel) {
        let Kernel { node, following, .. } = kernel;
        following.drop_if_term_changed(node);
        if let Some(rejection) = following.pending_rejection.take() {
            rejection.send(node, false, rejection.index);
        }
        if let Some((to, m)) = following.pending_confirmation.take() {
            node.send(&to, Body::ConfirmResponse(m));
        }
    }

    /// The match index of the pending acknowledgement.
    pub fn pending_ack_index(&self) -> Option<u64> {
        self.pending_ack.as_ref().map(|ack| ack.index)
    }

    pub fn has_responses(&self) -> bool {
        self.pending_rejection.is_some() || self.pending_confirmation.is_some()
    }

    /// Whether the pending responses belong to the current term.
    pub fn is_current(kernel: &Kernel) -> bool {
        kernel.following.term == kernel.node.term()
    }
}
