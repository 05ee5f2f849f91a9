//! Both sides of rejoining after a lost disk (`spec/Rejoin.tla`).

use super::{Body, Node, Packet};
use crate::Name;

/// A server that has nothing saved. Its core gets no input until it has a snapshot that includes its barrier.
pub struct Rejoining {
    start: Name,
    /// That of the first Admit; 0 before.
    barrier: u64,
}

impl Rejoining {
    pub fn new(start: Name) -> Rejoining {
        Rejoining { start, barrier: 0 }
    }

    pub fn handle(&mut self, node: &mut Node, packet: &Packet) {
        match &packet.body {
            Body::Admit { start, barrier } if *start == self.start && self.barrier == 0 => self.barrier = *barrier,
            Body::Append(_) => {}
            _ => return,
        }
        node.outbox.send(packet.term, &packet.from, Body::Rejoin { start: self.start.clone(), barrier: self.barrier });
    }

    pub fn ends_with(&self, snapshot_index: u64) -> bool {
        self.barrier > 0 && snapshot_index >= self.barrier
    }
}

/// What a leader demands before one start of such a server may take part again.
pub struct Admission {
    pub start: Name,
    /// The index of the leader's next entry when it heard of this start.
    pub barrier: u64,
    /// The time after which the leader relies on no promise of the lost disk.
    promises_end: u64,
}

impl Admission {
    pub fn begin(start: &Name, node: &Node) -> Admission {
        Admission { start: start.clone(), barrier: node.last_index() + 1, promises_end: node.clock.end_of_promises() }
    }

    pub fn is_granted(&self, node: &Node) -> bool {
        self.barrier <= node.commit_index() && node.clock.has_passed(self.promises_end)
    }
}
