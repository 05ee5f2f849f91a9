use super::Raft;
use crate::exact::add_exact;
use crate::Name;
use std::collections::BTreeMap;

/// The fields of a leadership confirmation request or response.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Confirm {
    pub round: u64,
    pub stamp: u64,
    pub promise: u64,
}

/// A ReadIndex round. Once it is confirmed, reads that arrived before it began may be served at or after `index`.
pub struct Round {
    term: u64,
    number: u64,
    pub index: u64,
}

/// The last round that a peer confirmed in a term, and when its promise expires by the leader's clock.
#[derive(Clone, Copy, Default)]
struct Heard {
    term: u64,
    round: u64,
    until: u64,
}

/// Makes the safety decisions for ReadIndex and lease reads, following `spec/Guard.tla`.
#[derive(Default)]
pub struct Guard {
    heard: BTreeMap<Name, Heard>,
    round: u64,
    released_term: u64,
    /// The term in which this server last promised not to vote; 0 for a promise from before a restart.
    promised_term: u64,
    promised_until: u64,
}

impl Guard {
    /// Blocks voting until any promise made before a restart has expired. Call it before any other input.
    pub fn resume(until: u64) -> Guard {
        Guard { promised_until: until, ..Guard::default() }
    }

    // Promises and votes

    pub fn is_bound(&self, now: u64) -> bool {
        now < self.promised_until
    }

    /// Whether this server may vote or campaign in a term. If so, its promise ends.
    pub fn begins_vote(&mut self, term: u64, released: bool, now: u64) -> bool {
        let may_vote =
            !self.is_bound(now) || (released && self.promised_term > 0 && term == add_exact(self.promised_term, 1));
        if may_vote {
            self.promised_until = 0;
        }
        may_vote
    }

    /// Handles a ReadIndex heartbeat. The response promises nothing while a promise from an earlier term, or from
    /// before a restart, is unexpired.
    pub fn confirm(&mut self, term: u64, m: Confirm, longest: u64, now: u64) -> Confirm {
        let is_free = !self.is_bound(now) || self.promised_term == term;
        let promise = if is_free { m.promise.min(longest) } else { 0 };
        if promise > 0 {
            self.promised_term = term;
            self.promised_until = self.promised_until.max(add_exact(now, promise));
        }
        Confirm { promise, ..m }
    }

    // The leader's side

    pub fn ask(&self, raft: &Raft, promise: u64, now: u64) -> Option<Confirm> {
        raft.is_leader().then_some(Confirm { round: self.round, stamp: now, promise })
    }

    pub fn confirmed(&mut self, raft: &Raft, term: u64, from: &Name, m: Confirm) {
        if raft.is_leader() && term == raft.term() && m.round <= self.round {
            let before = self.heard_from(raft, from);
            let heard = Heard {
                term,
                round: before.round.max(m.round),
                until: before.until.max(add_exact(m.stamp, m.promise)),
            };
            self.heard.insert(from.clone(), heard);
        }
    }

    pub fn begin(&mut self, raft: &Raft) -> Option<Round> {
        knows_committed(raft).then(|| {
            self.round = add_exact(self.round, 1);
            Round { term: raft.term(), number: self.round, index: raft.commit_index() }
        })
    }

    pub fn is_confirmed(&self, raft: &Raft, round: &Round) -> bool {
        raft.is_leader() && round.term == raft.term() && self.has_quorum(raft, round.number, |heard| heard.round)
    }

    pub fn holds_lease(&self, raft: &Raft, drift: u64, now: u64) -> bool {
        // Promises must expire strictly after now + drift. Clock rounding costs one more unit.
        let needed = add_exact(add_exact(now, drift), 2);
        knows_committed(raft) && self.released_term != raft.term() && self.has_quorum(raft, needed, |heard| heard.until)
    }

    /// Releases a leader's lease for the rest of its term. Returns whether this server is the leader.
    pub fn release(&mut self, raft: &Raft) -> bool {
        if raft.is_leader() {
            self.released_term = raft.term();
        }
        raft.is_leader()
    }

    /// Whether a quorum has reached a value, which this server itself has.
    fn has_quorum(&self, raft: &Raft, needed: u64, value: impl Fn(Heard) -> u64) -> bool {
        let reached = |voter: &Name| if voter == raft.id() { needed } else { value(self.heard_from(raft, voter)) };
        raft.voters().quorum_index(reached) >= needed
    }

    fn heard_from(&self, raft: &Raft, server: &Name) -> Heard {
        self.heard.get(server).copied().filter(|heard| heard.term == raft.term()).unwrap_or_default()
    }
}

fn knows_committed(raft: &Raft) -> bool {
    raft.is_leader() && raft.log().term_at(raft.commit_index()) == raft.term()
}
