"""Measures a C++ editor with many stored documents, many rejected edits and a large tree."""

import argparse
import contextlib
import statistics
import subprocess
import tempfile
from collections.abc import Callable, Iterator

from harness import absent_hub, build_cpp, print_row, running_hub

Run = Callable[[str, str], list[float]]
# For each job: what it is compared with, the highest wanted cost, and the titles of its variants.
JOBS = {
    "reject": (
        "opening",
        5,
        {
            "list": "100 rejected rows in a plain list of 4,000",
            "ordered": "the same in an `OrderedList`",
            "map": "the same in a map",
        },
    ),
    "resume": (
        "opening",
        20,
        {
            "rejected": "resuming 250 edits among 20,000 records",
            "compacted": "the same after a compaction",
            "moved": "the same in records that have moved to another list",
        },
    ),
    "undo": ("moving back", 3, {"tree": "an undo and a redraw among 10,000 shapes of a `Tree`"}),
}


@contextlib.contextmanager
def device(program: str) -> Iterator[Run]:
    """Yields a function that runs jobs on one new hub and data file."""
    with running_hub() as port, absent_hub() as absent, tempfile.TemporaryDirectory() as folder:
        place = [f"ws://127.0.0.1:{port}", f"ws://127.0.0.1:{absent}", f"{folder}/data.db"]

        def run(job: str, variant: str) -> list[float]:
            output = subprocess.check_output([program, job, variant, *place])
            return [float(word) for word in output.split()]

        yield run


def medians(rounds: list[list[float]]) -> list[float]:
    return [statistics.median(column) for column in zip(*rounds, strict=True)]


def report(title: str, figure: str, against: str, cost: float, target: float) -> None:
    print_row(title, figure, against, f"{cost:.2f}×", f"{target}×")


def compare_starts(program: str, rounds: int) -> None:
    with device(program) as few, device(program) as many:
        few("store", "1")
        many("store", "100")
        starts = [[*many("show", ""), *few("show", "")] for _ in range(5 * rounds)]
    memory, cpu, least_memory, least_cpu = medians(starts)
    title, against = "memory to show one of 100 stored drawings", "the only one"
    report(title, f"{memory:.1f} MiB", against, memory / least_memory, 1.2)
    report("CPU for that start", f"{cpu:.0f} ms", against, cpu / least_cpu, 1.5)


def compare_report_starts(program: str, rounds: int, kilobytes: int) -> None:
    with device(program) as few, device(program) as many:
        few("store_reports", f"1 {kilobytes * 1000}")
        many("store_reports", f"1000 {kilobytes * 1000}")
        starts = [[*many("show_report", ""), *few("show_report", "")] for _ in range(5 * rounds)]
    read, cpu, least_read, least_cpu = medians(starts)
    title = f"bytes read to show one of 1,000 reports with {kilobytes} kB of thumbnails"
    report(title, f"{read:.0f} KiB", "the only one", read / least_read, 2)
    report("CPU for that start", f"{cpu:.1f} ms", "the only one", cpu / least_cpu, 1.5)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--jobs", nargs="+", choices=["start", *JOBS], default=["start", *JOBS])
    options = parser.parse_args()
    program = build_cpp("documents") + "/documents"

    def once(job: str, variant: str) -> list[float]:
        with device(program) as run:
            return run(job, variant)

    print_row("Job", "Figure", "Against", "Cost", "Target")
    print_row("---", "--:", "---", "--:", "--:")
    for job in options.jobs:
        if job == "start":
            compare_starts(program, options.rounds)
            for kilobytes in (0, 100):
                compare_report_starts(program, options.rounds, kilobytes)
            continue
        against, target, variants = JOBS[job]
        for variant, title in variants.items():
            ours, theirs = medians([once(job, variant) for _ in range(options.rounds)])
            report(title, f"{ours:.3g} ms", against, ours / theirs, target)


if __name__ == "__main__":
    main()
