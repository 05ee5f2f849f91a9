use super::log_sizes::size_of;
use super::Context;
use crate::server::kernel::Received;
use std::collections::BTreeMap;

fn size(m: &Received) -> u64 {
    m.as_append().message.entries.iter().map(size_of).sum()
}

/// Buffers AppendEntries that arrive out of order, until the gap before them is filled. To the core, this is
/// indistinguishable from network delay.
#[derive(Default)]
pub struct ReorderBuffer {
    /// The buffered requests, keyed by prevLogIndex. Invariant: all have the same `term` and `attempt`, and their
    /// entries add up to `bytes`.
    buffered: BTreeMap<u64, Received>,
    term: u64,
    attempt: u64,
    bytes: u64,
    /// The number of ticks spent waiting for the current gap to be filled.
    gap_ticks: u64,
    has_seen_reordering: bool,
}

impl ReorderBuffer {
    /// Buffers an out-of-order AppendEntries if there is space. Returns whether to delay its rejection.
    pub fn hold(&mut self, cx: &Context, m: &Received) -> bool {
        let after = m.as_append().message.prev_log_index;
        let is_out_of_order = after > cx.node().last_index() && m.term == self.term && self.term == cx.node().term();
        if !is_out_of_order || m.as_append().attempt < self.attempt {
            return false;
        }
        if m.as_append().attempt > self.attempt {
            self.begin_attempt(m.as_append().attempt);
        }
        if self.bytes >= cx.settings.max_bytes_in_flight {
            return false;
        }
        if self.buffered.get(&after).is_none_or(|existing| existing.as_append().message.entries.is_empty()) {
            self.bytes += size(m);
            self.buffered.insert(after, m.clone());
        }
        self.has_seen_reordering
    }

    /// Records that an AppendEntries was accepted. Returns the next buffered one if it is now contiguous with the log.
    pub fn on_accepted(&mut self, cx: &Context, m: &Received) -> Option<Received> {
        if m.term != self.term || m.as_append().attempt > self.attempt {
            self.has_seen_reordering &= m.term == self.term;
            self.term = m.term;
            self.begin_attempt(m.as_append().attempt);
        }
        if *self.buffered.first_key_value()?.0 > cx.node().last_index() {
            return None;
        }
        self.has_seen_reordering = true;
        self.gap_ticks = 0;
        self.take_first()
    }

    /// Clears the buffer when the leader has rewound nextIndex, because it will retransmit those entries.
    fn begin_attempt(&mut self, attempt: u64) {
        self.attempt = attempt;
        self.buffered.clear();
        self.bytes = 0;
    }

    /// Advances the timer. On timeout, returns the first buffered request so that it can be rejected.
    pub fn tick(&mut self, cx: &Context) -> Option<Received> {
        self.gap_ticks = if self.buffered.is_empty() { 0 } else { self.gap_ticks + 1 };
        if self.has_seen_reordering && self.term == cx.node().term() && self.gap_ticks >= cx.settings.reorder_ticks() {
            return self.take_first();
        }
        None
    }

    fn take_first(&mut self) -> Option<Received> {
        let (_, first) = self.buffered.pop_first()?;
        self.bytes -= size(&first);
        Some(first)
    }
}
