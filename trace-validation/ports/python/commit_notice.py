#!/usr/bin/env python3
"""The variant of docs/VARIANTS.md, on top of raft.py. `commit_notice.py SEED` prints a random run's trace."""

from __future__ import annotations

import json
import random
import sys
from typing import Any

from raft import HANDLERS, LEADER, Raft

SERVERS = ["n1", "n2", "n3"]


class Variant(Raft):
    """A server that announces each new commit index in a message of its own."""

    announced = 0

    def become(self, role: str) -> None:
        super().become(role)
        self.announced = 0

    def announce_commit(self) -> None:
        self.announced = self.commitIndex
        for peer in self.peers:
            self.send("CommitNotice", peer, index=self.commitIndex, indexTerm=self.log.term_at(self.commitIndex))

    def handle_commit_notice(self, m: dict[str, Any]) -> None:
        if m["term"] == self.currentTerm and self.log.has_term(m["index"], m["indexTerm"]):
            self.commitIndex = max(self.commitIndex, m["index"])

    def state(self) -> dict[str, Any]:
        """Every variable of the spec. The log is None if it has not changed."""
        return {
            "currentTerm": self.currentTerm,
            "votedFor": self.votedFor,
            "role": self.role,
            "commitIndex": self.commitIndex,
            "votesGranted": sorted(self.votesGranted),
            "votesRefused": sorted(self.votesRefused),
            "matchIndex": {peer: self.matchIndex.get(peer, 0) for peer in self.peers},
            "log": self.log.changes(),
            "announced": self.announced,
        }


class Cluster:
    """Three servers on a network that loses, duplicates and reorders messages."""

    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        self.nodes = {name: Variant(name, SERVERS, 2, 0, None, []) for name in SERVERS}
        self.network: list[dict[str, Any]] = []
        observes = list(self.nodes["n1"].state())
        print(json.dumps({"format": "checked-raft-trace", "version": 1, "servers": SERVERS, "observes": observes}))

    def trace(self, event: str, node: Variant, **fields: Any) -> None:
        """Writes the event of an action, and then sends its messages."""
        sent = [m for m in node.outbox if m["type"] != "AppendEntries"]
        print(json.dumps({"event": event, "node": node.id, **fields, "sent": sent, "state": node.state()}))
        self.send(node)

    def send(self, node: Variant) -> None:
        for m in node.outbox:
            if m["type"] == "AppendEntries":  # an action of its own in the spec
                print(json.dumps({"event": "SendAppendEntries", "node": node.id, "msg": m}))
            self.network += [m] * self.random.choices([0, 1, 2], weights=[2, 7, 1])[0]
        node.outbox.clear()

    def deliver(self) -> None:
        m = self.network.pop(self.random.randrange(len(self.network)))
        event, method = {**HANDLERS, "CommitNotice": ("HandleCommitNotice", "handle_commit_notice")}[m["type"]]
        getattr(self.nodes[m["to"]], method)(m)
        self.trace(event, self.nodes[m["to"]], msg=m)

    def step(self, number: int) -> None:
        node = self.nodes[self.random.choice(SERVERS)]
        if node.role == LEADER and node.commitIndex > node.announced:
            node.announce_commit()
            self.trace("AnnounceCommit", node)
        elif self.network and self.random.random() < 0.7:
            self.deliver()
        elif self.random.random() < 0.02:
            self.nodes[node.id] = Variant(node.id, SERVERS, 2, node.currentTerm, node.votedFor, node.log.entries)
            self.trace("Restart", self.nodes[node.id])
        elif node.role == LEADER:
            node.propose(f"v{number}")
            self.trace("Propose", node, value=f"v{number}")
        elif self.random.random() < 0.1:
            node.start_election()
            self.trace("StartElection", node)


def main() -> None:
    cluster = Cluster(int(sys.argv[1]))
    for number in range(1000):
        cluster.step(number)


if __name__ == "__main__":
    main()
