"""Measures how a client's cost grows with the object, and prints Markdown tables. See README.md."""

import argparse
import contextlib
import statistics
import sys
import tempfile
from collections.abc import Iterator
from typing import Any

from harness import build_cpp, print_row, running_hub
from processes import Relay, User

import syncline

SIZES = 2_000, 20_000
GROWTH_MAX = 2
SAMPLES = 25
EDITS = {
    "field": "one field",
    "push": "push",
    "remove": "remove",
    "move": "tree move",
    "rename": "rename a tree node",
    "key": "keystroke",
    "undo": "a push and its undo",
}
RULES = [
    {"effect": "allow", "actions": ["read", "subscribe", "write", "delete"], "who": "*"},
    {"effect": "deny", "actions": "write", "who": "*", "path": "/tasks/*/approved"},
]
TITLE_RULE = {**RULES[1], "actions": "add", "path": "/tasks/*/title", "when": {"new": None}}
TASK = {"properties": {"title": {"type": "string"}}}
COLUMNS: dict[str, dict[str, Any]] = {
    "nothing": {},
    "observer": {},
    "storage": {},
    "schema": {"schema": {"properties": {"tasks": {"items": TASK}}}},
    "path rule": {"access": {"version": 2, "rules": RULES}},
    "value rule": {"access": {"version": 2, "rules": [*RULES, TITLE_RULE]}},
}
# A row, the rows whose sum it is compared with, and the limit for that ratio.
COMPARISONS = [
    ("reconnecting with both", ["reconnecting with 1,000 pushes", "catching up on 1,000"], 2),
    ("importing 600, 60 rejected", ["importing 600"], 3),
    ("one rejection", ["opening"], 1),
    ("a concurrent creation", ["opening"], 1),
]
Times = dict[str, float]


def board_of(size: int) -> dict[str, Any]:
    nodes = syncline.DataObject.local()
    tree = syncline.Tree(nodes, "tree")
    for n in range(size):
        tree.insert(f"n{n // 10 - 1}" if n >= 10 else None, n % 10, {"name": "Node"}, id=f"n{n}")
    tasks = [{"id": f"r{n}", "title": f"Task {n}", "done": False} for n in range(size)]
    return {**nodes.to_py(), "tasks": tasks, "notes": "some words " * size}


def rows(ann: User, bob: User, relay: Relay, rejects: bool) -> Iterator[tuple[str, float]]:
    """Yields each row's title and Ann's time for it."""

    def apart(hers: str, his: str) -> tuple[float, float]:
        """Returns the times for her offline edits and for reconnecting."""
        relay.online.clear()
        ann("offline")
        bob("sync", f"send {his}")
        offline = ann(f"write {hers}")
        relay.online.set()
        return offline, ann("online", "sync")

    def remote(command: str) -> float:
        bob("sync", command, "sync")
        return ann("sync")

    for kind, title in EDITS.items():
        singles = [f"send {kind} 1"] * SAMPLES
        yield title, statistics.median(map(ann, singles))
        yield f"{title}, remote", statistics.median(map(remote, singles))
        yield f"{title}, 1,000", ann(f"write {kind} 1000", "sync")
        yield f"{title}, 1,000 remote", remote(f"write {kind} 1000")
    offline, reconnecting = apart("push 1000", "push 0")
    yield "1,000 offline pushes", offline
    yield "reconnecting with 1,000 pushes", reconnecting
    yield "catching up on 1,000", apart("push 0", "push 1000")[1]
    yield "reconnecting with both", apart("push 1000", "push 1000")[1]
    ann("write remove 4000", "sync")
    yield "a concurrent creation", apart("create 1", "create 1")[1]
    if rejects:
        # The first edit after a rebuild also indexes the list.
        ann("send push 1")
        before = ann.tasks
        yield "one rejection", ann("write invalid 1", "sync")
        yield "importing 600", ann("write push 600", "sync")
        yield "importing 600, 60 rejected", ann("write import 600", "sync")
        assert ann.tasks == before + 1140, "the import has a wrong result"
    bob("sync")
    assert ann.tasks == bob.tasks, "the copies differ"


def measure(user: list[str], column: str, board: dict[str, Any]) -> Times:
    url = "comm://bench/board"
    with tempfile.TemporaryDirectory() as folder, running_hub() as port:
        hub, relay = f"ws://127.0.0.1:{port}", Relay(port)
        with syncline.Syncer(hub=hub, identity="hyperty://bench/owner") as owner:
            owner.create(url, board, **{"access": "open", **COLUMNS[column]})
        data = f"{folder}/ann.db" if column == "storage" else ""
        ann = User([*user, f"ws://127.0.0.1:{relay.port}", "ann", data, column])
        bob = User([*user, hub, "bob", "", "nothing"])
        with contextlib.closing(ann), contextlib.closing(bob):
            bob(f"open {url}")
            opening = ann(f"open {url}", "sync")
            rejects = column in ("schema", "value rule")
            return {**dict(rows(ann, bob, relay, rejects)), "opening": opening}


def medians(rounds: list[Times]) -> Times:
    return {row: statistics.median(times[row] for times in rounds) for row in rounds[0]}


def marked(ratio: float, limit: float) -> str:
    return f"{ratio:.1f}" if ratio <= limit else f"**{ratio:.1f}**"


def print_table(title: str, columns: dict[str, list[Times]]) -> None:
    def growth(row: str, small: Times, large: Times) -> str:
        limit = float("inf") if row == "opening" else GROWTH_MAX
        return f"{large[row] * 1e3:.1f} ms, {marked(large[row] / small[row], limit)}"

    print_row(title, *columns)
    print_row("---", *["--:"] * len(columns))
    for row in dict.fromkeys(row for small, _ in columns.values() for row in small):
        cells = [growth(row, *both) if row in both[0] else "" for both in columns.values()]
        print_row(row, *cells)
    for row, others, limit in COMPARISONS:
        ratios = [
            marked(large[row] / sum(large[one] for one in others), limit) if row in large else ""
            for _, large in columns.values()
        ]
        print_row(f"{row}, against {' and '.join(others)}: at most {limit}", *ratios)
    print(f"\nCPU time with {SIZES[1]:,} records, and against {SIZES[0]:,}. Misses are bold.\n")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--columns", nargs="+", choices=COLUMNS, default=COLUMNS)
    given = parser.parse_args()
    users = {"C++": [f"{build_cpp('cost')}/user"], "Python": [sys.executable, "bench/cost/user.py"]}
    boards = [board_of(size) for size in SIZES]

    def both_sizes(user: list[str], column: str) -> list[Times]:
        """The sizes alternate, so that a change in the machine's speed affects both."""
        runs = [measure(user, column, it) for it in boards * given.rounds]
        return [medians(runs[at :: len(boards)]) for at in range(len(boards))]

    for title, user in users.items():
        print_table(title, {column: both_sizes(user, column) for column in given.columns})


main()
