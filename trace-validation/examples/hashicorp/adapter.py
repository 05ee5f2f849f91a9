#!/usr/bin/env python3
"""Converts a state trace of hashicorp/raft to a checked-raft-trace, version 2 or 3.

    adapter.py IN OUT

IN has one JSON object on each line: {"tag":"config","config":{"servers":[...]}}, then {"tag":"trace","event":{...}} for
each event. README.md in this directory says where to log them. They are translated as follows:

- BootstrapCluster, which logs no event: initial, with term 1 and one configuration entry from that term.
- BecomeCandidate: StartElection.
- HandleRequestVoteRequest: HandleRequestVote.
- HandleRequestVoteResponse: HandleRequestVoteResponse. A server's own vote becomes Lead if it completes the quorum, and
  is otherwise dropped.
- BecomeLeader: None, since the last vote already made it leader.
- AdvanceCommitIndex: AdvanceCommitIndex.
- HandleAppendEntriesRequest: HandleAppendEntries. The response acknowledges the entries that the request covered.
- SendReplicateEntries, SendHeartbeat: SendAppendEntries. A heartbeat is empty and starts at index 0, so it has no
  consistency check.
- HandleReplicateResponse, HandleHeartbeatResponse: HandleAppendEntriesResponse.
- ProposeConfigChange: ChangeVoters, with the new configuration.

When a leader's lastLogIndex grows, the converter writes one Propose per new entry, including the no-op.

DemoteVoter and RemoveServer remove a voter. AddNonvoter adds a non-voter, but does not demote an existing voter. If the
command is missing, the converter assumes that a voter is being removed, and stops if the server is not a voter.

A sole voter commits the addition of a second voter by itself and requires both servers only from the next entry on. The
converter therefore reports the change together with that next entry.
"""

from __future__ import annotations

import argparse
import os
import sys
from itertools import islice
from typing import Any, Dict, List, Optional, Set

