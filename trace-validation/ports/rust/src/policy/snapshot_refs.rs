use crate::Name;
use std::mem::take;

struct Ref {
    name: Name,
    ref_count: i64,
}

/// Reference-counts the application's snapshots by name, and reports those that can be deleted.
#[derive(Default)]
pub struct SnapshotRefs {
    /// The snapshots not yet reported as unused, in registration order. Reference counts are never negative.
    refs: Vec<Ref>,
    pub may_have_unused: bool,
}

impl SnapshotRefs {
    /// Registers a snapshot. The next `Output` reports it as unused unless it has been retained by then.
    pub fn add(&mut self, name: &Name) {
        if self.refs.iter().all(|known| known.name != *name) {
            self.refs.push(Ref { name: name.clone(), ref_count: 0 });
        }
        self.may_have_unused = true;
    }

    pub fn retain(&mut self, name: Option<&Name>) {
        self.adjust(name, 1);
    }

    pub fn release(&mut self, name: Option<&Name>) {
        self.adjust(name, -1);
    }

    fn adjust(&mut self, name: Option<&Name>, delta: i64) {
        if let Some(refs) = self.refs.iter_mut().find(|refs| Some(&refs.name) == name) {
            refs.ref_count += delta;
            self.may_have_unused |= refs.ref_count == 0;
        }
    }

    pub fn take_unused(&mut self) -> Vec<Name> {
        self.may_have_unused = false;
        let (unused, used): (Vec<Ref>, _) = take(&mut self.refs).into_iter().partition(|refs| refs.ref_count == 0);
        self.refs = used;
        unused.into_iter().map(|refs| refs.name).collect()
    }
}
