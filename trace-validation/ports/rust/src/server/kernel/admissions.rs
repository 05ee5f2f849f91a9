use super::preconditions::{require, wrong_packet};
use super::{Body, Kernel, Received};
use crate::exact::add_exact;
use crate::Name;
use std::collections::BTreeMap;

/// The conditions under which the leader of a term allows a server to rejoin.
#[derive(Clone)]
pub struct Admission {
    term: u64,
    /// The UUID of the rejoining process. An admission is not valid for any other process of that server.
    pub rejoin_id: Name,
    /// The leader's next log index when it saw this ID. That entry postdates the disk loss, so no lost acknowledgement
    /// or vote covers it. Once the entry commits, no forgotten vote can elect a leader.
    pub barrier: u64,
    /// The time after which the leader's lease no longer depends on promises made before the loss.
    promise_expiry: u64,
}

/// Both sides of rejoining after disk loss. The server neither votes nor acknowledges entries until a leader has
/// admitted it and it has installed a sufficiently recent snapshot.
#[derive(Default)]
pub struct Admissions {
    begun: BTreeMap<Name, Admission>,
    /// The minimum snapshot index with which this server may rejoin; 0 until it is admitted.
    barrier: u64,
}

impl Admissions {
    // The rejoining server

    /// Asks a leader for admission or, once admitted, for a snapshot.
    pub fn ask(kernel: &mut Kernel, term: u64, leader: &Name) {
        let Kernel { node, admissions, .. } = kernel;
        if let Some(rejoin_id) = node.rejoin_id.clone() {
            node.send_in_term(term, leader, Body::Rejoin { rejoin_id, barrier: admissions.barrier });
        }
    }

    /// Accepts the first admission for this process. Returns whether it did.
    pub fn accept(kernel: &mut Kernel, packet: &Received) -> bool {
        let Kernel { node, admissions, .. } = kernel;
        let Body::Admit { rejoin_id, barrier } = &packet.body else { wrong_packet() };
        node.require_recipient(&packet.to);
        if admissions.barrier != 0 || node.rejoin_id.as_ref() != Some(rejoin_id) {
            return false;
        }
        admissions.barrier = *barrier;
        true
    }

    pub fn accepts_snapshot(kernel: &Kernel, index: u64) -> bool {
        let barrier = kernel.admissions.barrier;
        !kernel.node.is_rejoining() || (barrier > 0 && index >= barrier)
    }

    // The leader

    /// Sets the conditions under which the sender may rejoin. Spec: NoteBarrier.
    pub fn begin(kernel: &mut Kernel, packet: &Received) -> Admission {
        let Kernel { node, clock, admissions, .. } = kernel;
        let Body::Rejoin { rejoin_id, .. } = &packet.body else { wrong_packet() };
        node.require_recipient(&packet.to);
        require(node.is_leader(), "only a leader can admit a server");
        let admission = Admission {
            term: node.term(),
            rejoin_id: rejoin_id.clone(),
            barrier: add_exact(node.last_index(), 1),
            promise_expiry: clock.promise_expiry(),
        };
        admissions.begun.insert(packet.from.clone(), admission.clone());
        admission
    }

    /// Admits a server if its conditions are met. Spec: Admit.
    pub fn try_admit(kernel: &mut Kernel, server: &Name) {
        let Kernel { node, clock, admissions, .. } = kernel;
        let Some(admission) = admissions.begun.get(server) else { return };
        if node.is_leader()
            && admission.term == node.term()
            && admission.barrier <= node.durable_commit_index()
            && clock.has_passed(admission.promise_expiry)
        {
            node.send(server, Body::Admit { rejoin_id: admission.rejoin_id.clone(), barrier: admission.barrier });
        }
    }
}
