//! The API layer, which is trusted. The kernel is its child, so that it can have methods that the policy cannot see.

mod builder;
mod fail_stop;
pub mod kernel;
mod kernel_adapter;
mod output;
mod packet;
mod save;

pub use builder::{Builder, Leases};
pub use output::{Command, Output};
pub use packet::Packet;
pub use save::{Save, ServerIdentity};

use crate::policy::{Context, Policy, Status};
use crate::{require, Error, Name, Names, Result};
use fail_stop::FailStop;
use kernel::Body;
use kernel_adapter::KernelAdapter;

/// A whole Raft server without I/O, from a [`Builder`]. Give it any number of inputs, then [`Server::take_output`] once
/// for all of them. Its caller has the duties that `impl/core/README.md` lists.
///
/// Each request returns a number, and a later [`Output`] has its [`crate::Answer`].
///
/// An [`Error::Invalid`] changes nothing. An [`Error::Broken`], or a panic during a step, stops the server for good:
/// all later calls fail, except for [`Server::status`].
pub struct Server {
    // Each method validates its arguments, and then calls the kernel and the policy within fail_stop.
    fail_stop: FailStop,
    adapter: KernelAdapter,
    cx: Context,
    policy: Policy,
}

impl Server {
    fn new(settings: Builder, state: &Save, applied_index: u64, rejoin_id: Option<Name>) -> Server {
        let kernel = KernelAdapter::start(&settings, state.clone(), applied_index, rejoin_id);
        Server {
            fail_stop: FailStop::default(),
            adapter: KernelAdapter::new(settings.owner()),
            cx: Context::new(settings, kernel, &state.prefix, &state.entries),
            policy: Policy::default(),
        }
    }

    // Inputs

    /// Advances the timers. Call it at regular intervals, and do not make up for missed ticks.
    pub fn tick(&mut self) -> Result<()> {
        self.fail_stop.run(|| self.policy.tick(&mut self.cx))
    }

    /// Reports that the Save of an Output is durable. Never call this earlier: safety depends on it.
    pub fn saved(&mut self, save: &Save) -> Result<()> {
        self.adapter.check_in_flight(save)?;
        self.fail_stop.run(|| {
            self.adapter.saved(&mut self.cx.kernel);
            self.policy.saved(&mut self.cx)
        })
    }

    /// Handles a packet that has no snapshot.
    pub fn receive(&mut self, packet: &Packet) -> Result<()> {
        require(packet.snapshot().is_none(), "the packet needs the data of its snapshot")?;
        let received = self.adapter.received(packet)?;
        self.fail_stop.run(|| self.policy.receive(&mut self.cx, &received))
    }

    /// Handles a packet that has a snapshot, once a whole copy of that is durable under a new name.
    pub fn receive_snapshot(&mut self, packet: &Packet, name: &Name) -> Result<()> {
        let Body::Install { prefix, .. } = &packet.envelope.body else {
            return Err(Error::Invalid("the packet has no snapshot"));
        };
        self.check_snapshot_name(prefix.index(), name)?;
        let received = self.adapter.received(packet)?;
        self.fail_stop.run(|| {
            self.cx.kernel.add_copy(&received, name);
            self.policy.receive_snapshot(&mut self.cx, &received, prefix, name)
        })
    }

    /// Reports that sending a packet with a snapshot has ended, whether it arrived or not.
    pub fn report_snapshot(&mut self, packet: &Packet) -> Result<()> {
        let is_own = packet.from() == self.cx.kernel.node().id();
        require(is_own && packet.snapshot().is_some(), "expected an own packet with a snapshot")?;
        self.fail_stop.run(|| {
            if packet.cluster == self.adapter.cluster {
                self.policy.report_snapshot(&mut self.cx, &packet.envelope);
            }
            Ok(())
        })
    }

