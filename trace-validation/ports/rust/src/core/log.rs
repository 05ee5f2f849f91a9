use super::Voters;
use std::sync::Arc;

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Payload {
    NoOp,
    Command(Arc<[u8]>),
    Voters(Voters),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry {
    pub term: u64,
    pub payload: Payload,
}

impl Entry {
    pub fn is_command(&self) -> bool {
        matches!(self.payload, Payload::Command(_))
    }

    /// Whether the terms never fall from one term over some entries to another term.
    pub fn are_ordered(before: u64, entries: &[Entry], after: u64) -> bool {
        [before].into_iter().chain(entries.iter().map(|entry| entry.term)).chain([after]).is_sorted()
    }
}

/// The end of a log. Of two logs, the greater one is more up to date.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct LastEntry {
    pub term: u64,
    pub index: u64,
}

/// The last compacted entry, and the voters in force there.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Snapshot {
    pub index: u64,
    pub term: u64,
    pub voters: Voters,
}

/// A snapshot in place of compacted entries, then the others.
pub struct Log {
    snapshot: Snapshot,
    entries: Vec<Entry>,
    /// The indexes of the entries with voters, in their order.
    changes: Vec<u64>,
}

impl Log {
    pub fn new(snapshot: Snapshot, entries: &[Entry]) -> Log {
        let mut log = Log { snapshot, entries: Vec::new(), changes: Vec::new() };
        entries.iter().for_each(|entry| log.append(entry.clone()));
        log
    }

    pub fn snapshot(&self) -> &Snapshot {
        &self.snapshot
    }

    /// The snapshot that would replace the entries up to an index.
    pub fn snapshot_at(&self, index: u64) -> Snapshot {
        assert!(index >= self.snapshot.index, "a snapshot must not precede the log");
        Snapshot { index, term: self.term_at(index), voters: self.voters_at(index).clone() }
    }

    pub fn last_index(&self) -> u64 {
        self.snapshot.index + self.entries.len() as u64
    }

    pub fn last_entry(&self) -> LastEntry {
        LastEntry { term: self.term_at(self.last_index()), index: self.last_index() }
    }

    /// How many entries there are up to an index.
    fn count_up_to(&self, index: u64) -> usize {
        (index - self.snapshot.index) as usize
    }

    pub fn at(&self, index: u64) -> &Entry {
        &self.entries[self.count_up_to(index) - 1]
    }

    /// 0 for an entry before the snapshot's last.
    pub fn term_at(&self, index: u64) -> u64 {
        match index.cmp(&self.snapshot.index) {
            std::cmp::Ordering::Less => 0,
            std::cmp::Ordering::Equal => self.snapshot.term,
            std::cmp::Ordering::Greater => self.at(index).term,
        }
    }

    /// Compacted entries always match: they were committed, and every leader has those.
    pub fn has_term(&self, index: u64, term: u64) -> bool {
        index < self.snapshot.index || (index <= self.last_index() && self.term_at(index) == term)
    }

    /// The entries after one index, and up to another.
    pub fn between(&self, after: u64, last: u64) -> &[Entry] {
        &self.entries[self.count_up_to(after)..self.count_up_to(last)]
    }

    pub fn append(&mut self, entry: Entry) {
        if matches!(entry.payload, Payload::Voters(_)) {
            self.changes.push(self.last_index() + 1);
        }
        self.entries.push(entry);
    }

    pub fn replace_from(&mut self, first: u64, entries: &[Entry]) {
        self.entries.truncate(self.count_up_to(first - 1));
        self.changes.retain(|&index| index < first);
        entries.iter().for_each(|entry| self.append(entry.clone()));
    }

    /// Replaces the entries up to the snapshot's last; all entries, if this log lacks that one.
    pub fn begin_after(&mut self, later: Snapshot) {
        let has_last = self.has_term(later.index, later.term);
        let left = if has_last { self.between(later.index, self.last_index()) } else { &[] };
        *self = Log::new(later, left);
    }

    /// The last voters in the log, committed or not.
    pub fn voters(&self) -> &Voters {
        self.voters_at(self.last_index())
    }

    fn voters_at(&self, index: u64) -> &Voters {
        match self.changes.iter().rfind(|&&at| at <= index).map(|&at| &self.at(at).payload) {
            Some(Payload::Voters(voters)) => voters,
            _ => &self.snapshot.voters,
        }
    }

    /// The index of the latest configuration entry, or the snapshot index if that entry has been compacted.
    pub fn voters_index(&self) -> u64 {
        self.changes.last().copied().unwrap_or(self.snapshot.index)
    }
}
