use super::Node;

/// When a leader has last heard from one follower, how fast that catches up, and whether it could vote now.
pub struct Responsiveness {
    /// The tick of the last response to an Append; before the first, that at which the leader began to send.
    heard_at: u64,
    /// The same, but a Rejoin counts, too.
    pub alive_at: u64,
    has_responded: bool,
    has_confirmed: bool,
    /// Once it has declined to promise: the time at which an earlier promise of the leader's length ends. Else 0.
    bound_until: u64,
    // A round of catching up ends when the follower has all entries that the leader had when it began.
    round_goal: u64,
    round_began: u64,
    was_round_quick: bool,
}

impl Responsiveness {
    pub fn new(node: &Node, tick: u64) -> Responsiveness {
        Responsiveness {
            heard_at: tick,
            alive_at: tick,
            has_responded: false,
            has_confirmed: false,
            bound_until: 0,
            round_goal: node.last_index(),
            round_began: tick,
            was_round_quick: false,
        }
    }

    pub fn responded(&mut self, node: &Node, match_index: u64, tick: u64) {
        self.heard_at = tick;
        self.alive_at = tick;
        self.has_responded = true;
        if match_index >= self.round_goal {
            self.was_round_quick = tick - self.round_began <= node.settings.min_election_timeout;
            self.round_goal = node.last_index();
            self.round_began = tick;
        }
    }

    pub fn confirmed(&mut self, node: &Node, promise: u64) {
        self.has_confirmed = true;
        if promise > 0 {
            self.bound_until = 0;
        } else if self.bound_until == 0 && node.clock.has_leases() {
            self.bound_until = node.clock.end_of_promises();
        }
    }

    /// Earlier responses do not count for a request, since their sender may have crashed just before it.
    pub fn forget_responses(&mut self) {
        self.has_responded = false;
        self.has_confirmed = false;
    }

    pub fn silence(&self, tick: u64) -> u64 {
        tick - self.heard_at
    }

    pub fn is_silent(&self, node: &Node, tick: u64) -> bool {
        tick - self.alive_at > node.settings.max_election_timeout
    }

    pub fn responds(&self, node: &Node, tick: u64) -> bool {
        self.has_responded && self.silence(tick) <= node.settings.min_election_timeout
    }

    pub fn was_round_quick(&self, node: &Node, tick: u64) -> bool {
        self.was_round_quick && tick - self.round_began <= node.settings.min_election_timeout
    }

    /// Whether it seems to keep a promise that this leader cannot end, so that it would neither stand nor vote.
    pub fn is_bound(&self, node: &Node) -> bool {
        !node.clock.has_passed(self.bound_until)
    }

    pub fn has_shown_promises(&self, node: &Node) -> bool {
        self.has_confirmed || !node.clock.has_leases()
    }
}
