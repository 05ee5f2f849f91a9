#!/usr/bin/env node
// Optional features of a Raft in production. Skip this file if you only port the algorithm.
//
// It extends raft.mjs with membership changes (spec/RaftMembership.tla), snapshots, and the options prevote,
// checkquorum, transfer and reads (docs/GLOSSARY.md). `with` in `start` enables the features. PORT-OPTIONS.md has the
// protocol.
//
//     ./raft conform --members --with prevote,checkquorum,transfer,reads,snapshots -- \
//         node trace-validation/ports/javascript/extras.mjs

import { Node, Raft, Refused, serve } from "./raft.mjs";

const EXTRAS = ["members", "prevote", "checkquorum", "transfer", "reads", "snapshots"];

// Members -------------------------------------------------------------------------------------------------------------

// A configuration is one set of voters or, in joint consensus, two. A quorum has a majority of each.
const isQuorum = (config, servers) =>
  config.every((voters) => 2 * voters.filter((voter) => servers.includes(voter)).length > voters.length);

// Whether every quorum of one configuration shares a server with every quorum of the other.
const majority = (voters) => Math.floor(voters.length / 2) + 1;
const overlap = (a, b) =>
  a.some((one) => b.some((other) => majority(one) + majority(other) > new Set([...one, ...other]).size));

/**
 * Raft with membership changes and snapshots. A configuration is an entry of the log, and each server uses the last one
 * in its log.
 */
class MembersRaft extends Raft {
  constructor(start) {
    super(start);
    const noSnapshot = { index: 0, term: 0, voters: start.voters ?? [start.servers] };
    this.beginWith(start.durable.snapshot ?? noSnapshot, start.durable.log);
    this.committed = Infinity; // the commit index before the current input
    this.heardFrom = {}; // the last leader that it heard from, and the leader's term; for the options
  }

  get votersIndex() {
    return this.log.findLastIndex((entry) => entry.voters);
  }

  get voters() {
    return this.log[this.votersIndex].voters;
  }

  isVoter(server) {
    return this.voters.flat().includes(server);
  }

  // Whether this server is a voter, or its removal is not known to be committed.
  get hasVote() {
    if (this.isVoter(this.id)) return true;
    const last = this.votersIndex;
    if (last <= Math.max(this.commitIndex, this.snapshot.index)) return false;
    const former = this.log.findLast((entry, index) => index < last && entry.voters);
    return former.voters.flat().includes(this.id);
  }

  isMajority(servers) {
    return isQuorum(this.voters, servers);
  }

  // Appends a configuration, which takes effect at once (6).
  changeVoters(voters) {
    if (!this.leads) throw new Refused(`${this.id} does not lead and changes no voters`);
    if (this.votersIndex > this.commitIndex) throw new Refused("the last change is not committed yet");
    if (!this.knowsCommitted) throw new Refused("no entry of this term is committed yet");
    if (!overlap(this.voters, voters)) throw new Refused(`no step leads from ${this.voters} to ${voters}`);
    this.replaceFrom(this.lastIndex + 1, [{ term: this.currentTerm, voters }]);
    this.advance();
    this.replicate();
  }

  handleAppendEntries(m) {
    super.handleAppendEntries(m);
    if (m.term === this.currentTerm) this.heardFrom = { leader: m.from, term: m.term };
  }

  // A leader that is no voter any more steps down after its next commit, which usually is that of its removal (6).
  handleAppendEntriesResponse(m) {
    this.committed = this.commitIndex;
    super.handleAppendEntriesResponse(m);
    if (this.leads && this.leaves) this.role = { name: "Follower" };
    this.committed = Infinity;
  }

  get leaves() {
    return this.commitIndex > this.committed && !this.isVoter(this.id) && this.votersIndex <= this.commitIndex;
  }

