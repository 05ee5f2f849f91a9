// node runner.mjs SCRIPTS DATA RUNS SEED: runs the lessons and random schedules with the page's own scripts. Prints a line of JSON
// for each, with the schedule and the state of the cluster after each decision.
import fs from "node:fs";
import path from "node:path";
import vm from "node:vm";

const [scripts, data, runs, seed] = process.argv.slice(2);
const port = await import(path.resolve("ports/javascript/extras.mjs"));
globalThis.ExtraNode = port.ExtraNode;
const text = ["schedule.js", "cluster.js"].map((file) => fs.readFileSync(path.join(scripts, file), "utf8")).join("\n");
const { Schedules, Play } = vm.runInThisContext(text + "; ({ Schedules, Play })");

let state = Number(seed);
function random(below) {
  state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
  return Math.floor((state / 4294967296) * below);
}

function describe(cluster) {
  const voters = (k) => (cluster.host(k).up ? ", voters " + Play.votersText(cluster.raft(k).voters) : "");
  const nodes = cluster.names.map((_, k) => Play.stateText(cluster, k + 1) + voters(k + 1));
  const flight = cluster.packets.filter((p) => p.copies > 0).map((p) => `${p.from} ${p.to} ${p.kind} ${p.ordinal} ${Play.messageText(p.message)}`);
  return [...nodes, ...flight.sort()].join("\n");
}

function play(kind, head, choose) {
  const { setup } = Schedules.parse(head);
  const cluster = new Play.Cluster(setup);
  const states = [describe(cluster)];
  const decisions = [];
  const refused = [];
  for (let line = choose(cluster, 0); line; line = choose(cluster, decisions.length)) {
    const decision = Schedules.decision(line, setup.nodes, (why) => {
      throw new Error(why);
    });
    const result = cluster.step(decision);
    decisions.push(decision);
    refused.push(result.refused ?? "");
    states.push(describe(cluster));
  }
  console.log(JSON.stringify({ kind, schedule: Schedules.print(setup, decisions), states, refused }));
}

for (const lesson of JSON.parse(fs.readFileSync(data, "utf8")).lessons) {
  const { setup, steps } = Schedules.lesson(lesson);
  const lines = steps.flatMap((step) => step.decisions.map((d) => d.text));
  play("lesson", setup.lines.join("\n"), (_, k) => lines[k]);
}

function decision(cluster) {
  const { nodes, voters } = cluster.setup;
  const node = 1 + random(nodes);
  const who = "n" + node;
  const other = "n" + (1 + ((node + random(Math.max(1, nodes - 1))) % nodes));
  const leader = cluster.names.findIndex((_, k) => cluster.leads(k + 1)) + 1;
  if (voters && leader && random(8) === 0) {
    const asked = cluster.names.filter(() => random(3) > 0);
    if (asked.length > 0) return `change-voters n${leader} ${asked.join(" ")}`;
  }
  const packet = cluster.packets.at(-1 - random(Math.min(6, cluster.packets.length)));
  const about = packet && `n${packet.from} n${packet.to} ${packet.kind} ${packet.ordinal}`;
  const verb = random(48);
  if (about && verb < 26) return "deliver " + about;
  if (about && verb < 28) return "drop " + about;
  if (about && verb < 29) return "duplicate " + about;
  if (about && verb < 30) return `deliver ${about} ${["crash-before-persisting", "crash-after-sending 0"][random(2)]}`;
  if (verb < 31 && who !== other) return `cut ${who} ${other}`;
  if (verb < 32) return "heal";
  if (verb < 33) return "partition " + who;
  if (verb < 34) return "crash " + who;
  if (verb < 36) return "restart " + who;
  if (verb < 38) return `propose ${who} <b>${random(9)}`;
  // A heartbeat that is not due resets the port's heartbeat timer, but not the core's.
  if (verb < 39 && !cluster.setup.baseTerm) return "heartbeat " + who;
  if (verb < 41 && leader && nodes > 1) return `send n${leader} n${1 + (leader % nodes)} ${random(3)} ${random(3)} ${random(2)}`;
  if (verb < 46 && cluster.setup.baseTerm) return "tick " + who;
  return "timeout " + who;
}

for (let run = 0; run < Number(runs); run++) {
  const nodes = 1 + (run % 5);
  const voters = run % 3 === 2 ? `\nvoters ${1 + random(nodes)}` : "";
  const base = run % 3 === 1 ? "\nbase-term 4294967294\nbase-log 3" : "";
  const head = `nodes ${nodes}\nelection-timeout 4 6\nmax-entries ${[16, 1, 2][run % 3]}\nseed ${run}${voters}${base}`;
  play("run", head, (cluster, k) => k < 60 && decision(cluster));
}
process.stdin.destroy(); // the port listens on stdin, which would keep the process alive