    /// Compacts the log up to a durable snapshot. Without a name, a persistent state machine takes its place.
    pub fn compact(&mut self, index: u64, name: Option<&Name>) -> Result<()> {
        self.check_applied(index)?;
        if let Some(name) = name {
            self.check_snapshot_name(index, name)?;
        }
        self.fail_stop.run(|| {
            if let Some(name) = name {
                self.cx.kernel.add_snapshot(index, name);
            }
            let is_latest = self.cx.kernel.compact(index, name);
            self.policy.compact(&mut self.cx, index, name, is_latest);
            Ok(())
        })
    }

    /// Answers [`Output::wants_snapshot`] with a snapshot that is only sent.
    pub fn offer_snapshot(&mut self, index: u64, name: &Name) -> Result<()> {
        self.check_applied(index)?;
        self.check_snapshot_name(index, name)?;
        self.fail_stop.run(|| {
            self.cx.kernel.add_snapshot(index, name);
            self.policy.offer_snapshot(&mut self.cx, index, name);
            Ok(())
        })
    }

    /// Asks for PreVotes now, without waiting for the election timeout.
    pub fn campaign(&mut self) -> Result<()> {
        self.fail_stop.run(|| self.policy.campaign(&mut self.cx))
    }

    /// Replaces the set of learners, which is neither persisted nor replicated.
    pub fn set_learners(&mut self, learners: Names) -> Result<()> {
        self.fail_stop.run(|| {
            self.policy.set_learners(&self.cx, learners);
            Ok(())
        })
    }

    // Requests

    /// Requests a write.
    pub fn propose(&mut self, command: &[u8]) -> Result<u64> {
        self.fail_stop.run(|| {
            let request = self.cx.kernel.invoke_write(command);
            self.policy.propose(&mut self.cx, request, command.len())?;
            Ok(request)
        })
    }

    /// Requests a linearizable read. When it is done, read the state machine.
    pub fn read_index(&mut self) -> Result<u64> {
        self.fail_stop.run(|| {
            let request = self.cx.kernel.invoke_read();
            self.policy.read(&mut self.cx, request)?;
            Ok(request)
        })
    }

    /// Requests a membership change. Given `expected`, it is rejected unless the current voters equal that or `voters`.
    pub fn change_voters(&mut self, expected: Option<&Names>, voters: Names) -> Result<u64> {
        require(!voters.is_empty(), "expected one voter or more")?;
        self.fail_stop.run(|| {
            let request = self.cx.kernel.invoke_admin();
            self.policy.change_voters(&mut self.cx, request, expected, voters)?;
            Ok(request)
        })
    }

    /// Transfers leadership to another voter.
    pub fn transfer_leadership(&mut self, successor: Name) -> Result<u64> {
        self.fail_stop.run(|| {
            let request = self.cx.kernel.invoke_admin();
            self.policy.transfer_leadership(&mut self.cx, request, successor)?;
            Ok(request)
        })
    }

    // Outputs

    /// Whether [`Server::take_output`] may return anything to do.
    pub fn has_output(&self) -> Result<bool> {
        self.fail_stop.check_running()?;
        Ok(self.policy.has_output(&self.cx))
    }

    /// Returns the work produced by all inputs since the last call.
    pub fn take_output(&mut self) -> Result<Output> {
        let Server { fail_stop, adapter, cx, policy } = self;
        fail_stop.run(|| {
            policy.send(cx);
            let status = policy.take_status_changed(cx).then(|| policy.status(cx));
            let unused = cx.take_unused_snapshots();
            adapter.take_output(&mut cx.kernel, &cx.configurations, unused, policy.take_wants_snapshot(), status)
        })
    }

    /// Returns what the server knows now. If it has stopped, this may show a partial step.
    pub fn status(&self) -> Status {
        self.policy.status(&self.cx)
    }

    fn check_applied(&self, index: u64) -> Result<()> {
        require(index <= self.cx.kernel.outbox().applied_index(), "no Output has handed out the snapshot's index")
    }

    fn check_snapshot_name(&self, index: u64, name: &Name) -> Result<()> {
        let known = self.cx.kernel.snapshots().index_of(name);
        require(known.is_none_or(|known| known == index), "the server still needs another snapshot of this name")
    }
}
