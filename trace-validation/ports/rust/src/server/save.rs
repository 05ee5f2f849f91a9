use super::kernel::{CompactedPrefix, DiskWrite, StoredSnapshot};
use crate::codec::Encoder;
use crate::core::{Change, Entry, LogChange};
use crate::{require, Error, Name, Names, Result};

/// Identifies a server and its cluster. It never changes, and is persisted with the server's state.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ServerIdentity {
    pub id: Name,
    pub cluster_name: Option<Name>,
    pub first_voters: Names,
}

impl ServerIdentity {
    /// A checksum of the cluster name and initial voters, used to reject packets from a differently configured cluster.
    pub fn cluster(&self) -> u32 {
        Encoder::new(0).name_or_empty(self.cluster_name.as_ref()).names(&self.first_voters).checksum()
    }
}

/// One atomic write: a header that replaces the previous one, and a log suffix.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Save {
    pub(crate) number: u64,
    pub(crate) owner: ServerIdentity,
    pub(crate) has_rejoined: bool,
    pub(crate) prefix: CompactedPrefix,
    pub(crate) snapshot: StoredSnapshot,
    pub(crate) term: u64,
    pub(crate) voted_for: Option<Name>,
    pub(crate) promise: u64,
    pub(crate) from: u64,
    pub(crate) entries: Vec<Entry>,
}

impl Save {
    /// Recovers the complete state from all records that have not been deleted, in write order.
    pub fn sum<T: AsRef<[u8]>>(records: &[T]) -> Result<Save> {
        let mut saves = records.iter().map(|record| Save::decode(record.as_ref()));
        let first = saves.next().ok_or(Error::Invalid("expected one record or more"))?;
        let mut sum = saves.try_fold(first?, |sum, next| sum.followed_by(next?))?;
        let first_index = sum.first_index();
        require(sum.from <= first_index, "a record is missing")?;
        sum.entries.drain(..(first_index - sum.from) as usize);
        sum.from = first_index;
        Ok(sum)
    }

    pub(crate) fn into_write(self) -> DiskWrite {
        let Save { number, has_rejoined, prefix, snapshot, term, voted_for, promise, from, entries, .. } = self;
        let change = Change { term, voted_for, prefix: prefix.snapshot, log: LogChange { from, entries } };
        DiskWrite { number, change, promise, snapshot, has_rejoined }
    }

    /// Replays the next record. Gaps are allowed if the records after the last one contain the complete state.
    fn followed_by(mut self, next: Save) -> Result<Save> {
        require(next.number > self.number, "expected each record once, in their order")?;
        require(next.owner == self.owner, "the records are of two servers")?;
        let continues = next.number == self.number + 1 && (self.from..=self.last_index() + 1).contains(&next.from);
        if !continues || next.from == next.first_index() {
            return Ok(next);
        }
        self.entries.truncate((next.from - self.from) as usize);
        self.entries.extend(next.entries);
        Ok(Save { from: self.from, entries: self.entries, ..next })
    }

    /// Once this Save is durable, each row below this index may go, and each earlier record that ends below it.
    pub fn first_index(&self) -> u64 {
        self.prefix.index() + 1
    }

    /// The index of its first entry.
    pub fn from(&self) -> u64 {
        self.from
    }

    pub fn last_index(&self) -> u64 {
        self.from + self.entries.len() as u64 - 1
    }

    /// The term of the entry at [`Save::last_index`]. Only a whole state is sure to have it; 0 otherwise.
    pub fn last_term(&self) -> u64 {
        match self.entries.last() {
            Some(entry) => entry.term,
            None if self.prefix.index() == self.last_index() => self.prefix.snapshot.term,
            None => 0,
        }
    }

    pub fn snapshot_index(&self) -> u64 {
        self.snapshot.index
    }

    pub fn snapshot(&self) -> Option<&Name> {
        self.snapshot.name.as_ref()
    }
}
