use crate::words::{constant, hex, of_name, NONE};
use checked_raft::{Answer, Name, Outcome, Output, Packet, Row, Save, Status};
use std::fmt::Display;

/// An answer that begins with `ok`. It leaves out each field that is empty, none or false.
pub struct Reply(pub String);

impl Reply {
    pub fn ok() -> Reply {
        Reply("ok".into())
    }

    pub fn field(self, key: &str, value: impl Display) -> Reply {
        Reply(format!("{} {key}={value}", self.0))
    }

    fn list<T>(self, key: &str, values: impl IntoIterator<Item = T>, word: impl Fn(T) -> String) -> Reply {
        let words = Vec::from_iter(values.into_iter().map(word));
        if words.is_empty() {
            self
        } else {
            self.field(key, words.join(","))
        }
    }

    fn names<'a>(self, key: &str, names: impl IntoIterator<Item = &'a Name>) -> Reply {
        self.list(key, names, of_name)
    }

    pub fn flag(self, key: &str, is_set: bool) -> Reply {
        if is_set {
            Reply(format!("{} {key}", self.0))
        } else {
            self
        }
    }

    pub fn packet(packet: &Packet) -> Reply {
        Reply::ok()
            .field("bytes", hex(&packet.encode()))
            .field("from", of_name(packet.from()))
            .field("to", of_name(packet.to()))
            .names("snapshot", packet.snapshot())
    }

    pub fn record(save: &Save) -> Reply {
        Reply::ok()
            .field("bytes", hex(&save.encode()))
            .field("firstIndex", save.first_index())
            .field("from", save.from())
            .field("lastIndex", save.last_index())
            .field("lastTerm", save.last_term())
            .field("snapshotIndex", save.snapshot_index())
            .names("snapshot", save.snapshot())
    }

    pub fn table(save: &Save) -> Reply {
        let row = |row: Row| format!("{}:{}:{}:{}", row.index, row.term, u8::from(row.is_command), hex(&row.bytes));
        Reply::ok().field("header", hex(&save.header())).list("rows", save.rows(), row)
    }

    pub fn output(output: &Output) -> Reply {
        Reply::ok()
            .list("save", &output.save, |save| hex(&save.encode()))
            .list("packets", &output.packets, |packet| hex(&packet.encode()))
            .list("restore", &output.restore, |(index, name)| format!("{index}:{}", of_name(name)))
            .list("commands", &output.commands, |command| format!("{}:{}", command.index, hex(&command.bytes)))
            .field("applied", output.applied_index)
            .list("answers", &output.answers, answer)
            .names("unusedSnapshots", &output.unused_snapshots)
            .flag("wantsSnapshot", output.wants_snapshot)
            .flag("hasStatus", output.status.is_some())
    }

    pub fn role(status: &Status) -> Reply {
        Reply::ok().field("role", constant(status.role)).field("term", status.term).names("leader", &status.leader)
    }

    pub fn status(status: &Status) -> Reply {
        Reply::role(status)
            .names("voters", &status.voters)
            .names("nextVoters", status.next_voters.iter().flatten())
            .field("commit", status.commit_index)
            .field("applied", status.applied_index)
            .field("last", status.last_index)
            .field("snapshotIndex", status.snapshot_index)
            .names("snapshot", &status.snapshot)
            .list("match", &status.match_indexes, |(name, index)| format!("{}:{index}", of_name(name)))
            .list("followers", &status.followers, |(name, state)| format!("{}:{}", of_name(name), constant(state)))
            .names("awaited", &status.awaited_servers)
            .flag("hasLease", status.has_lease)
            .names("successor", &status.successor)
    }
}

fn answer(answer: &Answer) -> String {
    let outcome = match answer.outcome {
        Outcome::Done(index) => format!("DONE:{index}"),
        Outcome::Refused(reason) => format!("REFUSED:{}", constant(reason)),
        Outcome::Unknown(reason) => format!("UNKNOWN:{}", constant(reason)),
    };
    format!("{}:{outcome}:{}", answer.request, answer.leader.as_ref().map_or(NONE.into(), of_name))
}
