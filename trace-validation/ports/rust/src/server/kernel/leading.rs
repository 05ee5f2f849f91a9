use super::preconditions::{require, wrong_packet};
use super::{Append, Body, Kernel, Received};
use crate::core::{Ready, Voters};
use crate::{Name, Result};

/// A leader's replication, membership changes and leadership transfer. The core checks that it is the leader.
#[derive(Default)]
pub struct Leading {
    /// The last term in which this server released its lease; 0 if it has not done so since startup.
    released_term: u64,
}

impl Leading {
    /// Sends an AppendEntries. Its entries need not be durable, but its commit index is. Spec: SendEntries.
    pub fn send_entries(
        kernel: &mut Kernel,
        peer: &Name,
        prev_log_index: u64,
        last: u64,
        attempt: u64,
        match_index: u64,
    ) {
        let node = &mut kernel.node;
        require(node.disk.is_gate_open(), "an AppendEntries must wait for the pending fence");
        let message = node.core.raft.append_entries(prev_log_index, last, node.durable_commit_index());
        node.send(peer, Body::Append(Append { message, attempt, acknowledged: match_index }));
    }

    /// Handles an AppendEntries response. Returns None if it is ignored. Spec: CountEntries.
    pub fn count(kernel: &mut Kernel, packet: &Received) -> Result<Option<Ready>> {
        let node = &mut kernel.node;
        let Body::AppendResponse { message, .. } = packet.body else { wrong_packet() };
        node.require_member(&packet.to);
        // A former leader may have sent entries and crashed before persisting them. The core would take an
        // acknowledgement beyond its last index as evidence that durable entries were lost.
        if !node.is_leader() && packet.term <= node.term() {
            return Ok(None);
        }
        node.step(|raft| raft.handle_append_response(packet.term, &packet.from, message)).transpose().map(Some)
    }

    pub fn may_change_voters(kernel: &Kernel) -> bool {
        let node = &kernel.node;
        node.voters_index() <= node.durable_commit_index() && node.has_committed_in_term()
    }

    /// Appends a configuration entry. Spec: AppendVoters.
    pub fn change_voters(kernel: &mut Kernel, next: Voters) -> Ready {
        require(
            Self::may_change_voters(kernel),
            "the previous configuration and an entry of this term must be committed",
        );
        kernel.node.step(|raft| raft.change_voters(next))
    }

    /// Becomes a follower in the same term. Spec: StepDown.
    pub fn step_down(kernel: &mut Kernel) {
        let node = &mut kernel.node;
        require(node.is_leader(), "only a leader can step down");
        node.core.raft.step_down();
        node.disk.fence();
    }

    /// Gives up the lease for the rest of the term, if this server is the leader. Spec: Release.
    pub fn release_lease(kernel: &mut Kernel) {
        let Kernel { node, leading, .. } = kernel;
        if node.core.guard.release(&node.core.raft) {
            leading.released_term = node.term();
        }
    }

    /// Releases the lease and tells the successor to campaign. After stepping down, this sends nothing unless the lease
    /// was released beforehand.
    pub fn send_timeout_now(kernel: &mut Kernel, successor: &Name) {
        Self::release_lease(kernel);
        let Kernel { node, leading, .. } = kernel;
        if leading.released_term > 0 && leading.released_term == node.term() {
            node.send(successor, Body::TimeoutNow);
        }
    }

    pub fn released_term(&self) -> u64 {
        self.released_term
    }
}
