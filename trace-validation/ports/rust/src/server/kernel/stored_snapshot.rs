use crate::Name;

/// Metadata for a state machine snapshot that the application has taken or received.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredSnapshot {
    pub index: u64,
    /// An upper bound on the index of the snapshot's last client command.
    pub last_command: u64,
    /// None if a persistent state machine takes the place of the snapshot, or the index is 0.
    pub name: Option<Name>,
}
