use super::follower_activity::FollowerActivity;
use super::inflight_window::InflightWindow;
use super::{Context, FollowerState};
use crate::core::AppendResponse;
use crate::server::kernel::{Admission, Admissions, Leading, Received};
use crate::Name;
use std::mem::take;

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    /// Pipelining: the leader sends each entry once, without waiting for acknowledgements. Heartbeats use the last
    /// entry sent as their prevLogIndex, so a lost packet causes a rejection.
    Replicating,
    /// The leader searches for the last matching index with empty AppendEntries, backtracking after each rejection.
    Probing,
    /// The follower needs entries that have been compacted. Heartbeats keep probing the start of the retained log.
    NeedsSnapshot,
    /// The follower has lost its persistent state. It receives heartbeats, and a snapshot once it can safely rejoin.
    Rejoining,
}

/// The leader's replication state for one follower. It decides which entries to send next.
pub struct FollowerProgress {
    pub name: Name,
    pub window: InflightWindow,
    pub activity: FollowerActivity,
    /// The highest index that the follower has acknowledged in this term. It never decreases.
    pub match_index: u64,
    pub is_heartbeat_due: bool,
    /// For a removed follower, the tick at which replication to it stops.
    pub remove_at: Option<u64>,
    state: State,
    /// Incremented each time `prev_log_index` is rewound. Responses echo it, so that stale rejections can be ignored.
    attempt: u64,
    /// The prevLogIndex of the next AppendEntries, which is `nextIndex - 1` in the Raft paper.
    prev_log_index: u64,
    sent_commit: u64,
    is_snapshot_due: bool,
    /// The index of the snapshot being prepared for, sent to or restored by the follower. Reset to 0 once the follower
    /// has caught up to the commit index.
    pending_snapshot: u64,
    /// While the follower lags, the cumulative size of the committed log when it fell behind the latest snapshot or was
    /// last assigned a snapshot.
    lag_start_bytes: Option<u64>,
    admission: Option<Admission>,
    /// In `Rejoining`, the minimum snapshot index that the follower accepts; 0 until a leader has allowed it to rejoin.
    barrier: u64,
}

fn committed_bytes(cx: &Context) -> u64 {
    cx.sizes.bytes_up_to(cx.node().durable_commit_index().max(cx.disk().snapshot().index))
}

impl FollowerProgress {
    pub fn new(name: &Name, cx: &Context, tick: u64) -> FollowerProgress {
        FollowerProgress {
            name: name.clone(),
            window: InflightWindow::new(&cx.settings),
            activity: FollowerActivity::new(cx, tick),
            match_index: cx.node().match_index(name),
            is_heartbeat_due: true,
            remove_at: None,
            state: State::Replicating,
            attempt: 1,
            // Optimistically start with the last entry, which for a new leader is its no-op.
            prev_log_index: cx.node().last_index() - 1,
            sent_commit: 0,
            is_snapshot_due: false,
            pending_snapshot: 0,
            lag_start_bytes: None,
            admission: None,
            barrier: 0,
        }
    }

    /// Whether the follower is caught up: promoting it would delay commits by at most one election timeout.
    pub fn is_keeping_up(&self, cx: &Context, tick: u64) -> bool {
        self.state == State::Replicating
            && self.match_index > 0
            && (self.match_index >= cx.node().durable_commit_index() || self.activity.are_rounds_fast(cx, tick))
    }

    pub fn public_state(&self, cx: &Context, tick: u64) -> FollowerState {
        match self.state {
            _ if self.activity.is_unresponsive(cx, tick) => FollowerState::Silent,
            _ if self.is_keeping_up(cx, tick) => FollowerState::KeepsUp,
            State::Replicating | State::Probing => FollowerState::CatchesUp,
            State::NeedsSnapshot => FollowerState::NeedsSnapshot,
            State::Rejoining => FollowerState::Rejoining,
        }
    }

    // Responses

    /// Updates the progress from an AppendEntries response of the current term, after the core has processed it.
    pub fn on_append_response(&mut self, cx: &Context, m: AppendResponse, attempt: u64, tick: u64) {
        if m.success {
            self.on_ack(cx, m.match_index);
        } else if attempt == self.attempt && self.match_index < m.match_index && m.match_index <= cx.node().last_index()
        {
            self.on_reject(cx, m.match_index);
        }
        self.activity.on_append_response(cx, self.match_index, tick);
    }

    fn on_ack(&mut self, cx: &Context, index: u64) {
        self.match_index = self.match_index.max(index);
        self.window.on_ack(self.match_index);
        if self.match_index >= cx.node().durable_commit_index() {
            self.pending_snapshot = 0;
        }
        if self.state == State::Replicating {
            // A delayed acknowledgement from before a rewind may be ahead of prevLogIndex.
            self.prev_log_index = self.prev_log_index.max(self.match_index);
        } else if index >= self.prev_log_index {
            self.state = State::Replicating;
            self.prev_log_index = self.match_index;
            self.is_snapshot_due = false;
        }
    }

    fn on_reject(&mut self, cx: &Context, index: u64) {
        let compacted_index = cx.disk().compacted_index();
        if index <= compacted_index {
            self.rewind(State::NeedsSnapshot, compacted_index);
            self.is_snapshot_due = true;
            return;
        }
        if self.match_index > 0 {
            // The logs have matched in this term, so a packet was lost or reordered. Resend from matchIndex.
            self.rewind(State::Replicating, self.match_index);
        } else {
            // Double the distance from the end of the log. If the follower lacks n entries, this finds a match in O(log
            // n) round trips and sends at most 2n entries.
            let probe_index = index.saturating_sub(cx.node().last_index().saturating_sub(index).max(1));
            self.rewind(State::Probing, probe_index.max(compacted_index));
        }
        self.is_heartbeat_due = true;
    }

