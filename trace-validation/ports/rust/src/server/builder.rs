use super::kernel::{CompactedPrefix, StoredSnapshot};
use super::{Save, Server, ServerIdentity};
use crate::core::Entry;
use crate::{require, Name, Names, Result, LIMIT};
use std::sync::Arc;

const MIB: u64 = 1 << 20;
const MAX_LEASE: u64 = 3_600_000_000_000;

/// The lease clock, the lease duration and the maximum clock drift per lease, all in nanoseconds.
#[derive(Clone)]
pub struct Leases {
    /// It never goes back, and runs on while the process or machine is paused. It may wrap around.
    pub clock: Arc<dyn Fn() -> u64 + Send + Sync>,
    pub duration: u64,
    pub drift: u64,
}

/// The settings of a [`Server`]. They mean what those of Java's `ServerBuilder` do, and have its defaults.
#[derive(Clone)]
pub struct Builder {
    pub id: Name,
    pub first_voters: Names,
    pub cluster_name: Option<Name>,
    pub heartbeat_interval: u64,
    pub min_election_timeout: u64,
    pub max_election_timeout: u64,
    /// Defaults to 50 maximum election timeouts.
    pub request_timeout: Option<u64>,
    pub seed: u64,
    pub max_packet_bytes: u64,
    pub max_bytes_in_flight: u64,
    pub max_waiting_bytes: u64,
    pub max_kept_bytes: u64,
    pub tail_bytes: u64,
    pub leases: Option<Leases>,
}

impl Builder {
    pub fn new(id: Name, first_voters: Names) -> Builder {
        Builder {
            id,
            first_voters,
            cluster_name: None,
            heartbeat_interval: 3,
            min_election_timeout: 10,
            max_election_timeout: 20,
            request_timeout: None,
            seed: 0,
            max_packet_bytes: MIB,
            max_bytes_in_flight: 8 * MIB,
            max_waiting_bytes: 16 * MIB,
            max_kept_bytes: 64 * MIB,
            tail_bytes: 4 * MIB,
            leases: None,
        }
    }

    /// Returns the initial state for a server whose name is new to the cluster. Persist it, then open it.
    pub fn create(&self) -> Result<Save> {
        self.initial_state(CompactedPrefix::of(0, 0, &self.first_voters), None)
    }

    /// Returns the initial state for a cluster bootstrapped from a backup. It needs a new name and a single initial
    /// voter.
    pub fn create_from(&self, index: u64, snapshot: Name) -> Result<Save> {
        let is_alone = self.first_voters.iter().eq([&self.id]);
        require(is_alone && self.cluster_name.is_some(), "a backup needs a cluster name, and one first voter")?;
        require((1..=LIMIT / 2).contains(&index), "the snapshot's index is out of range")?;
        self.initial_state(CompactedPrefix::of(index, 1, &self.first_voters), Some(snapshot))
    }

    /// Starts a server from its whole durable state, and the index that its state machine has reached.
    pub fn open(&self, state: &Save, applied_index: u64) -> Result<Server> {
        self.new_server(state, applied_index, None)
    }

    /// Starts a server after disk loss. Pass a fresh UUID on each call.
    pub fn rejoin(&self, rejoin_id: Name) -> Result<Server> {
        let promise = self.leases.as_ref().map_or(0, |leases| leases.duration);
        self.new_server(&Save { number: 0, has_rejoined: true, promise, ..self.create()? }, 0, Some(rejoin_id))
    }

    pub(super) fn owner(&self) -> ServerIdentity {
        ServerIdentity {
            id: self.id.clone(),
            cluster_name: self.cluster_name.clone(),
            first_voters: self.first_voters.clone(),
        }
    }

    pub(crate) fn request_ticks(&self) -> u64 {
        self.request_timeout.unwrap_or(50 * self.max_election_timeout)
    }

    pub(crate) fn kept_tail_bytes(&self) -> u64 {
        self.tail_bytes.min(self.max_kept_bytes)
    }

    /// How long a follower waits for a missing AppendEntries before rejecting a later one.
    pub(crate) fn reorder_ticks(&self) -> u64 {
        self.heartbeat_interval.min(self.min_election_timeout / 3).max(1)
    }

    /// As in Java: SplitMix64 over the seed, the name's UTF-16 code units and the term.
    pub(crate) fn election_timeout(&self, term: u64) -> u64 {
        let values = self.id.as_str().encode_utf16().map(u64::from).chain([term]);
        let mixed = values.fold(split_mix(self.seed), |mixed, value| split_mix(mixed ^ value));
        self.min_election_timeout + mixed % (self.max_election_timeout - self.min_election_timeout + 1)
    }

    fn initial_state(&self, prefix: CompactedPrefix, name: Option<Name>) -> Result<Save> {
        self.check_ranges()?;
        Ok(Save {
            number: 1,
            owner: self.owner(),
            has_rejoined: false,
            snapshot: StoredSnapshot { index: prefix.index(), last_command: prefix.index(), name },
            term: prefix.snapshot.term,
            voted_for: None,
            promise: 0,
            from: prefix.index() + 1,
            entries: Vec::new(),
            prefix,
        })
    }

    fn new_server(&self, state: &Save, applied_index: u64, rejoin_id: Option<Name>) -> Result<Server> {
        self.check_ranges()?;
        require(self.heartbeat_interval < self.min_election_timeout, "heartbeats are too rare")?;
        require(state.from == state.first_index(), "expected the whole state")?;
        require(state.owner == self.owner(), "the state is another server's")?;
        require(Entry::are_ordered(state.prefix.snapshot.term, &state.entries, state.term), "the terms fall")?;
        require(applied_index <= state.last_index(), "the state machine is ahead of the log")?;
        require(state.promise == 0 || self.leases.is_some(), "a server that has made promises needs a clock")?;
        let snapshot = &state.snapshot;
        let equals_snapshot = applied_index >= snapshot.last_command;
        require(equals_snapshot || snapshot.name.is_some(), "the state machine has lost what it had reached")?;
        Ok(Server::new(self.clone(), state, applied_index, rejoin_id))
    }

    fn check_ranges(&self) -> Result<()> {
        let ranges = [
            (self.heartbeat_interval, 1..=MIB),
            (self.min_election_timeout, 2..=MIB),
            (self.max_election_timeout, self.min_election_timeout.saturating_add(1)..=2 * MIB),
            (self.request_timeout.unwrap_or(1), 1..=i32::MAX as u64),
            (self.max_packet_bytes, 1..=1024 * MIB),
            (self.max_bytes_in_flight, 1..=LIMIT),
            (self.max_waiting_bytes, 32..=1024 * MIB),
            (self.max_kept_bytes, 0..=LIMIT),
            (self.tail_bytes, 0..=LIMIT),
        ];
        require(!self.first_voters.is_empty(), "expected one voter or more")?;
        require(ranges.iter().all(|(value, range)| range.contains(value)), "a setting is out of its range")?;
        let (duration, drift) = self.leases.as_ref().map_or((0, 0), |leases| (leases.duration, leases.drift));
        require((drift < duration || drift == 0) && duration <= MAX_LEASE, "expected drift < duration <= one hour")
    }
}

fn split_mix(state: u64) -> u64 {
    let z = state.wrapping_add(0x9e37_79b9_7f4a_7c15);
    let z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    z ^ (z >> 31)
}
