"""Slow and async token functions, and the options for office networks."""

import asyncio
import base64
import json
import socket
import threading

import pytest
from support import PATIENCE, Inbox, identity

import syncline

NO_HUB = "ws://127.0.0.1:1"


def unsigned_token(claims):
    return f"e30.{base64.urlsafe_b64encode(json.dumps(claims).encode()).decode().rstrip('=')}."


@pytest.mark.parametrize(
    ("first", "renewed", "other"),
    [
        ({"sub": "a", "exp": 1}, {"exp": 2, "sub": "a", "roles": "x"}, {"sub": "b", "exp": 1}),
        ({"sub": "a", "iss": "x"}, {"iss": "x", "sub": "a"}, {"sub": "a", "iss": "y"}),
        ({"sub": 2**53 + 1}, {"sub": 2**53 + 1, "jti": "2"}, {"sub": 2**53}),
        ({"uid": "a", "exp": 1}, {"exp": 2, "uid": "a"}, {"uid": "b", "exp": 1}),
    ],
)
def test_a_data_file_tells_provider_tokens_apart_offline(
    connect, url, tmp_path, first, renewed, other
):
    data, key = tmp_path / "ann.db", bytes(32)
    with connect("ann", data=data, token=unsigned_token(first)) as ann:
        ann.create(url, {"n": 1})
        ann.flush()
    with pytest.raises(syncline.ConflictError, match="not encrypted"):
        syncline.Syncer(hub=NO_HUB, data=data, data_key=key)
    syncline.rekey_data(data, None, key)
    with pytest.raises(syncline.ConflictError, match="another user's"):
        syncline.Syncer(hub=NO_HUB, data=data, data_key=key, token=unsigned_token(other))
    with syncline.Syncer(hub=NO_HUB, data=data, data_key=key, token=unsigned_token(renewed)) as ann:
        assert ann.subscribe(url)["n"] == 1


@pytest.mark.parametrize("is_online", [False, True])
def test_a_stored_copy_opens_while_the_user_signs_in(connect, hub, url, tmp_path, is_online):
    with connect("ann", data=tmp_path / "ann.db") as first:
        first.create(url, {"n": 0})
    dialogs, signed_in = [], threading.Event()

    def token():
        if not signed_in.is_set():
            dialogs.append(threading.current_thread())
        signed_in.wait()
        return ""

    address = hub.url if is_online else NO_HUB
    with syncline.Syncer(hub=address, data=tmp_path / "ann.db", token=token) as ann:
        ann.subscribe(url)["n"] = 1
        if is_online:
            signed_in.set()
            ann.flush()
    signed_in.set()
    assert len(dialogs) == 1


def test_a_slow_token_function_blocks_no_write_and_no_save(connect, url, tmp_path):
    with connect("ann", data=tmp_path / "ann.db") as first:
        first.create(url, {"n": 0})
    asked, released = threading.Event(), threading.Event()

    def token():
        asked.set()
        released.wait()
        return ""

    ann = connect("ann", data=tmp_path / "ann.db", token=token)
    assert asked.wait(PATIENCE)
    ann.subscribe(url)["n"] = 1
    ann.save()
    assert not ann.connected
    with pytest.raises(syncline.TimedOutError, match="token function has not answered"):
        ann.flush(timeout=0.01)
    released.set()
    ann.flush()
    assert connect("bob").subscribe(url)["n"] == 1


def test_a_token_function_may_use_the_syncer_and_its_objects(connect, url, tmp_path):
    with connect("ann", data=tmp_path / "ann.db") as first:
        first.create(url, {"n": 0})
    opened = threading.Event()

    def token():
        opened.wait()
        with board.transaction():
            board["n"] += 1
            board["was_connected"] = ann.connected
        return ""

    ann = connect("ann", data=tmp_path / "ann.db", token=token)
    board = ann.subscribe(url)
    opened.set()
    ann.catch_up(url)
    ann.flush()
    assert connect("bob").subscribe(url) == {"n": 1, "was_connected": False}


def test_closing_waits_for_a_running_token_function(connect):
    asked, closed, was_closed = threading.Event(), threading.Event(), []

    def token():
        asked.set()
        was_closed.append(closed.wait(0.3))
        return ""

    with connect("ann", token=token):
        assert asked.wait(PATIENCE)
    closed.set()
    assert was_closed == [False]


def test_a_plain_token_function_runs_on_the_loop_of_an_async_syncer(hub, url):
    def token():
        asyncio.get_running_loop()
        return ""

    async def main():
        async with syncline.AsyncSyncer(hub=hub.url, identity=identity("ann"), token=token) as ann:
            await ann.create(url)

    asyncio.run(main())


@pytest.mark.parametrize("wrap", [lambda function: function, lambda function: lambda: function()])
def test_an_async_token_function_is_asked_again_after_it_fails(hub, url, wrap, caplog):
    caplog.set_level("INFO", "syncline")
    failures = [OSError("no login server")] * 2

    async def token():
        await asyncio.sleep(0)
        if failures:
            raise failures.pop()
        return ""

    async def main():
        async with syncline.AsyncSyncer(
            hub=hub.url, identity=identity("ann"), token=wrap(token)
        ) as ann:
            await ann.create(url)

    asyncio.run(main())
    assert caplog.text.count("no login server") == 1


def test_closing_cancels_an_async_token_function(hub):
    async def main():
        asked, ended = asyncio.Event(), asyncio.Event()

        async def token():
            asked.set()
            try:
                await asyncio.Future()
            finally:
                ended.set()

        async with syncline.AsyncSyncer(hub=hub.url, identity=identity("ann"), token=token):
            await asked.wait()
        await ended.wait()

    asyncio.run(asyncio.wait_for(main(), PATIENCE))


def test_an_async_token_function_needs_a_loop(connect):
    with pytest.raises(TypeError, match="AsyncSyncer"):
        connect("ann", token=asyncio.sleep)


def test_the_proxy_gets_its_login_and_the_hub_gets_the_headers(connect, hub):
    with socket.create_server(("127.0.0.1", 0)) as proxy:
        proxy.settimeout(PATIENCE)
        address = f"http://a:b%40@127.0.0.1:{proxy.getsockname()[1]}"
        with connect("ann", proxy=address, headers={"X-Key": "k"}) as ann:
            ann.on_connection(statuses := Inbox())
            with proxy.accept()[0] as client:
                assert client.recv(4096).decode().split("\r\n")[:-2] == [
                    f"CONNECT 127.0.0.1:{hub.port} HTTP/1.1",
                    f"Host: 127.0.0.1:{hub.port}",
                    f"User-Agent: Syncline/{syncline.__version__}",
                    "Proxy-Authorization: Basic YTpiQA==",
                ]
                client.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n")
                assert b"\r\nX-Key: k\r\n" in client.recv(4096)
            assert not statuses.next().connected


@pytest.mark.parametrize("headers", ["A: b", [("A", "b")], {"A": 1}])
def test_headers_must_be_a_dict_of_strings(connect, headers):
    with pytest.raises(TypeError, match="headers"):
        connect("ann", headers=headers)
