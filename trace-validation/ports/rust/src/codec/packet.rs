use super::values::{Decoder, Encoder};
use crate::core::{AppendEntries, AppendResponse, Confirm, Entry, LastEntry, Snapshot};
use crate::server::kernel::{Append, Body, CompactedPrefix, Envelope};
use crate::{require, Error, Packet, Result};

const FORMAT: u8 = 1;

const VOTE: u64 = 0;
const VOTE_RESPONSE: u64 = 1;
const APPEND: u64 = 2;
const APPEND_RESPONSE: u64 = 3;
const INSTALL: u64 = 4;
const PRE_VOTE: u64 = 5;
const PRE_VOTE_RESPONSE: u64 = 6;
const TIMEOUT_NOW: u64 = 7;
const CONFIRM: u64 = 8;
const CONFIRM_RESPONSE: u64 = 9;
const NAMED_VOTE: u64 = 10;
const NAMED_VOTE_RESPONSE: u64 = 11;
const REJOIN: u64 = 12;
const ADMIT: u64 = 13;
const HAS_SNAPSHOT: u64 = 14;
const USE_SNAPSHOT: u64 = 15;

impl Packet {
    pub fn encode(&self) -> Vec<u8> {
        let Envelope { term, from, to, body } = &self.envelope;
        let mut out = Encoder::new(FORMAT);
        out.number(self.cluster.into()).number(*term).name(from).name(to);
        encode_body(&mut out, body);
        out.finish()
    }

    /// Reads the bytes of exactly one packet. If that fails, treat the packet as lost.
    pub fn decode(bytes: &[u8]) -> Result<Packet> {
        let mut input = Decoder::new(bytes, FORMAT)?;
        let cluster = u32::try_from(input.number()?).map_err(|_| Error::Invalid("expected a cluster below 2^32"))?;
        let (term, from, to) = (input.number()?, input.name()?, input.name()?);
        require(term > 0 && from != to, "expected a term above 0, and two different servers")?;
        let body = decode_body(&mut input, term)?;
        input.finish()?;
        Ok(Packet { cluster, envelope: Envelope { term, from, to, body } })
    }
}

fn encode_body(out: &mut Encoder, body: &Body) {
    match body {
        Body::Vote { last, released, is_named } => {
            out.number(if *is_named { NAMED_VOTE } else { VOTE }).number(last.index).number(last.term).flag(*released)
        }
        Body::VoteResponse { granted, request: None } => out.number(VOTE_RESPONSE).flag(*granted),
        Body::VoteResponse { granted, request: Some(last) } => {
            out.number(NAMED_VOTE_RESPONSE).flag(*granted).number(last.index).number(last.term)
        }
        Body::Append(Append { message: m, attempt, acknowledged }) => {
            out.number(APPEND).number(m.prev_log_index).number(m.prev_log_term).entries(&m.entries);
            out.number(m.leader_commit).number(*attempt).number(*acknowledged)
        }
        Body::AppendResponse { message: m, attempt } => {
            out.number(APPEND_RESPONSE).flag(m.success).number(m.match_index).number(*attempt)
        }
        Body::Install { prefix, leader_commit, name } => {
            out.number(INSTALL).snapshot(&prefix.snapshot).number(*leader_commit).names(&prefix.target).name(name)
        }
        Body::PreVote(last) => out.number(PRE_VOTE).number(last.index).number(last.term),
        Body::PreVoteResponse { granted } => out.number(PRE_VOTE_RESPONSE).flag(*granted),
        Body::TimeoutNow => out.number(TIMEOUT_NOW),
        Body::Confirm(m) => out.number(CONFIRM).number(m.round).number(m.stamp).number(m.promise),
        Body::ConfirmResponse(m) => out.number(CONFIRM_RESPONSE).number(m.round).number(m.stamp).number(m.promise),
        Body::Rejoin { rejoin_id, barrier } => out.number(REJOIN).name(rejoin_id).number(*barrier),
        Body::Admit { rejoin_id, barrier } => out.number(ADMIT).name(rejoin_id).number(*barrier),
        Body::HasSnapshot { index } => out.number(HAS_SNAPSHOT).number(*index),
        Body::UseSnapshot { snapshot, leader_commit } => {
            out.number(USE_SNAPSHOT).snapshot(snapshot).number(*leader_commit)
        }
    };
}

fn decode_body(input: &mut Decoder, term: u64) -> Result<Body> {
    Ok(match input.number()? {
        kind @ (VOTE | NAMED_VOTE) => {
            let last = last_entry(input)?;
            require(is_position(last) && last.term < term, "a candidate cannot have this last entry")?;
            Body::Vote { last, released: input.flag()?, is_named: kind == NAMED_VOTE }
        }
        VOTE_RESPONSE => Body::VoteResponse { granted: input.flag()?, request: None },
        NAMED_VOTE_RESPONSE => Body::VoteResponse { granted: input.flag()?, request: Some(last_entry(input)?) },
        APPEND => Body::Append(append(input, term)?),
        APPEND_RESPONSE => Body::AppendResponse {
            message: AppendResponse { success: input.flag()?, match_index: input.number()? },
            attempt: input.number()?,
        },
        INSTALL => {
            let (snapshot, leader_commit) = (snapshot(input, term)?, input.number()?);
            Body::Install {
                prefix: CompactedPrefix::new(snapshot, input.names()?)?,
                leader_commit,
                name: input.name()?,
            }
        }
        PRE_VOTE => Body::PreVote(last_entry(input)?),
        PRE_VOTE_RESPONSE => Body::PreVoteResponse { granted: input.flag()? },
        TIMEOUT_NOW => Body::TimeoutNow,
        CONFIRM => Body::Confirm(confirm(input)?),
        CONFIRM_RESPONSE => Body::ConfirmResponse(confirm(input)?),
        REJOIN => Body::Rejoin { rejoin_id: input.name()?, barrier: input.number()? },
        ADMIT => Body::Admit { rejoin_id: input.name()?, barrier: input.number()? },
        HAS_SNAPSHOT => Body::HasSnapshot { index: input.number()? },
        USE_SNAPSHOT => Body::UseSnapshot { snapshot: snapshot(input, term)?, leader_commit: input.number()? },
        _ => return Err(Error::Invalid("expected a kind of packet that this version knows")),
    })
}

fn last_entry(input: &mut Decoder) -> Result<LastEntry> {
    Ok(LastEntry { index: input.number()?, term: input.number()? })
}

fn is_position(entry: LastEntry) -> bool {
    (entry.index == 0) == (entry.term == 0)
}

fn append(input: &mut Decoder, term: u64) -> Result<Append> {
    let (before, entries) = (last_entry(input)?, input.entries()?);
    require(is_position(before) && Entry::are_ordered(before.term, &entries, term), "no leader has these entries")?;
    let message = AppendEntries {
        prev_log_index: before.index,
        prev_log_term: before.term,
        entries,
        leader_commit: input.number()?,
    };
    Ok(Append { message, attempt: input.number()?, acknowledged: input.number()? })
}

fn snapshot(input: &mut Decoder, term: u64) -> Result<Snapshot> {
    let snapshot = input.snapshot()?;
    require(snapshot.term <= term, "a snapshot is of a later term than its sender")?;
    Ok(snapshot)
}

fn confirm(input: &mut Decoder) -> Result<Confirm> {
    Ok(Confirm { round: input.number()?, stamp: input.number()?, promise: input.number()? })
}
