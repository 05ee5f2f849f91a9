"use strict";
// The user interface of the page. Inserts all text as text, never as HTML.
(() => {
  /** @type {(id: string) => any} */
  const byId = (id) => document.getElementById(id);
  const data = JSON.parse(byId("data").textContent);
  /** @type {Lesson[]} */
  const lessons = data.lessons.map(Schedules.lesson);

  let addressing = 0;
  /** @type {Lesson} */
  let lesson = lessons[0]; // or a pasted schedule, which has no title
  let setup = lesson.setup;
  let cluster = new Play.Cluster(setup);
  /** @type {Decision[]} */
  let taken = [];
  let status = "";
  /** @type {string | null} */
  let last = null; // the action of the last step

  /** @param {string} tag @param {string} [text] @param {Record<string, string>} [attributes] */
  function element(tag, text, attributes) {
    const made = document.createElement(tag);
    if (text) made.textContent = text;
    Object.entries(attributes ?? {}).forEach(([key, each]) => made.setAttribute(key, each));
    return made;
  }

  /** @type {(why: string) => never} */
  const fail = (why) => {
    throw new Error(why);
  };

  /** @param {string} text @param {string} label @param {string} line a decision, as in a schedule */
  function button(text, label, line) {
    const made = /** @type {HTMLButtonElement} */ (element("button", text, { type: "button", "aria-label": label }));
    const decision = Schedules.decision(line, setup.nodes, fail);
    made.disabled = !cluster.applies(decision);
    made.addEventListener("click", () => decide([decision]));
    return made;
  }

  // ---- decisions ----------------------------------------------------------------------------------------------------------

  /** @param {Decision[]} decisions */
  function begin(decisions) {
    cluster = new Play.Cluster(setup, decisions);
    taken = [];
    last = null;
    decide(decisions);
  }

  // Carries out the decisions that apply.
  /** @param {Decision[]} decisions */
  function decide(decisions) {
    status = "";
    for (const decision of decisions) {
      const result = cluster.step(decision);
      if (!result.applies) continue;
      taken.push(decision);
      last = result.action ?? null;
      status = result.refused ?? result.message ?? decision.text + (result.action ? `: ${result.action}` : "");
    }
    show();
  }

  // The number of the lesson's steps that were taken; -1 if the reader has left the lesson.
  function position() {
    let at = 0;
    let steps = 0;
    for (const { decisions } of lesson.steps) {
      if (at === taken.length && decisions.length) return steps;
      for (const decision of decisions) if (taken[at++]?.text !== decision.text) return -1;
      steps++;
    }
    return at === taken.length ? steps : -1;
  }

  function next() {
    const step = lesson.steps[position()];
    if (step) decide(step.decisions);
  }

  // Undoes the last step of the lesson or, if the reader has left it, the last decision.
  function back() {
    begin(taken.slice(0, taken.length - (lesson.steps[position() - 1]?.decisions.length || 1)));
  }

  // ---- what is shown ------------------------------------------------------------------------------------------------------

  // The text of the lesson about its last step.
  function words() {
    const k = position();
    const { steps, title } = lesson;
    if (k < 0) return title ? "You have left the lesson. Undo to go back to it." : "You have left the schedule. Undo to go back to it.";
    if (!steps.length) return taken.length ? "Your own schedule." : "Your own schedule: click Time out at a server to begin.";
    const text = steps[k - 1]?.text ?? "";
    return k > 1 || !title ? `${title ? k - 1 : k} of ${title ? steps.length - 1 : steps.length}: ${text}` : text;
  }

  // Describes the next step of the lesson.
  function coming() {
    const decisions = lesson.steps[position()]?.decisions ?? [];
    const first = decisions.slice(0, 3).map((d) => d.text);
    const more = decisions.length - first.length;
    return first.length ? `Next: ${first.join("; ")}${more ? `, and ${more} more` : ""}` : "";
  }

  /** @param {number} node */
  function server(node) {
    const raft = cluster.raft(node);
    const { up } = cluster.host(node);
    const who = Play.name(node);
    const votes = raft.voters.some((set) => set.includes(who));
    const kind = up ? raft.role.name : "down";
    const box = element("article", "", { class: `server ${kind}${votes ? "" : " voteless"}`, "aria-label": Play.stateText(cluster, node) });
    box.append(element("h3", `${who} \u00b7 ${kind}${votes ? "" : ", no vote"} \u00b7 term ${raft.currentTerm}`));
    box.append(element("p", `vote ${raft.votedFor ?? "none"} \u00b7 commit index ${up ? raft.commitIndex : "lost"}`));
    if (setup.voters) box.append(element("p", `voters ${Play.votersText(raft.voters)}`));
    box.append(element("p", (up && Play.peersText(raft)) || "\u00a0"));
    const log = element("ol", "", { class: "log", "aria-label": "log" });
    if (raft.snapshot.index) log.append(element("li", `snapshot up to ${raft.snapshot.index}`, { class: "committed" }));
    Play.entries(raft).forEach((entry, k) => {
      const committed = up && raft.snapshot.index + k < raft.commitIndex;
      const text = Play.entryText(entry);
      log.append(element("li", text, { class: `term${((entry.term - 1) % 4) + 1}${committed ? " committed" : ""}`, "aria-label": text + (committed ? ", committed" : "") }));
    });
    box.append(log);
    const row = element("div", "", { class: "row" });
    const value = "v" + (1 + taken.filter((d) => d.verb === "propose").length);
    row.append(button("Time out", `time out ${who}`, `timeout ${who}`));
    row.append(button("Propose", `propose a value to ${who}`, `propose ${who} ${value}`));
    row.append(button("Heartbeat", `heartbeat of ${who}`, `heartbeat ${who}`));
    row.append(up ? button("Crash", `crash ${who}`, `crash ${who}`) : button("Restart", `restart ${who}`, `restart ${who}`));
    row.append(button("Cut off", `cut off ${who}`, `partition ${who}`));
    box.append(row);
    if (setup.voters && cluster.leads(node)) box.append(members(who, raft.voters[0]));
    const allowed = up ? "the spec allows: " + cluster.allowed(node).join(", ") : "down: in the spec, a crash and the restart are one step, Restart";
    box.append(element("p", allowed), links(node));
    return box;
  }

  // Buttons that add or remove one voter. A schedule can request any other change, too.
  /** @param {string} who @param {string[]} now */
  function members(who, now) {
    const row = element("div", "", { class: "row", role: "group", "aria-label": "voters" });
    for (const other of cluster.names) {
      const requested = now.includes(other) ? now.filter((each) => each !== other) : [...now, other].sort();
      const verb = now.includes(other) ? "Remove" : "Add";
      if (requested.length) row.append(button(`${verb} ${other}`, `ask ${who} to ${verb.toLowerCase()} ${other}`, `change-voters ${who} ${requested.join(" ")}`));
    }
    return row;
  }

  /** @param {number} node */
  function links(node) {
    const row = element("details");
    row.append(element("summary", "Links"));
    cluster.names.forEach((other, k) => {
      if (k + 1 === node) return;
      const verb = cluster.isCut(node, k + 1) ? "heal" : "cut";
      const who = Play.name(node);
      row.append(button(`${verb === "heal" ? "Heal" : "Cut"} to ${other}`, `${verb} to ${other}: the link from ${who}`, `${verb} ${who} ${other}`));
    });
    return row;
  }

  /** @param {Packet} packet */
  function message(packet) {
    const about = `${Play.name(packet.from)} ${Play.name(packet.to)} ${packet.kind} ${packet.ordinal}`;
    const blocked = cluster.isCut(packet.from, packet.to) ? " (link cut)" : !cluster.host(packet.to).up ? " (receiver down)" : "";
    const text = `${Play.name(packet.from)} \u2192 ${Play.name(packet.to)} ${packet.kind} ${packet.ordinal}: ${Play.messageText(packet.message)}`;
    const item = element("li");
    item.append(element("span", text + (packet.copies > 1 ? ` \u00d7${packet.copies}` : "") + blocked));
    const deliver = packet.copies ? "Deliver" : "Deliver again";
    item.append(button(deliver, `${deliver.toLowerCase()} ${text}`, "deliver " + about));
    if (packet.copies) item.append(button("Lose", "lose " + text, "drop " + about));
    item.append(button("Duplicate", "duplicate " + text, "duplicate " + about));
    return item;
  }

  function show() {
    const focused = focus();
    /** @type {() => HTMLDetailsElement[]} */
    const details = () => [...byId("servers").querySelectorAll("details")];
    const open = details().map((each) => each.open);
    byId("words").textContent = words();
    byId("coming").textContent = coming();
    const tries = position() === lesson.steps.length ? lesson.tries : [];
    byId("tries-head").hidden = !tries.length;
    byId("tries").replaceChildren(...tries.map((text) => element("li", text)));
    byId("status").textContent = status;
    byId("next").disabled = !lesson.steps[position()];
    byId("undo").disabled = taken.length === 0;
    byId("heal").disabled = cluster.cut.size === 0;
    const servers = cluster.names.map((_, k) => server(k + 1));
    byId("servers").replaceChildren(...servers);
    details().forEach((each, at) => (each.open = open[at] ?? false));
    const flying = cluster.packets.filter((p) => p.copies > 0);
    byId("flight").replaceChildren(...(flying.length ? flying.map(message) : [element("li", "None.")]));
    byId("past").replaceChildren(...cluster.packets.filter((p) => p.copies === 0).map(message));
    const action = last && data.spec[setup.voters ? 1 : 0][last];
    byId("spec-name").textContent = action ? `${last}, ${action.module}.tla from line ${action.first}` : "No server took a step.";
    byId("spec-text").textContent = action ? action.lines.join("\n") : "";
    const text = Schedules.print(setup, taken);
    byId("text").value = text;
    // Delayed, because browsers limit how often the address can change: Safari to 100 times in 10 seconds.
    clearTimeout(addressing);
    addressing = setTimeout(() => history.replaceState(null, "", "#" + encodeURIComponent(text)), 300);
    if (focused) focusAgain(focused);
  }

  // The position of the focus within the servers or messages, whose elements are replaced at each step.
  function focus() {
    const focused = /** @type {HTMLButtonElement} */ (document.activeElement);
    const item = focused.closest("#servers > *, #flight > *, #past > *");
    const list = item?.parentElement;
    return item && list
      ? { list, at: [...list.children].indexOf(item), button: [...item.querySelectorAll("button")].indexOf(focused) }
      : null;
  }

  // Restores the focus to the same position or the next enabled button, such as that of the next message after a delivery.
  /** @param {{ list: Element, at: number, button: number }} focused */
  function focusAgain({ list, at, button }) {
    const item = list.children[Math.min(at, list.children.length - 1)];
    const buttons = [...item.querySelectorAll("button")];
    const next = [...buttons.slice(button), ...buttons].find((each) => !each.disabled);
    (next ?? byId("undo")).focus();
  }

  // ---- lessons and schedules ------------------------------------------------------------------------------------------------

  /** @type {[string, string][]} */
  const own = [
    ["Your own schedule", "nodes 3"],
    ["Your own schedule, with membership changes", "nodes 4\nvoters 4"],
  ];

  /** @param {number} k */
  function choose(k) {
    byId("lessons").value = String(k);
    if (lessons[k]) {
      lesson = lessons[k];
      setup = lesson.setup;
      begin([]);
    } else {
      load(own[k - lessons.length][1]);
    }
  }

  // Whether a schedule is the beginning of a lesson.
  /** @param {Lesson} each @param {Schedule} read */
  function begins({ steps, setup: its }, read) {
    const whole = steps.flatMap((step) => step.decisions);
    return (
      read.decisions.length > 0 &&
      its.nodes === read.setup.nodes &&
      its.maxEntries === read.setup.maxEntries &&
      its.voters === read.setup.voters &&
      read.decisions.every((d, k) => whole[k]?.text === d.text)
    );
  }

  // Runs a schedule to its end. The reader can then undo and repeat its steps.
  /** @param {string} text */
  function load(text) {
    try {
      const read = Schedules.parse(text);
      const known = lessons.find((each) => begins(each, read));
      setup = known?.setup ?? read.setup;
      lesson = known ?? { title: "", steps: [], tries: [], setup };
      begin(read.decisions);
      if (!known) lesson.steps = taken.map((d) => ({ text: read.note || "your own schedule", decisions: [d] }));
      byId("lessons").value = String(known ? lessons.indexOf(known) : lessons.length + (setup.voters ? 1 : 0));
      const left = read.decisions.length - taken.length;
      if (left) status = `${left} of ${read.decisions.length} decisions had no effect, because these servers conform to the spec: ${missing(read.decisions)}`;
      const unmet = read.decisions.slice(0, read.required).find((d, k) => taken[k] !== d);
      if (unmet) status = `undecided: "${unmet.text}" is required but does not apply`;
      show();
    } catch (e) {
      byId("status").textContent = e instanceof Error ? e.message : String(e);
    }
  }

  // The first decision that was not taken.
  /** @param {Decision[]} decisions */
  const missing = (decisions) => decisions.find((d, k) => taken[k] !== d)?.text;

  function save() {
    const link = /** @type {HTMLAnchorElement} */ (element("a", "", { download: "play.schedule", href: URL.createObjectURL(new Blob([Schedules.print(setup, taken)], { type: "text/plain" })) }));
    link.click();
    URL.revokeObjectURL(link.href);
  }

  const titles = [...lessons.map((each) => each.title), ...own.map(([title]) => title)];
  titles.forEach((title, k) => byId("lessons").append(element("option", title, { value: String(k) })));
  byId("lessons").addEventListener("change", () => choose(Number(byId("lessons").value)));
  byId("next").addEventListener("click", next);
  byId("undo").addEventListener("click", back);
  byId("again").addEventListener("click", () => begin([]));
  byId("heal").addEventListener("click", () => decide([Schedules.decision("heal", setup.nodes, fail)]));
  byId("load").addEventListener("click", () => load(byId("text").value));
  byId("save").addEventListener("click", save);
  document.addEventListener("keydown", (e) => {
    if (e.ctrlKey || e.metaKey || e.altKey || ["TEXTAREA", "SELECT", "INPUT"].includes(/** @type {Element} */ (e.target).tagName)) return;
    if (e.key === "n") next();
    else if (e.key === "u" && taken.length) back();
  });
  let given = "";
  try {
    given = decodeURIComponent(location.hash.slice(1));
  } catch {
    byId("status").textContent = "the address of this page has no valid schedule";
  }
  choose(0);
  if (given) load(given);
})();
