//! Calls that a correct policy never makes, so that neither the vectors nor lockstep reach them.

use super::*;
use crate::core::{Change, LogChange, Snapshot, Voters};
use crate::Names;
use std::panic::{catch_unwind, AssertUnwindSafe};

fn name(text: &str) -> Name {
    Name::new(text).unwrap()
}

fn only(voter: &str) -> Voters {
    Voters::of(&Names::from([name(voter)]))
}

fn save(kernel: &mut Kernel) {
    kernel.take_write().unwrap();
    kernel.saved();
}

/// The only voter, which has started from the snapshot "old" at index 1.
fn follower() -> Kernel {
    let prefix = Snapshot { index: 1, term: 1, voters: only("a") };
    let change = Change { term: 1, voted_for: None, prefix, log: LogChange { from: 2, entries: Vec::new() } };
    let snapshot = StoredSnapshot { index: 1, last_command: 1, name: Some(name("old")) };
    let state = DiskWrite { number: 1, change, promise: 0, snapshot, has_rejoined: false };
    let mut kernel = Kernel::new(name("a"), state, 0, None, || 1, 10, 1);
    save(&mut kernel);
    kernel
}

/// It has applied its no-op at index 2.
fn leader() -> Kernel {
    let mut kernel = follower();
    Votes::campaign(&mut kernel, None, &Names::new()).unwrap();
    save(&mut kernel);
    kernel.take_effects();
    kernel
}

#[track_caller]
fn assert_rejected<T>(why: &str, call: impl FnOnce() -> T) {
    let Err(panic) = catch_unwind(AssertUnwindSafe(call)) else { panic!("the call was accepted") };
    let message = panic.downcast_ref::<String>().map(String::as_str).or(panic.downcast_ref::<&str>().copied());
    assert!(message.is_some_and(|message| message.contains(why)), "{message:?}");
}

#[test]
fn a_snapshot_is_kept_while_the_next_issued_or_durable_write_needs_it() {
    let mut kernel = leader();
    kernel.add_snapshot(2, &name("new"));
    kernel.compact(2, Some(&name("new")));
    assert_rejected("recovery needs", || kernel.delete_snapshot(&name("new")));
    kernel.take_write();
    kernel.compact(2, None);
    assert_rejected("recovery needs", || kernel.delete_snapshot(&name("new")));
    assert_rejected("recovery needs", || kernel.delete_snapshot(&name("old")));
    kernel.saved();
    kernel.delete_snapshot(&name("old"));
    assert_eq!(kernel.snapshots().index_of(&name("old")), None);
}

#[test]
fn a_snapshot_is_kept_until_it_is_restored() {
    let mut kernel = follower();
    kernel.node.disk.set_snapshot(StoredSnapshot { index: 1, last_command: 1, name: None });
    save(&mut kernel);
    assert_rejected("before it is restored", || kernel.delete_snapshot(&name("old")));
    kernel.take_effects();
    kernel.delete_snapshot(&name("old"));
}

#[test]
fn the_policy_cannot_decide_the_outcome_of_a_write() {
    let mut kernel = leader();
    let [first, second, third] = [b"x", b"y", b"z"].map(|value| kernel.invoke_write(value));
    assert_rejected("only the kernel", || Requests::complete_admin(&mut kernel, first, None));
    assert_rejected("served as a read", || Reads::try_lease(&mut kernel, second));
    let _ = Writes::append(&mut kernel, third, 0);
    assert_rejected("only once", || Requests::refuse(&mut kernel, third, Reason::Busy, None));
}

#[test]
fn a_follower_cannot_act_as_a_leader() {
    let mut kernel = follower();
    let write = kernel.invoke_write(b"x");
    assert_rejected("only a leader", || Writes::append(&mut kernel, write, 0));
    assert_rejected("only a leader", || Leading::send_entries(&mut kernel, &name("b"), 1, 1, 0, 0));
    assert_rejected("only a leader", || SnapshotStore::send_use(&mut kernel, &name("b"), 1));
    assert_rejected("only PreVote", || Outbox::send_hint(&mut kernel, 1, &name("b"), Body::TimeoutNow));
}

#[test]
fn consecutive_configurations_must_overlap() {
    assert_rejected("must overlap", || Leading::change_voters(&mut leader(), only("b")));
}

#[test]
fn an_overflow_cannot_extend_a_lease() {
    let mut kernel = leader();
    kernel.clock.drift = u64::MAX;
    assert_rejected("an addition has overflowed", || Reads::peek_lease(&kernel));
}

#[test]
fn a_write_that_recovery_would_reject_is_not_issued() {
    let mut kernel = leader();
    kernel.node.disk.set_snapshot(StoredSnapshot { index: 2, last_command: 3, name: None });
    assert_rejected("recovery's validation", || kernel.take_write());
}
