"""An adapter for raft.py that describes all messages and writes, and reports the state. Needs raft.py in its folder."""

import json
import sys
from typing import Any

from raft import Node, Refused


def start(config: dict[str, Any]) -> Any:
    durable: dict[str, Any] = {"currentTerm": 0, "votedFor": None, "log": []}
    for record in config["disk"]:
        if "log" in record:
            change = record.pop("log")
            durable["log"][change["from"] - 1:] = change["entries"]
        durable.update(record)
    return Node({**config, "durable": durable})


def handle(node: Any, kind: str, body: Any) -> list[Any]:
    try:
        done = node.handle(kind, body)
    except Refused:
        return []
    did = [{"write": done["persist"], "is": done["persist"]}, {"sync": True}] if "persist" in done else []
    did += [{"send": message, "to": message["to"], "is": message} for message in done.get("send", [])]
    if "apply" in done:
        for index, entry in enumerate(done["apply"]["entries"], done["apply"]["from"]):
            did.append({"apply": {"index": index, "value": entry["value"]}})
    return did


node: Any = None
for line in sys.stdin:
    [(kind, body)] = json.loads(line).items()
    if kind == "start" and "disk" not in body:
        print(json.dumps({"protocol": 3, "reuse": True}), flush=True)
        continue
    if kind == "start":
        node = start(body)
    did = [] if kind == "start" else handle(node, kind, body)
    state = {field: getattr(node.raft, field) for field in ("currentTerm", "votedFor", "role", "commitIndex")}
    print(json.dumps({"did": did, "state": state}), flush=True)
