#!/usr/bin/env python3
"""Puts a port of version 2 of the protocol behind the lines of version 3.

    deeds.py [hasty] [mortal] python3 raft.py

hasty: it does not wait for its disk. mortal: the process ends once a leader has committed something.
"""
import json
import subprocess
import sys
from collections import defaultdict
from typing import Any, Dict, List

HOW = [word for word in sys.argv[1:3] if word in ("hasty", "mortal")]


def durable(disk: List[Dict[str, Any]]) -> Dict[str, Any]:
    """What the records, of which each is what was persisted at once, have left."""
    state: Dict[str, Any] = {"currentTerm": 0, "votedFor": None, "log": []}
    for record in disk:
        log = record.pop("log", None)
        state.update(record)
        if log:
            state["log"][log["from"] - 1:] = log["entries"]
    return state


def is_of(persist: Dict[str, Any], state: Dict[str, Any]) -> Dict[str, Any]:
    """The term and the vote are told together."""
    both = {field: state[field] for field in ("currentTerm", "votedFor")}
    return {**(both if "currentTerm" in persist or "votedFor" in persist else {}),
            **({"log": persist["log"]} if "log" in persist else {})}


class Server:
    """One of the servers of this process, with a port of its own."""

    def __init__(self) -> None:
        self.port = subprocess.Popen(sys.argv[1 + len(HOW):], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.inputs = 0
        self.state: Dict[str, Any] = {}
        self.voters: List[List[str]] = []

    def ask(self, line: Dict[str, Any], numbered: bool) -> Dict[str, Any]:
        assert self.port.stdin and self.port.stdout
        self.inputs += 1
        print(json.dumps({"number": self.inputs, **line} if numbered else line), file=self.port.stdin, flush=True)
        answer: Dict[str, Any] = json.loads(self.port.stdout.readline())
        return answer

    def handle(self, kind: str, body: Dict[str, Any]) -> Dict[str, Any]:
        if kind == "start":
            self.voters = body["voters"]
            start = {field: value for field, value in body.items() if field not in ("disk", "voters", "with")}
            answer = self.ask({"start": {**start, "durable": durable(body["disk"])}}, False)
        else:
            answer = self.ask({"message" if kind == "receive" else kind: body}, True)
        self.state = answer.get("state", self.state)
        did: List[Dict[str, Any]] = []
        if "persist" in answer:
            written = answer["persist"]
            did += [{"write": written, "is": is_of(written, self.state)}, {"sync": "hasty" not in HOW}]
        did += [{"send": message, "to": message["to"], "is": message} for message in answer.get("send", [])]
        told = {field: self.state[field] for field in ("currentTerm", "votedFor", "role", "commitIndex", "matchIndex")}
        told["voters"] = self.voters
        if "mortal" in HOW and told["role"] == "Leader" and told["commitIndex"]:
            sys.exit(7)
        return {"did": did, "state": told}


servers: Dict[int, Server] = defaultdict(Server)
for text in sys.stdin:
    line = json.loads(text)
    server, more = line.pop("server", 0), line.pop("more", False)
    [(kind, body)] = line.items()
    if kind == "start" and "disk" not in body:
        print(json.dumps({"protocol": 3, "many": True, "with": ["slices"]}), flush=True)
    else:
        print(json.dumps(servers[server].handle(kind, body)), flush=not more)