  // Sends the snapshot to a peer that lacks discarded entries (7).
  sendAppendEntries(peer) {
    if (this.leaves) return;
    const { snapshot, commitIndex: leaderCommit } = this;
    if (this.role.followers.get(peer).next > snapshot.index) super.sendAppendEntries(peer);
    else this.send("InstallSnapshot", peer, { snapshot, leaderCommit });
  }

  // Snapshots

  // The log keeps its indexes: discarded entries are replaced by placeholders of term 0, the last one by the snapshot.
  beginWith(snapshot, entries) {
    this.snapshot = snapshot;
    this.log = [...new Array(snapshot.index).fill({ term: 0 }), snapshot, ...entries];
  }

  // Discarded entries were committed, so every leader has the same ones.
  has(index, term) {
    return index < this.snapshot.index || super.has(index, term);
  }

  // A new leader has all committed entries, but knows which are committed only after an entry of its own term is.
  get knowsCommitted() {
    return this.log[this.commitIndex].term === this.currentTerm;
  }

  // Discarded entries were applied before.
  commitTo(index) {
    this.commitIndex = Math.max(this.commitIndex, Math.min(index, this.snapshot.index));
    super.commitTo(index);
  }

  // Does the same as for an AppendEntries with all entries up to the snapshot's index (7, figure 13).
  handleInstallSnapshot(m) {
    if (m.term === this.currentTerm && this.leads) throw new Refused(`${this.id} leads term ${m.term} itself`);
    this.adopt(m.term);
    const success = m.term === this.currentTerm;
    const { index, term } = m.snapshot;
    if (success) {
      this.role = { name: "Follower" };
      this.heardFrom = { leader: m.from, term: m.term };
      this.emit("calm");
      if (!this.has(index, term)) {
        this.beginWith(m.snapshot, []);
        this.emit("snapshot");
        this.emit("log", index + 1);
      }
      this.commitTo(Math.min(m.leaderCommit, index));
    }
    this.send("AppendEntriesResponse", m.from, { success, matchIndex: success ? index : 0 });
  }

  // Discards applied entries. A real snapshot also has the state machine's data, which this port does not have.
  compact(index) {
    const { term } = this.log[index];
    const { voters } = this.log.slice(0, index + 1).findLast((entry) => entry.voters);
    this.beginWith({ index, term, voters }, this.log.slice(index + 1));
    this.emit("snapshot");
  }
}

// Options -------------------------------------------------------------------------------------------------------------

/** A server with the features that `start` enables. */
export class ExtraNode extends Node {
  begin(start) {
    super.begin(start);
    this.has = Object.fromEntries(EXTRAS.map((extra) => [extra, start.with?.includes(extra) ?? false]));
    this.clock = 0;
    this.question = null; // prevote: when it last asked, and who would vote for this server in its next term
    this.supported = 0; // prevote: for how many ticks a quorum has supported this server without a vote
    this.aheadSince = null; // members: when it first refused a candidate for its log
    this.ledSince = null; // checkquorum: when its leadership began
    this.heard = new Map(); // checkquorum: when the last response of each server arrived
    this.successor = null; // transfer: the next leader, the term of the request, and when it expires
    this.reads = []; // reads: those without an answer yet
    this.round = 0; // reads: the number of the last Confirm
    this.raft.on("calm", () => (this.aheadSince = null));
    this.raft.on("snapshot", () => ((this.answer.persist ??= {}).snapshot = this.raft.snapshot));
  }

  makeRaft(start) {
    return new MembersRaft(start);
  }

  answerWithState() {
    if (this.answer.action === "Restart") this.answer.with = EXTRAS;
    const done = this.confirmedReads();
    if (done.length > 0) this.answer.reads = done;
    return super.answerWithState();
  }

  input(kind, body) {
    if (kind === "changeVoters") {
      this.raft.changeVoters(body.voters);
      return "ChangeVoters";
    }
    if (kind === "transfer") return this.transfer(body.to);
    if (kind === "read") return this.read(body.id);
    if (kind !== "compact") return super.input(kind, body);
    this.raft.compact(body.index);
    return null;
  }

