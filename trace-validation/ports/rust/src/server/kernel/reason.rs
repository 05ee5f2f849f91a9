/// Why a request did not succeed. The kernel only passes it on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reason {
    NotLeader,
    Transferring,
    Busy,
    TooLarge,
    Timeout,
    Unavailable,
    NotAVoter,
    OtherVoters,
    Replaced,
}
