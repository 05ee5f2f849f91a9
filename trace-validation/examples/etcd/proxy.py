#!/usr/bin/env python3
"""A proxy between the peers of an unmodified etcd, which writes their messages for `raft validate`.

Each member advertises a port of the proxy as its peer URL, without TLS, and listens on another. Start the proxy first,
and end it with Ctrl-C.
"""

from __future__ import annotations

import argparse
import asyncio
import json
import shutil
import signal
import sys
import tempfile
from datetime import datetime, timezone
from functools import partial
from typing import IO, Dict, Tuple

import wire

Address = Tuple[str, int]
Headers = Dict[str, str]

# What begins each message of a stream of AppendEntries. The third kind only keeps the connection open.
CONTINUED, COMPLETE = 1, 2


class Body:
    """Reads the body of an HTTP message. Its bytes are passed on only by `release`, so after they were recorded."""

    def __init__(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter, headers: Headers) -> None:
        self.reader, self.writer = reader, writer
        self.is_chunked = "chunked" in headers.get("transfer-encoding", "")
        self.left = int(headers.get("content-length", 0))
        self.content, self.raw = bytearray(), bytearray()

    async def more(self) -> bool:
        """Reads the next part, and returns whether there was one."""
        if self.is_chunked:
            size = await self.reader.readuntil(b"\r\n")
            chunk = await self.reader.readexactly(int(size, 16) + 2)
            self.raw += size + chunk
            self.content += chunk[:-2]
            self.is_chunked = len(chunk) > 2
            return True
        chunk = await self.reader.readexactly(min(self.left, 1 << 16))
        self.left -= len(chunk)
        self.raw += chunk
        self.content += chunk
        return bool(chunk)

    async def take(self, count: int) -> bytes:
        while len(self.content) < count:
            if not await self.more():
                raise EOFError
        taken = bytes(self.content[:count])
        del self.content[:count]
        return taken

    async def number(self) -> int:
        return int.from_bytes(await self.take(8), "big")

    async def sized(self) -> bytes:
        return await self.take(await self.number())

    async def release(self) -> None:
        """Passes on what was read. Waits if that includes the beginning of a message that is not recorded yet."""
        if not self.content:
            self.writer.write(bytes(self.raw))
            self.raw.clear()
            await self.writer.drain()

    async def rest(self) -> None:
        while True:
            self.content.clear()
            await self.release()
            if not await self.more():
                return


