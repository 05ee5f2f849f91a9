//! Reads and writes the values in a line.

use checked_raft::{Name, Names, Result};
use std::fmt::Write;

const EMPTY: &str = "%";
pub const NONE: &str = "~";

/// Ends the process: the driver has sent what the protocol does not allow.
pub fn malformed(expected: &str, found: &str) -> ! {
    eprintln!("expected {expected}, found \"{found}\"");
    std::process::exit(2)
}

pub fn number(word: &str) -> u64 {
    word.parse().unwrap_or_else(|_| malformed("a number", word))
}

/// Splits a value such as `10:20`.
pub fn parts<const COUNT: usize>(word: &str) -> [&str; COUNT] {
    Vec::from_iter(word.split(':')).try_into().unwrap_or_else(|_| malformed("other parts", word))
}

pub fn items(list: &str) -> impl Iterator<Item = &str> {
    list.split(',').filter(move |_| list != NONE)
}

fn byte_at(word: &str, at: usize) -> u8 {
    let digits = word.get(at..at + 2).and_then(|digits| u8::from_str_radix(digits, 16).ok());
    digits.unwrap_or_else(|| malformed("bytes in hex", word))
}

pub fn bytes(word: &str) -> Vec<u8> {
    if word == EMPTY {
        return Vec::new();
    }
    (0..word.len()).step_by(2).map(|at| byte_at(word, at)).collect()
}

pub fn name(word: &str) -> Result<Name> {
    let mut pieces = word.split('%').filter(|_| word != EMPTY);
    let mut bytes = pieces.next().unwrap_or_default().as_bytes().to_vec();
    for piece in pieces {
        bytes.push(byte_at(piece, 0));
        bytes.extend(&piece.as_bytes()[2..]);
    }
    Name::new(&String::from_utf8(bytes).unwrap_or_else(|_| malformed("a name in UTF-8", word)))
}

pub fn voters(list: &str) -> Result<Names> {
    Name::voters(items(list).map(name).collect::<Result<_>>()?)
}

pub fn hex(bytes: &[u8]) -> String {
    let mut word = String::from(if bytes.is_empty() { EMPTY } else { "" });
    for byte in bytes {
        let _ = write!(word, "{byte:02x}");
    }
    word
}

pub fn of_name(name: &Name) -> String {
    let escaped = |byte: u8| match byte {
        b'A'..=b'Z' | b'a'..=b'z' | b'0'..=b'9' | b'-' | b'_' | b'.' => char::from(byte).to_string(),
        _ => format!("%{byte:02x}"),
    };
    name.as_str().bytes().map(escaped).collect()
}

/// Writes a variant such as `NotAVoter` as Java names it: `NOT_A_VOTER`.
pub fn constant(variant: impl std::fmt::Debug) -> String {
    let mut word = String::new();
    for letter in format!("{variant:?}").chars() {
        if letter.is_uppercase() && !word.is_empty() {
            word.push('_');
        }
        word.push(letter.to_ascii_uppercase());
    }
    word
}
