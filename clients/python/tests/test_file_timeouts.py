"""The `timeout` of the calls for files, with a Syncer and an AsyncSyncer."""

import asyncio
import contextlib
import inspect
import os
import threading
import time

import pytest
from support import PATIENCE, identity, raises
from websockets.exceptions import ConnectionClosed
from websockets.sync.client import connect
from websockets.sync.server import serve

import syncline

PHOTO = os.urandom(3_000_000)


class Relay:
    """Passes messages between clients and a hub, and can hold those of the clients back."""

    def __init__(self, hub):
        self.hub = hub
        self.sent = []
        self.is_holding = threading.Event()
        self._hold_at = lambda message: False
        self._released = threading.Event()
        self.server = serve(self._serve, "127.0.0.1", 0, max_size=None, select_subprotocol=_first)
        self.url = f"ws://127.0.0.1:{self.server.socket.getsockname()[1]}"

    def hold(self, operation, after=0):
        """Holds everything from the request for `operation` on that follows `after` others."""
        self.sent.clear()
        self.is_holding.clear()
        self._released.clear()
        self._hold_at = lambda message: _is(operation, message) and self.count(operation) > after

    def release(self):
        self._released.set()

    def count(self, operation):
        return sum(_is(operation, message) for message in self.sent)

    def _serve(self, client):
        protocols = [client.subprotocol] if client.subprotocol else None
        address = self.hub.url + client.request.path
        with connect(address, subprotocols=protocols, max_size=None, proxy=None) as hub:
            threading.Thread(target=_copy, args=(hub, client)).start()
            _copy(self._held(client), hub)

    def _held(self, messages):
        for message in messages:
            self.sent.append(message)
            if self._hold_at(message):
                self.is_holding.set()
                self._released.wait()
            yield message


def _first(connection, protocols):
    return protocols[0] if protocols else None


def _is(operation, message):
    """An operation's name stands near the start of its message, behind its length."""
    return bytes([len(operation)]) + operation.encode() in message[:100]


def _copy(messages, to):
    with contextlib.suppress(ConnectionClosed):
        for message in messages:
            to.send(message)


@pytest.fixture
def relay(hub):
    relay = Relay(hub)
    threading.Thread(target=relay.server.serve_forever).start()
    yield relay
    relay.release()
    relay.server.shutdown()


@pytest.fixture(params=["thread", "poll", "asyncio"])
def client(request, relay, url):
    """Yields a syncer behind the relay, its object, and a function that waits for a call's result."""
    loop = asyncio.new_event_loop()

    def wait(result):
        return loop.run_until_complete(result) if inspect.isawaitable(result) else result

    async def start():
        options = {"hub": relay.url, "identity": identity("ann"), "compression": False}
        if request.param == "asyncio":
            return syncline.AsyncSyncer(**options)
        return syncline.Syncer(**options, poll=request.param == "poll")

    syncer = wait(start())
    yield syncer, wait(syncer.open(url)), wait
    relay.release()
    wait(syncer.close())
    loop.close()


def time_out_while_held(relay, wait, call, *arguments):
    """Repeats a call with more time until it gets as far as the held request."""
    timeout = 0.2
    while not relay.is_holding.is_set():
        with raises(syncline.TimedOutError, "timeout", f"timed out after {timeout:g} s"):
            wait(call(*arguments, timeout=timeout))
        timeout *= 2
    relay.release()


def eventually(condition):
    until = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < until
        time.sleep(0.01)


@pytest.mark.parametrize(
    ("held", "content", "undone_by"),
    [
        ("begin", PHOTO, "abort"),
        ("write", PHOTO, "abort"),
        ("begin", b"stored in one step", "delete"),
        ("finish", PHOTO, "delete"),
    ],
    ids=["start", "middle", "small", "last step"],
)
def test_an_upload_that_times_out_leaves_nothing(relay, client, held, content, undone_by):
    syncer, board, wait = client
    callbacks = set(syncer._dispatcher._receivers)
    relay.hold(held)
    time_out_while_held(relay, wait, board.upload, content)
    eventually(lambda: wait(board.files()) == [] and relay.count(undone_by) > 0)
    eventually(
        lambda: wait(board.files()) == [] and set(syncer._dispatcher._receivers) == callbacks
    )
    assert wait(board.download(wait(board.upload(content, timeout=PATIENCE)))) == content


def test_a_download_that_times_out_keeps_the_old_file(relay, client, tmp_path):
    _, board, wait = client
    photo, copy = wait(board.upload(PHOTO)), tmp_path / "copy"
    copy.write_bytes(b"old")
    relay.hold("read", after=2)
    time_out_while_held(relay, wait, board.download_to, photo, copy)
    assert os.listdir(tmp_path) == ["copy"] and copy.read_bytes() == b"old"
    wait(board.download_to(photo, copy, timeout=PATIENCE))
    assert copy.read_bytes() == PHOTO


def test_every_call_takes_a_timeout(relay, client, tmp_path):
    _, board, wait = client
    file, path = wait(board.upload(b"timber")), tmp_path / "plan"
    path.write_bytes(b"saw")
    relay.hold("begin")
    for call, *arguments in [
        (board.upload, b"saw"),
        (board.upload_from, path),
        (board.download, file),
        (board.download_to, file, path),
        (board.file_url, file),
        (board.files,),
        (board.remove_file, file),
    ]:
        with raises(syncline.TimedOutError, "timeout", f"{call.__name__} timed out"):
            wait(call(*arguments, timeout=0.05))
        with pytest.raises(ValueError, match="invalid timeout"):
            wait(call(*arguments, timeout=-1))
        with pytest.raises(TypeError, match="number of seconds"):
            wait(call(*arguments, timeout="1"))


def test_the_timeout_of_the_syncer_does_not_limit_a_transfer(relay, url):
    with syncline.Syncer(hub=relay.url, identity=identity("ann"), timeout=0) as ann:
        board = ann.open(url, timeout=PATIENCE)
        assert board.download(board.upload(PHOTO)) == PHOTO


def test_a_task_that_is_cancelled_in_the_last_step_leaves_no_file(relay, url):
    async def main():
        async with syncline.AsyncSyncer(hub=relay.url, identity=identity("ann")) as ann:
            board = await ann.open(url)
            relay.hold("finish")
            upload = asyncio.create_task(board.upload(PHOTO))
            assert await asyncio.to_thread(relay.is_holding.wait, PATIENCE)
            upload.cancel()
            relay.release()
            await asyncio.to_thread(eventually, lambda: relay.count("delete") == 1)
            # The hub lists the file until it has stored the deletion.
            until = time.monotonic() + PATIENCE
            while await board.files():
                assert time.monotonic() < until
                await asyncio.sleep(0.01)

    asyncio.run(main())
