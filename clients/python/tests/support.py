"""What the tests share besides fixtures."""

import contextlib
import json
import os
import queue
import re
import socket
import subprocess
import sys
import textwrap
import threading
from pathlib import Path

import pytest

import syncline

CHECKOUT = Path(__file__).parents[3]
COMMAND = os.environ.get("SYNCLINE_COMMAND", str(CHECKOUT / "build/release/syncline"))
# After this many seconds, something that should have happened counts as stuck.
PATIENCE = 60


def identity(name):
    return f"hyperty://example.org/{name}"


class Hub:
    """A hub process on a free port of this machine."""

    def __init__(self, folder, *options, config=None):
        arguments = [COMMAND, "hub", "--listen", "127.0.0.1:0", "--data", folder / "hub", *options]
        if config:
            (folder / "hub.json").write_text(json.dumps(config))
            arguments += ["--config", folder / "hub.json"]
        self.process = subprocess.Popen(arguments, stderr=subprocess.PIPE, text=True)
        for line in self.process.stderr:
            if found := re.search(r"listening on 127\.0\.0\.1:(\d+)", line):
                break
        else:
            raise RuntimeError("the hub did not start")
        self.port = int(found[1])
        self.url = f"ws://127.0.0.1:{self.port}"
        self.reader = threading.Thread(target=self.process.stderr.read)
        self.reader.start()

    def __enter__(self):
        return self

    def __exit__(self, *exception):
        self.process.terminate()
        self.process.wait()
        self.reader.join()
        self.process.stderr.close()


@contextlib.contextmanager
def absent_hub():
    """Yields the address of a port that is reserved, and refuses connections."""
    with socket.socket() as reserved:
        reserved.bind(("127.0.0.1", 0))
        yield f"ws://127.0.0.1:{reserved.getsockname()[1]}"


class Pair:
    """Two copies of one object. Their syncers are polled, so neither sees the other before sync()."""

    def __init__(self, first, second, url, initial):
        self.syncers = first, second
        for syncer in self.syncers:
            syncer.on_rejected(lambda *_: None)
        self.ours = first.create(url, initial, access="open")
        self.theirs = second.subscribe(url)

    def sync(self):
        """Returns the content on which both agree."""
        for syncer in self.syncers * 3:
            syncer.flush()
            syncer.catch_up(self.ours.url)
        assert self.ours == self.theirs
        return self.ours.to_py()


class Inbox(queue.Queue):
    """A callback that keeps its arguments for `next()`."""

    def __call__(self, *arguments):
        self.put(arguments[0] if len(arguments) == 1 else arguments)

    def next(self, condition=lambda _: True):
        while not condition(item := self.get(timeout=PATIENCE)):
            pass
        return item


@contextlib.contextmanager
def raises(kind, reason, match=None):
    with pytest.raises(kind, match=match) as caught:
        yield
    assert caught.value.reason == reason


def local(**members):
    return syncline.DataObject.local(members)


def python_command(source, *arguments):
    return [sys.executable, "-c", textwrap.dedent(source), *map(str, arguments)]


def run_python(source, *arguments, **options):
    """Runs a program to its end, and returns what it printed. It must succeed without warnings."""
    command = python_command(source, *arguments)
    done = subprocess.run(
        command, capture_output=True, text=True, timeout=PATIENCE, check=False, **options
    )
    assert (done.returncode, done.stderr) == (0, "")
    return done.stdout
