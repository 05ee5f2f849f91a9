use super::values::{Decoder, Encoder};
use crate::core::{Entry, Payload};
use crate::server::kernel::StoredSnapshot;
use crate::server::ServerIdentity;
use crate::{require, Result, Save};

const RECORD: u8 = 66;
const HEADER: u8 = 67;
const VOTERS: u8 = 68;

/// An entry of a saved log, committed or not: one row of a table.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Row {
    pub index: u64,
    pub term: u64,
    pub is_command: bool,
    /// Those of the server's own entries are opaque, and may be none.
    pub bytes: Vec<u8>,
}

impl Row {
    fn of(index: u64, entry: &Entry) -> Row {
        let bytes = match &entry.payload {
            Payload::NoOp => Vec::new(),
            Payload::Command(bytes) => bytes.to_vec(),
            Payload::Voters(voters) => {
                let mut out = Encoder::new(VOTERS);
                out.voters(voters);
                out.finish()
            }
        };
        Row { index, term: entry.term, is_command: entry.is_command(), bytes }
    }

    fn entry(&self) -> Result<Entry> {
        require(self.index > 0 && self.term > 0, "a row's index and term are 1 or more")?;
        let payload = if self.is_command {
            Payload::Command(self.bytes.as_slice().into())
        } else if self.bytes.is_empty() {
            Payload::NoOp
        } else {
            let mut input = Decoder::new(&self.bytes, VOTERS)?;
            let voters = input.voters()?;
            input.finish()?;
            Payload::Voters(voters)
        };
        Ok(Entry { term: self.term, payload })
    }
}

impl Save {
    /// The whole of it as one record.
    pub fn encode(&self) -> Vec<u8> {
        let mut out = self.encode_header(RECORD);
        out.entries(&self.entries);
        out.finish()
    }

    /// All but the entries, for a table.
    pub fn header(&self) -> Vec<u8> {
        self.encode_header(HEADER).finish()
    }

    /// The entries, for a table. They replace all that were saved from [`Save::from`] on.
    pub fn rows(&self) -> Vec<Row> {
        (self.from..).zip(&self.entries).map(|(index, entry)| Row::of(index, entry)).collect()
    }

    /// Reads one record.
    pub fn decode(record: &[u8]) -> Result<Save> {
        let mut input = Decoder::new(record, RECORD)?;
        let header = decode_header(&mut input)?;
        let entries = input.entries()?;
        input.finish()?;
        let count = entries.len() as u64;
        require(header.first_index() + count <= header.from, "a record has entries before its first index")?;
        Ok(Save { from: header.from - count, entries, ..header })
    }

    /// The whole state, from the last header and the rows in their order.
    pub fn of_table(header: &[u8], rows: &[Row]) -> Result<Save> {
        let mut input = Decoder::new(header, HEADER)?;
        let last = decode_header(&mut input)?;
        input.finish()?;
        let from = last.first_index();
        let mut entries = Vec::new();
        for row in rows {
            let entry = row.entry()?;
            if row.index >= from {
                require(row.index == from + entries.len() as u64, "expected each row once, in their order")?;
                entries.push(entry);
            }
        }
        require(from + entries.len() as u64 == last.from, "the rows do not end where the header says")?;
        Ok(Save { from, entries, ..last })
    }

    fn encode_header(&self, format: u8) -> Encoder {
        let (owner, snapshot) = (&self.owner, &self.snapshot);
        let mut out = Encoder::new(format);
        out.number(self.number).name(&owner.id).name_or_empty(owner.cluster_name.as_ref()).names(&owner.first_voters);
        out.flag(self.has_rejoined).prefix(&self.prefix);
        out.number(snapshot.index).number(snapshot.last_command).optional_name(snapshot.name.as_ref());
        out.number(self.term).optional_name(self.voted_for.as_ref()).number(self.promise).number(self.last_index());
        out
    }
}

/// Returns a Save without entries, at the end of the log.
fn decode_header(input: &mut Decoder) -> Result<Save> {
    let save = Save {
        number: input.number()?,
        owner: ServerIdentity { id: input.name()?, cluster_name: input.name_or_empty()?, first_voters: input.names()? },
        has_rejoined: input.flag()?,
        prefix: input.prefix()?,
        snapshot: StoredSnapshot {
            index: input.number()?,
            last_command: input.number()?,
            name: input.optional_name()?,
        },
        term: input.number()?,
        voted_for: input.optional_name()?,
        promise: input.number()?,
        from: input.number()? + 1,
        entries: Vec::new(),
    };
    require(save.term > 0 || save.voted_for.is_none(), "no vote is given in term 0")?;
    require(save.clone().into_write().is_readable(), "expected a snapshot within the log")?;
    Ok(save)
}