  receive(m) {
    if (m.type === "PreVote") return this.preVote(m);
    if (m.type === "PreVoteResponse") return this.preVoteResponse(m);
    if (m.type === "TimeoutNow") return this.timeoutNow(m);
    if (m.type === "Confirm") return this.confirm(m);
    if (m.type === "ConfirmResponse") return this.confirmResponse(m);
    if (m.type === "RequestVote" && !this.raft.leads && !this.isUpToDate(m)) this.aheadSince ??= this.elapsed;
    if (m.type.endsWith("Response")) this.heard.set(m.from, this.clock);
    if (m.type !== "InstallSnapshot") return super.receive(m);
    this.raft.handleInstallSnapshot(m);
    return "HandleAppendEntries";
  }

  tick() {
    this.clock += 1;
    if (this.raft.leads) {
      if (this.has.checkquorum && this.hasLostQuorum()) return this.stepDown();
      this.sendTimeoutNow();
      return super.tick();
    }
    this.ledSince = null;
    if (this.has.prevote && this.electionDue) {
      this.elapsed += 1;
      return this.askForVotes();
    }
    this.question = null;
    this.supported = 0;
    if (!this.raft.isVoter(this.raft.id) && !this.isNeeded) {
      this.elapsed += 1;
      return null;
    }
    return super.tick();
  }

  // members: a server without a vote may be the only one that can win, but the voters get their chance first

  get learnerDelay() {
    return 4 * this.start.maxElectionTimeout;
  }

  get isNeeded() {
    const since = this.raft.hasVote ? 0 : this.aheadSince;
    return since !== null && this.elapsed + 1 - since >= this.learnerDelay + this.electionTimeout();
  }

  isUpToDate(m) {
    const { lastTerm, lastIndex } = this.raft;
    return m.lastLogTerm === lastTerm ? m.lastLogIndex >= lastIndex : m.lastLogTerm > lastTerm;
  }

  // prevote: ask before an election, so that a server that was cut off deposes no leader when it returns

  get electionDue() {
    return !this.raft.leads && this.elapsed + 1 >= this.electionTimeout();
  }

  // Sends PreVotes, and repeats them if they do not lead to an election.
  askForVotes() {
    if (this.question && this.clock < this.question.asked + this.start.minElectionTimeout) return null;
    const { raft } = this;
    if (this.question && raft.isMajority([...this.question.granted])) this.supported += this.start.minElectionTimeout;
    this.question = { asked: this.clock, granted: new Set([raft.id]) };
    if (raft.isMajority([raft.id])) return this.timeout();
    const last = { lastLogIndex: raft.lastIndex, lastLogTerm: raft.lastTerm };
    for (const peer of raft.peers) raft.send("PreVote", peer, { ...last, term: raft.currentTerm + 1 });
    return null;
  }

  // Grants the PreVote unless this server hears from a leader or has the better log. The term does not matter.
  preVote(m) {
    const { raft } = this;
    const followed = raft.heardFrom.term === raft.currentTerm && this.elapsed < this.start.minElectionTimeout;
    const upToDate = this.isUpToDate(m);
    raft.send("PreVoteResponse", m.from, { term: m.term, voteGranted: upToDate && !raft.leads && !followed });
    return null;
  }

  preVoteResponse(m) {
    const { raft, question } = this;
    // Not needed any more, or a response to an older PreVote.
    if (!question || !m.voteGranted || !this.electionDue || m.term !== raft.currentTerm + 1) return null;
    question.granted.add(m.from);
    const mayStand = raft.isVoter(raft.id) || this.supported >= this.learnerDelay;
    return mayStand && raft.isMajority([...question.granted]) ? this.timeout() : null;
  }

  // checkquorum: a leader that hears from no quorum steps down, so that its clients turn to another server

