"""Plays what each bug of NuRaft leads to, without `conform`: python3 loss.py PORT [SCENARIO ...]"""
import json
import subprocess
import sys
from collections.abc import Callable, Iterable
from typing import Any

ELECTION, HEARTBEAT = 10, 3  # ticks


def names(servers: Iterable[int]) -> list[str]:
    return [f"n{server}" for server in servers]


class Cluster:
    """Servers 1 to `size`, of which the first `voting` vote, or all.

    n1 leads, and all voters know that its first entry is committed.
    No message is repeated, and none overtakes another on its connection.
    """

    def __init__(self, size: int, voting: int = 0) -> None:
        self.port = subprocess.Popen(
            [sys.argv[1]], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.network: list[tuple[int, int, Any]] = []
        self.state: dict[int, Any] = {}
        self.applied: dict[int, list[str]] = {}
        servers, voters = range(1, size + 1), range(1, (voting or size) + 1)
        for server in servers:
            self.applied[server] = []
            self.input(server, start={
                "id": f"n{server}", "servers": names(servers), "voters": [names(voters)], "seed": 1,
                "with": ["members"], "disk": [], "minElectionTimeout": ELECTION, "maxElectionTimeout": 2 * ELECTION,
                "heartbeatInterval": HEARTBEAT, "maxEntries": 100})
        self.elect(1, *voters[1:])
        self.deliver(*voters)

    def input(self, server: int, **event: object) -> None:
        assert self.port.stdout
        print(json.dumps({"server": server, **event}), file=self.port.stdin, flush=True)
        while not (line := self.port.stdout.readline()).startswith("{"):
            assert line, "the port has ended"
            print(f"  n{server} {line}", end="")
        answer = json.loads(line)
        self.state[server] = answer["state"]
        for action in answer["did"]:
            if "send" in action:
                self.network.append((server, int(action["to"][1:]), action["send"]))
            if "apply" in action:
                self.applied[server].append(action["apply"]["value"])

    def deliver(self, *group: int, until: Callable[[], bool] = lambda: False) -> None:
        """Delivers the messages within a group, oldest first."""
        while not until() and (sent := next((m for m in self.network if m[0] in group and m[1] in group), None)):
            self.network.remove(sent)
            self.input(sent[1], message=sent[2])

    def wait(self, ticks: int, *group: int, until: Callable[[], bool] = lambda: False) -> None:
        """Time passes for the first server of a group, whose messages arrive."""
        for _ in range(ticks):
            self.deliver(*group, until=until)
            if until():
                return
            self.input(group[0], tick={})

    def elect(self, candidate: int, *voters: int) -> None:
        """The voters miss their leader, and elect the candidate. Messages that were on their way are lost."""
        def leads() -> bool:
            return bool(self.state[candidate]["role"] == "Leader")
        # A former leader learns of the newer term.
        self.wait(10 * ELECTION, candidate, *voters, until=lambda: not leads())
        for _ in range(5):
            for voter in voters:
                self.wait(ELECTION + 1, voter)
            self.network.clear()
            self.input(candidate, electionTimeout={})
            self.deliver(candidate, *voters, until=leads)
            if leads():
                return print(f"  n{candidate} leads term {self.state[candidate]['currentTerm']}")
        raise AssertionError(f"n{candidate} is not elected")

    def propose(self, leader: int, *values: str) -> None:
        for value in values:
            self.input(leader, propose={"value": value})

    def change_voters(self, leader: int, *voters: int) -> None:
        self.input(leader, changeVoters={"voters": [names(voters)]})

    def committed(self, server: int, index: int) -> Callable[[], bool]:
        return lambda: bool(self.state[server]["commitIndex"] >= index)

    def finish(self, leader: int, *others: int) -> None:
        """The leader gets the value y, and reaches the other servers."""
        self.propose(leader, "y")
        self.wait(10 * ELECTION, leader, *others)
        for server, values in self.applied.items():
            shown = values if len(values) < 9 else [values[0], f"and {len(values) - 2} more, then", values[-1]]
            print(f"  n{server} has applied:", *shown)


def match_index() -> None:
    cluster = Cluster(5)
    cluster.propose(1, "a", "b", "c")
    cluster.deliver(1, 2)
    cluster.elect(3, 4, 5)
    cluster.deliver(3, 1, 4, 5)
    cluster.elect(1, 4, 5)
    cluster.propose(1, "x")
    cluster.deliver(1, 4)
    cluster.elect(3, 2, 5)
    cluster.finish(3, 2, 5)


def late_response() -> None:
    cluster = Cluster(5)
    cluster.propose(1, "a", "b", "c")
    cluster.deliver(1, 2, until=lambda: bool(cluster.state[1]["matchIndex"]["n2"] == 2))
    cluster.deliver(1, 2, until=lambda: cluster.network[-1][0] == 2)
    late = cluster.network.pop()
    cluster.elect(3, 4, 5)
    cluster.deliver(3, 1, 4, 5)
    cluster.elect(1, 4, 5)
    cluster.propose(1, "x")
    cluster.input(1, message=late[2])
    cluster.deliver(1, 4)
    cluster.elect(3, 2, 5)
    cluster.finish(3, 2, 5)


def old_term() -> None:
    cluster = Cluster(3)
    cluster.propose(1, *["x"] * 100)
    cluster.elect(3, 2)
    cluster.elect(1, 2)
    cluster.deliver(1, 2, until=cluster.committed(1, 2))
    cluster.elect(3, 2)
    cluster.finish(3, 2)


def two_removals() -> None:
    cluster = Cluster(5)
    cluster.change_voters(1, 1, 2, 3, 4)
    cluster.wait(30, 1, 2, 3, until=cluster.committed(1, 2))
    cluster.wait(20, 1, 2)
    cluster.change_voters(1, 1, 2, 3)
    cluster.wait(20, 1, 2, until=cluster.committed(1, 3))
    cluster.propose(1, "x")
    cluster.deliver(1, 2)
    cluster.elect(3, 4, 5)
    cluster.finish(3, 4, 5)


def two_changes() -> None:
    cluster = Cluster(6, voting=5)
    cluster.change_voters(1, 1, 2, 3, 4, 5, 6)
    cluster.change_voters(1, 1, 2, 3, 4)
    cluster.deliver(1, 5)
    cluster.deliver(1, 6)
    cluster.deliver(1, 2, 3, until=cluster.committed(1, 3))
    cluster.propose(1, "x")
    cluster.wait(10, 1, 2, 6)
    cluster.elect(3, 4, 5)
    cluster.finish(3, 4, 5)


def deposed() -> None:
    cluster = Cluster(5)
    cluster.wait(HEARTBEAT + 1, 1, 2, 3, 4)
    cluster.change_voters(1, 1, 2, 3, 4)
    cluster.elect(2, 3, 4)
    cluster.deliver(2, 1, 3, 4)
    for _ in range(2 * ELECTION):  # n1 follows n2, until its heartbeat to n5 fails
        cluster.input(1, tick={})
        cluster.wait(1, 2, 1, 3, 4)
    cluster.propose(2, "x")
    cluster.deliver(2, 1, 3, 4)
    cluster.elect(1, 3, 4)
    cluster.finish(1, 3, 4)


def empty_log() -> None:
    cluster = Cluster(3)
    cluster.propose(1, "x")
    cluster.deliver(1, 2)
    cluster.input(2, compact={})
    cluster.elect(3, 2)
    cluster.finish(3, 1)


for scenario in match_index, late_response, old_term, two_removals, two_changes, deposed, empty_log:
    if scenario.__name__ in sys.argv[2:] or not sys.argv[2:]:
        print(scenario.__name__)
        scenario()
