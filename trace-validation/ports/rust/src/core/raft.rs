use super::{Entry, LastEntry, Log, Payload, Snapshot, Voters};
use crate::{trust, Name, Names, Result};
use std::collections::BTreeMap;
use std::sync::Arc;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AppendEntries {
    pub prev_log_index: u64,
    pub prev_log_term: u64,
    pub entries: Vec<Entry>,
    pub leader_commit: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AppendResponse {
    pub success: bool,
    /// The request's last index or, if it is refused, its `prev_log_index`.
    pub match_index: u64,
}

enum Role {
    Follower { leader: Option<Name> },
    Candidate { granted: Names, refused: Names },
    Leader { match_indexes: BTreeMap<Name, u64> },
}

/// The state transitions of one server. Each handler is the action of `Raft.tla` with the same name.
pub struct Raft {
    id: Name,
    term: u64,
    voted_for: Option<Name>,
    log: Log,
    role: Role,
    commit_index: u64,
    log_changed_from: Option<u64>,
}

impl Raft {
    pub fn restart(id: Name, term: u64, voted_for: Option<Name>, log: Log) -> Raft {
        Raft {
            id,
            term,
            voted_for,
            log,
            role: Role::Follower { leader: None },
            commit_index: 0,
            log_changed_from: None,
        }
    }

    // Elections

    pub fn start_election(&mut self) {
        self.term += 1;
        self.voted_for = Some(self.id.clone());
        let granted = Names::from([self.id.clone()]);
        if self.voters().is_quorum(&granted) {
            self.become_leader();
        } else {
            self.role = Role::Candidate { granted, refused: Names::new() };
        }
    }

    /// Returns whether the vote is granted.
    pub fn handle_request_vote(&mut self, term: u64, candidate: &Name, last: LastEntry) -> bool {
        self.adopt_if_newer(term);
        let is_free = self.voted_for.as_ref().is_none_or(|voted| voted == candidate);
        let grants = term == self.term && is_free && last >= self.log.last_entry();
        if grants {
            self.voted_for = Some(candidate.clone());
        }
        grants
    }

    pub fn handle_request_vote_response(&mut self, term: u64, voter: &Name, is_granted: bool) {
        self.adopt_if_newer(term);
        let (true, Role::Candidate { granted, refused }) = (term == self.term, &mut self.role) else { return };
        if is_granted { &mut *granted } else { &mut *refused }.insert(voter.clone());
        if self.log.voters().is_quorum(granted) {
            self.become_leader();
        } else if self.log.voters().is_quorum(refused) {
            self.role = Role::Follower { leader: None };
        }
    }

    fn adopt_if_newer(&mut self, term: u64) {
        if term > self.term {
            self.term = term;
            self.voted_for = None;
            self.role = Role::Follower { leader: None };
        }
    }

    fn become_leader(&mut self) {
        self.role = Role::Leader { match_indexes: BTreeMap::new() };
        self.append(Payload::NoOp);
    }

    /// Becomes a follower in its term, as a restart would make it.
    pub fn step_down(&mut self) {
        self.role = Role::Follower { leader: None };
        self.commit_index = 0;
    }

    // The leader

    pub fn propose(&mut self, command: Arc<[u8]>) {
        self.append(Payload::Command(command));
    }

    /// Appends a configuration, which takes effect at once. The last one, and an entry of this term, must be committed.
    pub fn change_voters(&mut self, next: Voters) {
        assert!(self.log.voters_index() <= self.commit_index, "only one membership change may be pending");
        assert!(self.log.term_at(self.commit_index) == self.term, "an entry of this term must be committed");
        assert!(next.sets().len() <= 2 && !next.sets().contains(&Names::new()), "expected one or two sets of voters");
        assert!(self.voters().overlap(&next), "the quorums of consecutive configurations must overlap");
        self.append(Payload::Voters(next));
    }

    fn append(&mut self, payload: Payload) {
        assert!(self.is_leader(), "only a leader can append");
        self.log.append(Entry { term: self.term, payload });
        self.log_changed_from = Some(self.log.last_index());
        self.advance_commit_index();
    }

    /// Creates an AppendEntries for any range of the log.
    pub fn append_entries(&self, prev_log_index: u64, last: u64, max_commit: u64) -> AppendEntries {
        assert!(self.is_leader(), "only a leader can send entries");
        assert!(prev_log_index >= self.log.snapshot().index, "compacted entries cannot be sent");
        AppendEntries {
            prev_log_index,
            prev_log_term: self.log.term_at(prev_log_index),
            entries: self.log.between(prev_log_index, last).to_vec(),
            leader_commit: self.commit_index.min(max_commit),
        }
    }

    /// Returns the snapshot and the commit index for an InstallSnapshot.
    pub fn snapshot(&self, index: u64) -> (Snapshot, u64) {
        assert!(self.is_leader() && index > 0, "only a leader can send a snapshot, and only a nonempty one");
        (self.log.snapshot_at(index), self.commit_index.min(index))
    }

    pub fn handle_append_response(&mut self, term: u64, follower: &Name, m: AppendResponse) -> Result<()> {
        let was_sent = !m.success || term != self.term || m.match_index <= self.log.last_index();
        trust(was_sent, "a follower acknowledges entries that were never sent")?;
        self.adopt_if_newer(term);
        let (true, Role::Leader { match_indexes }) = (term == self.term && m.success, &mut self.role) else {
            return Ok(());
        };
        let known = match_indexes.entry(follower.clone()).or_default();
        *known = m.match_index.max(*known);
        let committed = self.commit_index;
        self.advance_commit_index();
        if self.commit_index > committed && self.is_removed() {
            self.role = Role::Follower { leader: None };
        }
        Ok(())
    }

    /// Entries of earlier terms are never committed by counting replicas.
    fn advance_commit_index(&mut self) {
        let last = self.log.last_index();
        let held = self.voters().quorum_index(|voter| if *voter == self.id { last } else { self.match_index(voter) });
        if held > self.commit_index && self.log.term_at(held) == self.term {
            self.commit_index = held;
        }
    }

    fn is_removed(&self) -> bool {
        !self.voters().include(&self.id) && self.log.voters_index() <= self.surely_committed()
    }

    // A follower

    pub fn handle_append_entries(&mut self, term: u64, leader: &Name, m: &AppendEntries) -> Result<AppendResponse> {
        self.check_leader(term, m.prev_log_index, m.prev_log_term)?;
        for (index, entry) in (m.prev_log_index + 1..=self.surely_committed()).zip(&m.entries) {
            self.check_leader(term, index, entry.term)?;
        }
        self.adopt_if_newer(term);
        if term == self.term {
            self.role = Role::Follower { leader: Some(leader.clone()) };
        }
        if term < self.term || !self.log.has_term(m.prev_log_index, m.prev_log_term) {
            return Ok(AppendResponse { success: false, match_index: m.prev_log_index });
        }
        self.store_missing(m);
        let match_index = m.prev_log_index + m.entries.len() as u64;
        self.commit_index = self.commit_index.max(m.leader_commit.min(match_index));
        Ok(AppendResponse { success: true, match_index })
    }

    /// Removes entries only from the first conflict on: a late message must not take back what a later one appended.
    fn store_missing(&mut self, m: &AppendEntries) {
        let first = m.prev_log_index + 1;
        let known =
            (first..).zip(&m.entries).take_while(|(index, entry)| self.log.has_term(*index, entry.term)).count();
        if known < m.entries.len() {
            self.log.replace_from(first + known as u64, &m.entries[known..]);
            self.log_changed_from = Some(first + known as u64);
        }
    }

    fn check_leader(&self, term: u64, index: u64, entry_term: u64) -> Result<()> {
        trust(term != self.term || !self.is_leader(), "two servers lead one term")?;
        let may_differ = term < self.term || index > self.surely_committed();
        trust(may_differ || self.log.has_term(index, entry_term), "a leader contradicts a committed entry")
    }

    /// Handles a leader's snapshot, like all entries up to its index.
    pub fn install(&mut self, term: u64, leader: &Name, snapshot: &Snapshot, commit: u64) -> Result<AppendResponse> {
        if term < self.term {
            return Ok(AppendResponse { success: false, match_index: 0 });
        }
        self.check_leader(term, snapshot.index, snapshot.term)?;
        if !self.log.has_term(snapshot.index, snapshot.term) {
            self.log.begin_after(snapshot.clone());
        }
        let heartbeat = AppendEntries {
            prev_log_index: snapshot.index,
            prev_log_term: snapshot.term,
            entries: Vec::new(),
            leader_commit: commit,
        };
        self.handle_append_entries(term, leader, &heartbeat)
    }

    /// Replaces committed entries by their snapshot.
    pub fn compact(&mut self, index: u64) {
        self.log.begin_after(self.log.snapshot_at(index));
    }

    // The state

    /// The first index of the log that has changed since the last call.
    pub(super) fn take_log_change(&mut self) -> Option<u64> {
        self.log_changed_from.take()
    }

    pub fn id(&self) -> &Name {
        &self.id
    }

    pub fn term(&self) -> u64 {
        self.term
    }

    pub fn voted_for(&self) -> Option<&Name> {
        self.voted_for.as_ref()
    }

    pub fn log(&self) -> &Log {
        &self.log
    }

    pub fn voters(&self) -> &Voters {
        self.log.voters()
    }

    pub fn commit_index(&self) -> u64 {
        self.commit_index
    }

    /// Whether the log has a committed entry of this term at the index. False once that entry is compacted.
    pub fn is_committed(&self, term: u64, index: u64) -> bool {
        self.log.snapshot().index < index && index <= self.commit_index && self.log.term_at(index) == term
    }

    pub(super) fn surely_committed(&self) -> u64 {
        self.commit_index.max(self.log.snapshot().index)
    }

    pub fn is_leader(&self) -> bool {
        matches!(self.role, Role::Leader { .. })
    }

    pub fn is_candidate(&self) -> bool {
        matches!(self.role, Role::Candidate { .. })
    }

    /// The leader of the current term, regardless of when it was last heard from; None if unknown.
    pub fn leader(&self) -> Option<&Name> {
        match &self.role {
            Role::Follower { leader } => leader.as_ref(),
            Role::Candidate { .. } => None,
            Role::Leader { .. } => Some(&self.id),
        }
    }

    pub fn match_index(&self, peer: &Name) -> u64 {
        match &self.role {
            Role::Leader { match_indexes } => match_indexes.get(peer).copied().unwrap_or(0),
            _ => 0,
        }
    }
}
