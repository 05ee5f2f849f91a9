use crate::{require, Name, Result};
use std::mem::take;

struct Known {
    name: Name,
    index: u64,
    uses: i64,
}

/// Counts the uses of the caller's snapshots, and tells it which ones have none left.
#[derive(Default)]
pub struct SnapshotNames {
    /// Those that no Output has listed as unused, in the order in which they were named.
    known: Vec<Known>,
    pub may_have_unused: bool,
}

impl SnapshotNames {
    /// Unless it is used before the next Output, that lists it as unused.
    pub fn add(&mut self, index: u64, name: &Name) -> Result<()> {
        match self.known.iter().find(|known| known.name == *name) {
            Some(known) => require(known.index == index, "the server still needs another snapshot of this name")?,
            None => self.add_new(index, name),
        }
        self.may_have_unused = true;
        Ok(())
    }

    pub fn add_new(&mut self, index: u64, name: &Name) {
        self.known.push(Known { name: name.clone(), index, uses: 0 });
        self.may_have_unused = true;
    }

    pub fn keep(&mut self, name: Option<&Name>) {
        self.count(name, 1);
    }

    pub fn release(&mut self, name: Option<&Name>) {
        self.count(name, -1);
    }

    fn count(&mut self, name: Option<&Name>, change: i64) {
        if let Some(known) = self.known.iter_mut().find(|known| Some(&known.name) == name) {
            known.uses += change;
            self.may_have_unused |= known.uses == 0;
        }
    }

    pub fn take_unused(&mut self) -> Vec<Name> {
        self.may_have_unused = false;
        let (unused, used): (Vec<Known>, _) = take(&mut self.known).into_iter().partition(|known| known.uses == 0);
        self.known = used;
        unused.into_iter().map(|known| known.name).collect()
    }
}
