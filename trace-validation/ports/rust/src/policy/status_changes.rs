use super::elections::Elections;
use super::{Context, FollowerState};
use crate::core::Voters;
use crate::Name;
use std::collections::BTreeMap;

/// Detects when an output needs a new `Output::status`, without building a status for every output.
#[derive(Default)]
pub struct StatusChanges {
    // The values in the last status reported.
    term: u64,
    was_candidate: bool,
    leader: Option<Name>,
    voters: Option<Voters>,
    /// The followers' replication states as of the last tick.
    followers: BTreeMap<Name, FollowerState>,
    have_followers_changed: bool,
}

impl StatusChanges {
    pub fn tick(&mut self, states: BTreeMap<Name, FollowerState>) {
        self.have_followers_changed |= states != self.followers;
        self.followers = states;
    }

    pub fn has_output(&self, cx: &Context, elections: &Elections) -> bool {
        self.have_followers_changed
            || self.term != cx.node().term()
            || self.leader != elections.leader(cx)
            || (self.was_candidate && !cx.node().is_candidate())
            || self.voters.as_ref() != Some(cx.node().voters())
    }

    /// Returns whether the status has changed, and marks it as reported.
    pub fn take(&mut self, cx: &Context, elections: &Elections) -> bool {
        if !self.has_output(cx, elections) {
            return false;
        }
        self.term = cx.node().term();
        self.was_candidate = cx.node().is_candidate();
        self.leader = elections.leader(cx);
        self.voters = Some(cx.node().voters().clone());
        self.have_followers_changed = false;
        true
    }
}