  hasLostQuorum() {
    this.ledSince ??= this.clock;
    const since = this.clock - this.start.maxElectionTimeout;
    const recent = [...this.heard].filter(([, heard]) => heard >= since).map(([server]) => server);
    return this.ledSince < since && !this.raft.isMajority([this.raft.id, ...recent]);
  }

  // Restarts from the durable state: Raft has no other way to step down within a term.
  stepDown() {
    const { currentTerm, votedFor, snapshot, log } = this.raft;
    const { answer } = this;
    this.begin({ ...this.start, durable: { currentTerm, votedFor, snapshot, log: log.slice(snapshot.index + 1) } });
    this.answer = answer;
    return "Restart";
  }

  // transfer: hand leadership to another voter, which has all entries

  transfer(to) {
    const { raft } = this;
    if (!raft.leads) throw new Refused(`${raft.id} does not lead and cannot transfer leadership`);
    if (to === raft.id || !raft.isVoter(to)) throw new Refused(`${to} is not another voter`);
    this.successor = { id: to, term: raft.currentTerm, until: this.clock + this.start.maxElectionTimeout };
    return null;
  }

  // Sends TimeoutNow once the successor has all entries. If that fails, this server continues to lead.
  sendTimeoutNow() {
    const { raft, successor } = this;
    if (!successor || this.clock > successor.until || successor.term !== raft.currentTerm) return;
    if (!raft.isVoter(successor.id)) return;
    if (raft.role.followers.get(successor.id).match === raft.lastIndex) raft.send("TimeoutNow", successor.id, {});
  }

  // Starts an election, but only for the leader of the current term: a message of an older one may be late.
  timeoutNow(m) {
    if (!this.raft.isVoter(this.raft.id)) return null;
    const { leads, heardFrom, currentTerm } = this.raft;
    const isMine = heardFrom.leader === m.from && heardFrom.term === currentTerm && m.term === currentTerm;
    return isMine && !leads ? this.timeout() : null;
  }

  // reads: a leader answers from its applied entries once it is certain that no other has committed more (ReadIndex)

  read(id) {
    const { leads, currentTerm: term, id: self } = this.raft;
    if (!leads) throw new Refused(`${self} does not lead and answers no reads`);
    this.reads.push({ id, term, round: null, heard: new Set([self]) });
    return null;
  }

  // Requests confirmation for new reads, and returns those that a quorum has confirmed after they arrived.
  confirmedReads() {
    const { raft } = this;
    this.reads = this.reads.filter((read) => raft.leads && read.term === raft.currentTerm);
    const fresh = this.reads.filter((read) => read.round === null);
    if (fresh.length > 0 && raft.knowsCommitted) {
      this.round += 1;
      for (const read of fresh) read.round = this.round;
      this.askToConfirm();
    }
    const isDone = (read) => read.round !== null && raft.isMajority([...read.heard]);
    const done = this.reads.filter(isDone).map((read) => read.id);
    this.reads = this.reads.filter((read) => !isDone(read));
    return done;
  }

  askToConfirm() {
    for (const peer of this.raft.peers) this.raft.send("Confirm", peer, { round: this.round });
  }

  heartbeat() {
    if (this.raft.leads && this.reads.length > 0 && this.round > 0) this.askToConfirm(); // again: a message may be lost
    return super.heartbeat();
  }

  // Responds only if this server knows no newer term.
  confirm(m) {
    if (m.term === this.raft.currentTerm) this.raft.send("ConfirmResponse", m.from, { round: m.round });
    return null;
  }

  confirmResponse(m) {
    // A response to an earlier round proves nothing about the time since the read arrived.
    const asked = (read) => m.term === this.raft.currentTerm && read.round !== null && read.round <= m.round;
    for (const read of this.reads.filter(asked)) read.heard.add(m.from);
    return null;
  }
}

serve((start) => new ExtraNode(start));
