"""Decodes the messages between the peers of etcd 3.4, and converts them to lines of a log of messages."""

from __future__ import annotations

import zlib
from typing import Any, Dict, List

# The fields of a protocol buffer, by number. A value is an integer, or bytes.
Fields = Dict[int, List[Any]]

# The fields of raftpb.Message, and its types.
TYPE, TO, FROM, TERM, LOG_TERM, INDEX, ENTRIES, COMMIT, SNAPSHOT, REJECT = range(1, 11)
APPEND, APPEND_RESPONSE, VOTE, VOTE_RESPONSE, SNAP, HEARTBEAT, HEARTBEAT_RESPONSE = range(3, 10)
# The fields of raftpb.Entry, of Snapshot and of its metadata.
ENTRY_TERM, ENTRY_DATA = 2, 4
METADATA = 2
SNAPSHOT_INDEX, SNAPSHOT_TERM = 2, 3

LENGTH_DELIMITED = 2


def varint(data: bytes, at: int) -> tuple[int, int]:
    """The number that begins at a position, and the position after it."""
    value = shift = 0
    while data[at] >= 0x80:
        value |= (data[at] & 0x7F) << shift
        shift += 7
        at += 1
    return value | data[at] << shift, at + 1


def decode(data: bytes) -> Fields:
    fields: Fields = {}
    at = 0
    while at < len(data):
        key, at = varint(data, at)
        number, at = varint(data, at)
        if key & 7 == LENGTH_DELIMITED:
            fields.setdefault(key >> 3, []).append(data[at:at + number])
            at += number
        else:
            fields.setdefault(key >> 3, []).append(number)
    return fields


def first(fields: Fields, number: int, default: Any = 0) -> Any:
    return fields.get(number, [default])[0]


def next_append(before: Fields, entries: list[bytes], commit: int) -> Fields:
    """The AppendEntries that continues another one. On the wire, it has only its entries and the commit index."""
    index = first(before, INDEX) + len(before.get(ENTRIES, []))
    return {**before, LOG_TERM: before[TERM], INDEX: [index], ENTRIES: entries, COMMIT: [commit]}


def entry(data: bytes) -> dict[str, Any]:
    """An entry with a checksum in place of its value, so that the log has none of the stored data."""
    fields = decode(data)
    return {"term": first(fields, ENTRY_TERM), "value": "%08x" % zlib.crc32(first(fields, ENTRY_DATA, b""))}


def line(m: Fields) -> dict[str, Any] | None:
    """A message as FORMAT.md has it; None for PreVotes, forwarded proposals and the like."""
    kind = first(m, TYPE)
    agrees = not first(m, REJECT)
    own: dict[str, Any]
    if kind == APPEND:
        own = {"type": "AppendEntries", "prevLogIndex": first(m, INDEX), "prevLogTerm": first(m, LOG_TERM),
               "entries": [entry(data) for data in m.get(ENTRIES, [])], "leaderCommit": first(m, COMMIT)}
    elif kind == SNAP:
        metadata = decode(first(decode(first(m, SNAPSHOT)), METADATA))
        size = {"length": first(metadata, SNAPSHOT_INDEX), "lastTerm": first(metadata, SNAPSHOT_TERM)}
        own = {"type": "AppendEntries", "prevLogIndex": 0, "prevLogTerm": 0, "entries": size,
               "leaderCommit": size["length"]}
    elif kind == HEARTBEAT and first(m, FROM):  # one without a sender only keeps the connection open
        own = {"type": "Heartbeat", "leaderCommit": first(m, COMMIT)}
    elif kind in (APPEND_RESPONSE, HEARTBEAT_RESPONSE):
        own = {"type": "AppendEntriesResponse", "success": agrees,
               "matchIndex": first(m, INDEX) if kind == APPEND_RESPONSE else 0}
    elif kind == VOTE:
        own = {"type": "RequestVote", "lastLogIndex": first(m, INDEX), "lastLogTerm": first(m, LOG_TERM)}
    elif kind == VOTE_RESPONSE:
        own = {"type": "RequestVoteResponse", "voteGranted": agrees}
    else:
        return None
    common = {"term": first(m, TERM), "from": "%x" % first(m, FROM), "to": "%x" % first(m, TO)}
    return {"type": own["type"], **common, **own}
