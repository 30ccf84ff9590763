"""Measures the Python client beside pycrdt, and prints a Markdown table.

Both run in this process, in turn, on the same data. A cell is the median CPU time of all threads.
The first round warms both up and is not counted. Each job checks its result after the timing.
"""

import argparse
import contextlib
import gc
import statistics
import time
from importlib.metadata import version

import pycrdt
from harness import print_row, running_hub

import syncline

OPERATIONS = 20_000
ROWS = 40_000
FIELDS = {"title": "Plan", "x": -1, "y": 0, "done": False}


def row(n):
    """A row of the engine's table jobs."""
    return {
        "id": n,
        "name": f"name {n}",
        "price": n + 0.25,
        "done": n % 2 == 0,
        "owner": f"user{n % 97}",
    }


TABLE = [row(n) for n in range(ROWS)]
# pycrdt needs seconds to build or copy the whole table.
SMALL_TABLE = TABLE[:4_000]


def pycrdt_map(members):
    doc = pycrdt.Doc(client_id=2**31)  # of the size that Yjs draws
    doc["data"] = top = pycrdt.Map(members)
    return doc, top


def pycrdt_table(rows):
    return pycrdt_map({"rows": pycrdt.Array([pycrdt.Map(one) for one in rows])})


def pycrdt_load(update):
    doc = pycrdt.Doc()
    doc.apply_update(update)
    return doc.get("data", type=pycrdt.Map)


def timed(work, check):
    gc.collect()
    start = time.process_time()
    result = work()
    seconds = time.process_time() - start
    assert check(result), "the job has a wrong result"
    return seconds


def write_fields(top, around=contextlib.nullcontext, finish=lambda: None):
    def work():
        with around():
            for n in range(OPERATIONS):
                top["x"] = n
        finish()

    return timed(work, lambda _: top["x"] == OPERATIONS - 1) / OPERATIONS


def read_fields(top, around=contextlib.nullcontext):
    def work():
        with around():
            return [top["title"] for _ in range(OPERATIONS)]

    return timed(work, lambda titles: titles[-1] == "Plan") / OPERATIONS


def read_rows(top):
    def work():
        return [top["rows"][n % 100]["name"] for n in range(OPERATIONS)]

    return timed(work, lambda names: names[99] == "name 99") / OPERATIONS


def has_last_row(top):
    return top["rows"][ROWS - 1]["name"] == TABLE[-1]["name"]


def has_small_table(top):
    return top["rows"].to_py() == SMALL_TABLE


def jobs(syncer):
    """Yields a title, a function that measures Syncline, and one that measures pycrdt."""
    ours = syncline.DataObject.local(FIELDS)
    doc, theirs = pycrdt_map(FIELDS)
    yield "write a field", lambda: write_fields(ours), lambda: write_fields(theirs)
    yield (
        "the same, all in one transaction",
        lambda: write_fields(ours, ours.transaction),
        lambda: write_fields(theirs, doc.transaction),
    )

    shared = syncer.create("comm://bench/fields", FIELDS, durable=False)
    observed_doc, observed = pycrdt_map(FIELDS)
    subscription = observed_doc.observe(lambda event: event.update)
    yield (
        "write a field and send it to a hub; pycrdt only encodes it",
        lambda: write_fields(shared, finish=syncer.flush),
        lambda: write_fields(observed),
    )
    observed_doc.unobserve(subscription)

    yield "read a field", lambda: read_fields(shared), lambda: read_fields(theirs)
    yield (
        "the same, all in one transaction",
        lambda: read_fields(shared, shared.transaction),
        lambda: read_fields(theirs, doc.transaction),
    )
    our_rows = syncline.DataObject.local({"rows": TABLE[:100]})
    _, their_rows = pycrdt_table(TABLE[:100])
    yield 'read `["rows"][n]["name"]`', lambda: read_rows(our_rows), lambda: read_rows(their_rows)

    update = pycrdt_table(TABLE)[0].get_update()
    yield (
        f"load a table of {ROWS:,} rows from a {len(update) / 1e6:.1f} MB update",
        lambda: timed(lambda: syncline.DataObject.from_update(update), has_last_row),
        lambda: timed(lambda: pycrdt_load(update), has_last_row),
    )

    small = {"rows": SMALL_TABLE}
    yield (
        f"build a table of {len(SMALL_TABLE):,} rows from dicts",
        lambda: timed(lambda: syncline.DataObject.local(small), has_small_table),
        lambda: timed(lambda: pycrdt_table(SMALL_TABLE)[1], has_small_table),
    )
    our_table, their_table = syncline.DataObject.local(small), pycrdt_table(SMALL_TABLE)[1]
    yield (
        "copy it with `to_py()`",
        lambda: timed(our_table.to_py, small.__eq__),
        lambda: timed(their_table.to_py, small.__eq__),
    )


def shown(seconds):
    return f"{seconds * 1e3:.1f} ms" if seconds > 1e-3 else f"{seconds * 1e6:.2f} µs"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=5)
    given = parser.parse_args()
    print(f"| Python | Syncline | pycrdt {version('pycrdt')} | ratio |\n|---|---|---|---|")
    with (
        running_hub() as port,
        syncline.Syncer(hub=f"ws://127.0.0.1:{port}", identity="hyperty://bench/writer") as syncer,
    ):
        for title, *sides in jobs(syncer):
            rounds = [[side() for side in sides] for _ in range(given.rounds + 1)][1:]
            ours, theirs = map(statistics.median, zip(*rounds, strict=True))
            print_row(title, shown(ours), shown(theirs), f"{ours / theirs:.2f}")


main()
