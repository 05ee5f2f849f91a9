//! Checks the preconditions of the kernel's methods. A failure is a bug in the caller, and stops the server.

#[track_caller]
pub(super) fn require(condition: bool, rule: &str) {
    if !condition {
        reject(rule);
    }
}

#[track_caller]
pub(super) fn reject(rule: &str) -> ! {
    panic!("the safety kernel rejected a call: {rule}")
}

#[track_caller]
pub(super) fn wrong_packet() -> ! {
    reject("a packet must go to the handler of its type")
}
