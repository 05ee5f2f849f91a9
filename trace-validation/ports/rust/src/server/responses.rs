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

/// A follower's responses to the leader of its term. Of each kind, an Output has only the one that says most.
#[derive(Default)]
pub struct Responses {
    term: u64,
    /// The highest acknowledgement that has not left in full, and the index of the last one that has left at all.
    acknowledgement: Option<Response>,
    acknowledged: u64,
    /// While an acknowledgement waits for the disk, a lower one tells the leader in each tick that this server lives.
    is_sign_of_life_due: bool,
    refusal: Option<Response>,
    confirmation: Option<(Name, Confirm)>,
}

impl Responses {
    fn drop_those_of_earlier_terms(&mut self, node: &Node) {
        if self.term != node.term() {
            *self =
                Responses { term: node.term(), is_sign_of_life_due: self.is_sign_of_life_due, ..Responses::default() };
        }
    }

    pub fn add(&mut self, node: &Node, to: &Name, m: AppendResponse, attempt: u64) {
        self.drop_those_of_earlier_terms(node);
        let response = Some(Response { to: to.clone(), index: m.match_index, attempt });
        if m.success {
            self.refusal.take_if(|refusal| refusal.index <= m.match_index);
            if self.acknowledgement.as_ref().is_none_or(|before| m.match_index >= before.index) {
                self.acknowledgement = response;
            }
        } else if self.refusal.as_ref().is_none_or(|before| attempt > before.attempt) {
            // The leader goes back at the first refusal of an attempt, and ignores the others.
            self.refusal = response;
        }
    }

    pub fn add_confirmation(&mut self, node: &Node, to: &Name, m: Confirm) {
        self.drop_those_of_earlier_terms(node);
        if self.confirmation.as_ref().is_none_or(|(_, before)| m.round >= before.round && m.stamp >= before.stamp) {
            self.confirmation = Some((to.clone(), m));
        }
    }

    pub fn tick(&mut self) {
        self.is_sign_of_life_due = self.acknowledgement.is_some();
    }

    fn due_acknowledgement(&self, node: &Node) -> Option<&Response> {
        let saved = node.gate.saved_index;
        self.acknowledgement
            .as_ref()
            .filter(|m| self.is_sign_of_life_due || m.index <= saved || saved > self.acknowledged)
    }

    pub fn has_output(&self, node: &Node) -> bool {
        self.term == node.term()
            && (self.refusal.is_some() || self.confirmation.is_some() || self.due_acknowledgement(node).is_some())
    }

    /// Call it only while the gate is open. An acknowledgement says no more than the disk has.
    pub fn send(&mut self, node: &mut Node) {
        self.drop_those_of_earlier_terms(node);
        if let Some(whole) = self.due_acknowledgement(node).cloned() {
            self.acknowledged = whole.index.min(node.gate.saved_index);
            whole.send(node, true, self.acknowledged);
            self.acknowledgement = (self.acknowledged < whole.index).then_some(whole);
            self.is_sign_of_life_due = false;
        }
        if let Some(refusal) = self.refusal.take() {
            refusal.send(node, false, refusal.index);
        }
        if let Some((to, m)) = self.confirmation.take() {
            node.send(&to, Body::ConfirmResponse(m));
        }
    }
}
