use super::kernel::{CompactedPrefix, DiskWrite, Kernel, Received};
use super::{Builder, Command, Output, Packet, Save, ServerIdentity};
use crate::core::{Change, Entry, LogChange, Payload};
use crate::policy::{Configurations, Status};
use crate::{require, Name, Result};

/// Converts between the public types and the kernel's. Like the server, and unlike the policy, it is trusted.
pub struct KernelAdapter {
    owner: ServerIdentity,
    pub cluster: u32,
    /// The sequence number of the write in progress.
    in_flight: Option<u64>,
}

impl KernelAdapter {
    pub fn new(owner: ServerIdentity) -> KernelAdapter {
        KernelAdapter { cluster: owner.cluster(), owner, in_flight: None }
    }

    pub fn start(settings: &Builder, state: Save, applied_index: u64, rejoin_id: Option<Name>) -> Kernel {
        let (id, state) = (state.owner.id.clone(), state.into_write());
        let Some(leases) = settings.leases.clone() else {
            return Kernel::new(id, state, applied_index, rejoin_id, || 0, 0, 0);
        };
        let origin = (leases.clock)();
        let nano_clock = move || (leases.clock)().wrapping_sub(origin);
        Kernel::new(id, state, applied_index, rejoin_id, nano_clock, leases.duration, leases.drift)
    }

    /// Checks the address of a packet that has arrived.
    pub fn received(&self, packet: &Packet) -> Result<Received> {
        require(*packet.to() == self.owner.id, "the packet is for another server")?;
        require(packet.cluster == self.cluster, "the packet comes from another cluster")?;
        Ok(Received(packet.envelope.clone()))
    }

    fn take_save(&mut self, kernel: &mut Kernel, configurations: &Configurations) -> Result<Option<Save>> {
        let Some(write) = kernel.take_write() else { return Ok(None) };
        let DiskWrite { number, change, promise, snapshot, has_rejoined } = write;
        let Change { term, voted_for, prefix, log: LogChange { from, entries } } = change;
        let target = configurations.target_at(prefix.index).clone();
        let (owner, prefix) = (self.owner.clone(), CompactedPrefix::new(prefix, target)?);
        self.in_flight = Some(number);
        Ok(Some(Save { number, owner, has_rejoined, prefix, snapshot, term, voted_for, promise, from, entries }))
    }

    pub fn check_in_flight(&self, save: &Save) -> Result<()> {
        require(self.in_flight == Some(save.number), "expected the Save that is being written")
    }

    pub fn saved(&mut self, kernel: &mut Kernel) {
        self.in_flight = None;
        kernel.saved();
    }

    /// Lists the snapshots that the policy no longer uses only after the kernel has agreed to their deletion.
    pub fn take_output(
        &mut self,
        kernel: &mut Kernel,
        configurations: &Configurations,
        unused_snapshots: Vec<Name>,
        wants_snapshot: bool,
        status: Option<Status>,
    ) -> Result<Output> {
        let save = self.take_save(kernel, configurations)?;
        let effects = kernel.take_effects();
        unused_snapshots.iter().for_each(|name| kernel.delete_snapshot(name));
        Ok(Output {
            save,
            packets: effects.packets.into_iter().map(|envelope| Packet { cluster: self.cluster, envelope }).collect(),
            restore: effects.restore.map(|restore| (restore.index, restore.name)),
            commands: commands(effects.entries, effects.applied_index),
            applied_index: effects.applied_index,
            answers: effects.replies,
            unused_snapshots,
            wants_snapshot,
            status,
        })
    }
}

fn commands(entries: Vec<Entry>, last_index: u64) -> Vec<Command> {
    let first_index = last_index + 1 - entries.len() as u64;
    (first_index..)
        .zip(entries)
        .filter_map(|(index, entry)| match entry.payload {
            Payload::Command(bytes) => Some(Command { index, bytes }),
            _ => None,
        })
        .collect()
}
