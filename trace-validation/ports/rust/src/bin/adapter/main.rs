//! Speaks the protocol of `raft lockstep` on stdin and stdout. A line that the protocol does not allow ends it.
#![forbid(unsafe_code)]

mod reply;
mod session;
mod words;

use session::Session;
use std::io::{stdin, stdout, BufRead, BufReader, BufWriter, Result, Write};

fn main() -> Result<()> {
    let mut input = BufReader::new(stdin());
    let mut output = BufWriter::new(stdout());
    let mut session = Session::default();
    let mut line = String::new();
    while input.read_line(&mut line)? != 0 {
        writeln!(output, "{}", session.answer(line.trim_end()))?;
        line.clear();
        // Answers may wait as long as a further input is at hand.
        if !input.buffer().contains(&b'\n') {
            output.flush()?;
        }
    }
    output.flush()
}
