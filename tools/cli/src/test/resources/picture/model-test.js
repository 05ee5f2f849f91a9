// node model-test.js MODEL TRACE DATA: compares the page's model.js with a naive computation. Prints the number of comparisons.
"use strict";
const assert = require("node:assert");
const fs = require("node:fs");

const [modelFile, traceFile, dataFile] = process.argv.slice(2);
// The page's scripts have no exports.
require("node:vm").runInThisContext(fs.readFileSync(modelFile, "utf8"));
/* global filtered, lastUpTo, onScreen, ArrowIndex, States, Members, laneParts, quorums, changesOf */
const lines = fs.readFileSync(traceFile, "utf8").trim().split("\n").map(line => JSON.parse(line));
const header = lines[0];
const events = lines.slice(1);
const { rows, arrows } = JSON.parse(fs.readFileSync(dataFile, "utf8"));

assert.deepStrictEqual([0, 1, 2, 3].map(number => lastUpTo([1, 3, 3], number)), [-1, 0, 0, 2]);
assert.strictEqual(lastUpTo([], 5), -1);
assert.deepStrictEqual(onScreen(100000, 24000, 480, 24), [995, 1025]);
assert.deepStrictEqual(onScreen(3, 0, 480, 24), [0, 3]);

// Computes the naive model by keeping a complete copy of each server's state.
let compared = 0;
const states = new States(header, events);
const members = new Members(header, events, rows);
const lanes = laneParts(header, rows, members.voters);
const first = header.voters ?? [header.servers];
const naive = new Map();
let latest = { currentTerm: 0, log: [] };
let changes = 0;
const votersOf = log => log.findLast(entry => entry.voters)?.voters ?? first;
const isMajority = (set, some) => 2 * some.length > set.length && some.every(name => set.includes(name));
for (const name of header.servers) {
  naive.set(name, { role: "Follower", currentTerm: 0, commitIndex: 0, log: [] });
}
events.forEach((event, number) => {
  const server = naive.get(event.node);
  const before = { ...server };
  const { log, ...fields } = event.state ?? {};
  for (const field of ["role", "currentTerm", "commitIndex"]) {
    server[field] = fields[field] ?? server[field];
  }
  if (log !== undefined) {
    server.log = server.log.slice(0, log.from - 1).concat(log.entries);
  }
  if (server.role === "Leader" && server.currentTerm >= latest.currentTerm) {
    latest = { ...server };
  }
  changes += event.event === "ChangeVoters" ? 1 : 0;
  assert.deepStrictEqual(members.voters.at(number), votersOf(latest.log), `who votes at ${number}`);
  const [title, counted] = quorums(header, states, members, event, number) ?? [];
  const isElected = server.role === "Leader" && before.role !== "Leader";
  const commits = server.commitIndex > before.commitIndex && !event.event.endsWith("AppendEntries");
  assert.strictEqual(title, isElected ? "Elected by" : commits ? "Committed by" : undefined, `event ${number}`);
  if (title !== undefined) {
    assert.deepStrictEqual(counted.map(([set]) => set), votersOf(isElected ? before.log : server.log), `event ${number}`);
    for (const [set, names] of counted) {
      assert.ok(isMajority(set, names), `${title} ${names} of ${set} at ${number}`);
      const last = server.log[server.commitIndex - 1];
      const holds = name => naive.get(name).log[server.commitIndex - 1]?.term === last.term;
      assert.ok(isElected || names.every(holds), `${names} do not all hold ${server.commitIndex} at ${number}`);
    }
  }
  for (const [name, expected] of naive) {
    const state = states.at(name, number, 1000);
    assert.strictEqual(state.length, expected.log.length, `length of ${name}'s log at ${number}`);
    assert.deepStrictEqual(
      state.log.map(cell => [cell.term, cell.value, cell.voters, cell.committed]),
      expected.log.map((entry, k) => [entry.term, entry.value ?? null, entry.voters, k < expected.commitIndex]), `${name}'s log at ${number}`);
    for (const field of ["role", "currentTerm", "commitIndex"]) {
      assert.strictEqual(state.fields[field], expected[field], `${field} of ${name} at ${number}`);
    }
    const part = lanes[header.servers.indexOf(name)].findLast(each => each[0] <= number);
    const hasVote = votersOf(latest.log).some(set => set.includes(name));
    assert.deepStrictEqual([part[1], part[2], part[4]], [expected.role, expected.currentTerm, hasVote], `lane of ${name} at ${number}`);
    assert.deepStrictEqual(members.own[name].at(number), votersOf(expected.log), `voters of ${name} at ${number}`);
    assert.strictEqual(rows[number][3], naive.get(event.node).role, `the role in row ${number}`);
    compared++;
  }
});

const two = [
  { event: "Propose", node: "a", state: { log: { from: 1, entries: [{ term: 1, value: "x" }] } } },
  { event: "HandleAppendEntries", node: "a", state: { currentTerm: 2, log: { from: 1, entries: [{ term: 2, value: "" }] } } },
];
assert.deepStrictEqual(changesOf(new States({ servers: ["a"] }, two), two[1], 1), [
  ["currentTerm", "0", "2"], ["log", "1 entry", "1 entry, from 1 on (term 2, no-op)"]]);

// The trace reports only the log's length, and membership changes take effect when they are committed.
const late = { servers: ["a", "b"], voters: [["a"]], votersTakeEffect: "committed" };
const changed = [
  { event: "ChangeVoters", node: "a", voters: [["a", "b"]], state: { log: { length: 2 } } },
  { event: "AdvanceCommitIndex", node: "a", state: { commitIndex: 2 } },
];
const leading = changed.map(event => [0, event.event, "", "Leader", 1]);
assert.deepStrictEqual({ ...new Members(late, changed, leading).voters }, { events: [-1, 1], values: [[["a"]], [["a", "b"]]] });

// The configuration of a replaced leader is ignored.
const old = { event: "SendAppendEntries", node: "b" };
const replaced = [...changed, old];
const both = new Members({ ...late, votersTakeEffect: "appended" }, replaced, [...leading.map(row => [...row.slice(0, 4), 2, ...row.slice(5)]), [1, "", "", "Leader", 1]]);
assert.deepStrictEqual(both.voters.at(2), [["a", "b"]]);

// Compares the index of arrows with a search through all of them.
const index = new ArrowIndex(arrows, 64);
let crossings = 0;
for (let first = 0; first < rows.length; first += 37) {
  const last = Math.min(rows.length - 1, first + 30);
  const expected = arrows.filter(([from, to]) => {
    const ends = [from, to].filter(end => end >= 0);
    return Math.min(...ends) <= last && Math.max(...ends) >= first;
  });
  assert.deepStrictEqual(index.crossing(first, last), expected);
  crossings += expected.length;
}

for (const action of new Set(rows.map(row => row[1]))) {
  header.servers.forEach((name, lane) => {
    const expected = events.flatMap((event, number) => (event.node === name && event.event === action ? [number] : []));
    assert.deepStrictEqual(filtered(rows, String(lane), "", action), expected);
  });
}
const restarts = events.flatMap((event, number) => (event.event === "Restart" && rows[number][4] === 2 ? [number] : []));
assert.deepStrictEqual(filtered(rows, "", "2", "+crash"), restarts);
assert.strictEqual(filtered(rows, "", "", "").length, events.length);
console.log(`${compared} states, ${crossings} crossings, ${changes} changes of voters`);
