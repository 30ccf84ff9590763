"""What the Python jobs share: a hub, their C++ programs, and Markdown rows."""

import contextlib
import re
import socket
import subprocess
import tempfile
import threading
from collections.abc import Iterator

SYNCLINE = "build/release/syncline"


@contextlib.contextmanager
def running_hub() -> Iterator[int]:
    """Yields the port of a new hub. Then it ends the hub and deletes its data."""
    with tempfile.TemporaryDirectory(prefix="syncline-bench-") as data:
        arguments = [SYNCLINE, "hub", "--listen", "127.0.0.1:0", "--data", data]
        hub = subprocess.Popen(arguments, stderr=subprocess.PIPE, text=True)
        try:
            assert hub.stderr
            lines = (re.search(r"listening on [\d.]+:(\d+)", line) for line in hub.stderr)
            found = next(filter(None, lines))
            threading.Thread(target=hub.stderr.read, daemon=True).start()
            yield int(found[1])
        finally:
            hub.terminate()
            hub.wait()


@contextlib.contextmanager
def absent_hub() -> Iterator[int]:
    """Yields a port that refuses connections."""
    with socket.socket() as reserved:
        reserved.bind(("127.0.0.1", 0))
        yield reserved.getsockname()[1]


def build_cpp(job: str) -> str:
    """Builds the CMake project bench/JOB, and returns the folder of its programs."""
    subprocess.run(["bench/lib/build_cpp.sh", job], check=True)
    return f"build/bench/{job}"


def print_row(*cells: str) -> None:
    print("|", " | ".join(cells), "|", flush=True)
