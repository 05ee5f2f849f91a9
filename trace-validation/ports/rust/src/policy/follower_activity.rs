use super::Context;

/// Tracks when a follower last responded, how fast it is catching up, and whether an earlier lease keeps it from
/// voting.
pub struct FollowerActivity {
    /// The tick of the last AppendEntries response. Initially, the tick at which replication started.
    last_response_at: u64,
    /// The tick of the last AppendEntries response or Rejoin request.
    pub last_contact_at: u64,
    has_responded: bool,
    has_confirmed: bool,
    /// If the follower declined to grant a lease, the estimated expiry of the earlier lease that it still honors;
    /// otherwise 0. The estimate assumes this leader's lease duration.
    vote_blocked_until: u64,
    // Catch-up is measured in rounds (section 4.2.1 of the Raft thesis). A round ends when the follower has every entry
    // that the leader had at its start. Under load, round duration is a better measure than the number of missing
    // entries.
    round_target_index: u64,
    round_started_at: u64,
    was_last_round_fast: bool,
}

impl FollowerActivity {
    pub fn new(cx: &Context, tick: u64) -> FollowerActivity {
        FollowerActivity {
            last_response_at: tick,
            last_contact_at: tick,
            has_responded: false,
            has_confirmed: false,
            vote_blocked_until: 0,
            round_target_index: cx.node().last_index(),
            round_started_at: tick,
            was_last_round_fast: false,
        }
    }

    pub fn on_append_response(&mut self, cx: &Context, match_index: u64, tick: u64) {
        self.last_response_at = tick;
        self.last_contact_at = tick;
        self.has_responded = true;
        if match_index >= self.round_target_index {
            self.was_last_round_fast = tick - self.round_started_at <= cx.settings.min_election_timeout;
            self.round_target_index = cx.node().last_index();
            self.round_started_at = tick;
        }
    }

    pub fn on_confirm_response(&mut self, cx: &Context, promise: u64) {
        self.has_confirmed = true;
        if promise > 0 {
            self.vote_blocked_until = 0;
        } else if self.vote_blocked_until == 0 && cx.kernel.clock().has_leases() {
            self.vote_blocked_until = cx.kernel.clock().promise_expiry();
        }
    }

    /// Clears the response flags before a membership change or leadership transfer. These need a fresh response,
    /// because the follower may have just crashed.
    pub fn clear_responses(&mut self) {
        self.has_responded = false;
        self.has_confirmed = false;
    }

    pub fn ticks_since_response(&self, tick: u64) -> u64 {
        tick - self.last_response_at
    }

    pub fn is_unresponsive(&self, cx: &Context, tick: u64) -> bool {
        tick - self.last_contact_at > cx.settings.max_election_timeout
    }

    pub fn is_recently_active(&self, cx: &Context, tick: u64) -> bool {
        self.has_responded && self.ticks_since_response(tick) <= cx.settings.min_election_timeout
    }

    pub fn are_rounds_fast(&self, cx: &Context, tick: u64) -> bool {
        self.was_last_round_fast && tick - self.round_started_at <= cx.settings.min_election_timeout
    }

    /// Whether the follower may still be blocked by a lease granted in an earlier term or before its restart. It would
    /// then neither campaign nor vote.
    pub fn is_vote_blocked(&self, cx: &Context) -> bool {
        !cx.kernel.clock().has_passed(self.vote_blocked_until)
    }

    pub fn is_lease_state_known(&self, cx: &Context) -> bool {
        self.has_confirmed || !cx.kernel.clock().has_leases()
    }
}
