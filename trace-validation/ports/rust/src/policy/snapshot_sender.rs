use super::follower_progress::FollowerProgress;
use super::Context;
use crate::server::kernel::{Envelope, SnapshotStore};
use crate::Name;
use std::collections::BTreeMap;

/// A snapshot transfer or request is retried if the application has not responded within this many maximum election
/// timeouts.
const RETRY_TIMEOUT_FACTOR: u64 = 100;

/// A period, in ticks, during which no further snapshot is sent to a follower.
struct Pause {
    started_at: u64,
    duration: u64,
    /// The packet of the transfer in progress; None when only the follower's acknowledgement is outstanding.
    in_flight: Option<Envelope>,
    /// The snapshot index. The pause ends early once the follower acknowledges it.
    index: u64,
}

/// Manages snapshot transfers, one at a time per follower, and requests a snapshot from the application if there is no
/// suitable one. Its state is kept across terms, because a transfer can outlast a leader change.
#[derive(Default)]
pub struct SnapshotSender {
    pauses: BTreeMap<Name, Pause>,
    unreported: Vec<Envelope>,
    /// For each follower waiting for the application to take a snapshot, the tick at which it was requested.
    requested_at: BTreeMap<Name, u64>,
    pub wants_snapshot: bool,
}

fn patience(cx: &Context) -> u64 {
    RETRY_TIMEOUT_FACTOR * cx.settings.max_election_timeout
}

impl SnapshotSender {
    /// Sends the latest snapshot to a follower, or requests a new one from the application if that one is unusable.
    pub fn send_latest(&mut self, cx: &mut Context, follower: &mut FollowerProgress, tick: u64) {
        let min_index = follower.min_snapshot_index(cx);
        let latest = cx.disk().snapshot().clone();
        if let Some(name) = latest.name.filter(|_| latest.index >= min_index) {
            self.send(cx, follower, latest.index, &name, tick);
        } else if !self.is_paused(&follower.name, tick) && cx.kernel.outbox().applied_index() >= min_index {
            self.request_snapshot(cx, follower, tick);
        }
    }

    /// Requests a snapshot from the application. Followers that need one in the same tick share a request.
    fn request_snapshot(&mut self, cx: &Context, follower: &mut FollowerProgress, tick: u64) {
        if self.requested_at.get(&follower.name).is_none_or(|requested| tick - requested >= patience(cx)) {
            self.wants_snapshot |= !self.requested_at.values().any(|&requested| requested == tick);
            self.requested_at.insert(follower.name.clone(), tick);
            follower.set_pending_snapshot(cx, cx.kernel.outbox().applied_index());
        }
    }

    /// Sends a newly taken snapshot if it is recent enough for the follower. If only no-op and configuration entries
    /// lie between a requested snapshot and the index that the follower needs, the snapshot is sent with that higher
    /// index, since the state machine is the same at both.
    pub fn offer(&mut self, cx: &mut Context, follower: &mut FollowerProgress, index: u64, name: &Name, tick: u64) {
        let min_index = follower.min_snapshot_index(cx);
        let was_asked_for =
            self.requested_at.contains_key(&follower.name) && min_index <= cx.kernel.outbox().applied_index();
        if index >= min_index || (was_asked_for && SnapshotStore::last_command_up_to(&cx.kernel, min_index) <= index) {
            self.send(cx, follower, index.max(min_index), name, tick);
        }
    }

    /// Clears the outstanding snapshot requests after the application has supplied a snapshot.
    pub fn clear_requests(&mut self) {
        self.requested_at.clear();
    }

    fn send(&mut self, cx: &mut Context, follower: &mut FollowerProgress, index: u64, name: &Name, tick: u64) {
        let peer = follower.name.clone();
        if self.is_paused(&peer, tick) {
            return;
        }
        let target = cx.configurations.target_at(index).clone();
        let packet = SnapshotStore::send(&mut cx.kernel, &peer, index, name, target);
        // Back off exponentially if the previous transfer was never reported, as it may just be slow.
        let unreported = self.pauses.get(&peer).filter(|last| last.in_flight.is_some());
        let duration = unreported.map_or(patience(cx), |last| 2 * last.duration);
        self.pauses.insert(peer, Pause { started_at: tick, duration, in_flight: Some(packet.clone()), index });
        self.unreported.push(packet);
        cx.snapshots.refs.retain(Some(name));
        follower.set_pending_snapshot(cx, index);
    }

    /// Tells a follower to install the snapshot it received from a previous leader, provided that its index is
    /// committed and replication can resume from there.
    pub fn on_has_snapshot(&mut self, cx: &mut Context, follower: &mut FollowerProgress, index: u64, tick: u64) {
        if index <= follower.match_index
            || index < follower.min_snapshot_index(cx)
            || index > cx.node().durable_commit_index()
        {
            return;
        }
        SnapshotStore::send_use(&mut cx.kernel, &follower.name, index);
        follower.set_pending_snapshot(cx, index);
        if !self.is_paused(&follower.name, tick) {
            let duration = cx.settings.max_election_timeout;
            self.pauses.insert(follower.name.clone(), Pause { started_at: tick, duration, in_flight: None, index });
        }
    }

    fn present_pause(&self, peer: &Name, tick: u64) -> Option<&Pause> {
        self.pauses.get(peer).filter(|pause| tick - pause.started_at < pause.duration)
    }

    fn is_paused(&self, peer: &Name, tick: u64) -> bool {
        self.present_pause(peer, tick).is_some()
    }

    pub fn is_transferring(&self, peer: &Name, tick: u64) -> bool {
        self.present_pause(peer, tick).is_some_and(|pause| pause.in_flight.is_some())
    }

    /// Records the end of a transfer. Before any retry, the follower gets one maximum election timeout to persist and
    /// acknowledge the snapshot.
    pub fn on_transfer_ended(&mut self, cx: &mut Context, packet: &Envelope, tick: u64) {
        if let Some(position) = self.unreported.iter().position(|sent| sent == packet) {
            self.unreported.remove(position);
            cx.snapshots.refs.release(packet.body.snapshot());
        }
        if let Some(pause) = self.pauses.get_mut(&packet.to).filter(|pause| pause.in_flight.as_ref() == Some(packet)) {
            *pause = Pause {
                started_at: tick,
                duration: cx.settings.max_election_timeout,
                in_flight: None,
                index: pause.index,
            };
        }
    }

    pub fn on_ack(&mut self, peer: &Name, match_index: u64) {
        if self.pauses.get(peer).is_some_and(|pause| match_index >= pause.index) {
            self.pauses.remove(peer);
        }
    }
}
