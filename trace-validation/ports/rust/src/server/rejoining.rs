//! Both sides of rejoining after a lost disk (`spec/Rejoin.tla`).

use super::{Body, Node, Packet};
use crate::Name;

/// The state of a server that is rejoining after disk loss. It neither votes nor acknowledges entries until a leader
/// has allowed it to rejoin and sent it a sufficiently recent snapshot. See `Admission`.
pub struct Rejoining {
    start: Name,
    /// The minimum snapshot index that this server may install. It is 0 until a leader first allows it to rejoin, and
    /// then never changes.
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

    pub fn accepts_snapshot(&self, snapshot_index: u64) -> bool {
        self.barrier > 0 && snapshot_index >= self.barrier
    }
}

/// The conditions under which a leader allows a server to rejoin after disk loss. See `spec/Cluster.tla`.
pub struct Admission {
    pub start: Name,
    /// The leader's next log index when it first saw this rejoining process.
    pub barrier: u64,
    /// The time after which the leader's lease no longer depends on promises made before the disk loss.
    promise_expiry: u64,
}

impl Admission {
    pub fn begin(start: &Name, node: &Node) -> Admission {
        Admission { start: start.clone(), barrier: node.last_index() + 1, promise_expiry: node.clock.promise_expiry() }
    }

    pub fn is_granted(&self, node: &Node) -> bool {
        self.barrier <= node.durable_commit_index() && node.clock.has_passed(self.promise_expiry)
    }
}