sys.path.insert(0, os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

import logfile  # noqa: E402
from events import REPLICATION, Event, State, read  # noqa: E402
from members import Members  # noqa: E402
from order import Order  # noqa: E402

NEEDED = (
    'this needs a state trace, lines with "tag":"trace", which you have to add to hashicorp/raft: '
    "see README.md in the directory of the adapter"
)

# BootstrapCluster gives each server term 1 and a log of one configuration entry of that term.
BOOTSTRAPPED = State(term=1, vote=None, role="Follower", commit=0, log=1)

# A server that joins later starts without a log.
EMPTY = State(term=0, vote=None, role="Follower", commit=0, log=0)


# If a leader's log grows by more than this between two events, the state is emitted as it is, and validation fails.
MAX_PROPOSALS = 100_000


class Server:
    def __init__(self, first: State) -> None:
        self.state = first
        self.matches: Dict[str, int] = {}
        self.max_log = logfile.MAX_INTEGER  # the limit of its log length while later events are handled first


class Adapter:
    def __init__(self, path: str) -> None:
        self.path = path
        self.first: List[str] = []  # the voters at the start
        self.events = self.read()
        self.members = Members(path, self.first, self.events)
        joining = {event.node for event in self.events} | {change.msg["to"] for change in self.members.changes.values()}
        self.names = [*self.first, *sorted(joining - set(self.first) if self.members.changes else [])]
        self.servers = {name: Server(BOOTSTRAPPED if name in self.first else EMPTY) for name in self.names}
        self.events = [event for event in self.events if event.peer in self.servers and event.node in self.servers]
        self.traced: List[logfile.TracedEvent] = []
        self.answers: Set[Any] = set()
        self.concurrent_reads = ConcurrentReads(self.events)
        self.order = Order(self.events, self.step)

    def read(self) -> List[Event]:
        events: List[Event] = []
        for line, entry in logfile.objects(self.path):
            tag = entry.get("tag")
            try:
                if tag == "config":
                    if self.first:
                        raise ValueError("a second run begins here: the adapter needs a file for each")
                    self.first = [str(name) for name in logfile.field(entry.get("config"), "servers", list)]
                elif tag == "trace":
                    events.append(read(line, entry))
                elif logfile.has_event(entry):
                    raise ValueError('expected "tag":"trace" beside the event')
            except ValueError as problem:
                logfile.stop(self.path, line, str(problem))
        if not self.first or not events:
            sys.exit(f"{self.path}: no {'event' if self.first else 'servers'} found; {NEEDED}")
        return events

    def header(self) -> logfile.Json:
        start = {"currentTerm": BOOTSTRAPPED.term, "log": {"length": BOOTSTRAPPED.log, "lastTerm": BOOTSTRAPPED.term}}
        members = {"voters": [self.first], "votersTakeEffect": "appended"} if self.members.changes else {}
        return {
            "format": "checked-raft-trace",
            "version": 3 if self.members.changes else 2,
            "servers": self.names,
            **members,
            "initial": {name: start for name in self.first},
            "about": {"made-by": "hashicorp/adapter.py"},
        }

    def run(self) -> List[logfile.TracedEvent]:
        for event in self.events:
            self.order.handle(event)
        return self.traced

    # One event

    def step(self, event: Event) -> None:
        server = self.servers[event.node]
        if event.state.role == "Shutdown":
            event = event._replace(state=event.state._replace(role=server.state.role))
        now = server.state
        if event.state.vote is None and event.state.role == "Follower" and now[:2] == (event.state.term, event.node):
            # The trace log omits the vote of a candidate that becomes a follower in its term; the server keeps it.
            event = event._replace(state=event.state._replace(vote=event.node))
        if self.concurrent_reads.is_concurrent(event):
            if not self.concurrent_reads.is_possible(event, server.state):
                self.emit(event, "Ignore", event.state)
        elif event.state.role != "Leader" and server.state.role == "Leader":
            self.finish_leadership(event, server)
            if event.name != "HandleAppendEntriesRequest":
                self.grow(event, server, event.state.log)
        if event.state.role == server.state.role == "Leader" and event.state.term == server.state.term:
            self.grow(event, server, min(event.state.log, server.max_log))
        getattr(self, STEPS[event.name])(event, server)

    def finish_leadership(self, event: Event, server: Server) -> None:
        """Handles the remaining events of a leader's replication goroutines before it becomes a follower."""
        for thread in list(self.order.threads):
            if thread[0] == event.node and thread[-1] == server.state.term:
                for later in list(self.order.pending(thread)):
                    self.order.handle(later)

    def grow(self, event: Event, server: Server, log: int) -> None:
        """Emits proposals, which have no event of their own: the leader's log has grown."""
        if log > server.state.log + MAX_PROPOSALS:
            self.emit(event, "Ignore", server.state._replace(log=log))
            return
        while server.state.log < log:
            server.state = server.state._replace(log=server.state.log + 1)
            voters = self.members.propose(event.node, server.state.term, server.state.log, server.state.commit)
            if voters is None:
                self.emit(event, "Propose", server.state)
            else:
                self.emit(event, "ChangeVoters", server.state, voters=[voters])

    def change(self, event: Event, server: Server) -> None:
        """The configuration entry was emitted when the log grew."""
        if event.state != server.state:
            self.step_to(event, server, "Ignore")

    def stand(self, event: Event, server: Server) -> None:
        last = {"lastLogIndex": event.state.log, "lastLogTerm": event.last_term}
        self.step_to(event, server, "StartElection", sent={"term": event.state.term, **last})

    def vote(self, event: Event, server: Server) -> None:
        last = {"lastLogIndex": event.number("lastLogIndex"), "lastLogTerm": event.number("lastLogTerm")}
        sent = {"term": event.state.term, "voteGranted": event.flag("voteGranted")}
        self.step_to(event, server, "HandleRequestVote", msg=self.message(event, **last), sent=sent)

    def count(self, event: Event, server: Server) -> None:
        """The event has the state before the vote was counted. If BecomeLeader follows, the vote made the majority."""
        after = event.state
        following = next(self.order.pending(event.thread), None)
        if following is not None and following.name == "BecomeLeader" and following.state.term == after.term:
            after = after._replace(role="Leader")
        if event.number("term") > after.term:
            after = after._replace(term=event.number("term"), vote=None, role="Follower")
        if event.peer == event.node:
            if after.role == "Leader":
                self.step_to(event, server, "Lead", after)
        elif event.flag("voteGranted") or self.order.is_caused(event):
            msg = self.message(event, voteGranted=event.flag("voteGranted"))
            self.step_to(event, server, "HandleRequestVoteResponse", after, msg=msg)
        # hashicorp/raft also logs a refusal if the request failed. It is not in the trace.
        if after.role == "Leader":
            server.matches.clear()
            self.members.lead(event.node, after.term)

    def lead(self, event: Event, server: Server) -> None:
        """The vote before this event already made the node leader."""
        if event.state != server.state:
            self.step_to(event, server, "Ignore")

    def send(self, event: Event, server: Server) -> None:
        """A goroutine may outlive its leader's term. Its messages then count as lost, unless a follower takes them."""
        if (event.number("term"), "Leader") != (server.state.term, server.state.role):
            return
        self.catch_up(event, server)
        if event.state.term > server.state.term and event.number("commitIndex") > server.state.commit:
            return  # the goroutine has read the commit index of a later term
        self.grow(event, server, event.number("prevLogIndex") + event.number("entries"))
        self.emit(event, "SendAppendEntries", None, msg=self.message(event, **self.append(event)))

    def catch_up(self, event: Event, server: Server) -> None:
        """A leader may send a commit index before its main goroutine has logged the advance."""
        main = next(self.order.pending((event.node,)), None)
        if main and server.state.commit < event.number("commitIndex") <= main.state.commit:
            self.order.handle(main)

    def follow(self, event: Event, server: Server) -> None:
        success = event.flag("success")
        if not success and event.number("term") < server.state.term:
            self.step_to(event, server, "Ignore")
            return
        if success and event.number("entries") > 0:
            self.members.append(event)
        self.answers.add(event.answer())
        sent = {"term": event.state.term, "success": success, "matchIndex": event.matches()}
        after = event.state
        if self.concurrent_reads.is_concurrent(event):
            after = server.state
            if event.number("term") > after.term:
                after = after._replace(term=event.number("term"), vote=None)
            if event.number("term") == after.term:
                after = after._replace(role="Follower")
            sent["term"] = after.term
        msg = self.message(event, **self.append(event))
        self.step_to(event, server, "HandleAppendEntries", after, msg=msg, sent=sent)

    def hear(self, event: Event, server: Server) -> None:
        """A response of a newer term changes nothing here: the leader's main goroutine steps down later."""
        if not event.flag("success") and event.answer() not in self.answers:
            return  # a response to a message that counts as lost
        msg = self.message(event, success=event.flag("success"), matchIndex=event.matches())
        if event.number("term") > server.state.term:
            self.emit(event, "Ignore", server.state, msg={"type": "AppendEntriesResponse", **msg})
            return
        if event.number("term") == server.state.term:
            server.matches[event.peer] = max(server.matches.get(event.peer, 0), event.matches())
        self.emit(event, "HandleAppendEntriesResponse", server.state, msg=msg)

    def commit(self, event: Event, server: Server) -> None:
        """The responses that allow the commit may be logged after it."""
        server.max_log = event.state.log
        while not self.members.may_commit(event.node, event.state.commit, server.matches):
            threads = [(event.node, "HandleReplicateResponse", peer, event.state.term) for peer in self.names]
            answers = [answer for thread in threads for answer in islice(self.order.pending(thread), 1)]
            answers = [answer for answer in answers if event.state.commit <= answer.matches() <= server.max_log]
            if not answers:
                break
            first = min(answers, key=lambda answer: answer.line)
            self.order.handle(first)
            if not self.order.is_handled(first):
                break
        server.max_log = logfile.MAX_INTEGER
        self.step_to(event, server, "AdvanceCommitIndex")

    # The trace

    def step_to(self, event: Event, server: Server, name: str, after: Optional[State] = None, **fields: Any) -> None:
        """Emits a step, after which the server has this state or, by default, that of the event."""
        state = after or event.state
        before = server.state
        if before.role != "Follower" and state.role == "Follower" and name in ("AdvanceCommitIndex", "Ignore"):
            self.emit(event, "StepDown", before._replace(role="Follower"))
        if (
            state.term > before.term
            and state.vote == before.vote
            and not event.flag("voteGranted")
            and name != "StartElection"
        ):
            state = state._replace(vote=None)  # the vote of an older term is stored with that term
        server.state = state
        self.emit(event, name, state, **fields)

    def message(self, event: Event, **fields: Any) -> logfile.Json:
        sends = event.name.startswith("Send")
        ends = {"from": event.node, "to": event.peer} if sends else {"from": event.peer, "to": event.node}
        return {"term": event.number("term"), **ends, **fields}

    @staticmethod
    def append(event: Event) -> logfile.Json:
        return {
            "prevLogIndex": event.number("prevLogIndex"),
            "prevLogTerm": event.number("prevLogTerm"),
            "entries": {"length": event.number("entries")},
            "leaderCommit": event.number("commitIndex"),
        }

    def emit(self, event: Event, name: str, state: Optional[State], **fields: Any) -> None:
        if state is not None:
            fields["state"] = {
                "currentTerm": state.term,
                "votedFor": state.vote,
                "role": state.role,
                "commitIndex": state.commit,
                "log": {"length": state.log},
            }
        self.traced.append(logfile.TracedEvent(event.line, {"event": name, "node": event.node, **fields}))


STEPS = {
    "BecomeCandidate": "stand",
    "HandleRequestVoteRequest": "vote",
    "HandleRequestVoteResponse": "count",
    "BecomeLeader": "lead",
    "SendReplicateEntries": "send",
    "SendHeartbeat": "send",
    "HandleAppendEntriesRequest": "follow",
    "HandleReplicateResponse": "hear",
    "HandleHeartbeatResponse": "hear",
    "AdvanceCommitIndex": "commit",
    "ProposeConfigChange": "change",
}


class ConcurrentReads:
    """
    Checks states that other goroutines read while the main one changed them. Such a state must have been current at
    some time since the goroutine's last event, so that the main goroutine has not logged a smaller value later.
    """

    def __init__(self, events: List[Event]) -> None:
        self.before: Dict[int, Event] = {}
        self.after: Dict[int, List[Event]] = {}
        last: Dict[Any, Event] = {}
        for event in events:
            if event.thread in last:
                self.before[event.line] = last[event.thread]
            last[event.thread] = event
        last.clear()
        for event in reversed(events):
            self.after[event.line] = [last[thread] for thread in (event.thread, (event.node,)) if thread in last]
            last[event.thread] = event

    @staticmethod
    def is_concurrent(event: Event) -> bool:
        return event.name in REPLICATION or len(event.thread) > 1

    def is_possible(self, event: Event, now: State) -> bool:
        read = event.state
        before = self.before.get(event.line)
        later = [each.state for each in self.after[event.line]]
        if before and (read.term < before.state.term or read.commit < before.state.commit):
            return False
        if any(read.term > each.term or read.commit > each.commit for each in later):
            return False
        if any(read.term == each.term and read.role == each.role and read.log > each.log for each in later):
            return False
        votes = [each.vote for each in (now, *later, *([before.state] if before else [])) if each.term == read.term]
        return not votes or read.vote in votes


def main() -> None:
    parser = argparse.ArgumentParser(description="hashicorp/raft's state traces as checked-raft-traces")
    parser.add_argument("--lines", action="store_true", help="also write OUT.lines: the line of IN for each of OUT")
    parser.add_argument("IN")
    parser.add_argument("OUT")
    args = parser.parse_args()
    try:
        adapter = Adapter(args.IN)
        traced = adapter.run()
        logfile.write(args.OUT, adapter.header(), traced)
        if args.lines:
            logfile.write_lines(f"{args.OUT}.lines", traced)
    except OSError as problem:
        sys.exit(f"{problem.filename}: {problem.strerror}" if problem.filename else str(problem))
    print(f"{len(traced)} events", file=sys.stderr)


if __name__ == "__main__":
    main()
