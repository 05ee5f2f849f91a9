use super::follower_progress::FollowerProgress;
use super::snapshot_sender::SnapshotSender;
use super::snapshots::Snapshots;
use super::Context;
use crate::{Name, Names};
use std::collections::BTreeMap;

/// Tracks the replication progress of a leader's followers, in insertion order. Each appears once, and the leader
/// itself is not included.
#[derive(Default)]
pub struct ProgressTracker {
    pub all: Vec<FollowerProgress>,
}

impl ProgressTracker {
    pub fn get(&self, name: &Name) -> Option<&FollowerProgress> {
        self.all.iter().find(|follower| follower.name == *name)
    }

    /// Sets the servers to replicate to. A removed server keeps receiving entries for one maximum election timeout, so
    /// that it learns of its removal. This grace period starts only after any snapshot transfer to it has ended,
    /// because a membership change that timed out during the transfer may be retried.
    pub fn set_targets(&mut self, cx: &Context, snapshot_sender: &SnapshotSender, targets: &Names, tick: u64) {
        for name in targets {
            if name != cx.node().id() && self.get(name).is_none() {
                self.all.push(FollowerProgress::new(name, cx, tick));
            }
        }
        for follower in &mut self.all {
            if targets.contains(&follower.name) {
                follower.remove_at = None;
            } else if follower.remove_at.is_none() || snapshot_sender.is_transferring(&follower.name, tick) {
                follower.remove_at = Some(tick + cx.settings.max_election_timeout);
            }
        }
        self.all.retain(|follower| follower.remove_at.is_none_or(|end| tick < end));
    }

    /// Discards log entries that the latest snapshot covers, but keeps the last `tail_bytes` of them and whatever
    /// responsive followers still need. Once the log has grown by `max_kept_bytes` while a follower lags, at most that
    /// much is kept for it.
    pub fn trim_log(&mut self, cx: &mut Context, tick: u64) {
        let (mut needed_by_all, mut needed_within_limit) = (u64::MAX, u64::MAX);
        for follower in &mut self.all {
            let is_within_limit = follower.update_lag_bytes(cx) < cx.settings.max_kept_bytes;
            if follower.should_retain_entries(cx, tick) {
                needed_by_all = needed_by_all.min(follower.retain_after());
                needed_within_limit = if is_within_limit {
                    needed_within_limit.min(follower.retain_after())
                } else {
                    needed_within_limit
                };
            }
        }
        Snapshots::trim_log(cx, needed_within_limit, cx.settings.max_kept_bytes);
        Snapshots::trim_log(cx, needed_by_all, cx.settings.kept_tail_bytes());
    }

    /// Returns the names of the leader and of all followers that satisfy the condition, for quorum checks.
    pub fn leader_and_matching(&self, cx: &Context, condition: impl Fn(&FollowerProgress) -> bool) -> Names {
        let followers = self.all.iter().filter(|follower| condition(follower)).map(|follower| &follower.name);
        followers.chain([cx.node().id()]).cloned().collect()
    }

    pub fn by_name<T>(&self, value: impl Fn(&FollowerProgress) -> T) -> BTreeMap<Name, T> {
        self.all.iter().map(|follower| (follower.name.clone(), value(follower))).collect()
    }
}
