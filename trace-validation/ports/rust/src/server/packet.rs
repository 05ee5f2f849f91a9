use super::kernel::Envelope;
use crate::Name;

/// A message from one server to another. Carry its [`Packet::encode`]d bytes to the server that [`Packet::to`] names.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Packet {
    pub(crate) cluster: u32,
    pub(crate) envelope: Envelope,
}

impl Packet {
    pub fn from(&self) -> &Name {
        &self.envelope.from
    }

    pub fn to(&self) -> &Name {
        &self.envelope.to
    }

    /// The sender's name for the snapshot that must travel with this packet, if there is one.
    pub fn snapshot(&self) -> Option<&Name> {
        self.envelope.body.snapshot()
    }
}
