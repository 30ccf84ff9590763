"""mypy checks this file, and nothing runs it: a request's type depends on the kind of syncer."""

import asyncio

from typing_extensions import assert_type

import syncline


def blocking(syncer: syncline.Syncer) -> None:
    assert_type(syncer.open("board", access="open"), syncline.DataObject)
    assert_type(syncer.peer.status(), syncline.PeerStatus)
    syncer.open("board", acess="open")  # type: ignore[call-arg]
    syncer.subscribe(1)  # type: ignore[arg-type]


def scoped(rows: syncline.SharedList) -> None:
    syncline.UndoHistory(rows)


async def awaiting(syncer: syncline.AsyncSyncer) -> None:
    board = assert_type(await syncer.open("board"), syncline.DataObject)
    assert_type(await asyncio.create_task(syncer.peer.ticket(board.url)), str)
    syncer.flush()  # type: ignore[unused-coroutine]
    async for changes in board.changes():
        assert_type(changes, list[syncline.Change])
