//! The values of packets and records: a byte for the format, the values, and their CRC-32C.

use crate::core::{Entry, Payload, Snapshot, Voters};
use crate::server::kernel::CompactedPrefix;
use crate::{require, Error, Name, Names, Result, LIMIT};

const NO_OP: u64 = 0;
const COMMAND: u64 = 1;
const VOTERS: u64 = 2;

const CRC_TABLE: [u32; 256] = {
    let mut table = [0; 256];
    let mut byte = 0;
    while byte < 256 {
        let mut crc = byte as u32;
        let mut bit = 0;
        while bit < 8 {
            crc = (crc >> 1) ^ ((crc & 1) * 0x82F6_3B78);
            bit += 1;
        }
        table[byte] = crc;
        byte += 1;
    }
    table
};

fn checksum(bytes: &[u8]) -> u32 {
    !bytes.iter().fold(!0, |crc, &byte| CRC_TABLE[usize::from(crc as u8 ^ byte)] ^ (crc >> 8))
}

pub struct Encoder(Vec<u8>);

impl Encoder {
    pub fn new(format: u8) -> Encoder {
        Encoder(vec![format])
    }

    pub fn number(&mut self, mut number: u64) -> &mut Self {
        while number >= 0x80 {
            self.0.push(number as u8 | 0x80);
            number >>= 7;
        }
        self.0.push(number as u8);
        self
    }

    pub fn flag(&mut self, flag: bool) -> &mut Self {
        self.number(flag.into())
    }

    fn bytes(&mut self, bytes: &[u8]) -> &mut Self {
        self.number(bytes.len() as u64).0.extend_from_slice(bytes);
        self
    }

    pub fn name(&mut self, name: &Name) -> &mut Self {
        self.bytes(name.as_str().as_bytes())
    }

    pub fn name_or_empty(&mut self, name: Option<&Name>) -> &mut Self {
        self.bytes(name.map_or("", Name::as_str).as_bytes())
    }

    pub fn optional_name(&mut self, name: Option<&Name>) -> &mut Self {
        match name {
            Some(name) => self.flag(true).name(name),
            None => self.flag(false),
        }
    }

    pub fn names(&mut self, names: &Names) -> &mut Self {
        names.iter().fold(self.number(names.len() as u64), Self::name)
    }

    pub fn voters(&mut self, voters: &Voters) -> &mut Self {
        voters.sets().iter().fold(self.number(voters.sets().len() as u64), Self::names)
    }

    pub fn snapshot(&mut self, snapshot: &Snapshot) -> &mut Self {
        self.number(snapshot.index).number(snapshot.term).voters(&snapshot.voters)
    }

    pub fn prefix(&mut self, prefix: &CompactedPrefix) -> &mut Self {
        self.snapshot(&prefix.snapshot).names(&prefix.target)
    }

    pub fn entries(&mut self, entries: &[Entry]) -> &mut Self {
        entries.iter().fold(self.number(entries.len() as u64), |out, entry| match &entry.payload {
            Payload::NoOp => out.number(entry.term).number(NO_OP),
            Payload::Command(bytes) => out.number(entry.term).number(COMMAND).bytes(bytes),
            Payload::Voters(voters) => out.number(entry.term).number(VOTERS).voters(voters),
        })
    }

    pub fn checksum(&self) -> u32 {
        checksum(&self.0)
    }

    pub fn finish(mut self) -> Vec<u8> {
        self.0.extend(self.checksum().to_be_bytes());
        self.0
    }
}

pub struct Decoder<'a>(&'a [u8]);

impl<'a> Decoder<'a> {
    pub fn new(bytes: &'a [u8], format: u8) -> Result<Self> {
        let (body, sum) = bytes.split_last_chunk().ok_or(Error::Invalid("too short"))?;
        require(checksum(body) == u32::from_be_bytes(*sum), "the checksum is wrong")?;
        body.strip_prefix(&[format]).map(Decoder).ok_or(Error::Invalid("another format"))
    }

    pub fn number(&mut self) -> Result<u64> {
        let mut number = 0;
        for (k, &byte) in self.0.iter().take(9).enumerate() {
            number |= u64::from(byte & 0x7F) << (7 * k);
            if byte < 0x80 {
                require(number < LIMIT && (byte != 0 || k == 0), "a number is too large, or has a needless byte")?;
                self.0 = &self.0[k + 1..];
                return Ok(number);
            }
        }
        Err(Error::Invalid("expected a number"))
    }

    pub fn flag(&mut self) -> Result<bool> {
        let flag = self.number()?;
        require(flag <= 1, "expected 0 or 1")?;
        Ok(flag == 1)
    }

    fn length(&mut self) -> Result<usize> {
        let length = self.number()?;
        require(length <= self.0.len() as u64, "a length is beyond the end")?;
        Ok(length as usize)
    }

    fn bytes(&mut self) -> Result<&'a [u8]> {
        let length = self.length()?;
        let (bytes, rest) = self.0.split_at(length);
        self.0 = rest;
        Ok(bytes)
    }

    pub fn name_or_empty(&mut self) -> Result<Option<Name>> {
        let text = std::str::from_utf8(self.bytes()?).map_err(|_| Error::Invalid("expected UTF-8"))?;
        Ok(Name::new(text).ok())
    }

    pub fn name(&mut self) -> Result<Name> {
        self.name_or_empty()?.ok_or(Error::Invalid("a name is empty"))
    }

    pub fn optional_name(&mut self) -> Result<Option<Name>> {
        self.flag()?.then(|| self.name()).transpose()
    }

    fn list<T>(&mut self, element: impl Fn(&mut Self) -> Result<T>) -> Result<Vec<T>> {
        (0..self.length()?).map(|_| element(self)).collect()
    }

    pub fn names(&mut self) -> Result<Names> {
        let names = self.list(Self::name)?;
        require(names.is_sorted(), "names are out of order")?;
        Name::voters(names)
    }

    pub fn voters(&mut self) -> Result<Voters> {
        let sets = self.list(Self::names)?;
        require(matches!(sets.len(), 1 | 2), "expected one set of voters or two")?;
        let voters = Voters::new(sets.clone());
        require(voters.sets() == sets, "expected two different sets of voters, in their order")?;
        Ok(voters)
    }

    pub fn snapshot(&mut self) -> Result<Snapshot> {
        let snapshot = Snapshot { index: self.number()?, term: self.number()?, voters: self.voters()? };
        require((snapshot.index == 0) == (snapshot.term == 0), "no entry has this index and term")?;
        Ok(snapshot)
    }

    pub fn prefix(&mut self) -> Result<CompactedPrefix> {
        CompactedPrefix::new(self.snapshot()?, self.names()?)
    }

    pub fn entries(&mut self) -> Result<Vec<Entry>> {
        self.list(|input| {
            let term = input.number()?;
            require(term != 0, "an entry's term is 1 or more")?;
            let payload = match input.number()? {
                NO_OP => Payload::NoOp,
                COMMAND => Payload::Command(input.bytes()?.into()),
                VOTERS => Payload::Voters(input.voters()?),
                _ => return Err(Error::Invalid("expected a kind of entry")),
            };
            Ok(Entry { term, payload })
        })
    }

    pub fn finish(self) -> Result<()> {
        require(self.0.is_empty(), "expected the end")
    }
}
