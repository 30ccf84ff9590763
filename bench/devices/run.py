"""Measures the native client's features for devices, each beside a run without it."""

import argparse
import contextlib
import functools
import math
import socket
import statistics
import subprocess
import tempfile
import threading
import time
from collections.abc import Iterator
from pathlib import Path

from harness import absent_hub, build_cpp, print_row, running_hub

import syncline

# Bytes a second: about half of what the poses need.
UPLINK_RATE = 800
# The jobs of devices.cpp, with their titles, units and highest wanted costs.
CPP_JOBS = {
    "encrypt": ("`data_key`: CPU for 20,000 poses, saved in tens", "ms", 1.3),
    "encrypt_bursts": ("`data_key`: the same, saved in thousands", "ms", 1.3),
    "create": ("creating 2,000 objects at once: memory", "MiB", 2),
    "drag": ("an undo history: a frame that drags 500 shapes", "ms", 1.5),
}
new_syncer = functools.partial(syncline.Syncer, identity="hyperty://bench/robot")


def address(port: int) -> str:
    return f"ws://127.0.0.1:{port}"


@contextlib.contextmanager
def slow_uplink(port: int) -> Iterator[int]:
    """Yields the port of a relay for one connection."""

    def pump(source: socket.socket, target: socket.socket, rate: float) -> None:
        with contextlib.suppress(OSError), target:
            while data := source.recv(100):
                time.sleep(len(data) / rate)
                target.sendall(data)

    def serve() -> None:
        near, far = server.accept()[0], socket.create_connection(("127.0.0.1", port))
        threading.Thread(target=pump, args=(far, near, math.inf), daemon=True).start()
        pump(near, far, UPLINK_RATE)

    with socket.create_server(("127.0.0.1", 0)) as server:
        threading.Thread(target=serve, daemon=True).start()
        yield server.getsockname()[1]


def drive(state: syncline.DataObject, seconds: int) -> Iterator[None]:
    """Writes a pose at 10 Hz, and yields after each."""
    start = time.monotonic()
    for tick in range(1, 10 * seconds + 1):
        with state.transaction():
            state["pose"] = {"x": tick * 0.11, "y": tick * 0.13, "yaw": tick * 0.001}
            state["time"] = time.monotonic()
        time.sleep(max(0, start + tick / 10 - time.monotonic()))
        yield


def highest_age(merges: bool) -> float:
    with (
        running_hub() as port,
        slow_uplink(port) as relay,
        # The robot ends with poses that its link has not carried.
        contextlib.suppress(syncline.ConflictError),
        new_syncer(hub=address(relay), merge_when_slow=merges) as robot,
        new_syncer(hub=address(port)) as operator,
    ):
        state = robot.create("robot", {"time": time.monotonic()})
        seen = operator.subscribe("robot")
        age = max(time.monotonic() - float(seen["time"]) for _ in drive(state, 40))
    return age


def bytes_written() -> int:
    """Counts writes to files, and not to sockets."""
    return int(Path("/proc/self/io").read_text().split("wchar:")[1].split()[0])


def bytes_per_pose(interval: float) -> float:
    with (
        running_hub() as port,
        tempfile.TemporaryDirectory() as folder,
        new_syncer(hub=address(port), data=f"{folder}/data.db", save_interval=interval) as robot,
    ):
        state = robot.create("robot")
        robot.save()
        before = bytes_written()
        # Long enough to include a compaction of the journal.
        poses = len(list(drive(state, 30)))
        robot.save()
        return (bytes_written() - before) / poses


def cost_of(program: str, job: str, switch: str) -> float:
    hub = absent_hub() if job == "create" else running_hub()
    with hub as port, tempfile.TemporaryDirectory() as folder:
        return float(
            subprocess.check_output([program, job, switch, address(port), f"{folder}/data.db"])
        )


def main() -> None:
    jobs = [*CPP_JOBS, "uplink", "flash"]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--jobs", nargs="+", choices=jobs, default=jobs)
    options = parser.parse_args()
    program = build_cpp("devices") + "/devices"
    print_row("Feature and job", "Without", "With", "Target")
    print_row("---", "--:", "--:", "--:")
    for job in options.jobs:
        if job == "uplink":
            ages = (f"{highest_age(merges):.1f} s" for merges in (False, True))
            print_row("`merge_when_slow`: highest age of a pose in 40 s", *ages, "3 s")
        elif job == "flash":
            sizes = (f"{bytes_per_pose(interval):,.0f} B" for interval in (0, 1))
            print_row("`save_interval` of 1 s: written for a pose at 10 Hz", *sizes, "2,000 B")
        else:
            title, unit, target = CPP_JOBS[job]
            rounds = [
                [cost_of(program, job, switch) for switch in ("off", "on")]
                for _ in range(options.rounds)
            ]
            off, on = map(statistics.median, zip(*rounds, strict=True))
            print_row(
                title,
                f"{off:.1f} {unit}",
                f"{on:.1f} {unit}, cost {on / off:.2f}",
                f"cost {target}",
            )


if __name__ == "__main__":
    main()
