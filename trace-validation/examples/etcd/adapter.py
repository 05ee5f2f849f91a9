#!/usr/bin/env python3
"""Converts a state trace of etcd-io/raft to a checked-raft-trace, version 2 or 3.

    adapter.py IN OUT              one trace, in the order of IN
    adapter.py --per-node IN OUT   one trace for each server, n1.ndjson and so on in the directory OUT, for
                                   validate --merge

etcd-io/raft writes IN when it is built with the tag with_tla.

One trace event can cover several log lines and carries the state after the last of them. If the log shows an
unexplained state change, the converter writes an Ignore with the new state, so that validate rejects it.

- InitState through BecomeFollower, and the Bootstrap entries: initial, or Restart later in the log.
- BecomeCandidate: StartElection.
- BecomeLeader after its own vote arrives: Lead.
- Replicate, followed by the leader's response to itself: One Propose per entry. A new leader's first entry is its
  no-op.
- SendAppendEntriesRequest with MsgApp, MsgHeartbeat or MsgSnap: SendAppendEntries, SendHeartbeat or SendAppendEntries
  from index 0, respectively.
- ReceiveAppendEntriesResponse: HandleAppendEntriesResponse. Responses to heartbeats or to a stale leader acknowledge
  nothing.
- A leader's response to itself that triggers a commit: AdvanceCommitIndex.
- A message from an older term, or one with no response and no effect: Ignore.
- BecomeFollower in the same term, without a message: StepDown.
- BecomeFollower in a newer term, without a message, after a rejected PreVote or a read: HandleRequestVote that rejects
  that term's candidate.
- ChangeConf, and the unlogged entry that leaves joint consensus: ChangeVoters.
- Messages to and from learners: None, unless membership changes.

When a node crashes, its actions since its last write are omitted, unless another node received a message they sent.

If membership changes, the trace uses version 3 and includes all nodes, even learners. When a candidate or leader
applies a configuration, the converter writes an Ignore with the new voters. For a follower, it checks only that the
configuration is in the log.

The converter also accepts logs from extended tracers that record reads, applied entries or compaction.
"""

from __future__ import annotations

import argparse
import os
import sys
from typing import List

sys.path.insert(0, os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

import logfile  # noqa: E402
from events import Conf, Event, State, read  # noqa: E402
from node import Cluster, Node  # noqa: E402
from start import Start, second_run, starts  # noqa: E402

NEEDED = (
    'this needs the state trace, lines with "tag":"trace": '
    "build etcd-io/raft with -tags with_tla, and set Config.TraceLogger"
)


class Adapter:
    def __init__(self, path: str) -> None:
        self.path = path
        self.events: List[Event] = []
        self.read()
        self.first = self.first_conf()
        self.changes = any(event.appends for event in self.events)
        numbers = set(self.first.voters)
        if self.changes:
            numbers.update(event.node for event in self.events)
            for event in self.events:
                numbers.update(event.appends.voters if event.appends else ())
        self.servers = {number: f"n{number}" for number in sorted(numbers, key=lambda number: (len(number), number))}
        self.starts = starts(self.events)
        self.initial = {number: self.first_state(start) for number, start in self.starts.items()}

    def read(self) -> None:
        for line, entry in logfile.objects(self.path):
            if entry.get("tag") == "trace":
                try:
                    self.events.append(read(line, entry))
                except ValueError as problem:
                    logfile.stop(self.path, line, str(problem))
            elif logfile.has_event(entry):
                logfile.stop(self.path, line, 'expected "tag":"trace" beside the event')
        if not self.events:
            sys.exit(f"{self.path}: no event found; {NEEDED}")
        second = second_run(self.events)
        if second:
            logfile.stop(self.path, second.line, "a second run begins here: the adapter needs a file for each")

    def first_conf(self) -> Conf:
        """The first complete configuration. While a node starts, it is still incomplete."""
        for event in self.events:
            if event.conf.voters and event.name not in ("InitState", "ApplyConfChange"):
                return event.conf
        sys.exit(f"{self.path}: no event has the voters")

    def first_state(self, start: Start) -> State:
        """
        The state with which a node starts. If the logged one is impossible, the nearest possible one: the trace then
        also has the logged state, as an event that no step explains.
        """
        first = start.events[0]
        if first.name != "InitState":
            problem = "does not start with InitState: the log must begin when the nodes start"
            logfile.stop(self.path, first.line, f"node {first.node} {problem}")
        logged = start.state()
        term = self.last_term(logged)
        if term == logged.term + 1:
            return logged._replace(commit=logged.log)  # a new cluster: its snapshot is older than any election
        return logged._replace(term=max(logged.term, term), commit=min(logged.commit, logged.log))

    def header(self) -> logfile.Json:
        initial = {}
        for number, name in self.servers.items():
            state = self.initial.get(number)
            if state:
                initial[name] = {
                    "currentTerm": state.term,
                    "votedFor": f"n{state.vote}" if state.vote else None,
                    "commitIndex": state.commit,
                    "log": {"length": state.log, "lastTerm": self.last_term(state)},
                }
        members = {"voters": self.first.voter_sets(), "votersTakeEffect": "committed"} if self.changes else {}
        return {
            "format": "checked-raft-trace",
            "version": 3 if self.changes else 2,
            "servers": list(self.servers.values()),
            **members,
            "initial": initial,
            "about": {"made-by": "etcd/adapter.py"},
        }

    def last_term(self, state: State) -> int:
        """The term of the last entry in a node's initial log, from the first message that has it."""
        for event in self.events:
            message = event.message
            if state.log and message and message.index == state.log and message.log_term:
                return message.log_term
        return 1 if state.log else 0

    def run(self) -> List[logfile.TracedEvent]:
        cluster = Cluster(self.servers, self.events, self.first_confs() if self.changes else None)
        nodes = {
            number: Node(name, cluster, self.initial[number])
            for number, name in self.servers.items()
            if number in self.initial
        }
        for event in self.events:
            node = nodes.get(event.node)
            if node is None:
                continue
            start = self.starts[event.node]
            if event.line > start.events[-1].line:
                node.handle(event)
            elif event is start.events[0]:
                node.start(start)
        for node in nodes.values():
            node.close()
        return sorted(filter(None, cluster.traced), key=lambda event: event.line)

    def first_confs(self) -> List[Conf]:
        """The first configurations. A new cluster's first entries add its servers, which a node applies one by one."""
        found = {event.conf for event in self.events if event.name in ("InitState", "ApplyConfChange")}
        begin = [conf for conf in found if conf.voters < self.first.voters and not conf.leaves]
        return [*sorted(begin, key=lambda conf: len(conf.voters)), self.first]


def main() -> None:
    parser = argparse.ArgumentParser(description="etcd-io/raft's state traces as checked-raft-traces")
    parser.add_argument("--per-node", action="store_true", help="a trace for each server, in the directory OUT")
    parser.add_argument("--lines", action="store_true", help="also write OUT.lines: the line of IN for each of OUT")
    parser.add_argument("IN")
    parser.add_argument("OUT")
    args = parser.parse_args()
    try:
        adapter = Adapter(args.IN)
        header, traced = adapter.header(), adapter.run()
        if args.per_node:
            logfile.write_per_node(args.OUT, header, traced)
        else:
            logfile.write(args.OUT, header, traced)
            if args.lines:
                logfile.write_lines(f"{args.OUT}.lines", traced)
    except OSError as problem:
        sys.exit(f"{problem.filename}: {problem.strerror}" if problem.filename else str(problem))
    print(f"{len(traced)} events", file=sys.stderr)


if __name__ == "__main__":
    main()
