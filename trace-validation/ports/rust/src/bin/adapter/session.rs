use crate::reply::Reply;
use crate::words::{bytes, hex, items, malformed, name, number, parts, voters};
use checked_raft::{Builder, Error, Leases, Packet, Result, Row, Save, Server};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::Arc;

const FEATURES: &str = "codec,elections,replication,reads,leases,snapshots,transfer,voters,rejoin,storage,slips";

/// One server at a time, with its clock and the Save that it is writing.
#[derive(Default)]
pub struct Session {
    server: Option<Server>,
    saving: Option<Save>,
    clock: Arc<AtomicU64>,
}

fn packet(word: &str) -> Result<Packet> {
    Packet::decode(&bytes(word))
}

fn record(word: &str) -> Result<Save> {
    Save::decode(&bytes(word))
}

fn row(word: &str) -> Row {
    let [index, term, is_command, content] = parts(word);
    Row { index: number(index), term: number(term), is_command: number(is_command) != 0, bytes: bytes(content) }
}

impl Session {
    pub fn answer(&mut self, line: &str) -> String {
        let (settings, words): (Vec<&str>, Vec<&str>) = line.split(' ').partition(|word| word.contains('='));
        match self.reply(&words, &settings) {
            Ok(reply) => reply.0,
            Err(Error::Invalid(why)) => format!("invalid # {why}"),
            Err(Error::Broken(why)) => format!("broken # {why}"),
        }
    }

    fn reply(&mut self, words: &[&str], settings: &[&str]) -> Result<Reply> {
        let created = |save: Save| Reply::ok().field("bytes", hex(&save.encode()));
        Ok(match *words {
            ["features"] => Reply::ok().field("features", FEATURES),
            ["packet", word] => Reply::packet(&packet(word)?),
            ["record", word] => Reply::record(&record(word)?),
            ["sum", records] => Reply::record(&Save::sum(&Vec::from_iter(items(records).map(bytes)))?),
            ["toTable", word] => Reply::table(&record(word)?),
            ["fromTable", header, rows] => {
                Reply::record(&Save::of_table(&bytes(header), &Vec::from_iter(items(rows).map(row)))?)
            }
            ["create", id, first] => created(self.builder(id, first, settings)?.create()?),
            ["create", id, first, index, snapshot] => {
                created(self.builder(id, first, settings)?.create_from(number(index), name(snapshot)?)?)
            }
            ["open", id, first, state, applied] => {
                self.begin(|session| session.builder(id, first, settings)?.open(&record(state)?, number(applied)))?
            }
            ["rejoin", id, first, start] => {
                self.begin(|session| session.builder(id, first, settings)?.rejoin(name(start)?))?
            }
            _ => self.call(words)?,
        })
    }

    /// Forgets the last server, and starts another.
    fn begin(&mut self, start: impl Fn(&Session) -> Result<Server>) -> Result<Reply> {
        *self = Session::default();
        let server = start(self)?;
        Ok(Reply::ok().flag("hasOutput", self.server.insert(server).has_output()?))
    }

    fn builder(&self, id: &str, first_voters: &str, settings: &[&str]) -> Result<Builder> {
        let mut builder = Builder::new(name(id)?, voters(first_voters)?);
        for (key, value) in settings.iter().filter_map(|setting| setting.split_once('=')) {
            match key {
                "clusterName" => builder.cluster_name = Some(name(value)?),
                "heartbeatInterval" => builder.heartbeat_interval = number(value),
                "electionTimeout" => {
                    [builder.min_election_timeout, builder.max_election_timeout] = parts(value).map(number);
                }
                "requestTimeout" => builder.request_timeout = Some(number(value)),
                "seed" => builder.seed = number(value),
                "maxPacketBytes" => builder.max_packet_bytes = number(value),
                "maxBytesInFlight" => builder.max_bytes_in_flight = number(value),
                "maxWaitingBytes" => builder.max_waiting_bytes = number(value),
                "maxKeptBytes" => builder.max_kept_bytes = number(value),
                "tailBytes" => builder.tail_bytes = number(value),
                "leases" => {
                    let [duration, drift] = parts(value).map(number);
                    let time = self.clock.clone();
                    builder.leases =
                        Some(Leases { clock: Arc::new(move || time.load(Ordering::Relaxed)), duration, drift });
                }
                "clock" => self.clock.store(number(value), Ordering::Relaxed),
                _ => malformed("a setting", key),
            }
        }
        Ok(builder)
    }

    fn call(&mut self, words: &[&str]) -> Result<Reply> {
        let Some(server) = &mut self.server else { malformed("open or rejoin", &words.join(" ")) };
        let mut reply = Reply::ok();
        match *words {
            ["clock", time] => self.clock.store(number(time), Ordering::Relaxed),
            ["tick"] => server.tick()?,
            ["campaign"] => server.campaign()?,
            ["receive", word] => server.receive(&packet(word)?)?,
            ["receiveSnapshot", word, copy] => server.receive_snapshot(&packet(word)?, &name(copy)?)?,
            ["reportSnapshot", word] => server.report_snapshot(&packet(word)?)?,
            ["compact", index] => server.compact(number(index), None)?,
            ["compact", index, snapshot] => server.compact(number(index), Some(&name(snapshot)?))?,
            ["offerSnapshot", index, snapshot] => server.offer_snapshot(number(index), &name(snapshot)?)?,
            ["setLearners", learners] => server.set_learners(items(learners).map(name).collect::<Result<_>>()?)?,
            ["saved"] => server.saved(&self.saving.take().ok_or(Error::Invalid("no Save is being written"))?)?,
            ["takeOutput"] => {
                let output = server.take_output()?;
                reply = Reply::output(&output);
                self.saving = output.save.or(self.saving.take());
            }
            ["role"] => reply = Reply::role(&server.status()),
            ["status"] => reply = Reply::status(&server.status()),
            _ => reply = reply.field("request", request(server, words)?),
        }
        Ok(reply.flag("hasOutput", server.has_output()?))
    }
}

fn request(server: &mut Server, words: &[&str]) -> Result<u64> {
    match *words {
        ["propose", command] => server.propose(&bytes(command)),
        ["readIndex"] => server.read_index(),
        ["transferLeadership", successor] => server.transfer_leadership(name(successor)?),
        ["changeVoters", next] => server.change_voters(None, voters(next)?),
        ["changeVoters", expected, next] => server.change_voters(Some(&voters(expected)?), voters(next)?),
        _ => malformed("an input of the protocol", &words.join(" ")),
    }
}
