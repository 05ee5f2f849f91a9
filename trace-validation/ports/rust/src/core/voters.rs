use crate::name::compare_text;
use crate::{Name, Names};

/// The servers whose votes count: one set or, in joint consensus, two. A quorum has a majority of each.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Voters(Vec<Names>);

/// As in Java: sets are sorted by this text.
fn as_text(set: &Names) -> String {
    format!("[{}]", Vec::from_iter(set.iter().map(Name::as_str)).join(", "))
}

fn least_majority(set: &Names) -> usize {
    set.len() / 2 + 1
}

impl Voters {
    pub fn new(mut sets: Vec<Names>) -> Voters {
        sets.dedup();
        sets.sort_by(|one, other| compare_text(&as_text(one), &as_text(other)));
        Voters(sets)
    }

    pub fn of(set: &Names) -> Voters {
        Voters(vec![set.clone()])
    }

    pub fn sets(&self) -> &[Names] {
        &self.0
    }

    pub fn all(&self) -> impl Iterator<Item = &Name> {
        self.0.iter().flatten()
    }

    pub fn include(&self, server: &Name) -> bool {
        self.0.iter().any(|set| set.contains(server))
    }

    pub fn is_quorum(&self, servers: &Names) -> bool {
        self.0.iter().all(|set| set.intersection(servers).count() >= least_majority(set))
    }

    /// The highest value that a quorum has reached.
    pub fn quorum_index(&self, reached: impl Fn(&Name) -> u64) -> u64 {
        let of_majority = |set: &Names| {
            let mut values = Vec::from_iter(set.iter().map(&reached));
            values.sort_unstable();
            values[(values.len() - 1) / 2]
        };
        self.0.iter().map(of_majority).min().unwrap_or(0)
    }

    /// Whether each quorum of these voters intersects each quorum of the others.
    pub fn overlap(&self, other: &Voters) -> bool {
        let majorities_overlap = |a: &Names, b: &Names| least_majority(a) + least_majority(b) > a.union(b).count();
        self.0.iter().any(|a| other.0.iter().any(|b| majorities_overlap(a, b)))
    }

    /// The next step to a target: the target itself if its quorums overlap these, and otherwise joint consensus.
    pub fn next(&self, target: &Names) -> Voters {
        let alone = Voters::of(target);
        if self.overlap(&alone) {
            alone
        } else {
            Voters::new(vec![self.0[0].clone(), target.clone()])
        }
    }
}
