//! Lockstep sends nothing to a server that has failed, so these tests check that it stays stopped.

use checked_raft::{Builder, Error, Leases, Name, Names, Result, Server};
use std::panic::{catch_unwind, AssertUnwindSafe};
use std::sync::{Arc, Mutex};

/// The server's clock panics after its last reading.
fn server_with_clock(readings: Vec<u64>) -> Result<Server> {
    let readings = Mutex::new(readings.into_iter());
    let clock = Arc::new(move || readings.lock().unwrap().next().expect("the clock has failed"));
    let mut builder = Builder::new(Name::new("a")?, Names::from([Name::new("a")?]));
    builder.leases = Some(Leases { clock, duration: 10, drift: 1 });
    builder.open(&builder.create()?, 0)
}

fn assert_stopped(server: &mut Server) {
    assert!(matches!(server.propose(b"x"), Err(Error::Broken(_))));
    assert!(matches!(server.has_output(), Err(Error::Broken(_))));
    assert!(matches!(server.take_output(), Err(Error::Broken(_))));
}

#[test]
fn an_error_in_a_step_stops_the_server() -> Result<()> {
    let mut server = server_with_clock(vec![5, 4, 6])?;
    assert!(matches!(server.tick(), Err(Error::Broken(_))));
    assert_stopped(&mut server);
    assert_eq!(server.status().term, 0);
    Ok(())
}

#[test]
fn a_caught_panic_stops_the_server() -> Result<()> {
    let mut server = server_with_clock(vec![5])?;
    assert!(catch_unwind(AssertUnwindSafe(|| server.tick())).is_err());
    assert_stopped(&mut server);
    Ok(())
}

#[test]
fn an_invalid_argument_does_not() -> Result<()> {
    let mut server = server_with_clock(vec![5, 6])?;
    assert!(matches!(server.compact(7, None), Err(Error::Invalid(_))));
    server.tick()
}