async def head(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> tuple[str, Headers]:
    """Passes on the head of an HTTP message. Returns its path or status, and its headers."""
    raw = await reader.readuntil(b"\r\n\r\n")
    writer.write(raw)
    start, *rest = raw.decode("latin-1").strip().split("\r\n")
    return start.split()[1], {name.lower(): value.strip() for name, value in (line.split(":", 1) for line in rest)}


class Proxy:
    def __init__(self, lines: IO[str]) -> None:
        self.lines = lines
        self.servers: set[str] = set()
        self.connections: set[asyncio.Future[None]] = set()
        self.has_failed = False

    def record(self, message: wire.Fields) -> None:
        line = wire.line(message)
        if line:
            self.servers.update((line["from"], line["to"]))
            line["time"] = datetime.now(timezone.utc).isoformat(timespec="milliseconds")
            self.lines.write(json.dumps(line, separators=(",", ":")) + "\n")

    async def appends(self, body: Body) -> None:
        """Only the first message of a series has a term and an index, so this must see the whole connection."""
        message: wire.Fields = {}
        while True:
            kind = (await body.take(1))[0]
            if kind == COMPLETE:
                message = wire.decode(await body.sized())
            elif kind == CONTINUED:
                entries = [await body.sized() for _ in range(await body.number())]
                message = wire.next_append(message, entries, await body.number())
            if kind in (COMPLETE, CONTINUED):
                self.record(message)
            await body.release()

    async def exchange(self, client: asyncio.StreamReader, to_client: asyncio.StreamWriter,
                       member: asyncio.StreamReader, to_member: asyncio.StreamWriter) -> None:
        """Passes on a request and its response. Most messages are in responses that never end."""
        path, headers = await head(client, to_member)
        body = Body(client, to_member, headers)
        if path == "/raft":
            self.record(wire.decode(await body.take(body.left)))
        elif path == "/raft/snapshot":
            self.record(wire.decode(await body.sized()))
        await body.rest()
        status, headers = await head(member, to_client)
        body = Body(member, to_client, headers)
        if status == "200" and "/stream/msgapp/" in path:
            await self.appends(body)
        while status == "200" and "/stream/message/" in path:
            self.record(wire.decode(await body.sized()))
            await body.release()
        await body.rest()

    async def connect(self, target: Address, client: asyncio.StreamReader, to_client: asyncio.StreamWriter) -> None:
        writers = [to_client]
        try:
            member, to_member = await asyncio.open_connection(*target)
            writers.append(to_member)
            while True:
                await self.exchange(client, to_client, member, to_member)
        except (OSError, EOFError, asyncio.CancelledError):
            pass  # etcd connects again
        except (ValueError, LookupError, TypeError, asyncio.LimitOverrunError):
            if not self.has_failed:
                print("proxy.py: expected the protocol of etcd's peers without TLS, on the way to %s:%d" % target,
                      file=sys.stderr)
            self.has_failed = True
        finally:
            for writer in writers:
                writer.close()

    def accept(self, target: Address, client: asyncio.StreamReader, to_client: asyncio.StreamWriter) -> None:
        task = asyncio.ensure_future(self.connect(target, client, to_client))
        self.connections.add(task)  # the event loop alone would not keep it alive
        task.add_done_callback(self.connections.discard)

    async def run(self, routes: list[tuple[Address, Address]]) -> None:
        stopped = asyncio.Event()
        for number in (signal.SIGINT, signal.SIGTERM):
            asyncio.get_running_loop().add_signal_handler(number, stopped.set)
        servers = [await asyncio.start_server(partial(self.accept, target), *own) for own, target in routes]
        print("recording", flush=True)
        await stopped.wait()
        for server in servers:
            server.close()


def address(text: str) -> Address:
    host, _, port = text.rpartition(":")
    if not 0 < int(port) < 1 << 16:
        raise ValueError(text)
    return host or "127.0.0.1", int(port)


def route(text: str) -> tuple[Address, Address]:
    own, target = text.split("=")
    return address(own), address(target)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--complete", choices=["run", "tail"],
                        help="run if the cluster is new, otherwise tail; omit this if members change")
    parser.add_argument("out", help="the log of messages, which is written at the end")
    parser.add_argument("routes", nargs="+", type=route, metavar="ADVERTISED=LISTENING",
                        help="the two peer addresses of each member, each as [HOST:]PORT")
    args = parser.parse_args()
    try:
        # The header needs the ids of all members, so the lines wait in a temporary file.
        with open(args.out, "x") as out, tempfile.TemporaryFile("w+") as lines:
            proxy = Proxy(lines)
            asyncio.run(proxy.run(args.routes))
            servers = sorted(proxy.servers)
            # Quorums can only be counted if each member was seen.
            is_complete = args.complete and len(servers) == len(args.routes) and not proxy.has_failed
            promise = {"complete": args.complete} if is_complete else {}
            header = {"format": "checked-raft-messages", "version": 1, "servers": servers, **promise}
            print(json.dumps(header), file=out)
            lines.seek(0)
            shutil.copyfileobj(lines, out)
    except OSError as error:
        print(f"proxy.py: {error}", file=sys.stderr)
        return 2
    if not servers or (args.complete and not is_complete):
        print(f"proxy.py: the log is not complete: it has {len(servers)} members, of {len(args.routes)} addresses."
              " Does each member advertise the proxy?", file=sys.stderr)
        return 3
    return 0


if __name__ == "__main__":
    sys.exit(main())