    fn rewind(&mut self, next: State, index: u64) {
        self.state = next;
        self.prev_log_index = index;
        self.attempt += 1;
        self.window.on_loss();
    }

    /// Handles a request to rejoin after disk loss, and sends an Admit once it is granted.
    pub fn on_rejoin(&mut self, cx: &mut Context, packet: &Received, rejoin_id: &Name, barrier: u64, tick: u64) {
        if barrier > 0 && barrier <= self.match_index {
            return; // Stale request: the follower has already rejoined.
        }
        self.activity.last_contact_at = tick;
        if self.state != State::Rejoining {
            self.rewind(State::Rejoining, cx.disk().compacted_index());
        }
        self.barrier = barrier;
        self.is_snapshot_due = barrier > 0;
        if barrier > 0 {
            return;
        }
        if self.admission.as_ref().is_none_or(|admission| admission.rejoin_id != *rejoin_id) {
            self.admission = Some(Admissions::begin(&mut cx.kernel, packet));
        }
        Admissions::try_admit(&mut cx.kernel, &self.name);
    }

    /// Whether the leader must append a new entry before this follower can safely rejoin after disk loss. See
    /// `Admission`.
    pub fn needs_barrier(&self, cx: &Context) -> bool {
        self.admission.as_ref().is_some_and(|admission| admission.barrier > cx.node().last_index())
    }

    // Snapshots and log retention

    pub fn needs_snapshot(&self) -> bool {
        self.state == State::NeedsSnapshot || (self.state == State::Rejoining && self.barrier > 0)
    }

    /// Returns whether a snapshot should be sent to the follower now, and clears the flag.
    pub fn take_snapshot_due(&mut self) -> bool {
        take(&mut self.is_snapshot_due) && self.needs_snapshot()
    }

    /// The lowest snapshot index from which the follower can resume replication.
    pub fn min_snapshot_index(&self, cx: &Context) -> u64 {
        let barrier = if self.state == State::Rejoining { self.barrier } else { 0 };
        cx.disk().compacted_index().max(barrier).max(1)
    }

    /// Records that the follower will receive a snapshot at or above `index`, so that later entries are retained.
    pub fn set_pending_snapshot(&mut self, cx: &Context, index: u64) {
        self.pending_snapshot = index;
        self.lag_start_bytes = Some(committed_bytes(cx));
    }

    pub fn retain_after(&self) -> u64 {
        self.match_index.max(self.pending_snapshot)
    }

    /// Whether to hold back log compaction for this follower. An unresponsive follower is given until the request
    /// timeout if it may be busy restoring a snapshot.
    pub fn should_retain_entries(&self, cx: &Context, tick: u64) -> bool {
        let may_be_restoring = self.pending_snapshot > 0 && self.pending_snapshot >= cx.disk().compacted_index();
        !self.activity.is_unresponsive(cx, tick)
            || (may_be_restoring && self.activity.ticks_since_response(tick) <= cx.settings.request_ticks())
    }

    /// Updates `lag_start_bytes`, and returns the number of bytes committed since the follower started lagging.
    pub fn update_lag_bytes(&mut self, cx: &Context) -> u64 {
        if self.retain_after() >= cx.disk().snapshot().index && self.pending_snapshot == 0 {
            self.lag_start_bytes = None;
            return 0;
        }
        let bytes = committed_bytes(cx);
        bytes - *self.lag_start_bytes.get_or_insert(bytes)
    }

    // Sending

    /// Schedules a heartbeat if it would advance the follower's commit index.
    pub fn schedule_commit_update(&mut self, cx: &Context) {
        self.is_heartbeat_due |= self.state == State::Replicating
            && cx.node().durable_commit_index().min(self.prev_log_index) > self.sent_commit;
    }

    fn has_entries_to_send(&self, cx: &Context) -> bool {
        self.state == State::Replicating && self.prev_log_index < cx.node().last_index() && self.window.available() > 0
    }

    pub fn has_output(&self, cx: &Context) -> bool {
        self.is_heartbeat_due || self.is_snapshot_due || self.has_entries_to_send(cx)
    }

    pub fn send(&mut self, cx: &mut Context) {
        if !take(&mut self.is_heartbeat_due) && !self.has_entries_to_send(cx) {
            return;
        }
        if self.prev_log_index < cx.disk().compacted_index() {
            // The next entries have been compacted. Probe before sending a snapshot, as the follower may already have
            // them.
            let next = if self.state == State::Replicating { State::Probing } else { self.state };
            self.rewind(next, cx.disk().compacted_index());
        }
        if !self.has_entries_to_send(cx) {
            self.send_up_to(cx, self.prev_log_index);
        }
        while self.has_entries_to_send(cx) {
            let last = self.fill_batch(cx);
            self.send_up_to(cx, last);
        }
    }

    fn send_up_to(&mut self, cx: &mut Context, last: u64) {
        Leading::send_entries(&mut cx.kernel, &self.name, self.prev_log_index, last, self.attempt, self.match_index);
        self.prev_log_index = last;
        self.sent_commit = cx.node().durable_commit_index().min(last);
    }

    /// Adds the next batch to the in-flight window and returns its last index. The batch is limited by the packet size
    /// and the window, but has at least one entry.
    fn fill_batch(&mut self, cx: &Context) -> u64 {
        let limit = cx.settings.max_packet_bytes.min(self.window.available());
        let last = cx.sizes.last_within(self.prev_log_index, limit).max(self.prev_log_index + 1);
        self.window.on_sent(last, cx.sizes.bytes_up_to(last) - cx.sizes.bytes_up_to(self.prev_log_index));
        last
    }
}
