use super::progress_tracker::ProgressTracker;
use super::Context;
use crate::server::kernel::{Leading, Reason, Requests};
use crate::{Name, Names};

struct Request {
    id: u64,
    target: Names,
    received_at: u64,
    /// Whether this leader has appended a configuration entry for this request.
    has_appended: bool,
}

/// Drives a leader's membership changes, one at a time (chapter 4 of the Raft thesis). A change starts only once the
/// new voters have caught up, because a configuration takes effect when it is appended and cannot be undone without a
/// quorum. A joint configuration is always completed, even if a previous leader appended it.
#[derive(Default)]
pub struct MembershipChanges {
    request: Option<Request>,
}

fn is_configuration_committed(cx: &Context) -> bool {
    cx.node().voters_index() <= cx.node().durable_commit_index()
}

fn is_reached(cx: &Context, target: &Names) -> bool {
    is_configuration_committed(cx) && !cx.configurations.is_joint() && cx.configurations.target() == target
}

/// Returns the servers that keep a membership change from starting. Every added voter, and a quorum of the next
/// configuration, must be responsive and caught up.
fn not_ready(cx: &Context, followers: &ProgressTracker, target: &Names, tick: u64) -> Names {
    let ready = followers.leader_and_matching(cx, |follower| {
        follower.activity.is_recently_active(cx, tick) && follower.is_keeping_up(cx, tick)
    });
    let next = cx.node().voters().next(target);
    let has_quorum = next.is_quorum(&ready);
    let is_needed = |voter: &Name| !has_quorum || !cx.node().voters().include(voter);
    next.all().filter(|voter| !ready.contains(voter) && is_needed(voter)).cloned().collect()
}

impl MembershipChanges {
    /// The target voters of the pending membership change, if there is one.
    pub fn target(&self) -> Option<&Names> {
        self.request.as_ref().map(|request| &request.target)
    }

    /// Submits a membership change, superseding any that has not started yet. Returns whether it was accepted.
    pub fn add(&mut self, cx: &mut Context, id: u64, expected: Option<&Names>, target: Names, tick: u64) -> bool {
        let current = cx.configurations.target();
        let reason = if self.request.as_ref().is_some_and(|request| request.has_appended) {
            Reason::Busy
        } else if expected.is_some_and(|expected| current != expected && *current != target) {
            Reason::OtherVoters
        } else {
            self.fail(cx, Reason::Replaced, Some(cx.node().id().clone()));
            self.request = Some(Request { id, target, received_at: tick, has_appended: false });
            return true;
        };
        cx.refuse_as_leader(id, reason);
        false
    }

    /// Completes the request if its target configuration is committed. A request that appended nothing is returned
    /// instead, so that leadership can be confirmed as for a read.
    pub fn complete_if_committed(&mut self, cx: &mut Context) -> Option<u64> {
        let leads = cx.node().is_leader();
        let reached =
            self.request.take_if(|request| is_reached(cx, &request.target) && (request.has_appended || leads))?;
        if !reached.has_appended {
            return Some(reached.id);
        }
        let leader = leads.then(|| cx.node().id().clone());
        Requests::complete_admin(&mut cx.kernel, reached.id, leader);
        None
    }

    /// Appends the next configuration entry of a membership change, if it is ready. Returns whether it did.
    pub fn advance(&mut self, cx: &mut Context, followers: &ProgressTracker, tick: u64) -> bool {
        let is_joint = cx.configurations.is_joint();
        let wanted = if is_joint { Some(cx.configurations.target()) } else { self.target() };
        let Some(target) = wanted.filter(|_| Leading::may_change_voters(&cx.kernel)).cloned() else { return false };
        if !is_joint && !not_ready(cx, followers, &target, tick).is_empty() {
            return false;
        }
        if let Some(request) = &mut self.request {
            request.has_appended |= request.target == target;
        }
        cx.change_voters(cx.node().voters().next(&target));
        true
    }

    /// Appends the current configuration again, if allowed, because rejoining after disk loss requires a new entry.
    /// Every server version can decode this entry, and the state machine never sees it.
    pub fn reappend_configuration(cx: &mut Context) {
        if Leading::may_change_voters(&cx.kernel) && !cx.configurations.is_joint() && cx.node().is_voter() {
            cx.change_voters(cx.node().voters().clone());
        }
    }

    /// Returns the servers that a membership change is waiting for, either to start or to commit.
    pub fn awaited(&self, cx: &Context, followers: &ProgressTracker, tick: u64) -> Names {
        if is_configuration_committed(cx) {
            return self.target().map(|target| not_ready(cx, followers, target, tick)).unwrap_or_default();
        }
        let replicated = followers.leader_and_matching(cx, |follower| follower.match_index >= cx.node().voters_index());
        cx.node().voters().all().filter(|voter| !replicated.contains(voter)).cloned().collect()
    }

    pub fn tick(&mut self, cx: &mut Context, tick: u64) {
        if let Some(request) =
            self.request.as_ref().filter(|request| tick - request.received_at >= cx.settings.request_ticks())
        {
            let reason = if request.has_appended { Reason::Timeout } else { Reason::Unavailable };
            self.fail(cx, reason, Some(cx.node().id().clone()));
        }
    }

    /// Fails the pending request, if any. Configuration entries that were already appended are not rolled back.
    pub fn fail(&mut self, cx: &mut Context, reason: Reason, leader: Option<Name>) {
        if let Some(request) = self.request.take() {
            let may_take_effect = request.has_appended || *cx.configurations.target() == request.target;
            if may_take_effect {
                Requests::abandon(&mut cx.kernel, request.id, reason, leader);
            } else {
                Requests::refuse(&mut cx.kernel, request.id, reason, leader);
            }
        }
    }
}
