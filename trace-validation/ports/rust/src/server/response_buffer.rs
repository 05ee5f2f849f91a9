use super::{Body, Node};
use crate::core::{AppendResponse, Confirm};
use crate::Name;

#[derive(Clone)]
struct Response {
    to: Name,
    index: u64,
    attempt: u64,
}

impl Response {
    fn send(&self, node: &mut Node, success: bool, match_index: u64) {
        let message = AppendResponse { success, match_index };
        node.send(&self.to, Body::AppendResponse { message, attempt: self.attempt });
    }
}

/// Coalesces a follower's responses to the leader, so that each `Output` has at most one acknowledgement, one rejection
/// and one ReadIndex heartbeat response. Acknowledgements never exceed the last index on disk.
#[derive(Default)]
pub struct ResponseBuffer {
    term: u64,
    /// The pending acknowledgement with the highest match index. It stays pending until all the entries it covers are
    /// durable and acknowledged.
    pending_ack: Option<Response>,
    last_acked_index: u64,
    /// Set on each tick while an acknowledgement waits for fsync. The follower then acknowledges its durable index
    /// again, so that the leader still considers it active.
    is_keep_alive_due: bool,
    pending_rejection: Option<Response>,
    pending_confirmation: Option<(Name, Confirm)>,
}

impl ResponseBuffer {
    fn drop_if_term_changed(&mut self, node: &Node) {
        if self.term != node.term() {
            *self = ResponseBuffer {
                term: node.term(),
                is_keep_alive_due: self.is_keep_alive_due,
                ..ResponseBuffer::default()
            };
        }
    }

    pub fn add(&mut self, node: &Node, to: &Name, m: AppendResponse, attempt: u64) {
        self.drop_if_term_changed(node);
        let response = Some(Response { to: to.clone(), index: m.match_index, attempt });
        if m.success {
            self.pending_rejection.take_if(|pending_rejection| pending_rejection.index <= m.match_index);
            if self.pending_ack.as_ref().is_none_or(|previous| m.match_index >= previous.index) {
                self.pending_ack = response;
            }
        } else if self.pending_rejection.as_ref().is_none_or(|previous| attempt > previous.attempt) {
            // Keep only the first rejection of the latest replication attempt. The leader lowers nextIndex on that one,
            // and ignores the rest as stale.
            self.pending_rejection = response;
        }
    }

    pub fn add_confirmation(&mut self, node: &Node, to: &Name, m: Confirm) {
        self.drop_if_term_changed(node);
        if self
            .pending_confirmation
            .as_ref()
            .is_none_or(|(_, previous)| m.round >= previous.round && m.stamp >= previous.stamp)
        {
            self.pending_confirmation = Some((to.clone(), m));
        }
    }

    pub fn tick(&mut self) {
        self.is_keep_alive_due = self.pending_ack.is_some();
    }

    fn due_ack(&self, node: &Node) -> Option<&Response> {
        let saved = node.gate.durable_index;
        self.pending_ack
            .as_ref()
            .filter(|m| self.is_keep_alive_due || m.index <= saved || saved > self.last_acked_index)
    }

    pub fn has_output(&self, node: &Node) -> bool {
        self.term == node.term()
            && (self.pending_rejection.is_some() || self.pending_confirmation.is_some() || self.due_ack(node).is_some())
    }

    /// Sends the pending responses. Requires `DurabilityGate::is_open`.
    pub fn send(&mut self, node: &mut Node) {
        self.drop_if_term_changed(node);
        if let Some(ack) = self.due_ack(node).cloned() {
            self.last_acked_index = ack.index.min(node.gate.durable_index);
            ack.send(node, true, self.last_acked_index);
            self.pending_ack = (self.last_acked_index < ack.index).then_some(ack);
            self.is_keep_alive_due = false;
        }
        if let Some(pending_rejection) = self.pending_rejection.take() {
            pending_rejection.send(node, false, pending_rejection.index);
        }
        if let Some((to, m)) = self.pending_confirmation.take() {
            node.send(&to, Body::ConfirmResponse(m));
        }
    }
}
