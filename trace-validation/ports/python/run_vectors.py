#!/usr/bin/env python3
"""Runs the test vectors (trace-validation/vectors/*.jsonl) on a port that speaks the protocol.

    python3 run_vectors.py [-v] [--extras] [COMMAND ARG...]      default: python3 raft.py, in this directory

--extras runs the vectors for members, options and snapshots (vectors/extras), by default on extras.py.

A vector has the inputs of one node with the expected answers. Fields that an answer omits are not compared, except for
persist and send. For persist, the resulting durable state is compared, so that an answer may contain all of it or only
the changes. A port may choose the text of an error and the AppendEntries that a leader sends, which only have to be
slices of its log. For a port without the protocol, use this program as an example: the vectors are plain JSON.
"""

import json
import pathlib
import subprocess
import sys

HERE = pathlib.Path(__file__).resolve().parent
VECTORS = HERE.parent.parent / "vectors"


class Differs(Exception):
    pass


class Durable:
    """The durable state, as the vector or the port persisted it."""

    def __init__(self, durable):
        self.currentTerm, self.votedFor, self.log = durable["currentTerm"], durable["votedFor"], list(durable["log"])
        self.snapshot = durable.get("snapshot", {"index": 0, "term": 0})  # the log begins after it

    def update(self, answer):
        persist = answer.get("persist", {})
        self.currentTerm = persist.get("currentTerm", self.currentTerm)
        self.votedFor = persist.get("votedFor", self.votedFor)
        if "snapshot" in persist:
            self.log = self.log[persist["snapshot"]["index"] - self.snapshot["index"] :]
            self.snapshot = persist["snapshot"]
        if "log" in persist:
            self.log[persist["log"]["from"] - self.snapshot["index"] - 1 :] = persist["log"]["entries"]

    def term_at(self, index):
        after = index - self.snapshot["index"]
        if after == 0:
            return self.snapshot["term"]
        return self.log[after - 1]["term"] if 0 < after <= len(self.log) else None


def is_slice(stored, m, node, state):
    """Whether this leader may send the message: a slice of its log, or a snapshot of the beginning."""
    if m["type"] == "InstallSnapshot":
        fits = m["snapshot"]["term"] == stored.term_at(m["snapshot"]["index"])
    else:
        after = m["prevLogIndex"] - stored.snapshot["index"]
        fits = m["prevLogTerm"] == stored.term_at(m["prevLogIndex"])
        fits = fits and m["entries"] == stored.log[after : after + len(m["entries"])]
    return (
        fits
        and m["from"] == node
        and m["term"] == state["currentTerm"]
        and state["role"] == "Leader"
        and m["leaderCommit"] <= state["commitIndex"]
    )


def is_append(message):
    return message["type"] in ("AppendEntries", "InstallSnapshot")


def in_order(messages):
    return sorted((m for m in messages if not is_append(m)), key=lambda m: json.dumps(m, sort_keys=True))


def compare(node, before, stored, expected, actual, kind):
    """Compares an answer. `stored` has the durable states of the vector and of the port."""
    if "error" in expected and "error" not in actual:
        if kind != "electionTimeout" or actual.get("action") or actual.get("send"):
            raise Differs(f"must be refused with an error, not answered {json.dumps(actual)}")
        expected = {"state": before}  # a leader may also ignore its election timeout
    elif "error" in expected:
        return before
    elif "error" in actual:
        raise Differs(f"must not be refused: {actual['error']}")
    wanted, found = stored
    wanted.update(expected)
    found.update(actual)
    for field, value in vars(wanted).items():
        if getattr(found, field) != value:
            raise Differs(f"{field} must be stored as {json.dumps(value)}, not {json.dumps(getattr(found, field))}")
    for field in ("action", "apply", "reads"):
        if field in actual and actual[field] != expected.get(field):
            raise Differs(f"{field} must be {json.dumps(expected.get(field))}, not {json.dumps(actual[field])}")
    for field, value in actual.get("state", {}).items():
        want = expected["state"].get(field)
        if field == "log":
            continue  # persist has the same change
        if field in ("votesGranted", "votesRefused"):
            value = sorted(value)
        if field == "matchIndex":  # only of other servers, and only the reported ones
            value = {server: index for server, index in value.items() if server != node}
            want = {server: want.get(server) for server in value}
        if value != want:
            raise Differs(f"state.{field} must be {json.dumps(want)}, not {json.dumps(value)}")
    want, have = in_order(expected.get("send", [])), in_order(actual.get("send", []))
    if want != have:
        raise Differs(f"must send {json.dumps(want)}, not {json.dumps(have)}")
    for message in filter(is_append, actual.get("send", [])):
        if not is_slice(wanted, message, node, expected["state"]):
            raise Differs(f"sends entries that are no slice of its log: {json.dumps(message)}")
    return expected["state"]


def run(vector, ask):
    node, state, stored = None, None, None
    for number, step in enumerate(vector["steps"], 1):
        [kind] = step["in"]
        if kind == "start":
            start = step["in"]["start"]
            node, stored = start["id"], (Durable(start["durable"]), Durable(start["durable"]))
        try:
            state = compare(node, state, stored, step["out"], ask(step["in"]), kind)
        except Differs as difference:
            raise Differs(f"step {number}, {json.dumps(step['in'])}: {difference}") from None


class Port:
    def __init__(self, command):
        self.command = command
        self.process = None

    def ask(self, line):
        if "start" in line and not self.process:
            self.process = subprocess.Popen(self.command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        try:
            self.process.stdin.write(json.dumps(line) + "\n")
            self.process.stdin.flush()
            return json.loads(self.process.stdout.readline())
        except (OSError, ValueError) as problem:
            self.stop()
            raise Differs(f"no valid answer: {problem}") from None

    def stop(self):
        if self.process:
            self.process.kill()
            self.process.communicate()
            self.process = None


def main(arguments):
    if arguments[:1] in (["-h"], ["--help"]):
        print(__doc__)
        return 0
    verbose = arguments[:1] == ["-v"]
    extras = arguments[verbose : verbose + 1] == ["--extras"]
    command = arguments[verbose + extras :] or [sys.executable, str(HERE / ("extras.py" if extras else "raft.py"))]
    port = Port(command)
    passed, failed = 0, 0
    for file in sorted((VECTORS / "extras" if extras else VECTORS).glob("*.jsonl")):
        header, *vectors = [json.loads(line) for line in file.read_text(encoding="utf-8-sig").rstrip("\n").split("\n")]
        if header["format"] != "checked-raft-vectors" or header["version"] != 1:
            raise SystemExit(f"{file}: this program cannot read version {header['version']} of {header['format']}")
        for vector in vectors:
            title = f"{header['action']}: {vector['vector']}"
            try:
                run(vector, port.ask)
                passed += 1
                if verbose:
                    print(f"ok    {title}")
            except Differs as difference:
                failed += 1
                print(f"FAILS {title}\n      {difference}")
                port.stop()  # start the next vector in a new process
    port.stop()
    print(f"{passed} of {passed + failed} vectors pass")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
