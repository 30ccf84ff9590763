"""AsyncSyncer and `async for`."""

import asyncio
import functools
import threading

import pytest
from support import PATIENCE, absent_hub, identity, raises

import syncline


def in_a_loop(test):
    @functools.wraps(test)
    def run(**fixtures):
        asyncio.run(asyncio.wait_for(test(**fixtures), PATIENCE), debug=True)

    return run


def connect_async(address, name):
    return syncline.AsyncSyncer(hub=address, identity=identity(name))


def test_both_syncers_have_the_same_calls():
    def calls(kind):
        return {name for name in dir(kind) if not name.startswith("_")}

    assert calls(syncline.Syncer) - {"poll"} == calls(syncline.AsyncSyncer)
    assert calls(syncline.PeerCommands) == calls(syncline.AsyncPeerCommands)
    with pytest.raises(RuntimeError, match="running event loop"):
        syncline.AsyncSyncer(identity=identity("ann"))


@in_a_loop
async def test_changes_arrive_in_order_until_the_syncer_closes(hub, url):
    async def collect(stream):
        return [change.new async for changes in stream for change in changes]

    async with connect_async(hub.url, "ann") as ann, connect_async(hub.url, "bob") as bob:
        board = await ann.open(url, access="open")
        collecting = asyncio.create_task(collect(board.changes()))
        board["a"] = 1
        (await bob.subscribe(url))["b"] = 2
        await asyncio.create_task(bob.flush())
        await ann.catch_up(url)
        await asyncio.to_thread(board.update, c=3)
    assert await collecting == [1, 2, 3]
    with raises(syncline.UnavailableError, "closed"):
        await ann.flush()


@in_a_loop
async def test_a_stream_of_a_threaded_syncer_raises_when_the_object_is_deleted(ann, bob, url):
    board = ann.create(url)
    stream = bob.subscribe(url).changes()
    board["a"] = 1
    assert (await anext(stream))[0].path == ("a",)
    ann.remove(url)
    with pytest.raises(syncline.GoneError):
        await anext(stream)


@in_a_loop
async def test_an_object_changes_only_during_an_await_and_calls_back_on_the_loop(hub, bob, url):
    async with connect_async(hub.url, "ann") as ann:
        board, threads = await ann.create(url, access="open"), asyncio.Queue()

        async def observer(_):
            await threads.put(threading.current_thread())

        board.observe(observer)
        bob.subscribe(url)["a"] = 1
        bob.flush()
        assert board == {}
        assert await threads.get() is threading.current_thread()
        await asyncio.to_thread(board.update, b=2)
        assert await threads.get() is threading.current_thread()


@in_a_loop
async def test_handlers_may_be_async(hub, url):
    async with connect_async(hub.url, "ann") as ann, connect_async(hub.url, "bob") as bob:
        board = await ann.create(url)

        async def store(call):
            if call.value < 0:
                raise syncline.DeniedError("too low", reason="negative")
            board[str(call.value)] = call.by
            await ann.flush()
            return call.value * 2

        ann.on_execute(url, "store", store)
        await ann.catch_up(url)
        assert await asyncio.gather(*(bob.execute(url, "store", n) for n in (1, 2))) == [2, 4]
        with raises(syncline.DeniedError, "negative", match="too low"):
            await bob.execute(url, "store", -1)


@in_a_loop
async def test_a_request_ends_by_its_timeout_by_cancelling_or_by_closing(url):
    with absent_hub() as address:
        async with connect_async(address, "ann") as ann:
            cancelled, closed = (asyncio.create_task(ann.open(url)) for _ in range(2))
            with pytest.raises(syncline.TimedOutError):
                await ann.open(url, timeout=0.01)
            cancelled.cancel()
        await asyncio.wait([cancelled, closed])
    assert cancelled.cancelled()
    assert isinstance(closed.exception(), syncline.UnavailableError)


@in_a_loop
async def test_syncing_goes_on_after_an_await_inside_a_transaction(hub, bob, url):
    async with connect_async(hub.url, "ann") as ann:
        board = await ann.create(url, access="open")
        stream = board.changes()
        with board.transaction():
            bob.subscribe(url)["a"] = 1
            bob.flush()
            await asyncio.sleep(0.05)
            with raises(syncline.ConflictError, "inside"):
                await ann.flush()
            assert board == {}
        assert (await anext(stream))[0].new == 1


@in_a_loop
async def test_a_rollback_cannot_discard_the_write_of_another_task(hub, url):
    async def other_task():
        with raises(syncline.ConflictError, "inside"):
            board["two"] = 1
        with raises(syncline.ConflictError, "inside"):
            board.text("notes").append("x")
        with raises(syncline.ConflictError, "inside"), board.transaction():
            pass

    async def later_task():
        board["two"] = 2

    async with connect_async(hub.url, "ann") as ann:
        board = await ann.create(url, {"notes": ""})
        with pytest.raises(LookupError), board.transaction():
            board["one"] = 1
            await asyncio.create_task(other_task())
            board["still"] = "mine"
            raise LookupError
        await asyncio.create_task(later_task())
        assert board == {"notes": "", "two": 2}
