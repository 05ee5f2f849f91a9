use crate::core::{Entry, Payload, Voters};
use crate::server::kernel::CompactedPrefix;
use crate::Names;

struct Configuration {
    index: u64,
    voters: Voters,
    target: Names,
}

/// The configurations in log order. Never empty: the first is the one in effect at the start of the log.
pub struct Configurations(Vec<Configuration>);

impl Configurations {
    pub fn new(prefix: &CompactedPrefix) -> Configurations {
        let voters = prefix.snapshot.voters.clone();
        Configurations(vec![Configuration { index: prefix.index(), voters, target: prefix.target.clone() }])
    }

    pub fn on_log_change(&mut self, from: u64, entries: &[Entry]) {
        self.0.truncate(self.position_at(from - 1) + 1);
        for (index, entry) in (from..).zip(entries) {
            if let Payload::Voters(voters) = &entry.payload {
                let sets = voters.sets();
                let is_first_outgoing = sets.len() == 2 && self.last().voters.sets().contains(&sets[0]);
                let target = sets[usize::from(is_first_outgoing)].clone();
                self.0.push(Configuration { index, voters: voters.clone(), target });
            }
        }
    }

    pub fn compact_to(&mut self, index: u64) {
        self.0.drain(..self.position_at(index));
    }

    /// The [`Configurations::target`] that was in effect at an index.
    pub fn target_at(&self, index: u64) -> &Names {
        &self.0[self.position_at(index)].target
    }

    fn position_at(&self, index: u64) -> usize {
        self.0[1..].partition_point(|configuration| configuration.index <= index)
    }

    fn last(&self) -> &Configuration {
        &self.0[self.0.len() - 1]
    }

    pub fn is_joint(&self) -> bool {
        self.last().voters.sets().len() == 2
    }

    /// The current voters or, in joint consensus, the incoming voters.
    pub fn target(&self) -> &Names {
        &self.last().target
    }

    /// The current voters or, in joint consensus, the outgoing voters.
    pub fn outgoing(&self) -> &Names {
        self.last().voters.sets().iter().find(|set| *set != self.target()).unwrap_or(self.target())
    }
}
