"""Measures queries and edits over kept objects in C++, Python and C, offline and beside SQLite.

The figures are the medians of the CPU time of all threads. An issue has about 450 bytes. A query asks for
50 entries in order, and their number; a filter matches a tenth. SQLite answers that filter from
JSON text in memory, and for creations makes one durable commit each. Each round begins with the
same data file. A keystroke changes a listed title, and counts until it is saved.
"""

import argparse
import contextlib
import json
import logging
import shutil
import sqlite3
import statistics
import subprocess
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from harness import absent_hub, build_cpp, print_row, running_hub
from interfaces import IDENTITY, CClient, PythonClient

import syncline

Costs = dict[str, float]
Start = Callable[[], PythonClient | CClient]

PAGE = {"only": ["/title", "/status"], "order": ["-/hall"], "limit": 50, "count": True}
REPEATS, CHANGED, KEYSTROKES = 10, 200, 300
# Each job's title, what it is compared with, and the target of C++.
JOBS = {
    "start": ("a start and the first list", "scan", "5×"),
    "filter": ("a new filter and its count", "scan", "0.5×"),
    "first_search": ("the first search", "scan", ""),
    "search": ("a further search", "scan", ""),
    "change": (f"`change` of {CHANGED} objects", "scan", ""),
    "create": ("creating an object, and waiting for it", "commit", "1.5×"),
    "beside_all": ("a keystroke beside up to 10,000 entries", "beside_few", "1.5×"),
}
FLOORS = {"scan": "SQLite's scan", "commit": "SQLite's commit", "beside_few": "one beside 20"}


def issue_of(hall: int) -> dict[str, Any]:
    title = f"The roof of hall {hall} leaks"
    return {"title": title, "status": "open", "hall": hall, "text": "Water drips. " * 30}


def cpu_of(times: int, work: Callable[[int], object]) -> float:
    """Returns the milliseconds of one call."""
    start = time.process_time()
    for at in range(times):
        work(at)
    return 1e3 * (time.process_time() - start) / times


def halls(at: int, count: int) -> list[int]:
    return [at * count // 20, at * count // 20 + count // 10]


def time_sqlite(path: Path, count: int) -> Costs:
    def fill(database: sqlite3.Connection) -> float:
        database.execute("CREATE TABLE issues (url TEXT PRIMARY KEY, issue TEXT)")
        add = "INSERT INTO issues VALUES (?, ?)"
        return cpu_of(count, lambda at: database.execute(add, (at, json.dumps(issue_of(at)))))

    with contextlib.closing(sqlite3.connect(path, isolation_level=None)) as stored:
        stored.executescript("PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL")
        commit = fill(stored)
    with contextlib.closing(sqlite3.connect(":memory:")) as memory:
        fill(memory)
        query = """SELECT issue ->> 'title', issue ->> 'status', count(*) OVER () FROM issues
            WHERE issue ->> 'hall' BETWEEN ? AND ? ORDER BY issue ->> 'hall' DESC LIMIT 50"""
        scan = cpu_of(REPEATS, lambda at: memory.execute(query, halls(at, count)).fetchall())
    return {"commit": commit, "scan": scan}


def work(start: Start, count: int) -> Costs:
    def search(at: int) -> None:
        client.query(**PAGE, search=f"roof {at + 10}")

    def filter_halls(at: int) -> None:
        client.query(**PAGE, where={"/hall": {"between": halls(at, count)}})

    def type_beside(limit: int) -> float:
        with contextlib.closing(start()) as typist:
            type_title = typist.begin_typing(limit)
            return cpu_of(KEYSTROKES, lambda at: type_title(f"Title {at}"))

    begun = time.process_time()
    with contextlib.closing(start()) as client:
        client.query(**PAGE)
        costs = {
            "start": 1e3 * (time.process_time() - begun),
            "filter": cpu_of(REPEATS, filter_halls),
            "first_search": cpu_of(1, search),
            "search": cpu_of(REPEATS, search),
            "change": cpu_of(1, lambda _: client.change([f"yjs://local/issues/{n}" for n in range(CHANGED)])),
        }
    return {**costs, "beside_few": type_beside(20), "beside_all": type_beside(min(count, 10_000))}


def create(start: Start, count: int) -> Costs:
    with contextlib.closing(start()) as client:
        return {"create": cpu_of(count, lambda at: client.create(f"yjs://local/new/{at}", issue_of(at)))}


def run_cpp(program: str, hub: str, data: Path, count: int, job: str) -> Costs:
    costs: Costs = json.loads(subprocess.check_output([program, hub, data, str(count), job]))
    return costs


def time_round(language: str, program: str, kept: Path, count: int) -> Costs:
    with absent_hub() as port, tempfile.TemporaryDirectory() as name:
        hub, folder = f"ws://127.0.0.1:{port}", Path(name)
        shutil.copy(kept, folder / "work.db")
        costs = time_sqlite(folder / "plain.db", count)
        client = CClient if language == "C" else PythonClient
        for job in work, create:
            data = folder / f"{job.__name__}.db"
            if language == "C++":
                costs |= run_cpp(program, hub, data, count, job.__name__)
            else:
                costs |= job(lambda: client(hub, str(data)), count)  # noqa: B023
        return costs


def download(program: str, kept: Path, count: int) -> Costs:
    with running_hub() as port:
        hub = f"ws://127.0.0.1:{port}"
        with syncline.Syncer(identity=IDENTITY, hub=hub) as ann:
            for hall in range(count):
                ann.unsubscribe(ann.create(f"yjs://local/issues/{hall}", issue_of(hall)).url)
        return run_cpp(program, hub, kept, count, "download")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--objects", type=int, default=10_000)
    parser.add_argument("--languages", nargs="+", default=["C++", "Python", "C"])
    options = parser.parse_args()
    logging.disable()
    program, count = build_cpp("kept") + "/kept", options.objects
    with tempfile.TemporaryDirectory() as folder:
        first = download(program, kept := Path(folder, "kept.db"), count)
        print(
            f"The first download of {count:,} objects takes {first['download'] / 1e3:.1f} s of CPU,"
            f" and at most {first['memory']:.0f} MB.\n"
        )
        rounds = [
            [time_round(language, program, kept, count) for _ in range(options.rounds)]
            for language in options.languages
        ]
    print_row("Job", "Compared with", *options.languages, "Target of C++")
    print_row("---", "---", *["--:"] * (len(rounds) + 1))
    for job, (title, floor, target) in JOBS.items():
        medians = (
            [statistics.median(costs[name] for costs in its) for name in (job, floor)]
            for its in rounds
        )
        cells = (f"{ours:.2f} ms, {ours / base:.2f}×" for ours, base in medians)
        print_row(title, FLOORS[floor], *cells, target)


if __name__ == "__main__":
    main()
